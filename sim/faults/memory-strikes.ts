/**
 * Flips a bit in a node's memory: the highest bit of a value. No written value has this bit set, so it can be
 * recognized wherever it appears: in the node, in other nodes that copied its state, and in answers to clients.
 */
import type { Store } from "../../core/store/store.ts";
import type { Answer, Pair } from "../history/history.ts";
import type { FaultName } from "../options/names.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { World } from "../world/world.ts";

const BIT = 0x80;
/** The bit in the first of a byte's two digits. */
const DIGIT = 8;

export class MemoryStrikes {
	private readonly world: World;

	constructor(world: World) {
		this.world = world;
	}

	/** @returns false for another fault, and if the node stores no value */
	strike(node: SimulatedNode, fault: FaultName): boolean {
		const keys = node.replica?.member?.store.keys.count ?? 0;
		return fault === "flipped bit" && keys > 0 && this.strikeKey(node, this.world.random.below(keys));
	}

	/** Nodes in the same state turn the same bit for the same number. @returns false where the node keeps no value */
	strikeKey(node: SimulatedNode, key: number): boolean {
		const store = node.replica?.member?.store;
		if (store === undefined || store.keys.count === 0) return false;
		flipValue(store, key % store.keys.count);
		this.world.flips++;
		return true;
	}
}

/** Flips the bit in the value of the key at `slot`, in the order of keys. */
function liveSlots({ keys }: Store): number[] {
	return Array.from(keys.sorted.subarray(0, keys.size)).filter((slot) => keys.versions[slot] > 0);
}

/** Turns the bit of the value of a live key. @param place of the key among them, in their order */
export function flipValue(store: Store, place: number): void {
	const { keys } = store;
	keys.bytes[keys.valueOffset(liveSlots(store)[place])] ^= BIT;
}

/** @returns the slots of keys whose values have such a bit */
function flippedIn(store: Store): number[] {
	const { keys } = store;
	const flipped: number[] = [];
	for (const [place, slot] of liveSlots(store).entries())
		if ((keys.bytes[keys.valueOffset(slot)] & BIT) !== 0) flipped.push(place);
	return flipped;
}

/** @returns the same text for the same flipped bits */
export function flipsOf(store: Store): string {
	return flippedIn(store).join(" ");
}

/** @returns the hash that a state would have without such bits */
export function hashWithoutFlips(store: Store): number {
	const flipped = flippedIn(store);
	for (const place of flipped) flipValue(store, place);
	const hash = store.stateHash();
	for (const place of flipped) flipValue(store, place);
	return hash;
}

/** @returns the answer that a client would have got without such bits */
export function answerWithoutFlips(answer: Answer): Answer {
	const { pairs, value } = answer;
	if ((value === null || !isDigitFlipped(value)) && !pairs.some((pair) => isDigitFlipped(pair.value))) return answer;
	return {
		...answer,
		value: value === null ? null : turnedBack(value),
		pairs: pairs.map((pair): Pair => ({ ...pair, value: turnedBack(pair.value) })),
	};
}

function isDigitFlipped(value: string): boolean {
	return Number.parseInt(value[0], 16) >= DIGIT;
}

/** @returns a value, in hexadecimal digits, without such a bit */
export function turnedBack(value: string): string {
	return isDigitFlipped(value) ? `${Number.parseInt(value[0], 16) - DIGIT}${value.slice(1)}` : value;
}
