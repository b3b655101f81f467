/** Odd arguments for the portable client, its recipes and the module of an application, each beside a good call. */
import assert from "node:assert/strict";
import { Cluster } from "../../../application/cluster.ts";
import * as administration from "../../../core/client/administration.ts";
import { Client } from "../../../core/client/client.ts";
import * as commands from "../../../core/client/commands.ts";
import * as leases from "../../../core/client/leases.ts";
import { BOARD_CLIENT_LIMITS } from "../../../core/client/limits.ts";
import * as nodeCalls from "../../../core/client/node-calls.ts";
import { Barrier } from "../../../core/client/recipes/barrier.ts";
import { CachedValue } from "../../../core/client/recipes/cached-value.ts";
import { Election } from "../../../core/client/recipes/election.ts";
import { Lock } from "../../../core/client/recipes/lock.ts";
import * as storeCalls from "../../../core/client/store-calls.ts";
import { TransactionBuilder } from "../../../core/client/transaction-builder.ts";
import { Watch } from "../../../core/client/watch.ts";
import { PUT } from "../../../core/command.ts";
import { BAD_REQUEST, DONE } from "../../../core/reasons.ts";
import { OPERATION_RANGE, OPERATION_STATUS } from "../../../core/wire/client-messages.ts";
import { Random } from "../../../sim/random.ts";
import { World } from "../../../sim/world/world.ts";
import { Plant } from "../../application/plant.ts";
import { cases } from "../../cases.ts";
import { ask, OPTIONS, started } from "../replica/asked-world.ts";
import { callsOf, SAMPLES_FILE } from "../store/command-samples.ts";
import { invoke, methodsOf, oddArguments, type Sample } from "./odd.ts";
import { RecipeWorld } from "./recipes/recipe-world.ts";
import { SimulatedClient } from "./simulated-client.ts";

const bytes = Uint8Array.of(97, 98, 99);
const ONE = { key: bytes, keyOffset: 0, keyLength: 1 };
const TWO = { ...ONE, value: bytes, valueOffset: 1, valueLength: 2 };
const member = 1;

/** The arguments after the number of the call. */
const METHODS: Record<string, Sample> = {
	close: {},
	compareAndPut: { expected: 0, ...TWO },
	delete: ONE,
	get: { ...ONE, revision: 0 },
	put: { ...TWO, lease: 0 },
	range: { limit: 0, ...TWO, revision: 0, flags: 0 },
	read: { operation: OPERATION_RANGE, memberIndex: 0, limit: 0, ...TWO, notBefore: 0, revision: 0, flags: 0 },
	register: {},
	status: { member },
	write: { command: PUT, number: 0, ...TWO },
};
const FUNCTIONS: Record<string, Sample> = {
	...callsOf("boardCall"),
	askNode: { member, operation: OPERATION_STATUS, limit: 0 },
	change: ONE,
	changeKeys: { member, step: 1, bytes },
	drain: { member, order: 0 },
	getFrom: { member, how: 1, notBefore: 0, ...ONE },
	keepAlive: { lease: 1 },
	leases: { after: 0 },
	members: {},
	membersOfAny: {},
	peers: { member },
	propose: ONE,
	rangeFrom: { member, how: 1, notBefore: 0, limit: 0, ...TWO },
	timeToLive: { lease: 1, ...ONE },
	transfer: { target: 1 },
	update: { member, step: 0, head: bytes, chunk: bytes },
};
const BUILDER: Record<string, Sample> = {
	compare: { target: 1, relation: 1, number: 0, ...TWO, more: bytes, moreOffset: 0, moreLength: 0 },
	delete: TWO,
	put: { lease: 0, ...TWO },
};
const VERBS = { ...administration, ...commands, ...leases, ...nodeCalls, ...storeCalls };

