import assert from "node:assert/strict";
import { CALM_MS, Crashes } from "../../../firmware/board/crashes.ts";

const [POWER_ON, SOFTWARE, PANIC, TASK_WATCHDOG, BROWN_OUT] = [1, 3, 4, 6, 9];

function board() {
	const written: string[] = [];
	const read = (key: string) => (key === "crashes" ? (written.at(-1) ?? "") : "");
	const store = { read, write: (_key: string, text: string) => void written.push(text) };
	const boot = (reason: number) => new Crashes(store, reason, false);
	return { boot, bootOnTrial: () => new Crashes(store, SOFTWARE, true), written };
}

describe("a board that crashes", () => {
	it("pauses after five crashes in a row, and after each further one", () => {
		const pauses = [POWER_ON, PANIC, SOFTWARE, TASK_WATCHDOG, PANIC, PANIC, PANIC]
			.map(board().boot)
			.map(({ pauseMs }) => pauseMs);
		assert.deepEqual(pauses, [0, 0, 0, 0, 0, CALM_MS, CALM_MS]);
	});

	it("counts from the beginning after a calm time, a planned restart, or a power cut", () => {
		const { boot } = board();
		boot(PANIC).calm();
		assert.equal(boot(PANIC).count, 1);
		boot(PANIC).plan();
		assert.deepEqual(
			[SOFTWARE, SOFTWARE, POWER_ON].map((reason) => boot(reason).count),
			[0, 1, 0],
		);
	});

	it("does not pause its good image after several updates that it rejected", () => {
		const { boot, bootOnTrial } = board();
		for (let update = 0; update < 5; update++) assert.deepEqual([bootOnTrial().count, boot(SOFTWARE).pauseMs], [0, 0]);
	});

	it("writes nothing when only its power fails", () => {
		const { boot, written } = board();
		for (const reason of [POWER_ON, BROWN_OUT, BROWN_OUT, 99]) boot(reason).calm();
		assert.deepEqual(written, []);
	});
});
