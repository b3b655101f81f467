/**
 * Five whole nodes in one image, to measure what an entry costs: core, codec, frame, store, and journal on a
 * flash in memory with its read-back. The network in memory loses nothing.
 * The clock stands still while entries are measured, so no heartbeat is among the messages.
 * The measured part allocates nothing.
 */
import { copy, fill } from "../../core/bytes.ts";
import { Command, PUT, REGISTER } from "../../core/command.ts";
import { Configuration, ROLE_VOTER } from "../../core/configuration.ts";
import { SECRET_BYTES } from "../../core/journal/secret.ts";
import { DATAGRAM_BYTES, type Limits } from "../../core/limits.ts";
import type { Clock, Entropy, Flash, Gauges, Network, Trace } from "../../core/ports.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import { formatNode } from "../../core/replica/format.ts";
import type { NodePorts } from "../../core/replica/node-ports.ts";
import { Replica } from "../../core/replica/replica.ts";

const INBOX_DATAGRAMS = 64;
/** How a cluster with a key seals its frames. */
export type Sealing = Pick<NodePorts, "cipher" | "integrityOnly">;

const NODES = 5;
const KEYS = 64;

/** A datagram on its way. */
class Datagram {
	length = 0;
	source = 0;
	readonly bytes = new Uint8Array(DATAGRAM_BYTES);
}

/** An inbox in a ring; addresses are node ids. */
export class BenchNetwork implements Network {
	count = 0;
	sentBytes = 0;
	sourceAddress = 0;
	sourcePort = 1;
	private head = 0;
	private readonly ring: Datagram[] = [];
	private readonly id: number;
	private readonly peers: readonly BenchNetwork[];

	constructor(id: number, peers: readonly BenchNetwork[]) {
		this.id = id;
		this.peers = peers;
		for (let i = 0; i < INBOX_DATAGRAMS; i++) this.ring.push(new Datagram());
	}

	receive(buffer: Uint8Array): number {
		if (this.count === 0) return 0;
		const datagram = this.ring[this.head];
		copy(buffer, 0, datagram.bytes, 0, datagram.length);
		this.sourceAddress = datagram.source;
		this.head = (this.head + 1) % INBOX_DATAGRAMS;
		this.count--;
		return datagram.length;
	}

	send(address: number, _port: number, buffer: Uint8Array, length: number): void {
		const peer = this.peers[address - 1];
		if (peer.count === INBOX_DATAGRAMS) throw new Error("the benchmark's network lost a datagram");
		const datagram = peer.ring[(peer.head + peer.count) % INBOX_DATAGRAMS];
		copy(datagram.bytes, 0, buffer, 0, length);
		datagram.length = length;
		datagram.source = this.id;
		peer.count++;
		this.sentBytes += length;
	}
}

/** Flash in memory without rules or delays, so that the benchmark measures only our own code. */
export class BenchFlash implements Flash {
	private readonly bytes: Uint8Array;
	readonly size: number;
	readonly sectorSize = 4096;
	readonly stallMsMax = 1;

	constructor(size: number) {
		this.size = size;
		this.bytes = new Uint8Array(size);
		fill(this.bytes, 0, size, 0xff);
	}

	read(offset: number, target: Uint8Array, targetOffset: number, length: number): void {
		copy(target, targetOffset, this.bytes, offset, length);
	}

	program(offset: number, source: Uint8Array, sourceOffset: number, length: number): void {
		copy(this.bytes, offset, source, sourceOffset, length);
	}

	erase(offset: number): void {
		fill(this.bytes, offset, this.sectorSize, 0xff);
	}
}

export class BenchCluster {
	nowMs = 0;
	/** Entries that the leader has completed. */
	answered = 0;
	readonly replicas: Replica[] = [];
	private readonly networks: BenchNetwork[] = [];
	private leader = 0;
	/** By node: 1 when the node wants a turn though no datagram waits for it. */
	private readonly due: number[] = [0, 0, 0, 0, 0];
	private readonly command = new Command();
	private readonly bytes = new Uint8Array(64);
	private readonly key = new Uint8Array(2);
	private readonly value = new Uint8Array(64);
	private readonly payloadBytes: number;

	/**
	 * @param payloadBytes length of a whole command, session included
	 * @param sealing if it is given, the cluster has a key and its frames are sealed
	 */
	constructor(limits: Limits, flashBytes: number, payloadBytes: number, sealing?: Sealing) {
		this.payloadBytes = payloadBytes;
		const configuration = new Configuration(limits.members);
		configuration.stallMs = 1;
		for (let id = 1; id <= NODES; id++) configuration.add(id, 1, ROLE_VOTER, id, 1);
		const clock: Clock = { milliseconds: () => this.nowMs };
		const trace: Trace = { event: () => undefined, memory: (bytes) => new ArrayBuffer(bytes) };
		const gauges: Gauges = { gauge: () => 0 };
		const secrets = sealing === undefined ? [] : [{ id: 1, bytes: new Uint8Array(SECRET_BYTES) }];
		for (let id = 1; id <= NODES; id++) {
			const flash = new BenchFlash(flashBytes);
			formatNode(flash, limits, { clusterHigh: 1, clusterLow: 2, id, incarnation: 1 }, configuration, 0, secrets);
			const network = new BenchNetwork(id, this.networks);
			const entropy: Entropy = { random32: () => (id * 2654435761) % 0x100000000 };
			this.networks.push(network);
			const ports = { network, flash, clock, entropy, trace, gauges };
			this.replicas.push(new Replica({ ...ports, ...sealing }, limits));
		}
		this.elect();
		this.replicas[this.leader].application = { answered: () => this.answered++ };
		this.register();
	}

