/** The levels of outputs, while calls that nobody awaits fail, and when a job returns to its board. */
import assert from "node:assert/strict";
import type { Output } from "../../../application/job/output.ts";
import type { Boards } from "../../../host/testing/boards.ts";
import type { Kit } from "./any-program.ts";
import { ALONE, PIN, startSite } from "./output-site.ts";

type Writer = (kit: Kit, output: Output) => unknown;

function report({ cluster, Timer }: Kit): void {
	Timer.repeat(() => void cluster.put("alive", "yes"), 3000);
}

async function outage(boards: Boards, ms: number): Promise<void> {
	boards.setWifi(false);
	await boards.advance(ms);
	boards.setWifi(true);
}

describe("a program whose calls fail without ending a function", () => {
	const WRITERS: Writer[] = [
		// Its loop waits for calls that fail, and catches their errors.
		async ({ cluster, sleep }, pump) => {
			for (; ; await sleep(500)) {
				pump.write(true);
				await cluster.put("level", "1").catch(() => {});
			}
		},
		// It writes a constant.
		(_, pump) => pump.write(1),
		({ cluster }, pump) => {
			pump.write(true);
			void cluster.put("booted", "yes");
		},
		({ Timer }, pump) => Timer.repeat(() => pump.write(1), 500),
		// It writes rarely.
		({ Timer }, pump) => {
			pump.write(1);
			Timer.repeat(() => pump.write(1), 25_000);
		},
		// It writes on change.
		async ({ sleep }, pump) => {
			for (const level of [0, false, true, false, true]) {
				pump.write(level);
				await sleep(300);
			}
		},
	];
	const PINS = [4, 5, 6, 7, 10, 11];

	for (const [name, options] of [
		["with", ALONE],
		["without", {}],
	] as const)
		it(`keeps each kind of output of a job ${name} allowManyHoldersAfterMs`, async () => {
			const { blackout, boards, holds, isOn, problems } = await startSite((kit) => {
				const job = kit.cluster.lead("pump", options);
				for (const [at, writer] of WRITERS.entries()) void writer(kit, job.output(PINS[at]));
				report(kit);
			});
			const areOn = () => PINS.every((pin) => isOn(pin));
			await blackout(30_000);
			await boards.until(areOn);
			await boards.advance(80_000);
			boards.setWifi(false);
			assert.equal(await holds(areOn, 150_000), options === ALONE);
			await boards.advance(60_000);
			boards.setWifi(true);
			await boards.until(areOn);
			await boards.until(() => problems() === "");
		});

	it("keeps an output that a watch writes again and again until the outage", async () => {
		const { boards, holds, isOn } = await startSite((kit) => {
			const pump = kit.cluster.lead("pump", ALONE).output(PIN);
			kit.cluster.watch("alive", () => pump.write(1));
			report(kit);
		});
		await boards.advance(30_000);
		boards.setWifi(false);
		assert.ok(await holds(isOn, 90_000));
	});
});

describe("a job that returns to a board", () => {
	it("does not start with the level that its loop from onStart wrote last time", async () => {
		let isCold = true;
		const { boards, holds, isOn } = await startSite((kit) => {
			const { cluster, Timer } = kit;
			let timer: ReturnType<typeof Timer.repeat>;
			const onStart = () => (timer = Timer.repeat(() => heater.write(isCold), 5000));
			const heater = cluster.lead(`heat${cluster.id}`, { onStart, onStop: () => Timer.clear(timer) }).output(PIN);
			report(kit);
		});
		for (const heldMs of [0, 30_000]) {
			isCold = true;
			await boards.until(() => boards.high(PIN).length === 3);
			await boards.advance(heldMs);
			boards.setWifi(false);
			await boards.until(() => !isOn());
			isCold = false;
			await outage(boards, 60_000);
			assert.ok(await holds(() => !isOn(), 30_000));
		}
		isCold = true;
		await boards.until(() => boards.high(PIN).length === 3, 6000);
	});
});
