/** How an update judges the jobs, on simulated boards. test/boards/application.test.ts has the whole command. */
import assert from "node:assert/strict";
import type { Cluster } from "../../../core/application/cluster";
import type { ClusterError } from "../../../core/application/errors";
import type { share } from "../../../core/application/recipes/share";
import { NO_LEADER, VALUE_TOO_LARGE } from "../../../core/reasons";
import { RESET_POWER_ON } from "../../../core/text/resets";
import { PROGRAM_CRASHED } from "../../../core/wire/records";
import type { Supervisor } from "../../../firmware/application/supervisor";
import { type JobSite, waitersAmong } from "../../../host/admin/update/job-site";
import { JobWatch } from "../../../host/admin/update/job-watch";
import type { Board } from "../../../host/testing/board";
import { Boards } from "../../../host/testing/boards";
import { libraryOf } from "../../../host/testing/library";
import { jobStatesOf } from "../../../platform/node/client/records";
import type { Timers } from "../../../platform/simulated/timers";

type Image = (parts: { cluster: Cluster; id: number; Timer: Timers }) => unknown;

const LOOK_MS = 400;
const TRIAL_MS_MAX = 45_000;

function planted(): never {
	throw new Error("planted");
}

function failedCall(reason: number): never {
	throw new (libraryOf("A")["ClusterError"] as typeof ClusterError)(reason, "planted");
}

const pump =
	(onStart: (parts: Parameters<Image>[0]) => unknown = () => {}, options = {}): Image =>
	(parts) =>
		parts.cluster.lead("pump", { onStart: () => onStart(parts), onStop() {}, ...options });

const charger =
	(onStart: (id: number) => unknown = () => {}): Image =>
	({ cluster, id }) =>
		(libraryOf("A")["share"] as typeof share)(cluster, "fuse", { total: 2, onStart: () => onStart(id), onStop() {} });

const rejectsAfter =
	(delayMs: number) =>
	({ Timer }: { Timer: Timers }) =>
		new Promise((resolve) => Timer.set(resolve as () => void, delayMs)).then(planted);

const only =
	(ids: readonly number[], image: Image): Image =>
	(parts) =>
		ids.includes(parts.id) && image(parts);

/** Three boards with an old image. Only those that have another image report their jobs, as after an old release. */
class Site implements JobSite {
	boards!: Boards;
	/** The ids of the boards that have got a job, in order. */
	readonly starts: number[] = [];
	readonly #images = new Map<number, Image>();

