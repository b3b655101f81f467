/**
 * Measures how much memory a node of profile M needs, as a program for the emulated board with the pools of a real one.
 * On a freshly formatted flash it fills the node with as many keys and sessions as it holds, then stops it and recovers
 * it by force. On a full flash it installs the existing snapshot again.
 */

import { Command, PUT, REGISTER } from "../../../core/command.ts";
import { type Limits, PROFILE_M } from "../../../core/limits.ts";
import type { Flash } from "../../../core/ports.ts";
import type { Member } from "../../../core/replica/member.ts";
import { finishRecovery, prepareRecovery, readSurvivor } from "../../../core/replica/recover.ts";
import { Replica } from "../../../core/replica/replica.ts";
import { ConsoleTrace } from "../../../firmware/shared/events.ts";
import { NATIVE_CIPHER } from "../../../platform/native/cipher.ts";
import { NATIVE_FIRMWARE } from "../../../platform/native/firmware.ts";
import {
	CHUNK_BYTES_USED,
	counter,
	exit,
	NATIVE_STACK_PEAK,
	print,
	SLOTS_USED,
	STACK_PEAK,
	stopWatchdog,
} from "../../../platform/qemu/board";
import { BoardFlash } from "../../../platform/qemu/flash.ts";
import { BoardGauges } from "../../../platform/qemu/gauges.ts";

/** Number of puts after the store is full: enough for snapshots, and for the ring in RAM to wrap around. */
const REWRITES = 2 * PROFILE_M.snapshotEvery + 450;
const HEADER_BYTES = 8;
/** So small that a board has room for it even when its memory is nearly used up. */
const GARBAGE_BYTES = 256;

/** Prints how much memory is in use after a garbage collection. */
export function report(stage: string): void {
	// The engine collects chunks when it has no room for a new one. When it lacks slots, it collects only slots.
	let before = 0;
	do {
		before = counter(CHUNK_BYTES_USED);
		new Uint8Array(GARBAGE_BYTES);
	} while (counter(CHUNK_BYTES_USED) > before);
	print(
		JSON.stringify({
			stage,
			slots: counter(SLOTS_USED),
			// The last array still exists, with the engine's header.
			chunkBytes: counter(CHUNK_BYTES_USED) - GARBAGE_BYTES - HEADER_BYTES,
			stackSlots: counter(STACK_PEAK),
			machineStackBytes: counter(NATIVE_STACK_PEAK),
		}),
	);
}

/** The only node of a cluster. */
class Filler {
	private readonly replica: Replica;
	private readonly member: Member;
	private readonly tick: () => void;
	private readonly command = new Command();
	private readonly bytes = new Uint8Array(256);
	private readonly key = new Uint8Array(16);
	private readonly value = new Uint8Array(128);

	constructor(replica: Replica, member: Member, tick: () => void) {
		this.replica = replica;
		this.member = member;
		this.tick = tick;
	}

	private run(): void {
		const { command, member, replica } = this;
		const length = command.write(this.bytes, 0, this.bytes.length, this.key, this.value);
		if (replica.propose(this.bytes, 0, length) < 0) throw new Error("a proposal was refused");
		while (replica.turn() === 0 || member.raft.appliedIndex < member.raft.log.lastIndex) this.tick();
	}

	fill({ keys, sessions }: Limits): void {
		const { command, member, replica } = this;
		while (member.raft.commitIndex === 0) {
			replica.turn();
			this.tick();
		}
		for (let session = 1; session <= sessions; session++) {
			command.operation = REGISTER;
			command.nonceHigh = command.nonceLow = session;
			this.run();
		}
		command.operation = PUT;
		command.session = member.store.sessions.table[0].id;
		command.keyLength = 16;
		command.valueLength = keys > PROFILE_M.keys ? 20 : 40;
		for (let i = 0; i < keys + REWRITES; i++) {
			command.sequence = i + 1;
			this.key[0] = (i % keys) & 0xff;
			this.key[1] = (i % keys) >>> 8;
			this.run();
		}
		print(`${member.store.keys.count} keys, ${member.snapshots.taken} snapshots`);
	}
}

/** @param kind the class that runs these limits @returns true when the node is full; its memory is free again */
export function runNode(flash: Flash, kind: typeof Replica, limits: Limits): boolean {
	let nowMs = 0;
	const ports = {
		network: { sourceAddress: 0, sourcePort: 0, receive: () => 0, send: () => undefined },
		flash,
		clock: { milliseconds: () => nowMs },
		entropy: { random32: () => 1 },
		trace: new ConsoleTrace(ignore),
		gauges: new BoardGauges(),
		cipher: NATIVE_CIPHER,
		firmware: NATIVE_FIRMWARE,
	};
	const replica = new kind(ports, limits);
	const { member } = replica;
	if (member === null) throw new Error("the node does not run");
	const { journal } = member;
	if (journal.lastIndex === 0) {
		report("an empty node has booted");
		new Filler(replica, member, () => {
			nowMs += 10;
		}).fill(limits);
		report("it is full");
		return true;
	}
	report("a full node has booted");
	if (!member.snapshots.rebuild()) throw new Error("the snapshot does not load");
	report("it has installed a snapshot");
	return false;
}

/** Does what a board's console does after the node was stopped (firmware/board/recovery.ts). */
function recover(flash: Flash): void {
	const survivor = readSurvivor(flash, PROFILE_M);
	if (typeof survivor === "number") throw new Error("the journal does not open");
	const { clusterHigh, clusterLow, id, incarnation } = survivor.journal;
	const identity = { clusterHigh, clusterLow: clusterLow + 1, id, incarnation: incarnation + 1 };
	const snapshotSectors = prepareRecovery(survivor, PROFILE_M, identity);
	if (!finishRecovery(flash, PROFILE_M, identity, snapshotSectors)) throw new Error("nothing was recovered");
	report("it was recovered by force");
}

function ignore(): void {}

export default function main(): void {
	stopWatchdog();
	const flash = new BoardFlash();
	if (runNode(flash, Replica, PROFILE_M)) recover(flash);
	exit(0);
}
