/**
 * Puts the events of the Trace port into words: for a board's console, `balsa serve` and the simulator. Events are
 * rare, so a sentence may allocate; the tables are frozen and lie in a board's flash.
 */
import {
	EVENT_ADDRESS,
	EVENT_AMNESIA,
	EVENT_CANDIDATE,
	EVENT_CONFIGURATION,
	EVENT_CONFIGURATION_COMMITTED,
	EVENT_CONFIGURATION_CUT,
	EVENT_CONTRADICTION,
	EVENT_DIFFERS,
	EVENT_DRAIN,
	EVENT_EXCEPTION,
	EVENT_FAR,
	EVENT_FAULTY,
	EVENT_FOLLOWER,
	EVENT_LEADER,
	EVENT_LOG_FULL,
	EVENT_NONSENSE,
	EVENT_PATH,
	EVENT_PRE_VOTE,
	EVENT_QUIET,
	EVENT_QUORUM_LOST,
	EVENT_REBUILT,
	EVENT_REFUSAL,
	EVENT_RETURNS,
	EVENT_SNAPSHOT_BEGIN,
	EVENT_SNAPSHOT_INSTALLED,
	EVENT_SNAPSHOT_SEND,
	EVENT_STATE_SIZE,
	EVENT_STEP_DOWN,
	EVENT_TIMEOUT_NOW,
	EVENT_TRANSFER_BEGIN,
	EVENT_TRANSFER_END,
	EVENT_TRUNCATED,
	EVENT_USED_UP,
	EVENT_VOTE,
} from "../events.ts";
import { statusName } from "../journal/status.ts";
import {
	APPEND_REQUEST,
	APPEND_RESPONSE,
	FETCH_REQUEST,
	FETCH_RESPONSE,
	HELLO,
	LEVELS,
	PRE_VOTE_REQUEST,
	PRE_VOTE_RESPONSE,
	QUIET_REQUEST,
	QUIET_RESPONSE,
	READ_INDEX_REQUEST,
	READ_INDEX_RESPONSE,
	SNAPSHOT_REQUEST,
	SNAPSHOT_RESPONSE,
	TIMEOUT_NOW,
	TRANSFER_VOTE_REQUEST,
	VOTE_REQUEST,
	VOTE_RESPONSE,
} from "../raft/data/messages.ts";
import {
	FOLLOWER,
	STEP_DOWN_DIFFERS,
	STEP_DOWN_FAULTY,
	STEP_DOWN_QUORUM,
	STEP_DOWN_REMOVED,
	STEP_DOWN_TERM,
	STEP_DOWN_TRANSFER,
} from "../raft/data/role.ts";
import { SECOND_LEADER } from "../raft/rules/credibility.ts";
import { reasonName } from "../reasons.ts";
import { roleName } from "../wire/status.ts";
import { dottedAddress } from "./address-check.ts";
import { CALLBACK_NAMES, ERROR_NAMES } from "./thrown.ts";

const MESSAGES: { readonly [kind: number]: string } = Object.freeze({
	[PRE_VOTE_REQUEST]: "pre-vote request",
	[PRE_VOTE_RESPONSE]: "pre-vote response",
	[VOTE_REQUEST]: "vote request",
	[VOTE_RESPONSE]: "vote response",
	[APPEND_REQUEST]: "append request",
	[APPEND_RESPONSE]: "append response",
	[SNAPSHOT_REQUEST]: "snapshot request",
	[SNAPSHOT_RESPONSE]: "snapshot response",
	[TIMEOUT_NOW]: "TimeoutNow",
	[FETCH_REQUEST]: "fetch request",
	[FETCH_RESPONSE]: "fetch response",
	[HELLO]: "hello",
	[TRANSFER_VOTE_REQUEST]: "vote request of a transfer",
	[READ_INDEX_REQUEST]: "read index request",
	[READ_INDEX_RESPONSE]: "read index response",
	[QUIET_REQUEST]: "quiesce request",
	[QUIET_RESPONSE]: "quiesce response",
	[LEVELS]: "message about levels",
});