describe("odd arguments of the portable client", () => {
	it("have a sample for each verb", () => {
		const ofDriver = ["nextAnswer", "nextDatagram", "nextDeadlineMs", "receive", "tick"];
		// `read` hands each of its arguments to `question` and `ask`.
		assert.deepEqual([...Object.keys(METHODS), ...ofDriver, "ask", "check", "question"].sort(), methodsOf(Client));
		const verbs = Object.keys(VERBS).filter((name) => /^[a-z]/.test(name) && name !== "prefixEnd");
		const advice = `a call needs a sample: here, or for a command of the store as \`boardCall\` in ${SAMPLES_FILE}`;
		assert.deepEqual(Object.keys(FUNCTIONS).sort(), verbs.sort(), advice);
	});

	it("are refused before they are queued, and never harm a good call", () => {
		const w = started(new World({ ...OPTIONS, nodes: 1 }));
		const simulated = new SimulatedClient(w, 1, 1);
		const random = new Random(34);
		const beside = (name: string, verb: (client: Client, call: number) => unknown) => {
			const { reason } = ask(w, (done) => {
				const isBegun = simulated.put("~", "v", done);
				simulated.call(
					(client, call) => {
						try {
							return verb(client, call) as number;
						} catch (error) {
							// A function reads the length of its bytes before the client sees them.
							assert.ok(error instanceof TypeError && name in FUNCTIONS, `${name}: ${error}`);
							return BAD_REQUEST;
						}
					},
					() => undefined,
				);
				return isBegun;
			});
			assert.equal(reason, DONE, name);
		};
		for (let round = 0; round < cases(100); round++) {
			for (const [name, sample] of Object.entries(METHODS))
				beside(name, (client, call) => invoke(client, name, [call, ...oddArguments(sample, random)]));
			for (const [name, sample] of Object.entries(FUNCTIONS))
				beside(name, (client, call) => invoke(VERBS, name, [client, call, ...oddArguments(sample, random)]));
			for (const [name, sample] of Object.entries(BUILDER)) {
				const builder = new TransactionBuilder(64);
				invoke(builder, name, oddArguments(sample, random));
				beside("transact", (client, call) => storeCalls.transact(client, call, builder));
			}
		}
	});

	it("end a watch, refuse a call without an end, and are named by the constructor", () => {
		const client = new Client(BOARD_CLIENT_LIMITS, 1, 2, 3, 4, 5);
		client.members.set(1, 1, 1);
		for (const first of [-1, 1.5, Number.NaN, 2 ** 53]) {
			const watch = new Watch(client, 1, bytes, bytes, first, 0);
			watch.turn();
			assert.equal(watch.reason, BAD_REQUEST);
		}
		client.timeoutMs = Number.NaN;
		assert.deepEqual([client.register(1), client.nextDatagram()], [BAD_REQUEST, false]);
		assert.throws(() => new Client(BOARD_CLIENT_LIMITS, 1, 2, 0.5, 4, 5), /nonceHigh/);
	});
});

describe("odd arguments of the recipes", () => {
	it("are named, and take no lease", async () => {
		const w = new RecipeWorld(1, { nodes: 1 });
		const [driver] = w.programs;
		const odd = 21.5 as never;
		for (const Recipe of [Barrier, Election, Lock]) {
			assert.throws(() => new Recipe(odd, "a"), /driver must be/);
			assert.throws(() => new Recipe(driver, odd), /(name|key) must be/);
		}
		const lock = new Lock(driver, "a");
		const wrong = {
			key: () => CachedValue.open(driver, odd),
			onChange: () => CachedValue.open(driver, "c", odd),
			onDelay: () => lock.acquire({ onDelay: odd }),
			options: () => lock.acquireShared(odd),
			seconds: () => lock.acquire({ seconds: odd }),
			stop: () => new Barrier(driver, "b").pass({ stop: new AbortController().signal as never }),
			value: () => new Election(driver, "e").campaign(odd),
			waitMs: () => lock.acquire({ waitMs: Number.NaN }),
		};
		for (const [name, call] of Object.entries(wrong)) await assert.rejects(call(), new RegExp(`${name} must be`));
		assert.equal(w.world.leader()?.replica?.member?.store.leases.count, 0);
	});

	it("end a wait after a fraction of a millisecond, and when its promise rejects", async () => {
		const w = new RecipeWorld(1, { nodes: 1 });
		const gate = new Barrier(w.programs[0], "gate");
		await w.result(gate.close());
		assert.equal(await w.result(gate.pass({ waitMs: 1000 / 3 })), false);
		assert.equal(await w.result(gate.pass({ stop: Promise.reject(new Error("enough")) })), false);
	});
});

describe("odd arguments of an application's cluster", () => {
	const nothing = () => undefined;
	const SAMPLES: Record<string, Sample> = {
		declareUnhealthy: { why: "" },
		delete: { key: "k" },
		get: { key: "k", options: { bytes: true } },
		lead: { name: "n", options: { seconds: 3, label: "", onStart: nothing, onStop: nothing } },
		list: { prefix: "k", options: { bytes: true } },
		output: { pin: 4, options: { restMs: 0 } },
		propose: { command: "c" },
		put: { key: "k", value: "v", options: { ephemeral: false } },
		query: { question: "q" },
		read: { key: "k", options: { bytes: true } },
		sleep: { milliseconds: 1 },
		submit: { command: "c" },
		transaction: { transaction: { when: { k: "v" }, leading: undefined, put: { k: "v" }, delete: ["d"] } },
		watch: { prefix: "k", onChange: nothing, options: { bytes: true } },
		watchState: { onState: nothing },
	};

	it("never harm a good call", async () => {
		assert.deepEqual([...Object.keys(SAMPLES), "close", "ready"].sort(), methodsOf(Cluster));
		const plant = new Plant(1);
		const [{ cluster }] = await plant.elect();
		const random = new Random(34);
		for (let round = 0; round < cases(100); round++)
			for (const [name, sample] of Object.entries(SAMPLES)) {
				const odd = (async () => invoke(cluster, name, oddArguments(sample, random)))().catch(nothing);
				await plant.wait(cluster.put("~", name));
				((await plant.wait(odd)) as { close?(): void } | undefined)?.close?.();
			}
	});
});
