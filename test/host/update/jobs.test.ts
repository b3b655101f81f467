/** How an update judges whether the jobs start. test/boards/update has an update of emulated boards. */
import assert from "node:assert/strict";
import type { ClusterError } from "../../../application/runtime/errors.ts";
import { NO_LEADER, VALUE_TOO_LARGE } from "../../../core/reasons.ts";
import { jobStatesOf } from "../../../platform/node/client/records.ts";
import { type Parts, PIN, type Program, workSites } from "./work-site.ts";

const QUICK = ["--trial", "0"];

function planted(): never {
	throw new Error("planted");
}

const failedCall =
	(reason: number) =>
	({ library }: Parts) => {
		throw new (Reflect.get(library, "ClusterError") as typeof ClusterError)(reason, "planted");
	};

/** Does what the firmware does with an exception that nobody has caught. */
const crashesAfter =
	(delayMs: number) =>
	({ library, timers }: Parts) => {
		const supervisor = library.default.supervisor();
		timers.set(() => supervisor.survives(new Error("planted")) || supervisor.recover(), delayMs);
	};

const rejectsAfter =
	(delayMs: number) =>
	({ timers }: Parts) =>
		new Promise((resolve) => timers.set(resolve as () => void, delayMs)).then(planted);

const pump =
	(onStart: Program = () => {}, options = {}): Program =>
	(parts) =>
		parts.cluster
			.lead("pump", { onStart: () => onStart(parts), onStop() {}, ...options })
			.output(PIN)
			.follow(() => true);

const charger =
	(onStart: (id: number) => unknown = () => {}): Program =>
	({ cluster, id, library }) =>
		library.share(cluster, "fuse", { total: 2, onStart: () => onStart(id), onStop() {} });

const only =
	(ids: readonly number[], program: Program): Program =>
	(parts) =>
		ids.includes(parts.id) && program(parts);

