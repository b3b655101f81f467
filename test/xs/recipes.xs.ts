/** Recipes inside XS, with a whole replica: a board runs the same code as Node.js. */
import { Election } from "../../core/client/recipes/election.ts";
import { Lock } from "../../core/client/recipes/lock.ts";
import { PROFILE_S } from "../../core/limits.ts";
import { CALM } from "../../sim/options/links.ts";
import { World } from "../../sim/world/world.ts";
import { Program } from "../core/client/recipes/program.ts";
import { describe, equal, itWaits, ok } from "./harness.ts";

const STEP_MS = 5;

const world = new World({ seed: 1, nodes: 1, limits: PROFILE_S, flashBytes: 256 * 1024, network: CALM });
world.boot(world.nodes[0]);
world.runUntil(() => world.leader() !== undefined, 10_000);
const programs = [1, 2].map((number) => new Program(world, number));

function step(): void {
	world.run(world.nowMs + STEP_MS);
	for (const program of programs) program.turn();
}

async function contend(): Promise<void> {
	const [first, second] = programs;
	const held = await new Lock(first, "printer").acquire({ seconds: 5 });
	const waiting = new Lock(second, "printer").acquire({ seconds: 5 });
	await first.sleep(12_000);
	ok(held?.isHeld(), "the lease is not kept alive");
	// The first program stops, and the second one gets the lock when the lease has ended.
	first.isPaused = true;
	const next = await waiting;
	ok(next !== undefined && held !== undefined && next.token > held.token, "the token does not grow");
	const led = await new Election(second, "küche").campaign("größer");
	const leader = await new Election(second, "küche").leader();
	equal(leader?.token, led?.token);
	equal(leader?.value.length, 8, "UTF-8");
}

describe("recipes inside XS", () => {
	itWaits("lock and elect, and a lock passes on from a paused program", contend, step);
});
