/**
 * Formats a flash for a member. It writes the member's identity, and a snapshot at index 0 with an empty store and the
 * initial configuration. The cluster's launcher, `balsa format` and a board's console use this. A running node never
 * does (pitfall 67). A node with a damaged journal does so only after the cluster has committed its next incarnation
 * (boot/amnesia.ts).
 */

import { assert } from "../assert.ts";
import { crc32c } from "../bytes.ts";
import { Configuration, NOBODY, ROLE_LEARNER, ROLE_WITNESS_LEARNER } from "../configuration.ts";
import { formatting } from "../journal/boot/format.ts";
import type { Identity } from "../journal/identity.ts";
import { planLayout, sectorRoomBytes } from "../journal/medium/layout.ts";
import type { Secrets } from "../journal/secret.ts";
import { checkLimits, type Limits } from "../limits.ts";
import type { Flash } from "../ports.ts";
import { FIRST_LEVEL } from "../raft/data/levels.ts";
import { STORAGE_RESERVE_BYTES } from "../raft/data/proposals.ts";
import { atOnce, between, type Slices } from "../slices.ts";
import { Store } from "../store/store.ts";
import { ConfigurationCodec } from "../wire/configuration.ts";
import { CONFIGURATION_BYTES_MAX, HEADER_BYTES_MAX } from "./snapshot/head.ts";
import { SnapshotWriter } from "./snapshot/writer.ts";

/** Log sectors that may stay in use after a snapshot: the sector of its last entry, the next sector, and the head. */
const SECTORS_IN_USE = 3;

/** Asserts that a log of so many sectors has room for proposals after a snapshot has freed it. */
export function checkLogRoom(sectors: number, sectorSize: number, limits: Limits): void {
	const room = (sectors - SECTORS_IN_USE) * sectorRoomBytes(limits, sectorSize);
	assert(room >= 2 * STORAGE_RESERVE_BYTES, "the log on flash is too small for these limits");
}

/**
 * Makes the configuration of a node that waits to be added to a cluster. It lists only that node, as a learner.
 * @param isWitness true for a node that keeps no state; this cannot change within an incarnation
 */
export function joiningConfiguration(identity: Identity, isWitness = false): Configuration {
	const configuration = new Configuration(1);
	// The node learns the cluster's level from its leader, and must use nothing of a higher one until then.
	configuration.level = FIRST_LEVEL;
	const role = isWitness ? ROLE_WITNESS_LEARNER : ROLE_LEARNER;
	configuration.add(identity.id, identity.incarnation, role, 0, 0);
	return configuration;
}

/**
 * Makes a short fingerprint of a cluster's first configuration: members, roles, addresses and numbers. Nodes with
 * different fingerprints drop each other's messages. A node that waits to be added learns the fingerprint.
 * @param configuration the one that the node was formatted with
 * @returns an unsigned 32-bit number; 0 for a node that waits to be added
 */
export function firstFingerprint(configuration: Configuration): number {
	if (configuration.isBlank()) return 0;
	const bytes = new Uint8Array(CONFIGURATION_BYTES_MAX);
	const length = new ConfigurationCodec().write(bytes, 0, bytes.length, configuration);
	assert(length > 0, "the configuration is too large");
	return crc32c(0, bytes, 0, length) || 1;
}

/** @returns the fingerprint as people see it: 8 hexadecimal digits */
export function fingerprintText(fingerprint: number): string {
	return fingerprint.toString(16).padStart(8, "0");
}

/**
 * Erases the flash and formats it.
 * @param identity a member of `configuration`, with the same incarnation
 * @param configuration the first configuration of a new cluster; or a `joiningConfiguration`, with which the node waits
 * until a leader adds it. The node's role in the configuration decides whether it is a witness
 * @param flags of the superblock (core/journal/superblock.ts)
 * @param secrets the cluster's keys, which all its members have; empty for a cluster without a key
 */
export function formatNode(
	flash: Flash,
	limits: Limits,
	identity: Identity,
	configuration: Configuration,
	flags = 0,
	secrets: Secrets = [],
): void {
	atOnce(formattingNode(flash, limits, identity, configuration, flags, secrets));
}

/** As `formatNode`, in slices. */
export function* formattingNode(
	flash: Flash,
	limits: Limits,
	identity: Identity,
	configuration: Configuration,
	flags = 0,
	secrets: Secrets = [],
): Slices<void> {
	checkLimits(limits);
	assert(configuration.count <= limits.members, "MEMBER_LIMIT: more members than a node of these limits holds");
	const self = configuration.slotOfIncarnation(identity.id, identity.incarnation);
	assert(self !== NOBODY, "the node is no member of its configuration in this incarnation");
	assert(configuration.index === 0, "a node is formatted with the configuration before the first entry");
	const isAlone = configuration.isBlank() && configuration.count === 1;
	assert(configuration.isSound() || isAlone, "the configuration's numbers do not go together");
	checkLogRoom(planLayout(flash, limits).logSectors, flash.sectorSize, limits);
	const isWitness = configuration.isWitnessAt(self);
	const { first, hash } = firstSnapshot(limits, configuration, isWitness);
	yield* between(0, 1, formatting(flash, limits, identity, first, hash, { isWitness, flags, secrets }));
}

/**
 * Encodes the snapshot at index 0. This is a function of its own because it creates a store. A generator's frame would
 * keep that store alive, and a board has no RAM for a second store.
 */
function firstSnapshot(
	limits: Limits,
	configuration: Configuration,
	isWitness: boolean,
): { first: Uint8Array; hash: number } {
	const bytes = new Uint8Array(CONFIGURATION_BYTES_MAX);
	const length = new ConfigurationCodec().write(bytes, 0, bytes.length, configuration);
	assert(length > 0, "the configuration is too large");
	const stream = new Uint8Array(HEADER_BYTES_MAX);
	const writer = new SnapshotWriter(new Store(limits), limits, isWitness);
	writer.first = firstFingerprint(configuration);
	writer.begin(0, bytes, 0, length);
	const size = writer.next(stream, 0, stream.length);
	assert(writer.done, "a state before the first command takes one slice");
	return { first: stream.slice(0, size), hash: writer.hash };
}