describe("the jobs in an update", () => {
	const start = workSites();

	describe("stop it, and all boards go back,", () => {
		const fails = /ROLLED_BACK: the job "pump" fails .*: Error: planted/;
		const crashes = /ROLLED_BACK: the new program has crashed on member \d: Error: planted/;
		const cases: Record<string, [old: Program, next: Program, text: RegExp]> = {
			"if onStart throws": [pump(), pump(planted), fails],
			"if onStart rejects after 3 s": [pump(), pump(rejectsAfter(3000)), fails],
			"if a call in onStart is refused for good": [pump(), pump(failedCall(VALUE_TOO_LARGE)), /VALUE_TOO_LARGE/],
			"if the holder crashes at once": [pump(), pump(crashesAfter(0)), crashes],
			"if the holder crashes after 4 s": [pump(), pump(crashesAfter(4000)), crashes],
			"if only some boards ask for the job": [only([1, 2], pump()), only([1, 2], pump(planted)), fails],
			"at the only board that does not decline the job": [
				pump(({ id }) => id === 2 || planted()),
				pump(planted),
				fails,
			],
			"if a share cannot start": [(parts) => [charger()(parts), pump()(parts)], charger(planted), /"fuse" fails/],
			"if one of two jobs fails": [pump(), (parts) => [charger()(parts), pump(planted)(parts)], fails],
		};
		for (const [title, [old, next, expected]] of Object.entries(cases))
			it(title, async () => {
				const work = await start(old);
				assert.match(await work.refuses(next, ...QUICK), expected);
				await work.assertPumps();
			});
	});

	describe("stop nothing", () => {
		const inTurns: Program = (parts) => {
			const pass = () => {
				job.close();
				inTurns(parts);
			};
			const job = parts.cluster.lead("pump", { onStart: () => parts.timers.set(pass, 2000), onStop() {} });
		};
		const warmsUp: Program = (parts) => {
			let tries = 0;
			pump(() => (++tries > 2 ? new Promise(() => {}) : planted()))(parts);
		};
		const declines = (decliner: number) => pump(({ id }) => id === decliner && planted());
		const cases: Record<string, [old: Program, next: Program]> = {
			"with keepOnError": [pump(), pump(planted, { keepOnError: true })],
			"if all boards but one decline the job": [pump(), pump(({ id }) => id === 3 || planted())],
			"if a board declines late": [pump(), pump((parts) => parts.id === 1 && rejectsAfter(4000)(parts))],
			"if a board declines a share": [charger(), charger((id) => id === 1 && planted())],
			"if a board declines a new job": [() => {}, declines(1)],
			"if a board declines a job that the update mends": [pump(planted), declines(1)],
			"if the first tries fail, and the next onStart never settles": [only([1], pump()), only([1], warmsUp)],
			"if the job passes from board to board": [pump(), inTurns],
			"while an output rests": [pump(), ({ cluster }) => cluster.lead("pump").output(PIN, { restMs: 600_000 })],
			"if the new program has no job": [pump(), () => {}],
		};
		for (const [title, [old, next]] of Object.entries(cases))
			it(title, async () => {
				const work = await start(old);
				const beganMs = work.site.boards.nowMs;
				assert.doesNotMatch(await work.keeps(next, ...QUICK), /although/);
				assert.ok(work.site.boards.nowMs < beganMs + 45_000, `${work.site.boards.nowMs - beganMs} ms`);
			});

		it("if the holder loses its power", async () => {
			const work = await start(pump());
			let starts = 0;
			const cut = ({ id, timers }: Parts) => timers.set(() => work.site.members[id - 1].powerOn(), 3000);
			const next = pump((parts) => ++starts === 1 && cut(parts));
			await work.keeps(next, ...QUICK);
			assert.equal(starts, 2);
			await work.assertPumps(0);
		});

		it("if onStart fails as it did before", async () => {
			const work = await start(pump(planted));
			assert.match(await work.keeps(pump(planted), ...QUICK), /no updated board is fit for it/);
		});

		it("for an error of an outage, but the trial ends in time, and names the job", async () => {
			const text = await (await start(pump())).keeps(pump(failedCall(NO_LEADER)), ...QUICK);
			assert.match(text, /the job "pump" has not been tried .* not run for long enough/);
		});
	});

	it("are named if an old board still holds them, and are judged by the command that updates it", async () => {
		const work = await start(pump());
		const [holder] = work.on;
		const others = [1, 2, 3].filter((id) => id !== holder).flatMap((id) => ["--only", `${id}`]);
		let isBroken = true;
		const next = pump(() => isBroken && planted());
		assert.match(await work.keeps(next, ...QUICK, ...others), /not been tried .* a board without that image holds it/);
		assert.deepEqual(work.on, [holder]);
		await work.refuses(next, ...QUICK);
		// A repeated command gives the job a new chance.
		await work.site.boards.advance(30_000);
		isBroken = false;
		assert.doesNotMatch(await work.keeps(next, ...QUICK), /although/);
	});

	it("are reported in bounded lists, whatever they throw, and a list that is cut short loses only its last job", async () => {
		const errors = [new Error("planted".repeat(100)), Object.assign(Object.create(null), { planted: 1 }), "planted"];
		let own!: Parts;
		const many: Program = (parts) => {
			own = parts;
			for (let at = 0; at < 30; at++)
				parts.cluster.lead(`pümp ${at}`, { onStart: () => Promise.reject(errors[at % 3]), onStop() {} });
		};
		await start(only([1], many));
		const runtime = own.library.default.supervisor()["runtime"]!;
		const report = runtime.jobReport();
		const jobs = jobStatesOf(report);
		assert.ok(report.length < 300 && jobs.length > 10 && jobs.every(({ failure }) => failure?.isMistake));
		assert.deepEqual([String(jobs[0].name), jobs[0].failure?.error.length], ["pümp 0", 100]);
		for (let cut = 1; cut < 12; cut++) assert.deepEqual(jobStatesOf(report.slice(0, -cut)), jobs.slice(0, -1));
		for (let skip = 0; skip < 30; skip++) assert.ok(runtime.workReport(skip).length < 400);
	});
});
