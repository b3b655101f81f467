/**
 * Measures how long each member has been silent, across changes of leader. Every board does this, because a new leader
 * counts only from its own election.
 */
import {
	MEMBER_HEAD_BYTES,
	MEMBER_HEARD,
	MEMBER_KNOWN,
	MEMBER_SILENT,
	MEMBER_UNHEARD,
	SILENT_MS,
	UNHEARD_MS,
} from "../../core/wire/problems.ts";

/** For each member id, the time since which no leader has heard from that member. */
export type Silences = Record<number, number | undefined>;

export function reportBytesAt(answer: Uint8Array, at: number): number {
	return 256 * answer[at + 2] + answer[at + 3];
}

/**
 * Changes MEMBER_UNHEARD to MEMBER_SILENT in the leader's `answer`, for each member from which no leader has heard for
 * SILENT_MS.
 * @param known when each member fell silent, as the previous call returned it. It is changed in place, so that a dead
 * member causes no allocation on each call
 */
export function timeSilences(answer: Uint8Array, offset: number, end: number, nowMs: number, known?: Silences) {
	let silences: Silences | undefined;
	for (let at = offset; at + MEMBER_HEAD_BYTES <= end; at += MEMBER_HEAD_BYTES + reportBytesAt(answer, at)) {
		const state = answer[at + 1];
		if (known && (state === MEMBER_KNOWN || state === MEMBER_HEARD)) known[answer[at]] = undefined;
		const isUnheard = state === MEMBER_UNHEARD;
		const sinceMs = known?.[answer[at]] ?? (isUnheard ? nowMs - UNHEARD_MS : undefined);
		if (sinceMs === undefined) continue;
		silences ??= known ?? {};
		silences[answer[at]] = sinceMs;
		if (isUnheard && nowMs >= sinceMs + SILENT_MS) answer[at + 1] = MEMBER_SILENT;
	}
	return silences;
}
