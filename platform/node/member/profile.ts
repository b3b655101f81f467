/**
 * The profiles that a member on Node.js can have. All members of a cluster have the same one, because its limits decide
 * the outcome of commands (docs/internals/design.md#equal-limits). `balsa format` chooses it. Later the flash
 * itself shows it, by its LSM tree, or by the size of its snapshots or its partition.
 */
import { closeSync, constants, openSync, readSync } from "node:fs";
import { assert } from "../../../core/assert.ts";
import { snapshotSectors } from "../../../core/journal/medium/layout.ts";
import { Medium } from "../../../core/journal/medium/medium.ts";
import { SUPERBLOCK_BYTES, Superblock } from "../../../core/journal/superblock.ts";
import {
	type Limits,
	limitsFingerprint,
	PROFILE_A,
	PROFILE_F,
	PROFILE_F_PARTITION_BYTES,
	PROFILE_L,
	PROFILE_M,
} from "../../../core/limits.ts";
import { PARTITION_BYTES, SECTOR_BYTES } from "../drivers/flash.ts";
import { ImageFlash } from "./image.ts";

export interface Profile {
	readonly name: string;
	readonly limits: Limits;
	/** Bytes of the flash. */
	readonly partitionBytes: number;
}

/** What boards have. */
const M: Profile = Object.freeze({ name: "M", limits: PROFILE_M, partitionBytes: PARTITION_BYTES });
/** Two snapshots take some 6 MiB, and the log gets the rest. */
const L: Profile = Object.freeze({ name: "L", limits: PROFILE_L, partitionBytes: 16 * PARTITION_BYTES });
/** The keys are on flash. */
const F: Profile = Object.freeze({ name: "F", limits: PROFILE_F, partitionBytes: PROFILE_F_PARTITION_BYTES });
/** What boards with an application have. */
const A: Profile = Object.freeze({ name: "A", limits: PROFILE_A, partitionBytes: PARTITION_BYTES });
/** The journal of profile A on a board that has two firmware slots in 4 MB (partitions-ota-4mb.csv). */
export const SMALL_PARTITION_BYTES = 448 * 1024;
export const PROFILES: readonly Profile[] = Object.freeze([M, L, F, A]);
export const DEFAULT_PROFILE = M;

/** @returns the profile whose store has this `limitsFingerprint`, if there is one */
export function profileWith(fingerprint: number | undefined): Profile | undefined {
	return PROFILES.find(({ limits }) => limitsFingerprint(limits) === fingerprint);
}

/** @param name of one of PROFILES */
export function profileNamed(name: string): Profile {
	const profile = PROFILES.find((one) => one.name === name);
	assert(profile !== undefined, "the option allows a profile that does not exist");
	return profile;
}

function withBytes(profile: Profile, partitionBytes: number): Profile {
	return partitionBytes === profile.partitionBytes ? profile : { ...profile, partitionBytes };
}

/**
 * @param start the first two sectors of a flash, or more
 * @returns the profile with which the flash was formatted; M if the flash does not say it: then its journal does not
 * open either, and tells why
 */
export function profileOf(start: Uint8Array): Profile {
	const superblock = new Superblock();
	const sectors = start.subarray(0, 2 * SECTOR_BYTES);
	const flash = new ImageFlash(sectors, 2 * SECTOR_BYTES);
	superblock.load(new Medium(flash, SUPERBLOCK_BYTES));
	// A board with a tree, or of profile A, may have a partition of any size: its log takes the rest.
	if (superblock.treeSectors > 0) return withBytes(F, superblock.size);
	if (superblock.snapshotSectors === snapshotSectors(flash, A.limits)) return withBytes(A, superblock.size);
	// Without a superblock, the length shows that a copy of the small journal is damaged, and not cut short.
	if (superblock.size === 0 && start.length === SMALL_PARTITION_BYTES) return withBytes(A, start.length);
	return superblock.size === L.partitionBytes ? L : M;
}

/** As `profileOf`, for a flash file. @throws Error of the system if the file cannot be read */
export function profileOfFile(path: string): Profile {
	const start = new Uint8Array(2 * SECTOR_BYTES);
	// To open a pipe would wait for its other end.
	const file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
	try {
		readSync(file, start, 0, start.length, 0);
	} finally {
		closeSync(file);
	}
	return profileOf(start);
}
