/**
 * Five bare Raft nodes connected by a queue, for V8 and XS: no codec, no disk, no randomness, and no allocation after
 * the constructor. A digest covers all their messages.
 */

import { assert } from "../../../core/assert";
import { copy, crc32c } from "../../../core/bytes";
import { Configuration, ROLE_VOTER } from "../../../core/configuration";
import { ENTRY_COMMAND } from "../../../core/entry";
import { DATAGRAM_BYTES, PROFILE_M } from "../../../core/limits";
import {
	APPEND_LAST_INDEX,
	APPEND_PREVIOUS_INDEX,
	APPEND_REQUEST,
	COLUMNS_MAX,
	Message,
} from "../../../core/raft/data/messages";
import { NO_SEND } from "../../../core/raft/data/outbox";
import { LEADER } from "../../../core/raft/data/role";
import { type Driver, moveEffects } from "../../../core/raft/effects";
import { Raft } from "../../../core/raft/raft";
import { DONE } from "../../../core/reasons";
import { ConfigurationCodec } from "../../../core/wire/configuration";

const NODES = 5;
const QUEUE = 64;
const COMMAND_BYTES = 16;

export class Circle {
	messages = 0;
	answered = 0;
	/** CRC-32C of all message rows. */
	digest = 0;
	private readonly nodes: Raft[] = [];
	private readonly drivers: CircleDriver[] = [];
	private readonly message = new Message(new Uint8Array(DATAGRAM_BYTES));
	private readonly rows = new Float64Array(QUEUE * COLUMNS_MAX);
	private readonly rowBytes = new Uint8Array(this.rows.buffer);
	private readonly bytes = new Uint8Array(QUEUE * DATAGRAM_BYTES);
	private readonly lengths = new Uint32Array(QUEUE);
	private readonly senders = new Uint8Array(QUEUE);
	private readonly receivers = new Uint8Array(QUEUE);
	private readonly command = new Uint8Array(COMMAND_BYTES);
	private head = 0;
	private count = 0;
	private nowMs = 0;
	private call = 0;

	constructor() {
		const configuration = new Configuration(PROFILE_M.members);
		for (let id = 1; id <= NODES; id++) configuration.add(id, 1, ROLE_VOTER, 0, 0);
		const trace = { event: () => {} };
		for (let slot = 0; slot < NODES; slot++) {
			const node = new Raft({
				limits: PROFILE_M,
				configuration,
				id: slot + 1,
				incarnation: 1,
				seed: 1234,
				encoding: new ConfigurationCodec(),
				trace,
			});
			node.start(0);
			this.nodes.push(node);
			this.drivers.push(new CircleDriver(this, node));
		}
	}

	/** Advances time until there is a leader. @returns its slot */
	elect(): number {
		for (;;) {
			this.pass(10);
			for (let slot = 0; slot < NODES; slot++) if (this.nodes[slot].role === LEADER) return slot;
		}
	}

	/** Advances all clocks and handles everything that follows. */
	pass(ms: number): void {
		this.nowMs += ms;
		for (let slot = 0; slot < NODES; slot++) {
			this.nodes[slot].tick(this.nowMs);
			this.work(slot);
		}
		this.settle();
	}

	/** Proposes `depth` entries in one turn; the cluster commits and applies them. */
	commit(leader: number, depth: number): void {
		const node = this.nodes[leader];
		for (let i = 0; i < depth; i++) {
			this.call++;
			this.command[0] = this.call % 256;
			assert(node.propose(ENTRY_COMMAND, this.command, 0, COMMAND_BYTES, this.call) === DONE, "not proposed");
		}
		this.work(leader);
		this.settle();
	}

	/** Makes a linearizable read. */
	read(leader: number): void {
		this.call++;
		assert(this.nodes[leader].read(this.call) === DONE, "not read");
		this.work(leader);
		this.settle();
	}

	/** @returns true if all nodes have applied the same number of entries */
	isLevel(): boolean {
		for (let slot = 1; slot < NODES; slot++) {
			if (this.nodes[slot].appliedIndex !== this.nodes[0].appliedIndex) return false;
		}
		return true;
	}

