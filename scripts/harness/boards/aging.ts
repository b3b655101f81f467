/** Ages the flash of boards that are off: the host runs their members, which is much quicker than the boards are. */
import { readFileSync } from "node:fs";
import { PUT, REGISTER } from "../../../core/command.ts";
import type { Limits } from "../../../core/limits.ts";
import type { Network } from "../../../core/ports.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import { DONE, reasonName } from "../../../core/reasons.ts";
import { LsmReplica } from "../../../core/replica/lsm/replica.ts";
import type { Member } from "../../../core/replica/member.ts";
import { expect } from "../../../host/emulator/expect.ts";
import { writeFlash } from "../../../host/emulator/flash-file.ts";
import { dotted, MEMBER_PORT } from "../../../host/emulator/switch/addresses.ts";
import { QUICK_CIPHER } from "../../../host/testing/cipher.ts";
import { addressNumber } from "../../../platform/node/drivers/network.ts";
import { ImageFlash } from "../../../platform/node/member/image.ts";
import { BenchNode } from "../../../sim/bench/node.ts";
import { Random } from "../../../sim/random.ts";
import type { Boards } from "./boards.ts";

/** Simulated time within which the members must do what they are asked. */
const PATIENCE_MS = 60_000;

/** A network without delay or loss. */
class Inbox implements Network {
	sourceAddress = 0;
	readonly sourcePort = MEMBER_PORT;
	readonly waiting: { readonly from: number; readonly bytes: Uint8Array }[] = [];
	readonly #address: number;
	readonly #all: Map<number, Inbox>;

	constructor(address: number, all: Map<number, Inbox>) {
		this.#address = address;
		this.#all = all.set(address, this);
	}

	receive(buffer: Uint8Array): number {
		const datagram = this.waiting.shift();
		if (datagram === undefined) return 0;
		buffer.set(datagram.bytes);
		this.sourceAddress = datagram.from;
		return datagram.bytes.length;
	}

	send(address: number, _port: number, buffer: Uint8Array, length: number): void {
		this.#all.get(address)?.waiting.push({ from: this.#address, bytes: buffer.slice(0, length) });
	}
}

interface HostedBoard {
	readonly path: string;
	readonly inbox: Inbox;
	readonly node: BenchNode<ImageFlash>;
	dueMs: number;
}

export class Aging {
	readonly #boards: HostedBoard[];
	readonly #leader: HostedBoard;
	#nowMs = 0;

	/** Starts a member on the flash of each board, and waits for a leader. */
	constructor({ cluster }: Boards, limits: Limits, partitionBytes: number) {
		const inboxes = new Map<number, Inbox>();
		const random = new Random(1);
		this.#boards = cluster.members.map(({ record, state }) => {
			expect(state === "off", `board ${record.id} to be off`, state);
			const flash = new ImageFlash(readFileSync(record.flash).subarray(0, partitionBytes), partitionBytes);
			const inbox = new Inbox(addressNumber(dotted(record.id)), inboxes);
			const ports = {
				network: inbox,
				clock: { milliseconds: () => this.#nowMs },
				entropy: { random32: () => random.next() },
				cipher: QUICK_CIPHER,
			};
			return { path: record.flash, inbox, node: new BenchNode(flash, limits, ports).start(LsmReplica), dueMs: 0 };
		});
		const leads = ({ node }: HostedBoard) => node.replica.member?.raft.role === LEADER;
		this.#runUntil("a leader", () => this.#boards.some(leads));
		this.#leader = this.#boards.filter(leads)[0];
		this.#run(REGISTER);
	}

	get members(): Member[] {
		return this.#boards.flatMap(({ node }) => node.replica.member ?? []);
	}

	/** Writes a key in an entry, and so in a record, of its own. @returns the revision */
	put(key: string, value: string): number {
		return this.#run(PUT, Buffer.from(key), Buffer.from(value));
	}

	/** Lets all members take a snapshot of all writes, so that the boards have little log to apply. */
	snapshot(): void {
		const index = this.#leader.node.member.raft.commitIndex;
		const lacks = ({ raft }: Member) => raft.snapshot.index < index;
		this.#runUntil("snapshots", () => {
			const members = this.members.filter(lacks);
			for (const { raft, snapshots } of members) if (raft.appliedIndex >= index) snapshots.take();
			return members.length === 0;
		});
	}

	/** Gives the boards the flash as it is now, as if their power had failed. */
	end(): void {
		for (const { node, path } of this.#boards) writeFlash(path, node.flash.bytes);
	}

	#run(operation: number, key?: Uint8Array, value?: Uint8Array): number {
		const { node } = this.#leader;
		let found = -1;
		node.replica.application = {
			answered: (_call, reason, revision) => {
				expect(reason === DONE, "a write to be done", reasonName(reason));
				found = revision;
			},
		};
		this.#runUntil("room for a write", () => node.offer(operation, key, value) >= 0);
		this.#leader.dueMs = 0;
		this.#runUntil("an answer to a write", () => found >= 0);
		return found;
	}

	#runUntil(what: string, isDone: () => boolean): void {
		for (const endMs = this.#nowMs + PATIENCE_MS; !isDone(); this.#nowMs++) {
			expect(this.#nowMs < endMs, what, `none in ${PATIENCE_MS} ms`);
			for (const board of this.#boards)
				if (board.inbox.waiting.length > 0 || board.dueMs <= this.#nowMs)
					board.dueMs = this.#nowMs + board.node.replica.turn();
		}
	}
}
