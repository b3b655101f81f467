/** A lock while datagrams are lost, members lose power, and its holders are paused. */
import assert from "node:assert/strict";
import type { Ownership } from "../../../../core/client/recipes/line.ts";
import { Lock } from "../../../../core/client/recipes/lock.ts";
import { transact } from "../../../../core/client/store-calls.ts";
import { TransactionBuilder } from "../../../../core/client/transaction-builder.ts";
import { EQUAL, TARGET_CREATE_REVISION } from "../../../../core/program.ts";
import { DONE } from "../../../../core/reasons.ts";
import { CALM } from "../../../../sim/options/links.ts";
import { Random } from "../../../../sim/random.ts";
import { bytesOf } from "../../store/machine.ts";
import type { Program } from "./program.ts";
import { RecipeWorld } from "./recipe-world.ts";

const SEEDS = 4;
const FAULTY_MS = 120_000;
const CALM_MS = 60_000;
const PAUSE_MS_MAX = 15_000;
const LOSSY = { ...CALM, lossPermille: 50, duplicatePermille: 50, delayMsMax: 30 };
const OPTIONS = { seconds: 5 };

class Trial {
	readonly w: RecipeWorld;
	readonly held = new Map<Program, Ownership>();
	/** Guarded writes that were applied. */
	readonly applied: { readonly revision: number; readonly token: number }[] = [];
	/** Guarded writes that came too late. */
	late = 0;
	/** How often each program had the lock since the faults are over. */
	readonly turns = new Map<Program, number>();
	readonly #random: Random;
	#isFaulty = true;

	constructor(seed: number) {
		this.w = new RecipeWorld(4, { seed, network: LOSSY });
		this.#random = new Random(seed);
	}

	async run(): Promise<void> {
		for (const program of this.w.programs) void this.#use(program);
		while (this.w.world.nowMs < FAULTY_MS) {
			this.#strike();
			await this.#watch(2000);
		}
		for (const program of this.w.programs) program.isPaused = false;
		for (const node of this.w.world.nodes) if (node.replica === null) this.w.world.boot(node);
		this.#isFaulty = false;
		await this.#watch(CALM_MS);
	}

	/** A program takes the lock again and again, and writes with its token as long as it believes to have it. */
	async #use(program: Program): Promise<void> {
		const lock = new Lock(program, "lock");
		for (;;) {
			const owned = await lock.acquire(OPTIONS).catch(() => undefined);
			if (owned === undefined) continue;
			this.held.set(program, owned);
			if (!this.#isFaulty) this.turns.set(program, (this.turns.get(program) ?? 0) + 1);
			for (let write = 0; write < 3; write++) {
				await program.sleep(this.#random.below(1000));
				await this.#write(program, owned);
			}
			this.held.delete(program);
			await owned.release();
		}
	}

	async #write(program: Program, { key, token }: Ownership): Promise<void> {
		const builder = new TransactionBuilder(200);
		const [name, value] = [bytesOf("guarded"), bytesOf(`${token}`)];
		builder.compare(TARGET_CREATE_REVISION, EQUAL, token, key, 0, key.length);
		builder.put(0, name, 0, name.length, value, 0, value.length);
		const answer = await program.call(undefined, (client, call) => transact(client, call, builder));
		if (answer.reason !== DONE) return;
		if (answer.version === 1) this.applied.push({ revision: answer.revision, token });
		else this.late++;
	}

	/** Begins or ends one fault. */
	#strike(): void {
		const { programs, world } = this.w;
		const program = programs[this.#random.below(programs.length)];
		if (this.#random.chance(500)) {
			program.isPaused = true;
			world.after(this.#random.below(PAUSE_MS_MAX), () => {
				program.isPaused = false;
			});
		} else {
			const dark = world.nodes.find((node) => node.replica === null);
			if (dark !== undefined) world.boot(dark);
			else world.crash(world.nodes[this.#random.below(world.nodes.length)]);
		}
	}

	/** Lets time pass, and looks all the time that no two programs rely on the lock. */
	async #watch(ms: number): Promise<void> {
		for (const endMs = this.w.world.nowMs + ms; this.w.world.nowMs < endMs;) {
			await this.w.run(5);
			const holders = [...this.held.values()].filter((owned) => owned.isHeld());
			assert.ok(holders.length <= 1, `two programs rely on the lock at ${this.w.world.nowMs} ms`);
		}
	}
}

describe("a lock under faults", () => {
	let late = 0;

	for (let seed = 1; seed <= SEEDS; seed++)
		it(`has one holder at a time, whose guarded writes are never after those of the next: seed ${seed}`, async () => {
			const trial = new Trial(seed);
			await trial.run();
			late += trial.late;
			trial.applied.sort((a, b) => a.revision - b.revision);
			for (const [index, { token }] of trial.applied.entries())
				assert.ok(index === 0 || token >= trial.applied[index - 1].token, "an older holder wrote after a newer one");
			assert.ok(trial.applied.length > 50, `${trial.applied.length} writes`);
			for (const program of trial.w.programs)
				assert.ok((trial.turns.get(program) ?? 0) >= 3, "a program never gets the lock again");
		});

	it("had writes that came too late, or it would show nothing", () => assert.ok(late > 0));
});