	private settle(): void {
		while (this.count > 0) {
			const slot = this.head;
			const message = this.message;
			const length = this.lengths[slot];
			for (let column = 0; column < COLUMNS_MAX; column++) {
				message.fields[column] = this.rows[slot * COLUMNS_MAX + column];
			}
			message.kind = message.fields[0];
			message.sender = this.senders[slot];
			message.offset = 40;
			message.length = length;
			if (length > 0) copy(message.bytes, 40, this.bytes, slot * DATAGRAM_BYTES, length);
			const receiver = this.receivers[slot];
			this.count--;
			if (++this.head === QUEUE) this.head = 0;
			this.nodes[receiver].receive(message);
			this.work(receiver);
		}
	}

	private work(slot: number): void {
		moveEffects(this.nodes[slot], this.drivers[slot]);
	}

	send(node: Raft, slot: number): void {
		const outbox = node.outbox;
		assert(this.count < QUEUE, "the queue is full");
		let to = this.head + this.count;
		if (to >= QUEUE) to -= QUEUE;
		this.count++;
		for (let column = 0; column < COLUMNS_MAX; column++) {
			this.rows[to * COLUMNS_MAX + column] = outbox.fields[slot * COLUMNS_MAX + column];
		}
		this.senders[to] = node.self;
		this.receivers[to] = outbox.receiver[slot];
		this.lengths[to] = 0;
		const first = outbox.fields[slot * COLUMNS_MAX + APPEND_PREVIOUS_INDEX] + 1;
		const last = outbox.fields[slot * COLUMNS_MAX + APPEND_LAST_INDEX];
		if (outbox.kind[slot] === APPEND_REQUEST && first <= last) {
			assert(first >= node.log.firstCached, "the entries are not in RAM");
			this.lengths[to] = node.log.copyRange(first, last, this.bytes, to * DATAGRAM_BYTES);
		}
		this.messages++;
		// The columns after this kind's own still hold an earlier row, so the digest takes only two columns.
		this.digest = crc32c(this.digest, this.rowBytes, to * COLUMNS_MAX * 8, 24);
		this.digest = crc32c(this.digest, this.bytes, to * DATAGRAM_BYTES, this.lengths[to]);
	}
}

/** Handles the effects of one node: messages go to the queue. There is no disk and no state machine. */
class CircleDriver implements Driver {
	readonly sender = this;
	readonly writer = this;
	readonly applier = this;
	private readonly circle: Circle;
	private readonly node: Raft;

	constructor(circle: Circle, node: Raft) {
		this.circle = circle;
		this.node = node;
	}

	send(): void {
		const { outbox, persistence } = this.node;
		while (outbox.count > 0) {
			const slot = outbox.take(persistence.durableSequence);
			if (slot === NO_SEND) return;
			this.circle.send(this.node, slot);
		}
	}

	write(): boolean {
		const { log, persistence, term, votedFor, write } = this.node;
		if (!persistence.take(term, votedFor, log)) return false;
		this.node.persisted(write.sequence, write.lastTerm, write.lastIndex);
		return true;
	}

	apply(): boolean {
		const { node } = this;
		const first = node.appliedIndex + 1;
		const last = node.applicableIndex();
		for (let index = first; index <= last; index++) {
			if (node.callAt(index) !== 0) this.circle.answered++;
			node.applied(index);
		}
		return first <= last;
	}

	refreshSlots(): void {
		this.node.slots.changed = false;
	}

	takeCompletions(): void {
		while (this.node.takeCompletion()) if (this.node.completions.reason === DONE) this.circle.answered++;
	}
}

/** The result of a run, in numbers that must be equal on every engine. */
export const DIGEST_OF_RUN = 3119395303;

/** An election, single entries, batches, reads and heartbeats. */
export function run(circle: Circle, leader: number): void {
	for (let i = 0; i < 100; i++) circle.commit(leader, 1);
	for (let i = 0; i < 20; i++) circle.commit(leader, 16);
	for (let i = 0; i < 20; i++) circle.read(leader);
	for (let i = 0; i < 10; i++) circle.pass(150);
}