const STEP_DOWNS: { readonly [reason: number]: string } = Object.freeze({
	[STEP_DOWN_TERM]: "it heard of a higher term",
	[STEP_DOWN_QUORUM]: "no majority answered",
	[STEP_DOWN_TRANSFER]: "it handed over",
	[STEP_DOWN_REMOVED]: "it is no longer a voter",
	[STEP_DOWN_DIFFERS]: "it differs from the other members",
	[STEP_DOWN_FAULTY]: "an entry has rotted on its flash, and no member could repair it",
});

/**
 * Returns in words why a leader stepped down.
 * @param reason a STEP_DOWN reason of core/raft/data/role.ts
 */
export function stepDownText(reason: number): string {
	return STEP_DOWNS[reason] ?? `reason ${reason}`;
}

/** Node ids by peer slot; null before the node has reported them. */
type Ids = ArrayLike<number> | null;

function nodeAt(ids: Ids, slot: number): string {
	if (slot < 0) return "an unknown node";
	return ids === null ? `the node in slot ${slot}` : `node ${ids[slot]}`;
}

function messageOf(ids: Ids, kind: number, sender: number, term: number): string {
	return `a message of ${nodeAt(ids, sender)} (${MESSAGES[kind] ?? `kind ${kind}`}, term ${term})`;
}

function following(ids: Ids, term: number, leader: number, before: number): string {
	const now =
		leader < 0 ? `is a follower in term ${term} and knows no leader` : `follows ${nodeAt(ids, leader)} in term ${term}`;
	return before === FOLLOWER ? now : `${now}; was a ${roleName(before)}`;
}

/**
 * The sentence for each event. core/events.ts explains the three numbers. Details for experts go in parentheses, at the
 * end.
 */
