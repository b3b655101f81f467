/**
 * Refuses a write for a reason that may have arisen since its first copy, such as a change of rights. A refusal promises
 * that nothing was applied, so the write's session is asked first (docs/internals/design.md#sessions).
 */
import { REGISTER, SEQUENCE, SESSION, WINDOW } from "../../command.ts";
import { NOBODY } from "../../configuration.ts";
import { NO_OWNER, OPENING, OWNER_UNIT, openingHigh, openingLow, setOwner } from "../../opening.ts";
import { LEADER } from "../../raft/data/role.ts";
import type { Raft } from "../../raft/raft.ts";
import { NOT_READY, SEQUENCE_STALE, SESSION_EXPIRED } from "../../reasons.ts";
import type { Session } from "../../store/session.ts";
import type { Store } from "../../store/store.ts";
import { NONCE_HIGH, OPERATION_WRITE, REQUEST_OPERATION, RESPONSE_MORE } from "../../wire/client-messages.ts";
import type { Answers } from "../calls/answers.ts";

/** Refuses the current request, unless it is a write of which a copy may have been applied. */
export function deny(raft: Raft, store: Store, answers: Answers, bytes: Uint8Array, reason: number): void {
	const { fields, length, offset } = answers.request;
	const command = fields[REQUEST_OPERATION] === OPERATION_WRITE ? store.reader.read(bytes, offset, length) : 0;
	if (command === 0 || command === REGISTER) return answers.refuse(reason);
	const leads = raft.role === LEADER;
	// A follower's state may lack the copy. At the leader, a copy in the log has a call, or is of an earlier term.
	if (!leads && raft.leader !== NOBODY) return answers.refuse(answers.whyNotLeader());
	if (answers.joins()) return;
	if (leads && raft.appliedIndex < raft.termStartIndex) return answers.refuse(NOT_READY);

	// The clients of all releases report these two reasons as OUTCOME_UNKNOWN.
	const { row } = store.reader;
	const session = sessionOf(store, answers, bytes);
	if (store.sessions.mayHaveForgotten(session, row[SESSION])) return answers.refuse(SESSION_EXPIRED);
	const isOwn = session !== undefined && session.nonceHigh % OWNER_UNIT === fields[NONCE_HIGH];
	if (isOwn && row[SEQUENCE] <= session.sequence) return answers.refuse(SEQUENCE_STALE);
	const isCertain = leads && (isOwn || bytes[offset] === OPENING);
	answers.replyNumber(RESPONSE_MORE, isCertain ? 1 : 0, reason);
}

/**
 * Call it only while all entries are applied.
 * @returns true if the store would not carry out the request's write, but answer as its session says: with the reply to
 * an earlier copy, or that the session has ended, or that an earlier write is missing
 */
export function isAnsweredBySession(store: Store, answers: Answers, bytes: Uint8Array): boolean {
	const first = bytes[answers.request.offset];
	const session = sessionOf(store, answers, bytes);
	if (session === undefined) return first !== OPENING;
	const ahead = store.reader.row[SEQUENCE] - session.sequence;
	return ahead <= 0 || (first < WINDOW && ahead > 1);
}

function sessionOf(store: Store, answers: Answers, bytes: Uint8Array): Session | undefined {
	const { offset } = answers.request;
	if (bytes[offset] !== OPENING) return store.sessions.find(store.reader.row[SESSION]);
	setOwner(bytes, offset, answers.admission?.owner ?? NO_OWNER);
	return store.sessions.withNonce(openingHigh(bytes, offset), openingLow(bytes, offset));
}
