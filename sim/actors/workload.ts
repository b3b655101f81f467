/** The questions that the clients of a run ask: random operations on a few keys, so that they meet. */
import type { Call } from "../../core/client/call.ts";
import { COMPACTED, DONE, KEY_NOT_FOUND, OUTCOME_UNKNOWN, REVISION_NOT_REACHED } from "../../core/reasons.ts";
import type { LocalReads } from "../checks/local-reads.ts";
import type { Clients } from "../faults/nemesis.ts";
import { type History, hexOf, type Operation, type Question } from "../history/history.ts";
import type { Options } from "../options/options.ts";
import { clientAddress, type NodeQuestion, SimulatedClient } from "../world/client.ts";
import type { Services } from "../world/services.ts";
import type { World } from "../world/world.ts";

const SERIAL_BYTES = 4;
/** The longest value of a transaction, which has it three times. */
const SHORT_BYTES = 32;
/** The clients slow down after this many operations: more of them would show nothing new. */
const MUCH = 700;
const SLOW_MS = 400;
/** After this many unknown outcomes, clients only read: each further one doubles the orders that must be judged. */
const UNKNOWN_MAX = 24;
/** Of 1000 reads at one node, this many are local, and this many want a revision. */
const LOCAL_PERMILLE = 500;
const NOT_BEFORE_PERMILLE = 400;
/** Of 1000 questions of a client with a window, this many follow the last one at once. */
const BURST_PERMILLE = 500;
/** If the cluster may quiesce, all clients pause at the end of each such period. */
const LULL_EVERY_MS = 9000;
const LULL_AFTER_MS = 5000;

export class Workload implements Clients {
	readonly history: History;
	readonly clients: SimulatedClient[] = [];
	readonly addresses: number[] = [];
	private readonly world: World;
	private readonly options: Options;
	/** By key: the modification revision that some client saw last. */
	private readonly revisions: number[] = [];
	/** Number of values written so far. Each value is different, so that a read identifies its write. */
	private serial = 0;
	/** Number of calls with an unknown outcome. */
	private unknown = 0;
	private names: number;
	private active = true;
	private readonly services: Services;
	/** Reads at one node under way, by operation of the history, with the revision that each wants. */
	private readonly nodeReads = new Map<number, number>();
	/** The highest revision that any client was told. */
	private revision = 0;

	constructor(world: World, options: Options, services: Services, localReads: LocalReads, history: History) {
		this.history = history;
		this.world = world;
		this.options = options;
		this.services = services;
		this.names = options.clients;
		for (let key = 0; key < options.keys; key++) this.revisions.push(0);
		for (let number = 0; number < options.clients; number++) {
			const client = new SimulatedClient(world, this.history, number, options.window);
			client.onAnswer = (operation, call) => this.learn(operation, call);
			client.onLocalAnswer = (answer) => localReads.answered(answer);
			this.clients.push(client);
			this.addresses.push(clientAddress(number));
			this.goOn(client);
		}
	}

	/** Ends all questions. */
	stop(): void {
		this.active = false;
	}

	restart(number: number): void {
		this.unknown += this.clients[number].underWay;
		this.clients[number].restart(this.names++);
	}

	loseAnswers(number: number, durationMs: number): void {
		this.clients[number].loseAnswers(durationMs);
	}

	get isIdle(): boolean {
		return this.clients.every((client) => client.isIdle);
	}

	/** Adds a client that asks only what it is told to; earlier faults do not cut it off. */
	addClient(): SimulatedClient {
		const client = new SimulatedClient(this.world, this.history, this.clients.length);
		client.name = this.names++;
		this.clients.push(client);
		return client;
	}

	private goOn(client: SimulatedClient): void {
		const { random } = this.world;
		const isMuch = this.history.operations.length > this.services.agedCalls + MUCH;
		const thinkMsMax = isMuch ? Math.max(this.options.thinkMsMax, SLOW_MS) : this.options.thinkMsMax;
		const isBurst = this.options.window > 1 && !isMuch && random.chance(BURST_PERMILLE);
		this.world.after((isBurst ? 0 : random.between(1, thinkMsMax)) + this.lullMs(), () => {
			if (!this.active) return;
			const question = this.question();
			const nodeQuestion = this.nodeQuestion(question);
			if (nodeQuestion === null) client.ask(this.past(question));
			else client.askNode(nodeQuestion, (operation) => this.nodeReads.set(operation, nodeQuestion.notBefore));
			this.goOn(client);
		});
	}

	/** @returns the time until which all clients pause, so that the cluster can quiesce */
	private lullMs(): number {
		if (this.options.quietAfterMs === 0) return 0;
		const phaseMs = (this.world.nowMs - this.options.start.clockMs) % LULL_EVERY_MS;
		return phaseMs > LULL_AFTER_MS ? LULL_EVERY_MS - phaseMs : 0;
	}

	/** @returns the same read for one node, or null for the leader */
	private nodeQuestion({ key, limit = 0, operation, to = "" }: Question): NodeQuestion | null {
		const { nodes, random } = this.world;
		const { nodeReadPermille } = this.options;
		if (operation !== "get" && operation !== "range") return null;
		if (nodeReadPermille === 0 || !random.chance(nodeReadPermille)) return null;
		const node = random.between(1, nodes.length);
		const isLocal = random.chance(LOCAL_PERMILLE);
		// Mostly a revision that some client has seen; sometimes one that may never come.
		const ahead = random.chance(100) ? random.between(1, 3) : 0;
		const notBefore = random.chance(NOT_BEFORE_PERMILLE) ? this.revision + ahead : 0;
		return { operation, key, to, limit, node, isLocal, notBefore };
	}

