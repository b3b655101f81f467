/** The flash image of a member of a new cluster that begins with a state: that of a backup, a survivor or a migration. */
import { assert } from "../../../core/assert.ts";
import type { Configuration } from "../../../core/configuration.ts";
import { Formatter } from "../../../core/journal/boot/format.ts";
import type { Identity } from "../../../core/journal/identity.ts";
import { planLayout } from "../../../core/journal/medium/layout.ts";
import type { Secrets } from "../../../core/journal/secret.ts";
import type { Limits } from "../../../core/limits.ts";
import { leaveCluster, RECOVERY_STEP, writingFirstState } from "../../../core/replica/recover.ts";
import { atOnce } from "../../../core/slices.ts";
import { STATE_INTEGERS } from "../../../core/state-machine.ts";
import { COMPACTED, KEYS, LEASES, REVISION } from "../../../core/store/snapshot.ts";
import type { Store } from "../../../core/store/store.ts";
import type { Pair } from "../client/answers.ts";
import { ImageFlash } from "./image.ts";
import type { Profile } from "./profile.ts";
import { arenaFor, copyToTree } from "./tree-image.ts";

/** What a backup holds of the store. */
export interface StoreState {
	readonly revision: number;
	/** In the order of their keys. */
	readonly pairs: readonly Pair[];
	/** In the order in which they were granted. A lease without `remaining` seconds begins with its full time. */
	readonly leases: readonly { readonly lease: number; readonly seconds: number; readonly remaining?: number }[];
}

/** Major types of RFC 8949 §3.1, in the upper three bits of an item's first byte. */
const UNSIGNED = 0x00;
const BYTE_STRING = 0x40;
const ARRAY = 0x80;

/** @returns the shortest head of an item in CBOR */
function head(type: number, count: number): number[] {
	if (count < 24) return [type | count];
	const width = [1, 2, 4, 8].find((bytes) => count < 256 ** bytes) ?? 8;
	const big = Buffer.alloc(8);
	big.writeBigUInt64BE(BigInt(count));
	return [type | (24 + Math.log2(width)), ...big.subarray(8 - width)];
}

/** @returns an item of the store's part of a snapshot (core/store/snapshot.ts) */
function item(numbers: readonly number[], strings: readonly Uint8Array[] = []): Uint8Array {
	const heads = numbers.flatMap((number) => head(UNSIGNED, number));
	const texts = strings.flatMap((bytes) => [...head(BYTE_STRING, bytes.length), ...bytes]);
	return Uint8Array.from([...head(ARRAY, numbers.length + strings.length), ...heads, ...texts]);
}

/** Checks what would take long to find out by loading the state. */
function mayFit({ leases, pairs }: StoreState, limits: Limits): boolean {
	const { commandKeys = Infinity, keyBytes, valueBytes } = limits;
	if (pairs.length > limits.keys || leases.length > limits.leases) return false;
	if (pairs.some(({ key, value }) => key.length > keyBytes || value.length > valueBytes)) return false;
	return leases.every(({ lease }) => pairs.filter((pair) => pair.lease === lease).length <= commandKeys);
}

/** @returns the lowest index that the log of this state can have had. The id of a lease is an index */
export function lastIndexOf({ leases, revision }: StoreState): number {
	return Math.max(revision, ...leases.map(({ lease }) => lease));
}

/** @returns an arena with the state; undefined if its limits do not allow that */
export function storeOf(state: StoreState, { limits }: Profile): Store | undefined {
	if (!mayFit(state, limits)) return undefined;
	const { leases, pairs, revision } = state;
	const store = arenaFor(limits);
	const index = lastIndexOf(state);
	const integers = new Float64Array(STATE_INTEGERS);
	integers[REVISION] = revision;
	integers[COMPACTED] = revision;
	integers[LEASES] = leases.length;
	integers[KEYS] = pairs.length;
	const items = Buffer.concat([
		...leases.map(({ lease, remaining = 0, seconds }) => item([lease, seconds, remaining])),
		...pairs.map(({ createRevision, key, lease, modRevision, value, version }) =>
			item([createRevision, modRevision, version, lease], [key, value]),
		),
	]);
	if (!store.beginReading(true, integers, index)) return undefined;
	if (store.readItems(items, 0, items.length, true) !== items.length || !store.isRead) return undefined;
	store.appliedIndex = index;
	return store;
}

/**
 * Makes the flash of a member. All members of the new cluster get the same state and configuration.
 * @param configuration all members, and the numbers that they share
 * @param secrets the cluster's keys; empty if it has none
 * @param first the new cluster's revision and index (first-revision.ts); 0 for a step above the old ones
 */
export function restoredImage(
	state: StoreState,
	identity: Identity,
	configuration: Configuration,
	profile: Profile,
	secrets: Secrets,
	first = 0,
): Uint8Array {
	const store = storeOf(state, profile);
	assert(store !== undefined, "the backup does not fit this profile");
	leaveCluster(store, first);
	store.appliedIndex = first > 0 ? first : store.appliedIndex + RECOVERY_STEP;
	configuration.index = store.appliedIndex;
	return imageWith(store, identity, configuration, profile, secrets);
}

/**
 * As `restoredImage`, for a state in an arena that has left its old cluster. A witness's arena is empty.
 * @param flags of the superblock (core/journal/superblock.ts)
 */
export function imageWith(
	arena: Store,
	identity: Identity,
	configuration: Configuration,
	{ limits, partitionBytes }: Profile,
	secrets: Secrets,
	flags = 0,
): Uint8Array {
	const flash = new ImageFlash(undefined, partitionBytes);
	const store = limits.treeSectors === undefined ? arena : copyToTree(arena, flash, limits, identity);
	const formatter = new Formatter(flash, limits, identity, planLayout(flash, limits).snapshotSectors);
	const isWitness = configuration.isWitnessAt(configuration.slotOf(identity.id));
	atOnce(writingFirstState(formatter, store, limits, configuration, 0, isWitness));
	formatter.createHardState();
	formatter.finish(isWitness, flags, secrets);
	return flash.bytes;
}
