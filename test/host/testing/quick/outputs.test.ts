/** The outputs of a job, on simulated boards. */
import assert from "node:assert/strict";
import type { Job } from "../../../../application/job/campaign.ts";
import type { Output } from "../../../../application/job/output.ts";
import type { Board } from "../../../../host/testing/board.ts";
import type { Boards } from "../../../../host/testing/boards.ts";
import { type Kit, startBoards } from "../any-program.ts";

const PIN = 5;

type Parts = Kit & { job: Job; pump: Output };

/** Starts three boards that all want the pump on, and waits for the holder. */
async function site(options: object = {}, activeLow = false) {
	const parts = new Map<Board, Parts>();
	const main = (kit: Kit, board: Board) => {
		const job = kit.cluster.lead("pump", options);
		const pump = job.output(PIN, { activeLow });
		// A written level would begin off in a job with `onStart`.
		if ("onStart" in options) pump.follow(() => true);
		else pump.write(1);
		parts.set(board, { ...kit, job, pump });
	};
	const on = (boards: Boards) => boards.all.filter((board) => board.pin(PIN) === (activeLow ? 0 : 1));
	const boards = await startBoards(main, { rule: (all) => parts.size === 0 || on(all).length <= 1 });
	await boards.until(() => on(boards).length === 1);
	const [holder] = on(boards);
	const act = (work: (own: Parts) => unknown) => {
		const own = parts.get(holder) as Parts;
		let hasBegun = false;
		own.Timer.set(() => {
			hasBegun = true;
			work(own);
		});
		return boards.until(() => hasBegun);
	};
	const moved = () => boards.until(() => on(boards).some((board) => board !== holder), 12_200);
	return { boards, holder, act, moved };
}

function planted(): never {
	throw new Error("planted");
}

describe("an output of a job", () => {
	it("goes off when onStop is due although the program is blocked, and a write afterwards does not raise it", async () => {
		const { act, boards, holder, moved } = await site();
		await act(({ pump, Timer }) => {
			Timer.delay(20_000);
			pump.write(0);
			pump.write(1);
		});
		await boards.advance(2800);
		assert.equal(holder.pin(PIN), 1);
		await boards.until(() => holder.pin(PIN) === 0, 1300);
		await moved();
		await boards.advance(20_000);
	});

	it("returns after a block only with a new onStart, even if a renewal was answered meanwhile", async () => {
		let starts = 0;
		const { boards } = await site({ onStart: () => starts++, onStop() {} });
		for (const board of boards.all) board.setLink({ delayMs: 100 });
		let lapses = 0;
		for (let phaseMs = 0; phaseMs < 2000; phaseMs += 50) {
			await boards.advance(4000 + phaseMs);
			await boards.until(() => boards.high(PIN).length === 1);
			const [[holder], before] = [boards.high(PIN), starts];
			holder.pause(3200);
			await boards.advance(3190);
			if (holder.pin(PIN) === 1) continue;
			lapses++;
			await boards.until(() => boards.high(PIN).length === 1);
			assert.ok(starts > before);
		}
		assert.ok(lapses > 0);
	});

	it("stays on in a planned handover until onStop has settled", async () => {
		let settle = () => {};
		const { act, boards, holder, moved } = await site({ onStop: () => new Promise<void>((end) => (settle = end)) });
		await act(({ job }) => job.close());
		await boards.advance(4500);
		assert.equal(holder.pin(PIN), 1);
		await act(settle);
		assert.equal(holder.pin(PIN), 0);
		await moved();
	});

	it("does not wait for onStop when the board has lost its key", async () => {
		const { act, boards, holder } = await site({ onStop: () => new Promise(() => {}) });
		for (const board of boards.all) if (board !== holder) board.cluster.close();
		await act(({ cluster, job }) => cluster.delete((job as unknown as { key: Uint8Array }).key));
		await boards.until(() => holder.pin(PIN) === 0, 500);
	});

	it("never closes a second relay that is active low: at a boot, a block, a crash or a power cut", async () => {
		const { act, boards, holder, moved } = await site({}, true);
		holder.pause(10_000);
		await moved();
		await act(planted);
		await boards.advance(15_000);
		holder.cutPower();
		assert.equal(holder.pin(PIN), 1);
	});

	it("is not raised if onStart throws", async () => {
		const { act, boards, holder } = await site();
		const events: string[] = [];
		boards.hooks.onEvent = (board, text) => void (board === holder && events.push(text));
		await act(({ cluster }) =>
			cluster
				.lead("fan", { onStart: planted, onStop() {} })
				.output(6)
				.write(1),
		);
		await boards.advance(1000);
		assert.ok(events.includes("onStart of fan") && !events.includes("pin 6 is 1"), events.join());
	});

	it("passes from a closed job to the next one more often than the store has keys, and the old output has no more say", async () => {
		const { act, boards, holder } = await site();
		let fan: Job | undefined;
		let old: Output | undefined;
		for (let round = 0; round < 150; round++) {
			await act(({ cluster }) => {
				old = fan?.output(6);
				fan?.close();
				fan = cluster.lead("fan");
				fan.output(6).write(1);
			});
			await boards.until(() => holder.pin(6) === 1, 2000);
			await act(() => old?.write(0));
			assert.equal(holder.pin(6), 1);
		}
	});

	it("refuses what cannot have been meant", async () => {
		const { act, holder } = await site();
		await act(({ cluster, job, pump }) => {
			assert.equal(job.output(PIN), pump);
			assert.throws(() => pump.write("off" as never), /must be 0, 1, false or true/);
			assert.throws(() => job.output("6" as never), /number of a pin/);
			assert.throws(() => job.output(99), /pin 99/);
			assert.throws(() => job.output(6, { activelow: true } as never), /try activeLow/);
			assert.throws(() => job.output(PIN, { activeLow: true }), /another activeLow/);
			const other = cluster.lead("fan");
			assert.throws(() => other.output(PIN), /output of another job/);
			other.close();
			assert.throws(() => other.output(6), { code: "CLOSED" });
		});
		assert.equal(holder.pin(PIN), 1);
	});

	it("is off before the next holder begins, if its holder blocks and then gives the job up in the same turn", async () => {
		const { act, moved } = await site();
		await act(({ cluster, job, Timer }) => {
			// Only after a callback of Balsa does the same turn also send the deletion of the job's key.
			const onStart = () => {
				Timer.delay(1500);
				job.close();
			};
			cluster.lead("fan", { onStart, onStop() {} });
		});
		await moved();
	});
});
