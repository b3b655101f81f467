/**
 * A client sends every command with seeded random arguments to a simulated cluster, and each answer must be the model's.
 * The network loses and doubles datagrams and members lose power, so commands are retried, replayed and restored.
 */
import assert from "node:assert/strict";
import { RESULT } from "../../../core/command.ts";
import { HIGHEST_LEVEL } from "../../../core/level.ts";
import { type Limits, PROFILE_S } from "../../../core/limits.ts";
import { DONE, reasonName } from "../../../core/reasons.ts";
import type { Store } from "../../../core/store/store.ts";
import { CALM } from "../../../sim/options/links.ts";
import { Random } from "../../../sim/random.ts";
import { StoreModel } from "../../../sim/store/model.ts";
import { World } from "../../../sim/world/world.ts";
import { cases } from "../../cases.ts";
import { type SimulatedAnswer, SimulatedClient } from "../client/simulated-client.ts";
import { started } from "../replica/asked-world.ts";
import { type Arguments, CALLED, nameOf, SAMPLES_FILE, sampleOf } from "./command-samples.ts";
import { Machine, onFlash } from "./machine.ts";

const KEYS = ["a", "ab", "b", "c", "d", "e"];
const VALUES = ["", "x", "0", "7", "41", "long ".repeat(6)];
/** Neither all keys nor three long values fit, and the log is so short that a run has many snapshots. */
const LIMITS: Limits = {
	...PROFILE_S,
	keys: 4,
	keyBytes: 4,
	valueBytes: 30,
	liveBytes: 100,
	leases: 3,
	commandKeys: 100,
};
const NETWORK = { ...CALM, lossPermille: 100, duplicatePermille: 100 };
const COMMANDS_OF_A_SEED = 300;
/** So long that every call learns its outcome. */
const TIMEOUT_MS = 120_000;

class Run {
	private readonly random: Random;
	private readonly world: World;
	private readonly client: SimulatedClient;
	private readonly model: StoreModel;

	constructor(seed: number) {
		const { memtableBytes = 0, treeSectors = 0 } = onFlash(LIMITS);
		// The members have different engines.
		const treeOf = (id: number) => ((id + seed) % 2 === 0 ? { memtableBytes, treeSectors } : null);
		const options = { seed, nodes: 3, limits: LIMITS, flashBytes: 512 * 1024, network: NETWORK, treeOf };
		this.random = new Random(seed);
		this.world = started(new World({ ...options, level: HIGHEST_LEVEL }));
		this.client = new SimulatedClient(this.world, 1, seed);
		this.client.client.timeoutMs = TIMEOUT_MS;
		this.model = new StoreModel("balsa", { ...LIMITS, bytes: this.settledStores()[0].keys.capacity });
		this.model.revision = 0;
	}

	/** @returns the command that was drawn, and whether it succeeded */
	step(where: string): { operation: number; isDone: boolean } {
		const { model, random } = this;
		const operation = CALLED[random.below(CALLED.length)];
		const sample = sampleOf(operation);
		const usual = { number: 0, key: KEYS[random.below(KEYS.length)], value: VALUES[random.below(VALUES.length)] };
		const given = { ...usual, ...sample.draw?.(random, model, usual) };
		const answer = this.send(operation, given);
		const expected = sample.means(model, given, answer[RESULT]);
		const what = `${where}: ${nameOf(operation)} ${JSON.stringify(given)} differs from \`means\` in ${SAMPLES_FILE}`;
		assert.equal(reasonName(answer.reason), expected.reason, `${what}: ${reasonName(answer.reason)}`);
		if (answer.reason === DONE) assert.equal(answer.revision, model.revision, `${what}, in its revision`);
		if (answer.reason === DONE && expected.result !== undefined)
			assert.equal(answer[RESULT], expected.result, `${what}, in its result`);
		for (const store of this.settledStores()) this.compareKeys(store, what);
		return { operation, isDone: answer.reason === DONE };
	}

	/** Sends a command, and sometimes cuts the power of a member while the command is under way. */
	private send(operation: number, { key, number, value }: Arguments): SimulatedAnswer {
		const { random, world } = this;
		const [first, second] = [Buffer.from(key, "latin1"), Buffer.from(value, "latin1")];
		const answers: SimulatedAnswer[] = [];
		const isSent = this.client.call(
			(client, call) => client.write(call, operation, number, first, 0, first.length, second, 0, second.length),
			(answer) => answers.push(answer),
		);
		assert.ok(isSent, `the client refuses ${nameOf(operation)}`);
		if (random.chance(100)) {
			world.run(world.nowMs + random.below(20));
			const victim = (random.chance(600) ? world.leader() : undefined) ?? world.nodes[random.below(3)];
			world.crash(victim);
			world.run(world.nowMs + random.below(2000));
			world.boot(victim);
		}
		assert.ok(world.runUntil(() => answers.length > 0, world.nowMs + TIMEOUT_MS));
		return answers[0];
	}

	/** @returns the stores of all members, once each has applied the leader's whole log */
	private settledStores(): Store[] {
		const { world } = this;
		const members = () => world.nodes.map((node) => node.replica?.member);
		const isSettled = () => {
			const lastIndex = world.leader()?.replica?.member?.raft.log.lastIndex ?? -1;
			return members().every((member) => member?.store.appliedIndex === lastIndex && member.store.unfinished === null);
		};
		assert.ok(world.runUntil(isSettled, world.nowMs + TIMEOUT_MS), "a member does not catch up");
		return members().flatMap((member) => member?.store ?? []);
	}

	private compareKeys(store: Store, what: string): void {
		const { model } = this;
		const machine = new Machine(LIMITS, store);
		for (const key of KEYS) {
			const value = machine.get(key);
			const { createRevision, lease, modRevision, version } = store.view.found;
			const pair = { key, value, create: createRevision, mod: modRevision, version, lease };
			assert.deepEqual(value === undefined ? null : pair, model.at(key), `${what}, in the key ${key}`);
		}
		// The model has no limit of its own for the history.
		model.compacted = store.history.compacted;
	}
}

describe("every command in a cluster under faults", () => {
	it("answers as the model does, and is applied once", () => {
		const successes = new Map<number, number>();
		for (let seed = 1; seed <= cases(20); seed++) {
			const run = new Run(seed);
			for (let count = 1; count <= COMMANDS_OF_A_SEED; count++) {
				const { isDone, operation } = run.step(`seed ${seed}, command ${count}`);
				if (isDone) successes.set(operation, (successes.get(operation) ?? 0) + 1);
			}
		}
		for (const operation of CALLED) {
			const advice = `${nameOf(operation)} hardly ever succeeds: give it a \`draw\` in ${SAMPLES_FILE}`;
			assert.ok((successes.get(operation) ?? 0) >= cases(100), advice);
		}
	});
});
