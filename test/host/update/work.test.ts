/** How an update compares the faults and the names of the jobs. jobs.test.ts has the jobs that fail to start. */
import assert from "node:assert/strict";
import { EXCLUDING, waiterKey } from "../../../core/client/keys.ts";
import { PIN, type Program, pump, workSites } from "./work-site.ts";

const blindAfter = (limit: number) => pump((_, seconds) => (seconds >= limit ? "no temperature" : undefined));
const own: Program = ({ cluster }) => cluster.output(PIN).write(1);

describe("an update", () => {
	const start = workSites();

	describe("is refused, and all boards go back, for a fault that is new with the image", () => {
		it("at once, and the command lists the fault that has ended", async () => {
			const work = await start(pump());
			const text = await work.refuses(blindAfter(1));
			assert.match(text, /ROLLED_BACK: the fault "no temperature" of the job "pump" on member \d is new/);
			assert.equal(text.match(/no longer has the fault "no temperature" .*refused image/g)?.length, 1);
			await work.assertPumps(0);
		});

		it("after 15 s, when the first board has confirmed it", async () => {
			const work = await start(pump());
			const text = await work.refuses(blindAfter(15));
			assert.equal(text.match(/no longer has the fault/g)?.length, 2, text);
			assert.match(text, /All boards run their old image/);
			// No board has inherited the fault, or its backoff.
			await work.site.boards.advance(3000);
			assert.doesNotMatch((await work.site.run("status")).out, /JOB_FAULT/);
			await work.assertPumps(0);
		});

		it("after 15 s, on the only board that the command updates", async () => {
			await (await start(pump())).refuses(blindAfter(15), "--only", "2");
		});

		it("that only the holder finds, 15 s after its start", async () => {
			const work = await start(pump());
			await work.refuses(({ cluster, timers }) => {
				const onStart = () => timers.set(() => job.setFault("no flow"), 15_000);
				const job = cluster.lead("pump", { onStart, onStop() {} });
			});
			await work.assertPumps();
		});

		it("although one board had it before", async () => {
			const work = await start(pump(({ id }) => (id === 2 ? "no temperature" : undefined)));
			await work.refuses(blindAfter(1));
			await work.assertPumps();
		});

		it("beside another cause, on the last of many jobs", async () => {
			const valves =
				(isBlind: boolean): Program =>
				({ cluster }) => {
					const jobs = Array.from({ length: 12 }, (_, at) => cluster.lead(`valve ${at}`));
					for (const job of jobs) job.setFault("the main pipe has burst", "pipe");
					if (isBlind) jobs[11].setFault("no pressure", "sensor");
				};
			const work = await start(valves(false));
			assert.match(await work.refuses(valves(true)), /ROLLED_BACK: the fault "no pressure" of the job "valve 11"/);
		});

		it("of a watchdog on an output of the board, which is fed too seldom", async () => {
			const strike =
				(everyMs: number): Program =>
				({ cluster, timers }) => {
					const output = cluster.output(18, { watchdogMs: 2000 });
					timers.set(() => output.write(0), everyMs, everyMs);
				};
			const work = await start(strike(1000));
			assert.match(await work.refuses(strike(5000)), /ROLLED_BACK: the fault .* of the output on pin 18/);
		});
	});

	describe("goes on", () => {
		const dry = () => pump((_, seconds) => `the well is dry (${seconds % 13} cm)`);

		it("while the well is dry, and with the fix for a false fault", async () => {
			const work = await start(dry());
			assert.match(await work.keeps(dry()), /"pump" has not been tried .* no updated board is fit for it/);
			await work.keeps(pump());
			await work.assertPumps(70_000);
		});

		it("if the well runs dry meanwhile", async () => {
			let isDry = false;
			const well = () => pump(() => (isDry ? "the well is dry" : undefined));
			const work = await start(well());
			await work.keeps((parts) => {
				parts.timers.set(() => (isDry = true), 5000);
				well()(parts);
			});
		});

		it("if the sensor needs 12 s after a boot", async () => {
			await (await start(pump())).keeps(pump((_, seconds) => (seconds < 12 ? "no temperature" : undefined)));
		});

		it("with --accept-errors, and names the fault", async () => {
			const work = await start(pump());
			assert.match(await work.keeps(blindAfter(1), "--accept-errors"), /although the fault "no temperature"/);
		});
	});

	describe("lets no output be on under two names", () => {
		const withFan =
			(pumpPin: number, fanPin: number): Program =>
			({ cluster }) => {
				cluster.lead("pump").output(pumpPin).write(1);
				cluster.lead("fan").output(fanPin).write(1);
			};
		const well = pump(undefined, "well");
		const cases: Record<string, [old: Program, next: Program]> = {
			"if a job is renamed": [pump(), well],
			"if the new name comes late": [pump(), (parts) => parts.timers.set(() => well(parts), 7000)],
			"if two jobs swap their pins": [withFan(PIN, 5), withFan(5, PIN)],
			"if a job becomes an output of the board": [pump(), own],
		};
		for (const [title, [old, next]] of Object.entries(cases))
			it(title, async () => {
				const work = await start(old);
				assert.match(await work.refuses(next, "--accept-errors"), /seems to replace .* To rename a job/);
				await work.assertPumps(0);
			});

		it("if a process waits under the old name", async () => {
			const work = await start((parts) => parts.id === 1 && pump()(parts));
			const lease = (await work.site.balsa("lease", "grant", "300")).trim();
			const key = Buffer.from(waiterKey(Buffer.from("pump"), EXCLUDING, Number(lease)));
			await work.site.balsa("put", `${key}`, "process", "--lease", lease);
			assert.match(await work.refuses((parts) => parts.id === 1 && well(parts)), /seems to replace/);
		});

		it("if a job is renamed as the refusal says", async () => {
			const work = await start(pump());
			for (const program of [() => {}, well]) await work.keeps(program, "--trial", "0");
			await work.assertPumps(0);
		});

		it("if the job of a single board becomes its output", async () => {
			const work = await start((parts) => parts.id === 2 && pump()(parts));
			await work.keeps((parts) => parts.id === 2 && own(parts), "--trial", "0");
			await work.assertPumps(0);
		});
	});

	it("leaves the boards of an earlier command as they are, and names them", async () => {
		const work = await start(pump());
		const next = pump(({ id }) => (id === 1 ? "no temperature" : undefined));
		await work.keeps(next, "--only", "2", "--trial", "0");
		assert.match(await work.refuses(next), /The new image stays on member 2\. /);
	});

	it("keeps what it has done if a board only loses its power", async () => {
		const work = await start(pump());
		let boots = 0;
		const next: Program = (parts) => {
			if (++boots === 2) parts.timers.set(() => work.site.boards.all[parts.id - 1].powerOn(), 5000);
			pump()(parts);
		};
		assert.match((await work.site.run("update", work.file(next))).errors, /has lost its power/);
		assert.equal(work.updated.length, 1);
	});
});
