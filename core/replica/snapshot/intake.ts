/**
 * Receives a peer's snapshot into the journal's free slot. The content is checked before it replaces anything, because
 * a finished snapshot must load, now and at every boot. The check runs as the chunks arrive, so little is left for the
 * last.
 */
import { crc32c } from "../../bytes.ts";
import { Configuration } from "../../configuration.ts";
import type { Journal } from "../../journal/journal.ts";
import { speaks } from "../../raft/data/levels.ts";
import type { Raft } from "../../raft/raft.ts";
import type { StateMachine } from "../../state-machine.ts";
import { ConfigurationCodec } from "../../wire/configuration.ts";
import { SnapshotReader } from "./reader.ts";

export interface Intake {
	/** Bytes that were written to the slot. */
	readonly size: number;
	/** The CRC-32C of these bytes. */
	readonly hash: number;
	/** Verifies the stream. May be null if no stream is coming in, or if its bytes are not a snapshot. */
	readonly reader: SnapshotReader | null;
	/** @returns true if a stream of so many bytes can begin now */
	makeRoom(bytes: number): boolean;
	/** Begins a stream. The journal has begun its snapshot. */
	begin(): void;
	/**
	 * Takes the next chunk.
	 * @param isLast true if the stream ends with it
	 * @returns how many of its bytes it has taken, or -1 to refuse the stream
	 */
	take(bytes: Uint8Array, offset: number, length: number, isLast: boolean): number;
	/**
	 * Completes the slot after the last byte.
	 * @param hash of the stream, as announced
	 * @returns false to refuse it
	 */
	finish(hash: number): boolean;
	/** Gives up the stream, if there is one. */
	abandon(): void;
}

/** The parts of a member that an intake uses. */
export interface IntakeParts {
	readonly raft: Raft;
	readonly journal: Journal;
	readonly machine: StateMachine;
	readonly inbox: Uint8Array;
}

/** Writes the stream to the slot as it is. */
export class SlotIntake implements Intake {
	size = 0;
	hash = 0;
	reader: SnapshotReader | null = null;
	private readonly member: IntakeParts;

	constructor(member: IntakeParts) {
		this.member = member;
	}

	makeRoom(bytes: number): boolean {
		return bytes <= this.member.journal.snapshotCapacity;
	}

	begin(): void {
		const { journal, machine, raft } = this.member;
		this.size = 0;
		this.hash = 0;
		this.reader = new SnapshotReader(machine, raft.limits, journal.isWitness);
		this.reader.begin(false);
	}

	take(bytes: Uint8Array, offset: number, length: number, isLast: boolean): number {
		const { journal } = this.member;
		let taken = journal.writeSnapshot(bytes, offset, length);
		// Erase the slot's next sector now, at most one a turn. The node asks again for the bytes that do not fit.
		if (taken < length) {
			// Mark: a chunk arrives before its sector is erased
			journal.prepare();
			taken += journal.writeSnapshot(bytes, offset + taken, length - taken);
		}
		this.hash = crc32c(this.hash, bytes, offset, taken);
		this.size += taken;
		if (this.reader !== null && !this.readArrived(this.reader, isLast && taken === length)) this.reader = null;
		return taken;
	}

	/**
	 * Verifies the bytes in the slot, one full window at a time.
	 * @returns false if they are not a snapshot for this node
	 */
	private readArrived(reader: SnapshotReader, isLast: boolean): boolean {
		const { inbox, journal } = this.member;
		while (isLast ? !reader.done : this.size - reader.position >= inbox.length) {
			const at = reader.position;
			const length = journal.readBegunSnapshot(at, inbox);
			if (reader.take(inbox, 0, length, isLast && at + length === this.size) < 1) return false;
		}
		return true;
	}

	finish(hash: number): boolean {
		return this.hash === hash;
	}

	abandon(): void {
		this.reader = null;
	}
}

/**
 * Checks that the incoming snapshot is the announced one and fits this node, and decodes its configuration.
 * @param reader has verified all of the incoming snapshot
 * @param first the fingerprint of the configuration that this cluster began with
 * @returns the snapshot's configuration; null if the snapshot is not the one that was announced, or not for this node
 */
export function understood(reader: SnapshotReader, raft: Raft, first: number): Configuration | null {
	const { hash, index, size, term } = raft.incoming;
	// The snapshot comes from a cluster with another first configuration, although its frames were right.
	if (reader.first !== first) return null;
	if (reader.position !== size || reader.hash !== hash || reader.index !== index || reader.term !== term) return null;
	const configuration = new Configuration(raft.limits.members);
	if (!new ConfigurationCodec().read(reader.configuration, 0, reader.configurationLength, configuration)) return null;
	const isSpoken = speaks(raft.build, configuration.level);
	return isSpoken && configuration.isSound() && configuration.index <= index ? configuration : null;
}