	private question(): Question {
		const { random } = this.world;
		const at = random.below(this.options.keys);
		const key = this.key(at);
		const { manyKeysPermille, readPermille } = this.options;
		if (this.unknown > UNKNOWN_MAX || random.chance(readPermille))
			return random.chance(850) ? { operation: "get", key } : this.range();
		if (manyKeysPermille > 0 && random.chance(manyKeysPermille)) return this.manyKeys(at);
		const kind = random.below(10);
		if (kind === 0) return { operation: "delete", key };
		if (kind > 3) return { operation: "put", key, value: this.value() };
		// Mostly the revision that was seen last, so that some writes succeed and some do not.
		const expected = random.chance(800) ? this.revisions[at] : 0;
		return { operation: "compareAndPut", key, expected, value: this.value() };
	}

	/** @returns the same question; or if it is a read, perhaps that of an earlier revision */
	private past(question: Question): Question {
		const { random } = this.world;
		const { pastPermille } = this.options;
		if (question.operation !== "get" && question.operation !== "range") return question;
		if (pastPermille === 0 || this.revision === 0 || !random.chance(pastPermille)) return question;
		// Mostly one that the history still has.
		const depth = random.below(random.chance(900) ? 20 : 300);
		return { ...question, expected: Math.max(this.options.start.revision + 1, this.revision - depth) };
	}

	/** A write of several keys. @param at number of a key */
	private manyKeys(at: number): Question {
		const { random } = this.world;
		const { keys } = this.options;
		const other = random.below(keys);
		if (other === at || random.chance(200)) {
			// Sometimes all keys: their events may be more than an answer to a watch can hold.
			if (random.chance(300)) return { operation: "deleteRange", key: "", to: "" };
			const to = Math.min(at + random.between(1, 3), keys);
			return { operation: "deleteRange", key: this.key(at), to: this.key(to) };
		}
		const expected = random.chance(800) ? this.revisions[at] : 0;
		return {
			operation: "transaction",
			key: this.key(at),
			to: this.key(other),
			expected,
			value: this.value(SHORT_BYTES),
		};
	}

	private range(): Question {
		const { random } = this.world;
		const from = random.chance(300) ? "" : this.key(random.below(this.options.keys));
		const to = random.chance(500) ? "" : this.key(this.options.keys);
		return { operation: "range", key: from, to, limit: random.chance(300) ? random.between(1, 4) : 0 };
	}

	/** One of the run's keys; the one after the last is the end of a range. */
	key(number: number): string {
		return hexOf(Uint8Array.of(0x6b, number), 0, 2);
	}

	/** @param bytesMax its longest length @returns a value that was never written before */
	value(bytesMax = this.options.valueBytesMax): string {
		const { random } = this.world;
		const serial = ++this.serial;
		const bytes = new Uint8Array(random.between(SERIAL_BYTES, Math.max(bytesMax, SERIAL_BYTES)));
		bytes[0] = serial >>> 24;
		bytes[1] = serial >>> 16;
		bytes[2] = serial >>> 8;
		bytes[3] = serial;
		return hexOf(bytes, 0, bytes.length);
	}

	private learn(operation: number, call: Call): void {
		const asked = this.history.operations[operation];
		const { key } = asked;
		this.learnManyKeys(asked, call);
		if (this.options.window > 1 && call.command !== 0 && call.reason === DONE) this.services.windowWrites++;
		if (call.reason === OUTCOME_UNKNOWN) this.unknown++;
		else if (call.revision > this.revision) this.revision = call.revision;
		const notBefore = this.nodeReads.get(operation);
		if (notBefore !== undefined) this.learnNodeRead(call, notBefore);
		if (key.length === 4 && call.modRevision > 0) this.revisions[numberOf(key)] = call.modRevision;
	}

	/** Counts reads of earlier revisions, and writes of several keys. */
	private learnManyKeys({ expected, key, operation, to }: Operation, { holds, reason, revision }: Call): void {
		const { services } = this;
		if (operation === "get" || operation === "range") {
			if (expected > 0 && reason === COMPACTED) services.pastReadsCompacted++;
			else if (expected > 0 && (reason === DONE || reason === KEY_NOT_FOUND)) services.pastReads++;
		} else if (reason !== DONE) return;
		else if (operation === "deleteRange") services.rangeDeletions++;
		else if (operation === "transaction") {
			if (holds) services.transactionsHeld++;
			else services.transactionsNotHeld++;
			this.revisions[numberOf(to)] = revision;
			if (holds) this.revisions[numberOf(key)] = revision;
		}
	}

	private learnNodeRead({ reason, revision }: Call, notBefore: number): void {
		const { services } = this;
		if (reason === DONE || reason === KEY_NOT_FOUND) {
			services.followerReads++;
			if (notBefore > 0) services.revisionsReached++;
			if (revision < notBefore) throw new Error(`follower read: revision ${revision} for one not before ${notBefore}`);
		} else {
			services.followerReadsRefused++;
			if (reason === REVISION_NOT_REACHED) services.revisionsNotReached++;
		}
	}
}

/** @returns the number of a key of the run, which `Workload.key` has made */
function numberOf(key: string): number {
	return Number.parseInt(key.slice(2), 16);
}
