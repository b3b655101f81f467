/** The example of a state machine of one's own, in whole replicas: crashes, snapshots and clients. */
import assert from "node:assert/strict";
import { propose } from "../../core/client/commands.ts";
import { getFrom, LINEARIZABLE, LOCAL } from "../../core/client/node-calls.ts";
import { PROFILE_S } from "../../core/limits.ts";
import { BAD_REQUEST, DONE, OTHER_LIMITS } from "../../core/reasons.ts";
import { finishRecovery, prepareRecovery, readSurvivor } from "../../core/replica/recover.ts";
import { Store } from "../../core/store/store.ts";
import { COMMAND_BYTES, Counter } from "../../examples/counter.ts";
import { CALM } from "../../sim/options/links.ts";
import { Random } from "../../sim/random.ts";
import { type SimulatedNode, World } from "../../sim/world/world.ts";
import { type SimulatedAnswer, SimulatedClient } from "../core/client/simulated-client.ts";

const LOSSY = { ...CALM, lossPermille: 30, duplicatePermille: 30 };
const PATIENCE_MS = 30_000;
const LIMITS = { ...PROFILE_S, snapshotEvery: PROFILE_S.logEntries };

function counterOf(node: SimulatedNode): Counter {
	const machine = node.replica?.member?.machine;
	assert.ok(machine instanceof Counter);
	return machine;
}

function command(board: number, count: number): Uint8Array {
	return Uint8Array.from([board, count & 0xff, count >> 8]);
}

/** Three boards with their buttons, on a network that loses and doubles datagrams. */
class Boards {
	readonly w: World;
	readonly client: SimulatedClient;
	readonly presses = new Uint16Array(4);

	constructor(seed: number, witnesses = 0) {
		const options = { seed, nodes: 3, limits: LIMITS, flashBytes: 256 * 1024, network: LOSSY, witnesses };
		this.w = new World({ ...options, machine: () => new Counter() });
		for (const node of this.w.nodes) this.w.boot(node);
		this.client = new SimulatedClient(this.w, 1, seed);
		// With one board down, three lost datagrams use up the usual ten seconds.
		this.client.client.timeoutMs = PATIENCE_MS;
	}

	get sum(): number {
		return this.presses.reduce((sum, count) => sum + count, 0);
	}

	ask(verb: Parameters<SimulatedClient["call"]>[0]): SimulatedAnswer {
		let found: SimulatedAnswer | undefined;
		assert.ok(this.client.call(verb, (answer) => (found = answer)));
		assert.ok(this.w.runUntil(() => found !== undefined, this.w.nowMs + PATIENCE_MS));
		return found as unknown as SimulatedAnswer;
	}

	press(board: number): void {
		const bytes = command(board, ++this.presses[board]);
		const answer = this.ask((client, call) => propose(client, call, bytes, 0, COMMAND_BYTES));
		assert.deepEqual([answer.reason, answer.revision], [DONE, this.sum]);
	}
}

