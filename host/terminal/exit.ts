/** Exit codes of the command, and the error that ends it. */
import { PROFILE_F, PROFILE_M } from "../../core/limits.ts";
import { OUTCOME_UNKNOWN, reasonName } from "../../core/reasons.ts";

export const EXIT_DONE = 0;
/** Refused: nothing happened. stderr has the error's name. */
export const EXIT_REFUSED = 1;
/** The command line is wrong; the command tried nothing. */
export const EXIT_USAGE = 2;
/** It may have happened. */
export const EXIT_UNKNOWN = 3;

/** Each exit code with its meaning, for `balsa --help` and docs/reference/errors.md. */
export const EXIT_CODES: readonly (readonly [code: number, meaning: string])[] = [
	[EXIT_DONE, "done"],
	[EXIT_REFUSED, "refused: the request was not carried out; stderr has the name of the error, and what to do"],
	[EXIT_USAGE, "the command line is wrong: nothing was tried; see `balsa COMMAND --help`"],
	[
		EXIT_UNKNOWN,
		"outcome unknown: no answer came in time, so the request may have been carried out; check before you repeat it",
	],
];

/** Ends the command with an exit code, and one line on stderr unless the message is empty. */
export class CommandFailure extends Error {
	readonly exitCode: number;

	constructor(exitCode: number, message: string) {
		super(message);
		this.name = "CommandFailure";
		this.exitCode = exitCode;
	}
}

export function usage(message: string): CommandFailure {
	return new CommandFailure(EXIT_USAGE, message);
}

export function refused(message: string): CommandFailure {
	return new CommandFailure(EXIT_REFUSED, message);
}

