/** Programs that use recipes in the simulated world of whole replicas. */
import assert from "node:assert/strict";
import { DONE } from "../../../../core/reasons.ts";
import { World, type WorldOptions } from "../../../../sim/world/world.ts";
import { OPTIONS, started } from "../../replica/asked-world.ts";
import { Program } from "./program.ts";

const STEP_MS = 5;

export class RecipeWorld {
	readonly world: World;
	readonly programs: Program[] = [];

	constructor(programs: number, options: Partial<WorldOptions> = {}) {
		this.world = started(new World({ ...OPTIONS, nodes: 3, ...options }));
		for (let number = 1; number <= programs; number++) this.programs.push(new Program(this.world, number));
	}

	/** Lets time pass, for nodes and programs. */
	async run(ms: number): Promise<void> {
		const { programs, world } = this;
		for (const endMs = world.nowMs + ms; world.nowMs < endMs;) {
			world.run(world.nowMs + STEP_MS);
			for (const program of programs) program.turn();
			// All promises that this step has settled go on now.
			await new Promise((done) => setImmediate(done));
		}
	}

	/** Lets time pass until a promise has its result. */
	async result<Result>(promise: Promise<Result>, withinMs = 20_000): Promise<Result> {
		let isSettled = false;
		const settle = () => {
			isSettled = true;
		};
		promise.then(settle, settle);
		for (const endMs = this.world.nowMs + withinMs; !isSettled;) {
			assert.ok(this.world.nowMs < endMs, `no result within ${withinMs} ms`);
			await this.run(STEP_MS);
		}
		return promise;
	}
}

/** @returns a list that gets the result of a promise when there is one */
export function later<Result>(promise: Promise<Result>): Result[] {
	const found: Result[] = [];
	void promise.then((result) => found.push(result));
	return found;
}

/** Ends the session of a program, which does not hear of it. @param other closes the session in its place */
export async function expireSession(program: Program, other: Program): Promise<void> {
	let session = 0;
	await program.call(undefined, (client, call) => {
		session = client.attempts.session.id;
		return client.register(call);
	});
	const { reason } = await other.call(undefined, (client, call) => {
		client.attempts.session.opened(session);
		// The store takes no number that the program has used.
		for (let used = 0; used < 100; used++) client.attempts.session.nextSequence();
		return client.close(call);
	});
	assert.equal(reason, DONE);
}
