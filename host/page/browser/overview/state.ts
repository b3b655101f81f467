/** Turns a board's state (application/page/protocol.ts) into the answers that `balsa view` gives. */
import { recordedJob } from "../../../../application/page/entity.ts";
import type { State } from "../../../../application/page/protocol.ts";
import type { Problem } from "../../../../core/wire/problems.ts";
import type { BoardsReply, KeysReply } from "../../../entities/model.ts";

/** What `State.waitedMs` promises. */
const RECENT_MS = 3000;

export function keysOf({ entities: rows, events, hasLateEvents, isSettling, mayWrite }: State): KeysReply {
	// Without a holder, only a record that says "off" is believed.
	const entities = isSettling ? rows.map((row) => (row.front ? { ...row, front: 0 } : row)) : rows;
	const held = entities.flatMap((row) => (row.holder === undefined ? [] : [[row.job ?? recordedJob(row), row.holder]]));
	const jobs = Array.from(new Map(held as [string, string][]), ([name, holder]) => ({ name, holder, waiting: 0 }));
	return {
		keys: [],
		jobs,
		entities,
		events,
		hasLateEvents,
		isCurrent: true,
		readMs: Date.now(),
		note: "",
		prefix: "",
		mayWrite,
	};
}

export const problemOf = (code: string, board: number): Problem => ({ code, board, name: "", text: "" });

export function boardsOf({ members, problems, reminds, unheard = [], uptimeMs, waitedMs }: State): BoardsReply {
	const lost = unheard.filter((id) => !problems.some(({ board, code }) => board === id && code === "NO_ANSWER"));
	const dated = problems.map(({ seenUptimeMs: ms, ...problem }) =>
		ms === undefined ? problem : { ...problem, seenMs: ms < 0 ? null : Date.now() - uptimeMs + ms },
	);
	return {
		boards: members.map(({ id, name }) => ({ id, name, isJustLost: lost.includes(id) })).sort((a, b) => a.id - b.id),
		problems: [...dated, ...lost.map((id) => problemOf("NO_ANSWER", id))],
		ageMs: waitedMs === undefined ? undefined : RECENT_MS - waitedMs,
		reminds,
	};
}
