/** Every method of the client for Node.js with odd arguments, at a member in this process. */
import assert from "node:assert/strict";
import { inspect } from "node:util";
import { SERIALIZABLE } from "../../../core/client/optimistic.ts";
import { Configuration } from "../../../core/configuration.ts";
import { BAD_REQUEST, DONE, UNREACHABLE } from "../../../core/reasons.ts";
import { KEYS_ADD, UPDATE_LOOK } from "../../../core/wire/client-messages.ts";
import { type Answer, BalsaClient, type ClientOptions } from "../../../platform/node/client/client.ts";
import { RecipeDriver } from "../../../platform/node/client/recipe-driver.ts";
import { endpointOf } from "../../../platform/node/drivers/names.ts";
import { Random } from "../../../sim/random.ts";
import { cases } from "../../cases.ts";
import { invoke, methodsOf, ODD, oddArguments, pathsOf, replaced, type Sample } from "../../core/client/odd.ts";
import { callsOf, SAMPLES_FILE } from "../../core/store/command-samples.ts";
import { HostCluster } from "../../host/cli/host-cluster.ts";
import { useQuickTime } from "../../quick-time.ts";

const timeoutMs = 60_000;
const [key, value, from, to, member] = ["k", "v", "a", "z", 1];
const RANGE = { from, to, options: { limit: 2, revision: 1, keysOnly: false }, timeoutMs };
/** Any value is true or false. */
const FLAGS = /^(keysOnly|isDraining|with[A-Z]\w+)$/;

function samplesOf(port: number): Record<string, Sample> {
	return {
		...callsOf("method"),
		change: { next: new Configuration(1), timeoutMs },
		changeKeys: { member, step: KEYS_ADD, secret: { id: 2, bytes: new Uint8Array(32) }, timeoutMs },
		closeSession: { timeoutMs },
		count: { from, to, revision: 0, timeoutMs },
		drain: { member, isDraining: false, timeoutMs },
		get: { key, timeoutMs },
		getAt: { key, revision: 1, timeoutMs },
		getFrom: { member, how: 1, key, notBefore: 0, timeoutMs },
		keepAlive: { lease: 1, timeoutMs },
		learn: { member: { id: 1, address: "127.0.0.1", port } },
		leases: { timeoutMs },
		members: { timeoutMs },
		metrics: { member, timeoutMs },
		optimistic: { isolation: SERIALIZABLE, task: async () => 1, timeoutMs },
		peers: { member, timeoutMs },
		propose: { command: "c", timeoutMs },
		range: RANGE,
		rangePage: RANGE,
		records: { member, ring: 0, since: undefined, timeoutMs },
		register: { timeoutMs },
		status: { member, timeoutMs },
		statuses: { timeoutMs },
		timeToLive: { lease: 1, timeoutMs },
		transact: {
			comparisons: [
				{ key, to, target: "version", relation: ">", than: 0 },
				{ key, target: "value", relation: "=", than: value },
			],
			thens: [{ kind: "put", key, value, lease: 0 }],
			elses: [
				{ kind: "delete", key, to },
				{ kind: "get", key, to, limit: 1 },
			],
			timeoutMs,
		},
		transfer: { target: 1, timeoutMs },
		update: { member, order: { step: UPDATE_LOOK, image: 0, number: 0, chunk: new Uint8Array(1) }, timeoutMs },
		watch: { from, to, options: { revision: 1, withBefore: true, signal: undefined } },
	};
}

const DRIVER: Record<string, Sample> = {
	call: { timeoutMs, verb: (client: { register(call: number): number }, call: number) => client.register(call) },
	nowMs: {},
	sleep: { ms: 1 },
};

/** @returns the result of a call, or the error with which it ends; of a watch, its first revision */
async function outcomeOf(target: object, name: string, values: readonly unknown[]): Promise<unknown> {
	try {
		const result = invoke(target, name, values);
		return await (name === "watch" ? (result as AsyncGenerator).next() : result);
	} catch (error) {
		return error;
	}
}

function problemOf(outcome: unknown): string {
	if (outcome instanceof Error) return outcome.message;
	const answer = (Array.isArray(outcome) ? outcome[0] : outcome) as Answer;
	assert.equal(answer.reason, BAD_REQUEST);
	return answer.problem ?? "";
}

