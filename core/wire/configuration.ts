/**
 * The cluster's configuration in deterministic CBOR: the payload of an ENTRY_CONFIGURATION, and a
 * part of every snapshot. Equal configurations have equal bytes on every node.
 *
 *   [level, heartbeatMs, electionMsMin, electionMsMax, stallMs, [[id, incarnation, role, address, port], …]]
 *
 * Some parts are present only when needed:
 * - leaseMs, driftPerMille and quietAfterMs follow stallMs if one of them is not the usual one. Leases of clients rely
 *   on the drift too, whether leases of reads are on or not.
 * - In a joint configuration, every member has a sixth column: its role in the half that is left. A role
 *   of 0 means that the member is not in that half.
 * - If some member has a priority, every member has it as the seventh column, and also the sixth.
 * - The index of the entry that holds the configuration comes last. The configuration that a node was formatted
 *   with has none.
 */
import { NO_ROOM, readArray, readIntegers, writeArray, writeIntegers } from "../bytes.ts";
import type { Configuration } from "../configuration.ts";
import { DRIFT_PER_MILLE, NOBODY, ROLE_NONE, ROLE_WITNESS_LEARNER } from "../configuration.ts";

/** Numbers before the members: those that are always present, and those that are present only when needed. */
const NUMBERS = 5;
const MORE_NUMBERS = 3;
const MEMBER_COLUMNS = 5;
const JOINT_COLUMNS = 6;
const PRIORITY_COLUMNS = 7;
/** Array heads of RFC 8949 §3.1: the major type, with the number of elements in the lower five bits. */
const ARRAY = 0x80;
/** The most members that one byte of array head can count. */
const MEMBERS_MAX = 23;
const INDEX_MAX = 0xffffffffffff;
/** Members are ordered by id, then by incarnation, which is u16. */
const INCARNATIONS = 0x10000;

/** @returns the most bytes that a configuration of so many members takes */
export function configurationBytesMax(members: number): number {
	return 2 + (NUMBERS + MORE_NUMBERS) * 5 + members * (1 + 2 + 3 + 1 + 5 + 3 + 1 + 1) + 9;
}

export class ConfigurationCodec {
	readonly #fields = new Float64Array(NUMBERS + MORE_NUMBERS);
	readonly #row = new DataView(this.#fields.buffer);
	/** Bits of a member's columns. */
	readonly #bits = new Uint8Array([8, 16, 3, 32, 16, 3, 2]);

	bytesMax(members: number): number {
		return configurationBytesMax(members);
	}

