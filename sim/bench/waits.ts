/**
 * How long a command waits until it is applied while a full node of profile M takes snapshots. The node is a majority
 * alone, so a command is committed as soon as it is written. Its flash takes a chip's time. Eight clients write without
 * a pause: each sends its next command when the last one is answered.
 */
import { DELETE, GRANT, PUT, REGISTER } from "../../core/command.ts";
import { PROFILE_M } from "../../core/limits.ts";
import { DONE } from "../../core/reasons.ts";
import type { Member } from "../../core/replica/member.ts";
import type { Application } from "../../core/replica/node-ports.ts";
import { ChipFlash, ERASE_MICROSECONDS } from "./chip-flash.ts";
import { BenchNode, formatted } from "./node.ts";

/** As the partition of platform/qemu/board/flash.c. */
const FLASH_BYTES = 1024 * 1024;

const CLIENTS = 8;
/** One command in so many deletes a key. The client's next command creates the key again. */
const DELETE_EVERY = 8;
const SNAPSHOTS = 4;
const KEY_BYTES = 16;
/** With it, as many keys as the profile allows also fill its bytes. */
const VALUE_BYTES = 45;
const NO_CALL = -1;

class Client {
	session = 0;
	sequence = 0;
	/** The command that was sent last, and when. */
	call = NO_CALL;
	sentAt = 0;
	key = 0;
	hasDeleted = false;
}

class Load implements Application {
	readonly member: Member;
	/** The longest wait while a snapshot is under way, in microseconds. */
	longest = 0;
	private readonly node: BenchNode;
	private readonly flash = formatted(new ChipFlash(FLASH_BYTES), PROFILE_M);
	private readonly clients: Client[] = [];
	private readonly key = new Uint8Array(KEY_BYTES);
	private readonly value = new Uint8Array(VALUE_BYTES);
	private random = 1;
	/** True if a snapshot was under way at the end of the last turn but one: then it may have delayed a command. */
	private wasTaking = false;

	constructor() {
		const clock = { milliseconds: () => Math.floor(this.now() / 1000) };
		this.node = new BenchNode(this.flash, PROFILE_M, { clock }).start();
		this.member = this.node.member;
		this.node.replica.application = this;
	}

	/** @returns microseconds; only the flash takes time */
	private now(): number {
		return this.flash.microseconds;
	}

	/** Fills the node with as many sessions, leases and keys as it holds. */
	fill(): void {
		const { member, node } = this;
		while (node.isBehind) this.turn();
		for (let session = 1; session <= PROFILE_M.sessions; session++) {
			node.command.nonceHigh = node.command.nonceLow = session;
			this.run(REGISTER);
		}
		node.useSession(member.store.sessions.table[CLIENTS].id);
		node.command.number = 0xffff;
		for (let lease = 0; lease < PROFILE_M.leases; lease++) this.run(GRANT);
		for (let key = 0; key < PROFILE_M.keys; key++) {
			this.key[0] = key;
			this.run(PUT);
		}
		for (let number = 0; number < CLIENTS; number++) {
			const client = new Client();
			client.session = member.store.sessions.table[number].id;
			client.sentAt = this.now();
			this.clients.push(client);
		}
	}

	private run(operation: number): void {
		this.node.propose(operation, this.key, this.value);
		while (this.node.isBehind) this.turn();
	}

	/** The node sleeps until its next turn, unless a client's command wakes it. */
	private turn(): void {
		const idleMs = this.node.replica.turn();
		for (const client of this.clients) if (client.call === NO_CALL) return;
		this.flash.microseconds += idleMs * 1000;
	}

	answered(call: number, reason: number): void {
		const { snapshots } = this.member;
		for (const client of this.clients) {
			if (client.call !== call) continue;
			if (reason !== DONE) throw new Error(`a command failed for reason ${reason}`);
			const now = this.now();
			const waited = now - client.sentAt;
			if (snapshots.opening || snapshots.writing || this.wasTaking) this.longest = Math.max(this.longest, waited);
			// From now on the client's next command waits in the network driver.
			client.sentAt = now;
			client.call = NO_CALL;
		}
	}

	/** Lets the clients write until the node has taken some snapshots. */
	write(snapshots: number): void {
		const { member } = this;
		const last = member.snapshots.taken + snapshots;
		while (member.snapshots.taken < last) {
			for (const client of this.clients) if (client.call === NO_CALL) this.send(client);
			const { opening, writing } = member.snapshots;
			this.turn();
			this.wasTaking = opening || writing;
		}
	}

	private send(client: Client): void {
		if (!client.hasDeleted) {
			this.random = (Math.imul(this.random, 1_664_525) + 1_013_904_223) >>> 0;
			// No two clients write the same key.
			client.key = (this.random >>> 24) - ((this.random >>> 24) % CLIENTS) + this.clients.indexOf(client);
		}
		client.hasDeleted = !client.hasDeleted && client.sequence % DELETE_EVERY === 0;
		this.key[0] = client.key;
		this.value[0]++;
		this.node.useSession(client.session, client.sequence++);
		client.call = this.node.propose(client.hasDeleted ? DELETE : PUT, this.key, this.value);
	}
}

/** @returns how many snapshots the node has taken, and the longest wait meanwhile, as a multiple of a sector erase */
export function measureWaits(): { snapshots: number; erases: number } {
	const load = new Load();
	load.fill();
	const { snapshots } = load.member;
	const before = snapshots.taken;
	load.write(SNAPSHOTS);
	return { snapshots: snapshots.taken - before, erases: Math.round((load.longest / ERASE_MICROSECONDS) * 100) / 100 };
}