describe("the arguments of the host client", () => {
	useQuickTime();
	let cluster: HostCluster;
	let client: BalsaClient;
	let options: ClientOptions;
	let samples: Record<string, Sample>;

	before(async () => {
		// An odd value must never be looked up, or get a datagram.
		for (const odd of ODD)
			for (const field of ["address", "port"])
				assert.throws(() => endpointOf({ id: 1, address: "127.0.0.1", port: 1, [field]: odd }, "member"));
		cluster = await HostCluster.start(1);
		await cluster.settle();
		const members = [{ id: 1, address: "127.0.0.1", port: cluster.port(1) }];
		options = { clusterHigh: 0x0ba15a00, clusterLow: 0x11223344, members, timeoutMs };
		samples = samplesOf(cluster.port(1));
	});
	beforeEach(async () => {
		client = await BalsaClient.open(options);
	});
	afterEach(() => client.destroy());
	after(() => cluster.stop());

	it("have a sample for each public method", () => {
		// `destroy` has no argument, and ends the good calls too.
		const advice = `a method needs a sample: here, or for a command of the store as \`method\` in ${SAMPLES_FILE}`;
		assert.deepEqual([...Object.keys(samples), "destroy"].sort(), methodsOf(BalsaClient), advice);
		assert.deepEqual(Object.keys(DRIVER).sort(), methodsOf(RecipeDriver));
	});

	it("are named by the error if they are wrong, and nothing is written", async () => {
		const { revision } = await client.put(key, value);
		for (const [method, sample] of Object.entries(samples))
			for (const path of pathsOf(sample).filter((names) => !FLAGS.test(names.at(-1) ?? ""))) {
				const outcome = await outcomeOf(client, method, Object.values(replaced(sample, path, Symbol("odd"))));
				// These two have no answer in which they could say why.
				if (outcome === undefined && (method === "metrics" || method === "records")) continue;
				const name = path
					.join(".")
					.replace(/\.(\d)/, "[$1]")
					.replace("options.", "");
				assert.ok(problemOf(outcome).includes(`${name} must be`), `${method}, ${name}: ${inspect(outcome)}`);
			}
		assert.equal((await client.get(key)).revision, revision);
	});

	it("answer a wrong number, and reject a wrong key or value", async () => {
		for (const revision of [-1, Number.NaN, 1.5, 2 ** 53]) {
			const { problem, reason } = await client.getAt(key, revision);
			assert.equal(reason, BAD_REQUEST);
			assert.equal(problem, `revision must be a whole number from 0 to ${2 ** 48 - 1}, not ${revision}`);
			await assert.rejects(client.watch(key, undefined, { revision }).next(), { reason: BAD_REQUEST });
		}
		await assert.rejects(client.put(key, 21.5 as never), /TypeError: value must be a string or a Uint8Array, not 21.5/);
		const { reason } = await client.optimistic(SERIALIZABLE, async (view) => {
			assert.throws(() => view.put(key, 21.5 as never), /value must be/);
			await assert.rejects(view.range(from, null as never), /to must be/);
		});
		assert.equal(reason, DONE);
	});

	it("may have the forms that programs in JavaScript give", async () => {
		const members = [{ id: "1", address: "localhost", port: String(cluster.port(1)) }];
		const loose = await BalsaClient.open({ ...options, members } as never);
		try {
			const { revision } = await loose.put([107] as never, Uint8Array.of(7).buffer as never, Number.POSITIVE_INFINITY);
			assert.deepEqual([...(await loose.getAt(key, String(revision) as never, 59_999.5)).value], [7]);
			assert.equal((await loose.range(key, "", { limit: Number.POSITIVE_INFINITY })).pairs.length, 1);
			assert.equal((await loose.statuses())[0].reason, DONE);
		} finally {
			loose.destroy();
		}
	});

	it("are checked by open, which shows no key", async () => {
		const all = { ...options, key: { id: 1, bytes: new Uint8Array(32), user: 0 }, locate() {}, warn() {} };
		for (const path of pathsOf(all)) {
			const name = path
				.join(".")
				.replace(/\.(\d)/, "[$1]")
				.replace("key.bytes", "key");
			await assert.rejects(BalsaClient.open(replaced(all, path, Symbol("odd")) as never), (error: Error) =>
				error.message.startsWith(`${name} must be`),
			);
		}
		const digits = "5f".repeat(32);
		await assert.rejects(BalsaClient.open({ ...options, key: digits as never }), /^(?!.*5f)TypeError: key must be/);
		const random = new Random(34);
		for (let left = cases(300); left > 0; left--)
			await BalsaClient.open(oddArguments({ all }, random)[0] as never).then(
				(opened) => opened.destroy(),
				(error: Error) => assert.match(error.message, / must be /),
			);
	});

	it("may name no member until the client learns one", async () => {
		const empty = await BalsaClient.open({ ...options, members: [] });
		try {
			assert.equal((await empty.put(key, value)).reason, UNREACHABLE);
			empty.learn(options.members[0]);
			assert.equal((await empty.put(key, value)).reason, DONE);
		} finally {
			empty.destroy();
		}
	});

	it("never harm a good call beside them", async () => {
		const random = new Random(34);
		const calls = [
			...Object.entries(samples).map(([name, sample]) => ({ target: client as object, name, sample })),
			...Object.entries(DRIVER).map(([name, sample]) => ({ target: client.driver as object, name, sample })),
		];
		const outcomes: Promise<unknown>[] = [];
		for (let round = 0; round < cases(60); round++)
			for (const { name, sample, target } of calls) {
				const values = oddArguments(sample, random);
				const good = () => (random.chance(200) ? client.put("~", value) : client.range("~", ""));
				const before = good();
				outcomes.push(outcomeOf(target, name, values));
				for (const { reason } of await Promise.all([before, good()]))
					assert.equal(
						reason,
						DONE,
						`beside ${name} with ${inspect(values, { maxStringLength: 9, maxArrayLength: 9 })}`,
					);
			}
		// Some odd calls are right and wait long, such as a watch of a late revision.
		client.destroy();
		for (const outcome of await Promise.all(outcomes))
			if (outcome instanceof Error) assert.match(outcome.message, / must be |^[A-Z_]+\b|closed|verb is not/);
	});
});
