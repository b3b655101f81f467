/** Outputs whose writes stop: after an uncaught error of an outage or a full store, or with the job. */
import assert from "node:assert/strict";
import type { Output } from "../../../application/job/output.ts";
import type { Boards } from "../../../host/testing/boards.ts";
import type { Kit } from "./any-program.ts";
import { ALONE, type Main, PIN, startSite } from "./output-site.ts";

type Writer = (kit: Kit, output: Output) => unknown;

const thermostat: Writer = async ({ cluster, sleep }, heater) => {
	for (;;) {
		heater.write(true);
		await cluster.put(`celsius/${cluster.id}`, "20");
		await sleep(1000);
	}
};

function report({ cluster, Timer }: Kit): void {
	Timer.repeat(() => void cluster.put("alive", "yes"), 3000);
}

async function outage(boards: Boards, ms: number): Promise<void> {
	boards.setWifi(false);
	await boards.advance(ms);
	boards.setWifi(true);
}

describe("a loop that an uncaught error of an outage ends", () => {
	const heating: Main = (kit) => void thermostat(kit, kit.cluster.lead("heat").output(PIN));

	it("leaves its heater off, and the owner is told", async () => {
		const { boards, holds, isOn, problems } = await startSite(heating);
		await boards.advance(15_000);
		assert.ok(isOn());
		await outage(boards, 30_000);
		assert.ok(await holds(() => !isOn(), 30_000));
		assert.match(problems(), /JOB_FAULT heat: the program does not write pin 4 since an uncaught [A-Z_]+/);
	});

	it("does so too if its very first call fails", async () => {
		const { blackout, holds, isOn, problems } = await startSite(heating);
		await blackout(30_000);
		assert.ok(await holds(() => !isOn(), 40_000));
		assert.match(problems(), /JOB_FAULT heat/);
	});

	for (const levels of [
		[true, true],
		[false, true],
		[1, 1],
		[false, false, true],
		[true, false, true, false, true],
	])
		it(`does so after only the levels ${levels}`, async () => {
			const { boards, holds, isOn, problems } = await startSite(async ({ cluster, sleep }) => {
				const heater = cluster.lead("heat").output(PIN);
				for (const level of levels) {
					heater.write(level);
					await cluster.put("celsius", "20");
					await sleep(10_000);
				}
			});
			await boards.advance(10_000 * (levels.length - 1));
			await outage(boards, 40_000);
			assert.ok(await holds(() => !isOn(), 20_000));
			assert.match(problems(), /JOB_FAULT heat/);
		});

	for (const [name, writer] of Object.entries<Writer>({
		"runs its machine in timed cycles": async ({ cluster, sleep }, fan) => {
			for (await cluster.ready(); ; await sleep(5000)) {
				fan.write(1);
				await sleep(20_000);
				await cluster.put("cycle", "done");
				fan.write(0);
			}
		},
		"writes only when the level changes": async ({ cluster, sleep }, fan) => {
			for (let was: boolean | undefined; ; await sleep(1000)) {
				const isWanted = cluster.get("mode") !== "off";
				if (isWanted !== was) fan.write(isWanted);
				was = isWanted;
				await cluster.put("alive", "yes");
			}
		},
	}))
		it(`does so if it ${name}`, async () => {
			const { boards, holds, isOn, problems } = await startSite(
				(kit) => void writer(kit, kit.cluster.lead("fan").output(PIN)),
			);
			await boards.advance(60_000);
			await outage(boards, 45_000);
			await boards.advance(40_000);
			assert.ok(await holds(() => !isOn(), 30_000));
			assert.match(problems(), /JOB_FAULT fan: .* since an uncaught/);
		});

	it("leaves the job to a standby for good", async () => {
		const { boards, problems } = await startSite(heating);
		await boards.advance(15_000);
		const [first] = boards.high(PIN);
		boards.split(first);
		await boards.advance(30_000);
		boards.heal();
		await boards.until(() => problems(first).includes("JOB_FAULT heat") && boards.high(PIN).length === 1);
		assert.notEqual(boards.high(PIN)[0], first);
	});

	it("stops a holder that keeps its majority in a full store", async () => {
		const { boards, isOn, problems } = await startSite(async ({ cluster, sleep }) => {
			const heater = cluster.lead("heat").output(PIN);
			for (let count = 0; ; count++) {
				heater.write(1);
				await cluster.put(`log/${cluster.id}/${count}`, count > 20 ? "x".repeat(200) : "");
				await sleep(200);
			}
		});
		await boards.until(() => isOn());
		await boards.until(() => !isOn() && problems().includes("since an uncaught NO_SPACE"), 120_000);
	});

	it("stops a job that runs without a majority, and an output of the board", async () => {
		const { boards, isOn } = await startSite((kit) => {
			void thermostat(kit, kit.cluster.lead("heat", ALONE).output(PIN));
			void thermostat(kit, kit.cluster.output(6));
		});
		await boards.advance(15_000);
		assert.ok(isOn() && isOn(6));
		boards.setWifi(false);
		await boards.until(() => !isOn() && !isOn(6), 40_000);
	});
});

describe("a program whose writes to the store fail uncaught", () => {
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

	it("keeps an output whose changes are reported by a call that is awaited", async () => {
		const { boards, holds, isOn } = await startSite(({ cluster, Timer }) => {
			const pump = cluster.output(PIN);
			const onChange = async (isWet: boolean) => {
				pump.write(isWet);
				await cluster.put("wet", `${isWet}`);
			};
			pump.write(0);
			for (const [at, isWet] of [false, true, false, true].entries())
				Timer.set(() => void onChange(isWet), 1000 + 5000 * at);
		});
		boards.setWifi(false);
		await boards.advance(17_000);
		assert.ok(await holds(isOn, 90_000));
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

	it("keeps a level that does not come from such a loop", async () => {
		const { boards } = await startSite(({ cluster, Timer }) => {
			const job = cluster.lead(`pump${cluster.id}`, { onStart() {}, onStop() {} });
			const [constant, watched, changed, late] = [4, 5, 6, 7].map((pin) => job.output(pin));
			const plain = cluster.lead(`fan${cluster.id}`).output(10);
			constant.write(1);
			cluster.watch("go", (_, value) => watched.write(value === "yes"));
			changed.write(false);
			Timer.set(() => {
				changed.write(true);
				late.write(1);
				plain.write(true);
			}, 15_000);
		});
		await boards.advance(20_000);
		await boards.wait(boards.all[0].cluster.put("go", "yes"));
		const areOn = () => [4, 5, 6, 7, 10].every((pin) => boards.high(pin).length === 3);
		await boards.until(areOn);
		await outage(boards, 20_000);
		await boards.until(areOn);
	});
});