	private elect(): void {
		for (; this.nowMs < 100_000; this.nowMs += 10) {
			this.settle();
			for (let i = 0; i < NODES; i++) {
				if (this.replicas[i].member?.raft.role !== LEADER) continue;
				this.leader = i;
				return;
			}
		}
		throw new Error("no leader was elected");
	}

	private register(): void {
		const command = this.command;
		command.operation = REGISTER;
		command.nonceHigh = 1;
		command.nonceLow = 1;
		this.propose(command.write(this.bytes, 0, this.bytes.length, this.key, this.value));
		this.settle();
		const store = this.replicas[this.leader].member?.store;
		if (store === undefined || store.sessions.count !== 1) throw new Error("no session was registered");
		command.operation = PUT;
		command.session = store.sessions.table[0].id;
		command.sequence = 0;
		command.keyLength = 2;
		command.valueLength = 1;
	}

	private propose(length: number): void {
		const call = this.replicas[this.leader].propose(this.bytes, 0, length);
		if (call < 0) throw new Error("a proposal was refused");
	}

	/** Gives a turn to every node with a datagram, timer or proposal, until all nodes are idle. */
	private settle(): void {
		const { due } = this;
		due.fill(1);
		this.settleDue();
	}

	private settleDue(): void {
		const { due, networks, replicas } = this;
		let idle = 0;
		for (let i = 0; idle < NODES; i = i + 1 < NODES ? i + 1 : 0) {
			if (due[i] === 0 && networks[i].count === 0) idle++;
			else {
				due[i] = replicas[i].turn() === 0 ? 1 : 0;
				idle = 0;
			}
		}
	}

	/** @returns a further end of the network, for a client */
	addClient(): Network {
		const client = new BenchNetwork(NODES + 1, this.networks);
		this.networks.push(client);
		return client;
	}

	/** Address and id of the leader. */
	get leaderId(): number {
		return this.leader + 1;
	}

	/** Handles what a client has sent, until all nodes are idle. */
	serve(): void {
		this.settleDue();
	}

	/** Lets time pass, in which the leader sends heartbeats. */
	wait(milliseconds: number): void {
		this.nowMs += milliseconds;
		this.settle();
	}

	/** Commits and applies `entries` on all nodes, `depth` at a time. */
	run(entries: number, depth: number): void {
		const command = this.command;
		for (let done = 0; done < entries; done += depth) {
			for (let i = 0; i < depth; i++) {
				command.sequence++;
				this.key[0] = 107;
				this.key[1] = command.sequence % KEYS;
				this.value[0] = command.sequence % 256;
				this.propose(this.writePut());
			}
			this.due[this.leader] = 1;
			this.settleDue();
		}
	}

	/** Writes a put of exactly the payload's length: the value fills the remaining bytes. */
	private writePut(): number {
		const { command, payloadBytes } = this;
		const length = command.write(this.bytes, 0, 64, this.key, this.value);
		if (length === payloadBytes) return length;
		command.valueLength += payloadBytes - length;
		return command.write(this.bytes, 0, 64, this.key, this.value);
	}

	/** Datagrams that all nodes have sent. */
	messages(): number {
		let messages = 0;
		for (let i = 0; i < NODES; i++) messages += this.replicas[i].member?.sender.messages ?? 0;
		return messages;
	}

	/** Bytes of UDP payload that all nodes have sent. */
	messageBytes(): number {
		let bytes = 0;
		for (let i = 0; i < NODES; i++) bytes += this.networks[i].sentBytes;
		return bytes;
	}

	/** Bytes programmed into all flashes. */
	flashBytes(): number {
		let bytes = 0;
		for (let i = 0; i < NODES; i++) bytes += this.replicas[i].member?.journal.medium.programmedBytes ?? 0;
		return bytes;
	}

	/**
	 * Advances the clock by one heartbeat, so that the last commit reaches all nodes.
	 * @throws Error unless every node has applied the same entries
	 */
	checkEqual(): void {
		this.wait(200);
		const first = this.replicas[0].member;
		for (let i = 1; i < NODES; i++) {
			const store = this.replicas[i].member?.store;
			if (store?.stateHash() !== first?.store.stateHash()) throw new Error("the nodes' states differ");
			if (store?.appliedIndex !== first?.store.appliedIndex) throw new Error("the nodes' applied indices differ");
		}
	}
}
