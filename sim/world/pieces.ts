/**
 * Writes the snapshots of a store item by item, so that even a small one takes several turns, and commands are applied
 * meanwhile. Each item is compared with those that were written at once when the snapshot began: a snapshot is never
 * torn.
 */
import { compare } from "../../core/bytes.ts";
import { StoreWriter } from "../../core/store/snapshot-writer.ts";
import type { Store } from "../../core/store/store.ts";

/** As the integers in the head of a snapshot. */
const INTEGERS = 6;

/** @returns all items of the present state */
function itemsOf(store: Store): Uint8Array {
	const writer = new StoreWriter(store);
	const bytes = new Uint8Array(writer.bytesMax());
	writer.begin(new Float64Array(INTEGERS));
	return bytes.subarray(0, writer.next(bytes, 0, bytes.length));
}

/**
 * Changes how a store writes its snapshots.
 * @param isRight false if a bit of the store's memory may have flipped, so that nothing can be compared
 */
export function writeInPieces(store: Store, isRight: () => boolean = () => true): void {
	const beginWriting = store.beginWriting.bind(store);
	const writeItems = store.writeItems.bind(store);
	let expected: Uint8Array = new Uint8Array(0);
	let position = 0;
	store.beginWriting = (integers) => {
		expected = itemsOf(store);
		position = 0;
		beginWriting(integers);
	};
	store.writeItems = (target, offset, limit) => {
		let after = offset;
		for (let end = offset; after === offset && end < limit;) {
			end = Math.min(end + 8, limit);
			after = writeItems(target, offset, end);
		}
		const length = after - offset;
		const wanted = Math.min(length, expected.length - position);
		const isSame = compare(target, offset, length, expected, position, wanted) === 0;
		position += length;
		const isWhole = !store.isWritten || position === expected.length;
		if (isRight() && !(isSame && isWhole)) throw new Error("a snapshot is torn: it has changed while it was written");
		return after;
	};
}