	/**
	 * Writes a configuration into `target[offset, limit)`.
	 * @returns the offset after the configuration, or NO_ROOM
	 */
	write(target: Uint8Array, offset: number, limit: number, configuration: Configuration): number {
		const fields = this.#fields;
		if (offset + 1 > limit) return NO_ROOM;
		fields[0] = configuration.level;
		fields[1] = configuration.heartbeatMs;
		fields[2] = configuration.electionMsMin;
		fields[3] = configuration.electionMsMax;
		fields[4] = configuration.stallMs;
		fields[5] = configuration.leaseMs;
		fields[6] = configuration.driftPerMille;
		fields[7] = configuration.quietAfterMs;
		const hasMore = fields[5] > 0 || fields[6] !== DRIFT_PER_MILLE || fields[7] > 0;
		const hasIndex = configuration.index > 0;
		const numbers = hasMore ? NUMBERS + MORE_NUMBERS : NUMBERS;
		const at = writeIntegers(target, offset + 1, limit, this.#row, 0, numbers);
		if (at === NO_ROOM || at + 1 > limit) return NO_ROOM;
		target[offset] = ARRAY + numbers + (hasIndex ? 2 : 1);
		const end = this.#writeMembers(target, at, limit, configuration);
		if (end === NO_ROOM || !hasIndex) return end;
		fields[0] = configuration.index;
		return writeIntegers(target, end, limit, this.#row, 0, 1);
	}

	#writeMembers(target: Uint8Array, offset: number, limit: number, configuration: Configuration): number {
		const fields = this.#fields;
		const single = configuration.isJoint() ? JOINT_COLUMNS : MEMBER_COLUMNS;
		const columns = configuration.hasPriorities() ? PRIORITY_COLUMNS : single;
		let at = offset + 1;
		let members = 0;
		for (let slot = configuration.slotAfter(NOBODY); slot !== NOBODY; slot = configuration.slotAfter(slot)) {
			fields[0] = configuration.ids[slot];
			fields[1] = configuration.incarnations[slot];
			fields[2] = configuration.roles[slot];
			fields[3] = configuration.addresses[slot];
			fields[4] = configuration.ports[slot];
			fields[5] = configuration.outgoingRoles[slot];
			fields[6] = configuration.priorities[slot];
			at = writeArray(target, at, limit, this.#row, 0, columns, 0, 0);
			if (at === NO_ROOM) return NO_ROOM;
			members++;
		}
		target[offset] = ARRAY + members;
		return at;
	}

	/**
	 * Reads the configuration that fills `bytes[offset, +length)` exactly, in its one encoding. Its
	 * members take slots from 0 in ascending order. `isSound` checks whether the numbers make sense together.
	 * @returns false if the bytes are not a configuration, or it has too many members; `configuration` may
	 * then be partly overwritten
	 */
	read(bytes: Uint8Array, offset: number, length: number, configuration: Configuration): boolean {
		const end = offset + length;
		const fields = this.#fields;
		configuration.clear();
		configuration.index = 0;
		if (length < 1) return false;
		const elements = bytes[offset] - ARRAY;
		const hasMore = elements > NUMBERS + 2;
		const numbers = hasMore ? NUMBERS + MORE_NUMBERS : NUMBERS;
		const hasIndex = elements === numbers + 2;
		if (!hasIndex && elements !== numbers + 1) return false;
		let at = readIntegers(bytes, offset + 1, end, this.#row, 0, numbers);
		if (at < 0 || at >= end) return false;
		for (let column = 0; column < numbers; column++) if (fields[column] > 0xffffffff) return false;
		// Each configuration has one encoding: the optional numbers are absent when all of them are the usual ones.
		if (hasMore && fields[5] === 0 && fields[6] === DRIFT_PER_MILLE && fields[7] === 0) return false;
		configuration.leaseMs = hasMore ? fields[5] : 0;
		configuration.driftPerMille = hasMore ? fields[6] : DRIFT_PER_MILLE;
		configuration.quietAfterMs = hasMore ? fields[7] : 0;
		configuration.level = fields[0];
		configuration.heartbeatMs = fields[1];
		configuration.electionMsMin = fields[2];
		configuration.electionMsMax = fields[3];
		configuration.stallMs = fields[4];
		at = this.#readMembers(bytes, at, end, configuration);
		if (at < 0) return false;
		if (!hasIndex) return at === end;
		at = readIntegers(bytes, at, end, this.#row, 0, 1);
		if (at < 0 || fields[0] < 1 || fields[0] > INDEX_MAX) return false;
		configuration.index = fields[0];
		return at === end;
	}

	/** @returns the offset after the members, or a negative number if the bytes are not valid members */
	#readMembers(bytes: Uint8Array, offset: number, end: number, configuration: Configuration): number {
		const fields = this.#fields;
		const members = bytes[offset] - ARRAY;
		if (members < 0 || members > MEMBERS_MAX || members > configuration.ids.length) return NO_ROOM;
		let at = offset + 1;
		let columns = MEMBER_COLUMNS;
		if (members > 0 && at < end) columns = bytes[at] - ARRAY;
		if (columns < MEMBER_COLUMNS || columns > PRIORITY_COLUMNS) return NO_ROOM;
		let previous = 0;
		fields[5] = ROLE_NONE;
		fields[6] = 0;
		for (let row = 0; row < members; row++) {
			at = readArray(bytes, at, end, this.#row, 0, columns, 0, this.#bits, 0);
			if (at < 0) return at;
			const identity = fields[0] * INCARNATIONS + fields[1];
			const isMember = fields[2] !== ROLE_NONE || fields[5] !== ROLE_NONE;
			if (fields[0] < 1 || fields[1] < 1 || identity <= previous || !isMember) return NO_ROOM;
			if (fields[2] > ROLE_WITNESS_LEARNER || fields[5] > ROLE_WITNESS_LEARNER) return NO_ROOM;
			configuration.add(fields[0], fields[1], fields[2], fields[3], fields[4], fields[5], fields[6]);
			previous = identity;
		}
		// Each configuration has one encoding: six columns only if it is joint, and the seventh only if a priority is set.
		if (columns === JOINT_COLUMNS && !configuration.isJoint()) return NO_ROOM;
		return columns === PRIORITY_COLUMNS && !configuration.hasPriorities() ? NO_ROOM : at;
	}
}