	static async start(old: Image): Promise<Site> {
		const site = new Site();
		const behaviour =
			({ id }: Board) =>
			({ Cluster: Own, Timer }: { Cluster: new () => Cluster; Timer: Timers }) =>
				(site.#images.get(id) ?? old)({ cluster: new Own(), id, Timer });
		const program = new URL("../testing/any.program.js", import.meta.url);
		site.boards = await Boards.start({ program, key: false, modules: { behaviour }, expectedErrors: /planted/ });
		await site.boards.advance(5000);
		// The queue is then 1, 2, 3.
		for (const id of [1, 2, 3]) await site.#restart(id).then(() => site.boards.advance(1000));
		site.boards.hooks.onEvent = ({ id }, text) => void (text.startsWith("onStart of") && site.starts.push(id));
		return site;
	}

	get holders(): number[] {
		return [1, 2, 3].filter((id) => this.#answers(id) && this.#report(id).some(({ runningMs }) => runningMs > 0));
	}

	nowMs(): number {
		return this.boards.nowMs;
	}

	async jobsOf(id: number) {
		if (!this.#answers(id)) return undefined;
		return this.#images.has(id) ? this.#report(id) : [];
	}

	async failureOf(id: number) {
		if (!this.#answers(id)) return undefined;
		return this.#board(id).inside(({ host, nowMs }) => {
			const { failure } = (host as unknown as { crashes: Supervisor }).crashes;
			if (failure?.kind !== PROGRAM_CRASHED) return null;
			return { name: "PROGRAM_CRASHED", error: failure.error, ageMs: nowMs - failure.atMs };
		});
	}

	async bootOf(id: number) {
		return { uptimeMs: this.#board(id).chip.uptimeMs, reason: RESET_POWER_ON };
	}

	async waiters(name?: Buffer) {
		const all = new Uint8Array();
		const board = this.boards.all.find(({ id }) => this.#answers(id));
		const keys = board?.inside((runtime) => Array.from(runtime.view(all).entries(all), ({ key }) => key.slice()));
		return waitersAmong(keys ?? []).filter((waiter) => name?.equals(waiter.name) ?? true);
	}

	/**
	 * Takes the steps of `balsa update --trial 0`.
	 * @param meanwhile is called when a board has caught up
	 * @returns the board that has returned and why, or else the notes; and the longest trial
	 */
	async update(image: Image, ids = [1, 2, 3], meanwhile: (id: number) => void = () => {}) {
		let [text, longestMs] = ["", 0];
		for (const member of ids) {
			const updated = [...this.#images.keys()];
			const watch = new JobWatch(this, { member, updated, isLast: member === ids.at(-1) });
			await watch.prepare();
			await this.#restart(member, image);
			meanwhile(member);
			const beganMs = this.nowMs();
			const look = () => watch.look(this.nowMs() >= beganMs + TRIAL_MS_MAX);
			let finding = await look();
			for (; finding.isOpen; finding = await look()) await this.boards.advance(LOOK_MS);
			longestMs = Math.max(longestMs, this.nowMs() - beganMs);
			text += watch.untried().join();
			if (finding.fault === undefined) continue;
			await this.#restart(member);
			return { text: `${member} returns: ${finding.fault}`, longestMs };
		}
		return { text, longestMs };
	}

	async #restart(id: number, image?: Image): Promise<void> {
		const board = this.#board(id);
		board.cluster.close();
		await this.boards.advance(100);
		if (image) this.#images.set(id, image);
		else this.#images.delete(id);
		board.powerOn();
		await this.boards.until(() => this.#answers(id) && board.cluster.isReady);
	}

	#report(id: number) {
		return jobStatesOf(this.#board(id).inside((runtime) => runtime.jobReport()));
	}

	#board(id: number): Board {
		return this.boards.all[id - 1];
	}

	#answers(id: number): boolean {
		return this.#board(id).member !== null && this.#board(id).chip.address !== "";
	}
}

describe("the jobs in an update", () => {
	describe("stop it, and the old image takes the job,", () => {
		const cases: Record<string, [old: Image, next: Image, text: RegExp]> = {
			"if onStart throws": [pump(), pump(planted), /^3 returns: the job "pump" fails .*: Error: planted$/],
			"if onStart rejects after 3 s": [pump(), pump(rejectsAfter(3000)), /^3 returns: the job "pump" fails/],
			"if a call in onStart is refused for good": [
				pump(),
				pump(() => failedCall(VALUE_TOO_LARGE)),
				/^3 returns: .*VALUE_TOO_LARGE/,
			],
			"if the holder crashes at once": [
				pump(),
				pump(({ Timer }) => Timer.set(planted)),
				/^3 returns: the new program has crashed on member 1: Error: planted/,
			],
			"if the holder crashes after 4 s": [
				pump(),
				pump(({ Timer }) => Timer.set(planted, 4000)),
				/^3 returns: the new program has crashed on member 1/,
			],
			"at the last board that asks for the job": [only([1, 2], pump()), only([1, 2], pump(planted)), /^2 returns/],
			"at the only board that does not decline the job": [
				pump(({ id }) => id === 2 || planted()),
				pump(planted),
				/^2 returns/,
			],
			"if a share cannot start": [charger(), charger(planted), /^3 returns: the job "fuse" fails/],
			"if one of two jobs fails": [
				pump(),
				(parts) => [charger()(parts), pump(planted)(parts)],
				/^3 returns: the job "pump" fails/,
			],
		};
		for (const [title, [old, next, expected]] of Object.entries(cases))
			it(title, async () => {
				const site = await Site.start(old);
				const { longestMs, text } = await site.update(next);
				assert.match(text, expected);
				assert.ok(longestMs < 20_000, `${longestMs} ms`);
				await site.boards.until(() => site.holders.includes(Number(text[0])));
			});
	});

	describe("stop nothing", () => {
		const inTurns: Image = ({ cluster, Timer }) => {
			const pass = () => {
				job.close();
				inTurns({ cluster, Timer, id: 0 });
			};
			const job = cluster.lead("pump", { onStart: () => Timer.set(pass, 2000), onStop() {} });
		};
		const warmsUp = pump(({ id }) =>
			site.boards.all[id - 1].chip.uptimeMs > 2500 ? new Promise(() => {}) : planted(),
		);
		const cases: Record<string, [old: Image, next: Image]> = {
			"with keepOnError": [pump(), pump(planted, { keepOnError: true })],
			"if all boards but one decline the job": [pump(), pump(({ id }) => id === 3 || planted())],
			"if a board declines late": [pump(), pump((parts) => parts.id === 1 && rejectsAfter(4000)(parts))],
			"if the first board declines a share": [charger(), charger((id) => id === 1 && planted())],
			"if the first board declines a new job": [() => {}, pump(({ id }) => id === 1 && planted())],
			"if the first board declines a job that the update mends": [
				pump(planted),
				pump(({ id }) => id === 1 && planted()),
			],
			"if the first tries fail, and the next onStart never settles": [only([1], pump()), only([1], warmsUp)],
			"if the job passes from board to board": [pump(), inTurns],
			"while an output rests": [pump(), ({ cluster }) => cluster.lead("pump").output(5, { restMs: 600_000 }).write(1)],
			"if the new program has no job": [pump(), () => {}],
		};
		let site: Site;
		for (const [title, [old, next]] of Object.entries(cases))
			it(title, async () => {
				site = await Site.start(old);
				const { longestMs, text } = await site.update(next);
				assert.equal(text, "");
				assert.ok(longestMs < 20_000, `${longestMs} ms`);
			});

		it("if the holder loses its power", async () => {
			site = await Site.start(pump());
			const { text } = await site.update(pump(), [1, 2, 3], (id) => id === 3 && site.boards.all[0].cutPower());
			assert.deepEqual([text, site.holders], ["", [2]]);
		});

		it("for an error of an outage, but the trial ends in time, and names the job", async () => {
			site = await Site.start(pump());
			const { longestMs, text } = await site.update(pump(() => failedCall(NO_LEADER)));
			assert.match(text, /^the job "pump" has not been tried .* not run for long enough$/);
			assert.ok(longestMs <= TRIAL_MS_MAX + LOOK_MS);
		});
	});

	it("move only when their holder restarts, and run for 5 s before the last trial ends", async () => {
		const site = await Site.start(pump());
		const { longestMs, text } = await site.update(pump());
		assert.deepEqual([text, site.starts], ["", [2, 3, 1]]);
		const [{ runningMs }] = (await site.jobsOf(1)) ?? [];
		assert.ok(runningMs >= 5000 && longestMs < 6000, `${runningMs} ms, ${longestMs} ms`);
	});

	it("are named if an old board still holds them, and are judged by the command that updates it", async () => {
		const site = await Site.start(pump());
		const { longestMs, text } = await site.update(pump(planted), [2, 3]);
		assert.match(text, /^the job "pump" has not been tried .* a board without that image holds it$/);
		assert.deepEqual([site.starts, longestMs < 3000], [[], true]);
		assert.match((await site.update(pump(planted), [1])).text, /^1 returns/);
	});

	it("get a new chance when the command is repeated", async () => {
		let isBroken = true;
		const next = pump(() => isBroken && planted());
		const site = await Site.start(pump());
		assert.match((await site.update(next)).text, /^3 returns/);
		await site.boards.advance(30_000);
		isBroken = false;
		assert.equal((await site.update(next, [3])).text, "");
	});

	it("are reported in a bounded list, whatever they throw, and a list that is cut short loses only its last job", async () => {
		const errors = [new Error("planted".repeat(100)), Object.assign(Object.create(null), { planted: 1 }), "planted"];
		const many: Image = ({ cluster }) => {
			for (let at = 0; at < 30; at++)
				cluster.lead(`pümp ${at}`, { onStart: () => Promise.reject(errors[at % 3]), onStop() {} });
		};
		const { boards } = await Site.start(() => {});
		many({ cluster: boards.all[0].cluster } as never);
		await boards.advance(5000);
		const report = boards.all[0].inside((runtime) => runtime.jobReport());
		const jobs = jobStatesOf(report);
		assert.ok(report.length < 300 && jobs.length > 10 && jobs.every(({ failure }) => failure?.isMistake));
		assert.deepEqual([String(jobs[0].name), jobs[0].failure?.error.length], ["pümp 0", 100]);
		for (let cut = 1; cut < 12; cut++) assert.deepEqual(jobStatesOf(report.slice(0, -cut)), jobs.slice(0, -1));
	});
});