describe("the counter of the examples", () => {
	it("counts every press once, while boards lose their power and take snapshots", () => {
		let installed = 0;
		for (let seed = 1; seed <= 4; seed++) {
			const boards = new Boards(seed);
			const { w } = boards;
			const random = new Random(seed);
			for (let round = 0; round < 6; round++) {
				const victim = w.nodes[random.below(3)];
				w.crash(victim);
				for (let press = 0; press < 150; press++) boards.press(1 + random.below(3));
				w.boot(victim);
				const isLevel = () => w.nodes.every((node) => counterOf(node).revision === boards.sum);
				assert.ok(w.runUntil(isLevel, w.nowMs + 30_000), "a board shows another pattern");
				installed += victim.replica?.member?.snapshots.installed ?? 0;
			}
			for (const node of w.nodes) {
				assert.equal(counterOf(node).pattern, boards.sum & 0xff);
				assert.equal(counterOf(node).stateHash(), counterOf(w.nodes[0]).stateHash());
				assert.ok((node.replica?.member?.raft.snapshot.index ?? 0) > 0);
			}
		}
		assert.ok(installed > 0, "no board took in the snapshot of another one");
	});

	it("answers questions at any board, and refuses what only the key-value store has", () => {
		const boards = new Boards(5);
		for (let press = 0; press < 300; press++) boards.press(2);
		const question = Uint8Array.from([2]);
		for (const { id } of boards.w.nodes) {
			const answer = boards.ask((client, call) => getFrom(client, call, id, LINEARIZABLE, 0, question, 0, 1));
			assert.deepEqual([answer.reason, [...answer.bytes], answer.member], [DONE, [300 & 0xff, 300 >> 8], id]);
			const local = boards.ask((client, call) => getFrom(client, call, id, LOCAL, 300, question, 0, 1));
			assert.deepEqual([local.reason, local.revision], [DONE, 300]);
		}
		const get = (length: number) => boards.ask((client, call) => client.get(call, question, 0, length));
		assert.deepEqual([get(1).reason, get(0).reason], [DONE, BAD_REQUEST]);
		const refused = [
			boards.ask((client, call) => client.put(call, question, 0, 1, question, 0, 1)),
			boards.ask((client, call) => client.range(call, 0, question, 0, 1, question, 0, 0)),
			boards.ask((client, call) => propose(client, call, question, 0, 1)),
		];
		for (const { reason } of refused) assert.equal(reason, BAD_REQUEST);
	});

	it("is read on each board after `Replica.read`, which misses no press that was answered", () => {
		const boards = new Boards(6);
		for (let press = 0; press < 20; press++) {
			boards.press(1);
			const { replica } = boards.w.nodes[press % 3];
			assert.ok(replica);
			const answers: number[][] = [];
			replica.application = { answered: (...answer) => answers.push(answer) };
			const call = replica.read();
			assert.ok(call > 0, `refused: ${-call}`);
			boards.w.wake(boards.w.nodes[press % 3], 0);
			assert.ok(boards.w.runUntil(() => answers.length > 0, boards.w.nowMs + 1000));
			assert.deepEqual(answers, [[call, DONE, boards.sum]]);
		}
	});

	it("counts with two boards and a witness, which keeps no count", () => {
		const boards = new Boards(9, 1);
		const [board, other, witness] = boards.w.nodes;
		for (let press = 0; press < 200; press++) boards.press(1);
		boards.w.crash(other);
		for (let press = 0; press < 20; press++) boards.press(2);
		boards.w.boot(other);
		const isLevel = () => counterOf(board).revision === boards.sum && counterOf(other).revision === boards.sum;
		assert.ok(boards.w.runUntil(isLevel, boards.w.nowMs + 10_000));
		assert.equal(counterOf(witness).revision, 0);
		assert.ok((witness.replica?.member?.raft.snapshot.index ?? 0) > 0);
	});

	it("survives the loss of all other boards, by force", () => {
		const boards = new Boards(8);
		for (let press = 0; press < 250; press++) boards.press(3);
		const [survivor] = boards.w.nodes;
		assert.ok(boards.w.runUntil(() => counterOf(survivor).revision === boards.sum, boards.w.nowMs + 10_000));
		for (const node of boards.w.nodes) boards.w.crash(node);
		survivor.flash.powerOn();
		const found = readSurvivor(survivor.flash, LIMITS, new Counter());
		assert.ok(typeof found !== "number");
		const identity = { clusterHigh: 1, clusterLow: 2, id: 1, incarnation: 2 };
		assert.ok(finishRecovery(survivor.flash, LIMITS, identity, prepareRecovery(found, LIMITS, identity)));
		boards.w.boot(survivor);
		assert.equal(counterOf(survivor).revision, boards.sum);
		assert.ok(boards.w.runUntil(() => boards.w.leader() === survivor, boards.w.nowMs + 10_000));
	});

	it("does not follow boards that have the key-value store", () => {
		let made = 0;
		const options = { seed: 7, nodes: 3, limits: LIMITS, flashBytes: 256 * 1024, network: LOSSY };
		const w = new World({ ...options, machine: () => (++made === 3 ? new Counter() : new Store(LIMITS)) });
		for (const node of w.nodes) w.boot(node);
		const refusalOf = (node: SimulatedNode) => node.replica?.member?.raft.refusal.reason;
		assert.ok(w.runUntil(() => refusalOf(w.nodes[2]) === OTHER_LIMITS && w.leader() !== undefined, 10_000));
		w.run(w.nowMs + 5000);
		assert.equal(w.nodes[2].replica?.member?.raft.appliedIndex, 0);
		assert.equal(refusalOf(w.nodes[0]), 0);
	});
});
