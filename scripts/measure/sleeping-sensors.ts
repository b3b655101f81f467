/** Runs a sensor on boards that are only clients, beside three members with the pump, and measures each waking. */
import assert from "node:assert/strict";
import { DEFAULT_PORT } from "../../firmware/board/identity.ts";
import type { Board } from "../../host/testing/board.ts";
import { Boards } from "../../host/testing/boards.ts";
import { addressNumber } from "../../platform/node/drivers/network.ts";

const MINUTE_MS = 60_000;

/** @returns the id of the session of each member's own client */
function sessionsOf({ all }: Boards): number[] {
	return all.map((board) =>
		board.inside(
			({ calls, host }) => host.node?.member?.store.sessions.find(calls.link.client?.attempts.session.id ?? 0)?.id ?? 0,
		),
	);
}

/** Counts each client's datagrams until its write has ended. @throws AssertionError for a write that fails */
function follow(boards: Boards, wakings: number[]): void {
	const present = new Map<Board, number>();
	const byAddress = new Map(
		boards.clients.map((one) => [addressNumber(`${boards.network.subnet}.${10 + one.id}`), one]),
	);
	boards.network.devices.push({
		run() {},
		hear({ from, to, toPort }) {
			const board = byAddress.get(from) ?? (toPort === DEFAULT_PORT ? byAddress.get(to) : undefined);
			if (board !== undefined) present.set(board, (present.get(board) ?? 0) + 1);
		},
	});
	boards.hooks.onWrite = (board, outcome) => {
		const datagrams = present.get(board) ?? 0;
		present.delete(board);
		if (outcome === "") return;
		assert.equal(outcome, "done", `the write of board ${board.id} at ${boards.nowMs} ms`);
		wakings.push(datagrams);
	};
}

/**
 * All sensors get their power at the same moment, which is the worst case for the members' sessions.
 * @returns the datagrams of each waking: to and from the members' ports, and mDNS from the board
 * @throws Error if a write fails or is missing, or if a member loses its session
 */
export async function runSensors(sensors: number, minutes: number): Promise<number[]> {
	const boards = await Boards.start({
		program: new URL("../../examples/pump/main.js", import.meta.url),
		clients: {
			program: new URL("./sensor.program.js", import.meta.url),
			boards: sensors,
			prefix: "sensors/",
		},
	});
	const sessions = sessionsOf(boards);
	const wakings: number[] = [];
	follow(boards, wakings);
	await boards.advance(minutes * MINUTE_MS);
	assert.ok(!sessions.includes(0));
	assert.deepEqual(sessionsOf(boards), sessions, "a member has lost its session");
	// A period is a minute of sleep by a clock that drifts, and the time awake.
	assert.ok(wakings.length >= sensors * Math.ceil(0.96 * minutes), `only ${wakings.length} writes`);
	assert.equal([...boards.all[0].cluster.list("sensors/")].length, sensors);
	return wakings;
}
