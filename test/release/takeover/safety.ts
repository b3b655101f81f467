/**
 * Never two holders. One seed has a job for each lease. Its boards begin with the previous release, and suffer faults
 * twice: while only some are updated, and after all are. Each clock errs as much as it may, and answers come late and twice.
 */
import assert from "node:assert/strict";
import { DRIFT_PER_MILLE } from "../../../core/configuration.ts";
import { BASE_LEVEL } from "../../../core/level.ts";
import { NO_CALL } from "../../../core/raft/data/proposals.ts";
import type { Board } from "../../../host/exports/testing.ts";
import { Random } from "../../../sim/random.ts";
import { LEVELS } from "../builds.ts";
import { MixedBoards } from "../mixed-boards.ts";
import type { Kit } from "../site.ts";
import { LEASES, leads, nameOf, optionsOf, type Terms } from "./site.ts";

const FIRST_PIN = 5;
/** The longest block that the guarantee of `onStop` allows. Outputs must survive any. */
const BLOCK_MS_MAX = 950;

class Trial {
	starts = 0;
	readonly #random: Random;
	readonly #ids: readonly number[];
	readonly #leases: readonly Terms[];
	/** By job: the id of its last holder. */
	readonly #lastHolders: number[] = [];
	#boards!: MixedBoards;
	/** The board whose program is blocked for so long that only its outputs count. */
	#hanging = 0;

	constructor(seed: number) {
		this.#random = new Random(seed);
		this.#ids = seed % 4 === 0 ? [1, 2, 3, 4, 5] : [1, 2, 3];
		// Beside a job with `onStop`, the default lease is not shortened.
		const isShortened = (seed + (seed >> 2)) % 2 === 0;
		this.#leases = LEASES.filter(({ hasOnStop, seconds }) => !(isShortened && hasOnStop && !seconds));
	}

	async run(seed: number): Promise<void> {
		const random = this.#random;
		const wire = ({ chip }: Board) =>
			(chip.clockRate = 1 + (random.chance(500) ? DRIFT_PER_MILLE : -DRIFT_PER_MILLE) / 1000);
		const level = LEVELS.at(seed % 4 === 1 ? 0 : -1);
		const boards = await MixedBoards.start(this.#ids.length, this.#main.bind(this), { seed, wire }, level);
		this.#boards = boards;
		boards.rule = () => this.#checkExclusion();
		const order = random.shuffle([...this.#ids]);
		for (const id of order.splice(1 + random.below(order.length - 1))) boards.swap(id);
		await this.#suffer(1);
		for (const id of order) boards.swap(id);
		await boards.until(() => this.#all.every(({ member }) => member?.raft.configuration.level === BASE_LEVEL));
		await this.#suffer(2);
	}

	get #all() {
		return this.#ids.map((id) => this.#boards.board(id));
	}

	/** Three boards compete for each job, because profile A has too few leases for five. */
	#main({ cluster }: Kit, id: number): void {
		for (const [at, terms] of this.#leases.entries()) {
			if ((id + at) % this.#ids.length >= 3) continue;
			cluster
				.lead(`${at}`, optionsOf(terms))
				.output(FIRST_PIN + at)
				.write(1);
		}
	}

	#holders(job: number, all = this.#all) {
		const awaitsStop = (board: Board) =>
			this.#leases[job].hasOnStop && board.id !== this.#hanging && board.jobs.has(`${job}`);
		return all.filter((board) => board.pin(FIRST_PIN + job) === 1 || awaitsStop(board));
	}

	#checkExclusion(): void {
		const all = this.#all;
		for (const [at, terms] of this.#leases.entries()) {
			const [holder, other] = this.#holders(at, all);
			if (other) assert.fail(`two boards hold the job with the lease "${nameOf(terms)}"`);
			if (holder && holder.id !== this.#lastHolders[at]) this.starts++;
			this.#lastHolders[at] = holder?.id;
		}
	}

	async #suffer(faults: number): Promise<void> {
		const areHeld = () => this.#leases.every((_, at) => this.#holders(at).length === 1);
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
		const job = random.below(this.#leases.length);
		const [holder = boards.board(1)] = this.#holders(job);
		// Half of the blocks come when the lease is about to end, where they use up its margin.
		const endMs = holder.jobs.get(`${job}`) ?? 3000;
		const earlyMs = random.chance(500) ? endMs - random.between(400, 1200) : random.below(3000);
		const lateMs = random.between(1500, 5500);
		boards.lossPerMille = random.chance(500) ? random.between(50, 300) : 0;
		boards.duplicates = random.chance(500);
		if (random.chance(300)) {
			this.#hanging = holder.id;
			holder.pause(earlyMs + lateMs);
		} else boards.cutOff = holder.id;
		await boards.advance(earlyMs);
		holder.pause(BLOCK_MS_MAX);
		const leader = this.#all.find(leads);
		const raft = leader?.member?.raft;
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
