/**
 * Calls that administer the membership: read the members page (core/replica/admin/members.ts), and change the
 * configuration. As with the methods of `Client`, DONE means that an answer follows; any other result is a refusal.
 */
import { readIntegers } from "../bytes.ts";
import { Configuration } from "../configuration.ts";
import { MEMBERS_OF_ANY, OPERATION_CHANGE, OPERATION_MEMBERS } from "../wire/client-messages.ts";
import { ConfigurationCodec } from "../wire/configuration.ts";
import type { Client } from "./client.ts";

/** Asks the leader for the members. `MembersPage.read` reads the answer's bytes. */
export function members(client: Client, call: number): number {
	return client.ask(call, client.question(OPERATION_MEMBERS));
}

/** Asks any member for the members that it knows. Only the leader knows how far each member's log reaches. */
export function membersOfAny(client: Client, call: number): number {
	return client.ask(call, client.question(OPERATION_MEMBERS, MEMBERS_OF_ANY));
}

/**
 * Asks the leader to change the configuration to `bytes[offset, +length)`, encoded as in core/wire/configuration.ts.
 * The encoding includes the log index of the configuration that the caller has seen. Once the change is committed, the
 * answer is DONE and carries the members page.
 *
 * It is safe to send the same bytes again, because the leader changes only the configuration with that index. For the
 * same reason CONFLICT does not prove that the change failed: an earlier copy of the datagram may have made it. Read
 * the members page to find out.
 */
export function change(client: Client, call: number, bytes: Uint8Array, offset: number, length: number): number {
	return client.ask(call, client.question(OPERATION_CHANGE).withFirst(bytes, offset, length));
}

/** How many integers come before the match indexes in a page: the commit index and the last index. */
const INDICES = 2;
/** Major types of RFC 8949 §3.1, in the upper three bits of an item's head: unsigned integer, and array. */
const UNSIGNED = 0;
const ARRAY = 4;

/** Reads a members page. It allocates, so it is for cold paths only. */
export class MembersPage {
	/** Members in ascending order, from slot 0 on. */
	readonly configuration: Configuration;
	commitIndex = 0;
	lastIndex = 0;
	/** By slot: the index of the last entry that the member is known to have. */
	readonly matches: Float64Array;
	readonly #codec = new ConfigurationCodec();
	readonly #fields: Float64Array;
	readonly #row: DataView;

	/** @param capacity the most members that a page may list */
	constructor(capacity: number) {
		this.configuration = new Configuration(capacity);
		this.matches = new Float64Array(capacity);
		this.#fields = new Float64Array(INDICES + capacity);
		this.#row = new DataView(this.#fields.buffer);
	}

	/** @returns false if `bytes[offset, +length)` is not a members page; the fields are then undefined */
	read(bytes: Uint8Array, offset: number, length: number): boolean {
		const end = offset + length;
		const at = endOfItem(bytes, offset, end);
		const { configuration, matches } = this;
		if (at < 0 || !this.#codec.read(bytes, offset, at - offset, configuration)) return false;
		const fields = this.#fields;
		if (readIntegers(bytes, at, end, this.#row, 0, INDICES + configuration.count) !== end) return false;
		this.commitIndex = fields[0];
		this.lastIndex = fields[1];
		for (let slot = 0; slot < configuration.count; slot++) matches[slot] = fields[INDICES + slot];
		return true;
	}

	/**
	 * Writes a configuration in the form that `change` takes.
	 * @returns its length, or a negative number if there is no room
	 */
	write(target: Uint8Array, configuration: Configuration): number {
		return this.#codec.write(target, 0, target.length, configuration);
	}
}

/** @returns the offset after one item of unsigned integers and arrays of them, or -1 if there is no such item */
function endOfItem(bytes: Uint8Array, offset: number, end: number): number {
	let at = offset;
	for (let items = 1; items > 0; items--) {
		if (at >= end) return -1;
		const major = bytes[at] >> 5;
		const size = bytes[at] & 31;
		if (major === ARRAY && size < 24) items += size;
		else if (major !== UNSIGNED || size > 27) return -1;
		at += size < 24 ? 1 : 1 + (1 << (size - 24));
	}
	return at > end ? -1 : at;
}