/** For each reason: what happened, and what to do next. */
const EXPLANATIONS: { readonly [name: string]: string } = Object.freeze({
	BAD_REQUEST:
		"the member does not understand this request, or an argument is invalid; check the arguments, and run the same version of Balsa here and on the members. A state machine of your own has no keys",
	KEY_TOO_LARGE: `the key is longer than the cluster allows (profile M: ${PROFILE_M.keyBytes} bytes, A and F: ${PROFILE_F.keyBytes}); use a shorter one`,
	VALUE_TOO_LARGE: `the value is longer than the cluster allows (profile M: ${PROFILE_M.valueBytes} bytes, A and F: ${PROFILE_F.valueBytes}); divide it among keys`,
	NO_SPACE:
		"the store is full. `balsa backup` saves what it holds; then delete keys, which is still possible, and try again",
	CONFLICT: "the key is at another revision; read it again, then compare with that",
	KEY_NOT_FOUND: "there is no such key; `balsa range` lists those that there are",
	SESSION_EXPIRED: "the session was closed to make room for others; type the command again, it opens a new session",
	OUT_OF_ORDER: "the write came before an earlier one of its session, and was not applied; try again",
	SEQUENCE_STALE: "the session was used by a later command; type the command again, it opens a new session",
	SESSION_LIMIT: "every session is in use; try again when other clients have closed theirs",
	REQUEST_TOO_LARGE: "key and value together are longer than a request; use a shorter key or value",
	COMPACTED: "the store no longer has that revision; read a later one, or leave the revision out",
	FUTURE_REVISION: "the store has not reached that revision; leave it out to read the current one",
	LEASE_NOT_FOUND: "the lease has ended, and its keys with it; grant a new one",
	LEASE_LIMIT:
		"every lease is in use; try again when one has ended. A lease's keys end with it, so save those that `balsa lease ttl` lists before you revoke one",
	TOO_MANY_OPERATIONS: `the command has more parts than the cluster allows, or its ranges have more keys (profile F: ${PROFILE_F.commandKeys}); divide it`,
	FORBIDDEN: "this client's key has no right to do that; `balsa user list` shows the rights of each",
	KEY_HELD:
		"the range has the key of a job, a lock or an election that is in use, so nothing was deleted: another program would get it before its holder has stopped. Delete your keys by name or with a longer prefix, or first stop the programs that use it",
	UNFORMATTED: "the member was never formatted; run `balsa format` for a flash file, or `balsa adopt` for an ESP32",
	BAD_CONFIGURATION:
		"these members or values are not allowed: at least one voter must keep the state, and a lease must be shorter than an election timeout (docs/operate.md)",
	MEMBER_LIMIT: `the members before and after the change are together more than the cluster holds (profile M: ${PROFILE_M.members}); remove one first`,
	LEVEL_LOWERED: "the level can never be lowered; give one that is not below the level in `balsa member list --json`",
	ADDRESS_TAKEN:
		"another member is at this address and port; nothing was changed. `balsa member list` shows which: give another address, or remove that member first",
	NOT_A_VOTER: "there is no such voter that could lead; `balsa member list` shows the voters",
	INDEX_LIMIT:
		"the log has reached its last index, so the cluster accepts no more writes; save its keys (`balsa range --json`), and format a new cluster in other folders",
	NOT_LEADER: "the member does not lead, and names no leader; `balsa status` shows which one does",
	NO_LEADER:
		"the members that answer have no leader; an election takes some seconds. `balsa status` shows who answers: a majority of the voters must. If it is gone for good: docs/recovery.md",
	BUSY: "the leader is overloaded; try again",
	LOG_FULL: "the leader's log is full until it has taken a snapshot; try again in some seconds",
	RECOVERING: "the member is starting or installing a snapshot; try again in some seconds, or ask another",
	UNREACHABLE:
		"no member answers; check the addresses, the cluster id and that the members run. Members are also silent if the key is missing, wrong or no longer valid (--secret-file)",
	CHANGE_UNDER_WAY:
		"another change of the members is still in progress; `balsa member list` shows it. Try again when it is done",
	NOT_CAUGHT_UP:
		"the new voter lags too far behind, or does not answer; `balsa member list` shows its progress. `balsa member promote` continues from there",
	NOT_READY:
		"the leader is new: it has not applied its log yet, or has committed no entry of its term; try again. `balsa status` shows how far it has applied. If that number does not rise, the leader cannot reach a majority",
	LEVEL_NOT_SPOKEN:
		"a member does not answer, has an image on trial, or runs too old a release; start or update it, or remove it if it is dead (docs/update.md)",
	QUORUM_AT_RISK:
		"after this change, too few of the voters would answer for the cluster to go on, so nothing was changed. `balsa status` shows which member does not answer: start it again, or remove it first",
	TRANSFERRING: "the leader is handing over; try again",
	TRANSFER_TIMEOUT: "the requested member did not catch up; the old leader keeps serving. Try again, or name another",
	TRANSFER_LOST: "another member than the requested one leads now; `balsa status` shows which. Try again",
	NO_TARGET:
		"no other voter is up to date enough to lead; `balsa member list` shows the progress of each. Try again when one has caught up",
	REVISION_NOT_REACHED: "the member did not reach that revision in time; ask another, or wait longer (--timeout)",
	NO_STATE: "the member is a witness, which keeps no state; ask another",
	LEADER_SILENT: "the member hears its leader but gets no answer or entries from it; ask another member",
	OTHER_LIMITS:
		"the member has other limits than the others, so it refuses to serve; ask another, and give it the others' build. Formatting erases a member's keys, so copy its flash before you change its profile with `balsa format --profile`",
	OTHER_MEMBERS:
		"the member was formatted with other members or timeouts than the others, or by another release, so it refuses to serve; ask another. Formatting erases a member's keys, so if it has ever served, stop it and copy its flash first. Then format it with the others' --peers, --timeouts and --level",
	STATE_DIFFERS:
		"the member's state differs from that of most members, so it refuses to serve until it is repaired; ask another, and see `balsa status`",
	OTHER_KEY:
		"the member has another secret key than the cluster, so the others do not hear it; stop the member, and write the current cluster key to its flash with `balsa provision`",
	WATCH_LIMIT: "the member has as many watches as it can hold; close a watch, or ask another member",
	FLASH_WORN:
		"the leader's flash is worn out and no other member can lead, so it only reads, deletes and compacts. Make a backup, and replace the board; until then, `balsa drain MEMBER --end` lets it accept writes again",
	TOO_LONG_FOR_PATH:
		"a member answers short datagrams but not this request: the path loses what is longer than its MTU (docs/network.md)",
	OUTCOME_UNKNOWN:
		"no answer in time: the request may have happened, or may still happen; read the key to find out, once `balsa status` shows a leader",
});

/** @returns a reason's explanation; undefined if its name is enough */
export function explanationOf(reason: number): string | undefined {
	return EXPLANATIONS[reasonName(reason)];
}

/** @returns the failure for a call's reason; `detail` replaces the usual explanation */
export function failureOf(reason: number, detail?: string): CommandFailure {
	const name = reasonName(reason);
	const explanation = detail ?? explanationOf(reason);
	return new CommandFailure(
		reason === OUTCOME_UNKNOWN ? EXIT_UNKNOWN : EXIT_REFUSED,
		explanation === undefined ? name : `${name}: ${explanation}`,
	);
}
