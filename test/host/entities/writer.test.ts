/** The writer in front of slow boards. A simulated clock gives each write an exact duration. */
import assert from "node:assert/strict";
import { DONE } from "../../../core/reasons.ts";
import { Writer } from "../../../host/entities/writer.ts";
import type { BalsaClient } from "../../../platform/node/client/client.ts";

const TIMEOUT_MS = 5000;

/** Sends all commands, each KEY=VALUE, at once. @returns those that were written */
async function written(commands: readonly string[], tookMs: (write: number) => number): Promise<string[]> {
	const done: string[] = [];
	let nowMs = 0;
	const client = {
		closeSession: async () => {},
		async transact(_: unknown, [{ key, value }]: { key: Buffer; value: Buffer }[]) {
			await Promise.resolve();
			nowMs += tookMs(done.push(`${key}=${value}`));
			return { holds: true, reason: DONE };
		},
	};
	const writer = new Writer(client as unknown as BalsaClient, TIMEOUT_MS);
	const { now } = performance;
	performance.now = () => nowMs;
	const puts = commands
		.map((command) => command.split("="))
		.map(([key, value]) => writer.put(Buffer.from(key), Buffer.from(value)));
	await Promise.all(puts).finally(() => (performance.now = now));
	return done;
}

const series = (length: number, keys = 1) => Array.from({ length }, (_, at) => `k${at % keys}=${at}`);

describe("the writer", () => {
	it("merges nothing while there is time, also after an election", async () => {
		assert.deepEqual(await written(series(70), () => 50), series(70));
		assert.deepEqual(await written(series(10), (write) => (write === 2 ? 4000 : 50)), series(10));
	});

	for (const paceMs of [1, 50, 400])
		it(`writes the newest value and a pulse amid a flood, at ${paceMs} ms a write`, async () => {
			const commands = series(400);
			commands.splice(300, 0, "bell=on", "bell=off");
			const done = await written(commands, () => paceMs);
			assert.deepEqual(
				done,
				commands.filter((command) => done.includes(command)),
			);
			for (const command of ["bell=on", "bell=off", "k0=399"]) assert.ok(done.includes(command), command);
		});

	it("writes the newest value of each of many keys", async () => {
		assert.deepEqual((await written(series(400, 80), () => 50)).slice(-80), series(400, 80).slice(-80));
	});
});
