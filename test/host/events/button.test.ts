/** A button on the page of simulated boards. */
import assert from "node:assert/strict";
import { start } from "../testing/alert-site.ts";

async function site() {
	const acts: number[] = [];
	const started = await start(
		{},
		{
			mute: [1, 2, 3],
			entities: { reset: { type: "button" } },
			more: ({ cluster, onPress }, { id }) =>
				onPress(cluster, "reset", () => {
					if (acts.push(id) === 2) throw new Error("planted");
				}),
		},
	);
	await started.boards.advance(3000);
	return { ...started, acts };
}

describe("a button", function () {
	this.timeout(120_000);

	it("acts once for each press, also after an exception and in a full store, and not after a power cut", async () => {
		const { acts, boards, fill } = await site();
		for (let press = 1; press <= 9; press++) {
			await boards.usePage(boards.all[press % 3], { reset: "PRESS" });
			await boards.advance(500);
			assert.equal(acts.length, press);
			if (press === 3) await fill();
		}
		for (const board of boards.all) board.powerOn();
		await boards.advance(20_000);
		assert.equal(acts.length, 9);
	});

	it("takes no other value, and no request twice", async () => {
		const { acts, ask, boards, page } = await site();
		const { uptimeMs: seen } = await page(boards.all[0]);
		for (const [value, text] of [
			["on", "send PRESS"],
			["PRESS", ""],
			["PRESS", "a button was pressed just now"],
		]) {
			assert.equal((await ask(boards.all[0], "POST /control", { key: "reset", value, seen })).text, text);
			await boards.advance(1000);
		}
		assert.equal(acts.length, 1);
	});

	for (const fault of ["an outage", "a power cut", "a hang"])
		it(`never acts after ${fault} that has interrupted the press`, async () => {
			const { acts, boards, site: all } = await site();
			let survivors = 0;
			for (let delayMs = 0; delayMs <= 50; delayMs += 5) {
				await boards.wait(all.leader.cluster.delete("reset"));
				void all.leader.cluster.put("reset", "PRESS");
				await boards.advance(delayMs);
				const { length } = acts;
				boards.network.isolates = fault === "an outage";
				for (const board of boards.all)
					if (fault === "a power cut") board.cutPower();
					else if (fault === "a hang") board.pause(20_000);
				await boards.advance(1000);
				const soon = acts.length;
				await boards.advance(19_000);
				boards.network.isolates = false;
				for (const board of boards.all) if (!board.isOn) board.powerOn();
				await boards.advance(15_000);
				assert.ok(soon <= length + 1 && acts.length === soon);
				if (all.leader.cluster.get("reset") === "PRESS") survivors++;
			}
			assert.ok(survivors > 0);
		});
});