const SENTENCES: { readonly [event: string]: (a: number, b: number, c: number, ids: Ids) => string } = Object.freeze({
	[EVENT_PRE_VOTE]: (a, b, c) =>
		`hears no leader in term ${a}, and asks who would vote for it (its log ends with entry ${b} of term ${c})`,
	[EVENT_CANDIDATE]: (a, b, c) => `stands for election in term ${a} (its log ends with entry ${b} of term ${c})`,
	[EVENT_LEADER]: (a, b) => `leads term ${a} (from entry ${b} on)`,
	[EVENT_FOLLOWER]: (a, b, c, ids) => following(ids, a, b, c),
	[EVENT_QUORUM_LOST]: (a, b) => `gets no answer from a majority in term ${a} (round ${b})`,
	[EVENT_VOTE]: (a, b, _c, ids) => `votes for ${nodeAt(ids, b)} in term ${a}`,
	[EVENT_TRUNCATED]: (a, b, c, ids) =>
		`deletes ${a === b ? `entry ${a}, which was` : `entries ${a} to ${b}, which were`} never committed (${nodeAt(ids, c)} leads and has others)`,
	[EVENT_SNAPSHOT_SEND]: (a, b, c, ids) => `sends ${nodeAt(ids, a)} a snapshot of all up to entry ${b} (${c} bytes)`,
	[EVENT_SNAPSHOT_BEGIN]: (a, b, c) =>
		`is far behind, and receives a snapshot of all up to entry ${a} (term ${b}, ${c} bytes)`,
	[EVENT_SNAPSHOT_INSTALLED]: (a, b, c) => `installed a snapshot of all up to entry ${a} (term ${b}, ${c} bytes)`,
	[EVENT_NONSENSE]: (a, b, c, ids) => `drops ${messageOf(ids, a, b, c)}: it makes no sense`,
	[EVENT_LOG_FULL]: (a, _b, c, ids) =>
		`has no room in its log after entry ${a}, until a snapshot frees some (entries of ${nodeAt(ids, c)} wait)`,
	[EVENT_PATH]: (a, b, c, ids) =>
		c > 0
			? `sends ${nodeAt(ids, a)} at most ${b} bytes at once: ${c} bytes did not arrive`
			: `tries again to send ${nodeAt(ids, a)} ${b} bytes at once`,
	[EVENT_ADDRESS]: (a, b, c, ids) => `sends to ${nodeAt(ids, a)} at ${dottedAddress(b)}:${c} from now on`,
	[EVENT_DIFFERS]: (a, b) => `learns that node ${a} differs from it: ${reasonName(b)}`,
	[EVENT_REFUSAL]: (a, b, c) =>
		a === 0 ? "serves clients again" : `serves no client: ${reasonName(a)} (${b} nodes differ from it, ${c} agree)`,
	[EVENT_REBUILT]: (a, b, c) =>
		`rebuilds its state from flash: after entry ${a} ${c === 1 ? "a command has rotted that was half applied" : "members had different states"} (snapshot at entry ${b})`,
	[EVENT_FAULTY]: (a) =>
		a === 0
			? "has repaired its log"
			: `repairs its log: entry ${a} has rotted on its flash, and it asks other members for it`,
	[EVENT_AMNESIA]: (a, b, c) =>
		`has AMNESIA and does not vote: ${statusName(a)}${c === 1 ? ` (returns by itself in incarnation ${b})` : ""}`,
	[EVENT_RETURNS]: (a, b) => `returns as ${a}.${b}, and copies the log`,
	[EVENT_FAR]: (a, b, c, ids) => `drops ${messageOf(ids, a, b, c)}: it is far ahead, so its sender must confirm it`,
	[EVENT_CONTRADICTION]: (a, b, c, ids) =>
		a === SECOND_LEADER
			? `does not follow ${nodeAt(ids, b)}: term ${c} has another leader`
			: `does not take entry ${c} from ${nodeAt(ids, b)}: another entry is committed there`,
	[EVENT_USED_UP]: (a, b) => `can never stand for election again: terms or indexes are used up (term ${a}, entry ${b})`,
	[EVENT_CONFIGURATION]: (a, b, c) =>
		`uses the members of entry ${a}: ${b} of them vote${c === 1 ? " (joint configuration)" : ""}`,
	[EVENT_CONFIGURATION_CUT]: (a, b) =>
		`drops the change of members at entry ${a}, which was never committed (uses those of entry ${b})`,
	[EVENT_CONFIGURATION_COMMITTED]: (a, b) => `has changed the members at entry ${a}: ${b} of them vote`,
	[EVENT_STEP_DOWN]: (a, b, c) => `no longer leads term ${a}: ${stepDownText(b)} (round ${c})`,
	[EVENT_TRANSFER_BEGIN]: (a, b, c, ids) => `hands over to ${nodeAt(ids, b)} in term ${a} (which needs entry ${c})`,
	[EVENT_TIMEOUT_NOW]: (a, b, c, ids) => `asks ${nodeAt(ids, b)} to stand for election after term ${a} (order ${c})`,
	[EVENT_TRANSFER_END]: (a, b) => `gives up handing over, and still leads term ${a}: ${reasonName(b)}`,
	[EVENT_QUIET]: (a, b) => (b === 1 ? `quiesces in term ${a}: there is nothing to do` : `wakes in term ${a}`),
	[EVENT_DRAIN]: (_a, b) => (b === 1 ? "refuses to lead from now on" : "may lead again"),
	[EVENT_STATE_SIZE]: (a, b) =>
		`has a state of up to ${a} bytes, ${a > b ? "above" : "near"} the limit of ${b}: all members stop if a snapshot does not fit, so shrink the state (docs/state-machine.md)`,
	[EVENT_EXCEPTION]: (a, b, c) =>
		`has caught ${ERROR_NAMES[b] ?? "Error"} in ${CALLBACK_NAMES[a] ?? "a callback"} of its program; its console has the stack (exception ${c} since its boot)`,
});

/**
 * Puts an event into words.
 * @param event a number of core/events.ts, with its three numbers
 * @param ids node ids by peer slot, or null while they are not known
 * @returns the sentence without its subject, which is the node, for example "follows node 2 in term 1; was a candidate"
 */
export function eventText(event: number, a: number, b: number, c: number, ids: ArrayLike<number> | null): string {
	return SENTENCES[event]?.(a, b, c, ids) ?? `event ${event}: ${a} ${b} ${c}`;
}
