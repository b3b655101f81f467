/** Creates thousands of datagrams that a member without a key must drop, for floods. */

import { DATAGRAM_BYTES } from "../../../core/limits.ts";
import { APPEND_RESPONSE } from "../../../core/raft/data/messages.ts";
import { BODY_OFFSET, Frame, HELLO_FLAG, TAG_BYTES } from "../../../core/wire/frame.ts";
import type { Incarnation } from "../../../platform/node/client/membership.ts";
import type { ClusterId } from "../../../platform/node/drivers/cluster-id.ts";
import { Random } from "../../../sim/random.ts";
import type { Recorded } from "../../harness/boards/recorded.ts";

/** Kinds of datagrams in a flood. */
export const FLOOD_KINDS = Object.freeze(["random", "mutated", "other-cluster", "wrong-tag", "stranger"] as const);
type FloodKind = (typeof FLOOD_KINDS)[number];

interface FloodSource extends ClusterId {
	readonly recorded: readonly Recorded[];
	readonly seed: number;
}

/** Every body begins with an array's head, followed by its kind. */
const KIND_OFFSET = BODY_OFFSET + 1;
/** No member has this id. */
const STRANGER_ID = 200;
const MUTATIONS_MAX = 4;

/** @returns `count` datagrams of one kind for one member, the same each time */
export function junkFor(kind: FloodKind, target: Incarnation, source: FloodSource, count: number): Uint8Array[] {
	const random = new Random(source.seed * 256 + target.id);
	const own = source.recorded.filter(({ receiver }) => receiver === target.id);
	const answers = source.recorded.filter(({ bytes }) => bytes[KIND_OFFSET] === APPEND_RESPONSE);
	return Array.from({ length: count }, () => {
		if (kind === "random") return bytesOf(random, random.between(1, DATAGRAM_BYTES));
		if (kind === "stranger") return strange(random, answers[random.below(answers.length)].bytes, source, target);
		const { bytes } = own[random.below(own.length)];
		if (kind === "mutated") return mutated(random, bytes);
		if (kind === "wrong-tag") return wrongTag(random, bytes);
		return reframed(random, bytes, source.clusterHigh, (source.clusterLow ^ 1) >>> 0);
	});
}

function bytesOf(random: Random, length: number): Uint8Array {
	const bytes = new Uint8Array(length);
	for (let at = 0; at < length; at++) bytes[at] = random.next() & 0xff;
	return bytes;
}

/** Changes some bytes anywhere, or removes the end. */
function mutated(random: Random, bytes: Uint8Array): Uint8Array {
	const copy = random.chance(125) ? bytes.slice(0, random.between(1, bytes.length - 1)) : bytes.slice();
	for (let left = random.between(1, MUTATIONS_MAX); left > 0; left--)
		copy[random.below(copy.length)] ^= random.between(1, 255);
	return copy;
}

/** A member's head, a body of the largest size, and an invalid tag. */
function wrongTag(random: Random, bytes: Uint8Array): Uint8Array {
	const copy = bytesOf(random, DATAGRAM_BYTES);
	copy.set(bytes.subarray(0, BODY_OFFSET));
	return copy;
}

/** The same message, sealed for another cluster. */
function reframed(random: Random, bytes: Uint8Array, clusterHigh: number, clusterLow: number): Uint8Array {
	const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
	const copy = new Uint8Array(DATAGRAM_BYTES);
	copy.set(bytes);
	const frame = new Frame(clusterHigh, clusterLow, bytes[4], view.getUint16(5), 0);
	frame.beginTo(copy, bytes[7], view.getUint16(8));
	const end = Math.min(bytes.length - TAG_BYTES, random.between(BODY_OFFSET + 1, DATAGRAM_BYTES - TAG_BYTES));
	return copy.slice(0, frame.seal(copy, end));
}

/** A valid datagram from a node that is not a member, with a message that such a node may not send. */
function strange(random: Random, bytes: Uint8Array, source: FloodSource, target: Incarnation): Uint8Array {
	const copy = new Uint8Array(DATAGRAM_BYTES);
	copy.set(bytes);
	const frame = new Frame(source.clusterHigh, source.clusterLow, STRANGER_ID, random.between(1, 9), 0);
	frame.beginTo(copy, target.id, target.incarnation);
	// An unknown peer knows the cluster id, but not the values that the members share: only a HELLO has such a tag.
	copy[0] += HELLO_FLAG;
	return copy.slice(0, frame.seal(copy, bytes.length - TAG_BYTES));
}
