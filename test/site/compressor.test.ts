/** The manual's compressor on a Wi-Fi that keeps falling silent, as in home-assistant/core#61050. */
import assert from "node:assert/strict";
import { outputReading } from "../../application/record/value.ts";
import { keysOf } from "../../host/page/browser/overview/state.ts";
import { Boards } from "../../host/testing/boards.ts";
import { askPage, tokensFor } from "../../host/testing/page.ts";
import { untilStarted } from "../host/testing/one-board.ts";
import type { Kit } from "./program.ts";

const MINUTE_MS = 60_000;
const program = new URL("./site.program.js", import.meta.url);

async function coldRoom(hasRecord: boolean, restMs = 5 * MINUTE_MS) {
	const seen = { onMs: 0, problems: new Set<string>() };
	const main = ({ cluster, faultContact, outputRecord, problems }: Kit) => {
		const options = hasRecord ? { restMs, record: outputRecord(cluster, "cooling/record") } : { restMs };
		cluster.lead("cooling").output(4, options).write(1);
		faultContact(cluster, 5);
		problems(cluster, (list) => {
			for (const { code, name, text } of list) if (name) seen.problems.add(`${code} ${name}: ${text}`);
		});
	};
	const boards = await Boards.start({
		program,
		key: false,
		modules: { site: () => main },
		model: (all, stepMs) => (seen.onMs += stepMs * all.high(4).length),
	});
	await untilStarted(boards);
	async function disturb(times: number): Promise<void> {
		for (let done = 0; done < times; done++) {
			boards.network.isolates = true;
			await boards.advance(5000);
			boards.network.isolates = false;
			await boards.advance(0.8 * restMs - 5000);
		}
	}
	return { boards, seen, disturb };
}

describe("a compressor whose Wi-Fi falls silent more often than it rests", function () {
	this.timeout(300_000);

	it("runs for a quarter of the hour with a record", async () => {
		const { disturb, seen } = await coldRoom(true);
		await disturb(15);
		assert.ok(seen.onMs >= 15 * MINUTE_MS, `${seen.onMs} ms`);
		assert.deepEqual([...seen.problems], []);
	});

	it("is a problem without a record, until it runs", async () => {
		const { boards, disturb, seen } = await coldRoom(false, MINUTE_MS);
		await disturb(3);
		assert.equal(seen.problems.size, 0);
		await disturb(1);
		for (let round = 0; round < 4; round++, await disturb(1)) assert.equal(boards.high(5).length, 0);
		assert.deepEqual([seen.onMs, ...seen.problems], [0, "JOB_FAILS cooling: each rest is interrupted"]);
		await boards.until(() => seen.onMs > 0);
		await boards.until(() => boards.high(5).length === 3, 10_000);
	});

	it("is a problem too if power cuts interrupt each rest, and is none after it has run", async () => {
		const { boards, seen } = await coldRoom(false, MINUTE_MS);
		async function cut(times: number, afterMs: number): Promise<void> {
			for (let done = 0; done < times; done++) {
				await boards.advance(afterMs);
				for (const board of boards.all) board.powerOn();
			}
		}
		await cut(6, 50_000);
		assert.deepEqual([seen.onMs, ...seen.problems], [0, "JOB_FAILS cooling: each rest is interrupted"]);
		await cut(1, 80_000);
		seen.problems.clear();
		await cut(1, 80_000);
		assert.equal(seen.problems.size, 0);
	});

	it("is no problem if only a waiter keeps restarting", async () => {
		const { boards, seen } = await coldRoom(false, MINUTE_MS);
		await boards.until(() => seen.onMs > 0, 2 * MINUTE_MS);
		for (let boot = 0; boot < 6; boot++) {
			boards.all.find((board) => board.pin(4) === 0)?.powerOn();
			await boards.advance(50_000);
		}
		assert.deepEqual([...seen.problems], []);
	});
});

describe("a compressor on the boards' own page", () => {
	async function served() {
		const main = ({ cluster, outputRecord, servePage }: Kit) => {
			servePage(cluster, "cold", { "cooling/record": { type: "output" } });
			if (cluster.id === 1)
				cluster
					.lead("cooling")
					.output(4, { record: outputRecord(cluster, "cooling/record") })
					.write(1);
		};
		const boards = await Boards.start({ program, modules: { site: () => main }, strict: true });
		const [holder, other] = boards.all;
		const [token] = await tokensFor(boards, other);
		async function reading() {
			const { status, text } = await askPage(boards, other, "GET /state", { token });
			const row = status === 200 ? keysOf(JSON.parse(text)).entities[0] : undefined;
			return row && outputReading(row.value, row.front);
		}
		return { boards, holder, reading };
	}

	for (const outage of ["the network", "the power"])
		it(`does not run by a record from before an outage of ${outage}`, async () => {
			const { boards, holder, reading } = await served();
			await boards.advance(15_000);
			assert.deepEqual(await reading(), { state: "on", hours: 0, starts: 1 });
			boards.network.isolates = true;
			await boards.advance(30_000);
			holder.cutPower();
			if (outage === "the power") for (const board of boards.all.slice(1)) board.powerOn();
			boards.network.isolates = false;
			const states = new Set();
			for (const endMs = boards.nowMs + 15_000; boards.nowMs < endMs; await boards.advance(200))
				states.add((await reading())?.state ?? "unknown");
			assert.deepEqual([...states], ["unknown"]);
			holder.powerOn();
			await boards.advance(15_000);
			assert.equal((await reading())?.state, "on");
		});
});
