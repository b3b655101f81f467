/**
 * Never two holders. One seed has a job for each lease. Its boards begin with 0.3.0, 0.4.0 or the last release,
 * by turns. They suffer faults twice: while only some are updated, and after all are updated and the level
 * is raised. Each clock errs as much as it may, and answers come late and twice.
 */
import assert from "node:assert/strict";
import { Configuration, DRIFT_PER_MILLE } from "../../../core/configuration";
import { HIGHEST_LEVEL, SHORT_LEASES_LEVEL } from "../../../core/level";
import { NO_CALL } from "../../../core/raft/data/proposals";
import { Random } from "../../../sim/random";
import { MixedBoards } from "../mixed-boards";
import { LAST_RELEASE, type Release } from "../released";
import type { Kit } from "../site";
import { LEASES, leads, MIXED_RELEASES, memberOf, nameOf, WITH_FLOOR } from "./site";

const FIRST_PIN = 5;
/** The longest block that the guarantee of `onStop` allows. Outputs must survive any. */
const BLOCK_MS_MAX = 950;

class Trial {
	starts = 0;
	readonly #random: Random;
	readonly #ids: readonly number[];
	readonly #release: Release;
	#boards!: MixedBoards;
	/** The board whose program is blocked for so long that only its outputs count. */
	#hanging = 0;

	constructor(seed: number) {
		this.#random = new Random(seed);
		this.#release = MIXED_RELEASES[seed % MIXED_RELEASES.length];
		this.#ids = seed % 4 === 0 ? [1, 2, 3, 4, 5] : [1, 2, 3];
	}

	async run(seed: number): Promise<void> {
		const random = this.#random;
		const boards = await MixedBoards.start(this.#release, this.#ids.length, (kit, id) => this.#main(kit, id), {
			seed,
			wire: ({ chip }) => (chip.clockRate = 1 + (random.chance(500) ? DRIFT_PER_MILLE : -DRIFT_PER_MILLE) / 1000),
		});
		this.#boards = boards;
		boards.rule = () => this.#checkExclusion();
		await boards.until(() => this.#all.every(({ chip }) => chip.nvs.has("identity")));
		const order = random.shuffle([...this.#ids]);
		for (const id of order.splice(1 + random.below(order.length - 1))) boards.swap(id);
		await this.#suffer(1);
		for (const id of order) boards.swap(id);
		do await boards.advance(500);
		while (!this.#raise());
		await this.#suffer(2);
	}

	get #all() {
		return this.#ids.map((id) => this.#boards.board(id));
	}

	/** Three boards compete for each job, because profile A has too few leases for five. */
	#main({ cluster }: Kit, id: number): void {
		const isUpdated = this.#boards.isUpdated(id);
		const hasEachLease = isUpdated || this.#release === LAST_RELEASE;
		const isOfLevel4 = isUpdated || this.#release !== WITH_FLOOR;
		for (const [at, terms] of LEASES.entries()) {
			if ((id + at) % this.#ids.length >= 3) continue;
			const { exact, seconds = 0 } = terms;
			// A board of an older release competes with the most similar lease that it has.
			const released = { seconds: Math.max(seconds, 3), ...(isOfLevel4 && exact && { exact }) };
			const job = cluster.lead(`${at}`, {
				...(hasEachLease ? terms : released),
				onStart: () => this.starts++,
				onStop() {},
			});
			if (isOfLevel4) job.output(FIRST_PIN + at).write(1);
		}
	}

	#holders(job: number, all = this.#all) {
		return all.filter(
			(board) => board.pin(FIRST_PIN + job) === 1 || (board.id !== this.#hanging && board.jobs.has(`${job}`)),
		);
	}

	#checkExclusion(): void {
		const all = this.#all;
		for (const [at, terms] of LEASES.entries())
			if (this.#holders(at, all).length > 1) assert.fail(`two boards hold the job with a lease of ${nameOf(terms)}`);
	}

	/** Asks the leader to raise the level. @returns true once it has */
	#raise(): boolean {
		const leader = this.#all.find(leads);
		const member = leader && memberOf(leader);
		assert.ok(this.#boards.nowMs < 300_000, "the level is never raised");
		if (!member) return false;
		const next = new Configuration(member.raft.limits.members);
		next.copyFrom(member.raft.configuration);
		const level = this.#release === LAST_RELEASE ? HIGHEST_LEVEL : SHORT_LEASES_LEVEL;
		if (next.level >= level) return true;
		next.level = level;
		leader.inside(() => member.requests.changeConfiguration(next, next.index));
		return false;
	}

	async #suffer(faults: number): Promise<void> {
		const areHeld = () => LEASES.every((_, at) => this.#holders(at).length === 1);
		await this.#boards.until(areHeld);
		for (let fault = 0; fault < faults; fault++) {
			await this.#boards.advance(this.#random.below(2500));
			await this.#strike();
			await this.#boards.until(areHeld);
		}
	}

	/** Cuts a holder off or lets it hang, while the leader may change. */
	async #strike(): Promise<void> {
		const [boards, random] = [this.#boards, this.#random];
		const [holder = boards.board(1)] = this.#holders(random.below(LEASES.length));
		const [earlyMs, lateMs] = [random.below(3000), random.between(1500, 5500)];
		boards.lossPerMille = random.chance(500) ? random.between(50, 300) : 0;
		boards.duplicates = random.chance(500);
		if (random.chance(300)) {
			this.#hanging = holder.id;
			holder.pause(earlyMs + lateMs);
		} else boards.cutOff = holder.id;
		await boards.advance(earlyMs);
		holder.pause(BLOCK_MS_MAX);
		const leader = this.#all.find(leads);
		const raft = leader && memberOf(leader)?.raft;
		const change = random.below(3);
		if (change === 0)
			leader?.inside(() => raft?.transferLeadership((raft.self + random.between(1, 2)) % this.#ids.length, NO_CALL));
		else if (change === 1) leader?.powerOn();
		await boards.advance(lateMs + 100);
		boards.cutOff = boards.lossPerMille = this.#hanging = 0;
		boards.duplicates = false;
	}
}

/**
 * @returns how often a job has started
 * @throws if two boards hold one job, or none does a minute after the faults
 */
export async function tryExclusion(seed: number): Promise<number> {
	const trial = new Trial(seed);
	await trial.run(seed);
	return trial.starts;
}
