/**
 * Reads the flash of one member of commit de8e51d: journal format 1. It needs no hard state, because the new cluster
 * begins without terms and votes. Numbers are little-endian.
 *
 *   sectors      | superblock ×2 | hard state ×4 | log … | snapshot 0 | snapshot 1 | spare ×2 |
 *   superblock   0 "BLSA" | 4 format | 6 id u16 | 8 cluster ×2 | 16 incarnation u16 | 18 sectors of a snapshot u16
 *                | 20 size | 24 sector size | 28 1 for a witness | 60 CRC
 *   snapshot     0 "BSNP" | 8 sequence | 12 index u48 | 20 term | 24 size | 28 CRC of the stream | 60 CRC | 64 stream
 */
import { crc32c } from "../../core/bytes.ts";
import { Configuration } from "../../core/configuration.ts";
import { ENTRY_CONFIGURATION } from "../../core/entry.ts";
import { type Identity, identitySeed } from "../../core/journal/identity.ts";
import { ConfigurationCodec } from "../../core/wire/configuration.ts";
import { MEMBERS_MAX } from "../../platform/node/client/membership.ts";
import { type Item, itemsOf, Unreadable } from "./items.ts";
import { isSealed, type OldEntry, OldLog } from "./old-log.ts";

export interface OldMember extends Identity {
	readonly isWitness: boolean;
	/** The items of its newest whole snapshot, and the entries behind that, committed or not. */
	readonly snapshot: readonly Item[];
	readonly entries: readonly OldEntry[];
	readonly lastIndex: number;
	readonly lastTerm: number;
	/** The latest one in its log, committed or not. */
	readonly configuration: Configuration;
	/** Why the member may have acknowledged more than this; undefined if its flash is whole. */
	readonly damage: string | undefined;
}

export const OLD_FORMAT = 1;

const SUPERBLOCK_MAGIC = 0x41534c42;
const SNAPSHOT_MAGIC = 0x504e5342;
/** Of a superblock, and of the header of a snapshot. */
const HEADER_BYTES = 64;
const SECTOR_BYTES = 4096;
const FIRST_LOG_SECTOR = 6;
const SPARE_SECTORS = 2;
/** That of profile M, which all members of de8e51d have. Other limits would give the commands other outcomes. */
const SNAPSHOT_SECTORS = 11;

/** @returns a whole copy of the superblock, of any format */
function superblockOf(flash: Buffer): Buffer | undefined {
	return [0, SECTOR_BYTES]
		.map((at) => flash.subarray(at, at + HEADER_BYTES))
		.find((copy) => isSealed(copy, 0, HEADER_BYTES, 0) && copy.readUInt32LE(0) === SUPERBLOCK_MAGIC);
}

/** @returns the journal format of a flash; undefined if it has no whole superblock */
export function formatOf(flash: Buffer): number | undefined {
	return superblockOf(flash)?.[4];
}

/** @param places where the slots begin */
function newestSnapshot(flash: Buffer, places: readonly number[], seed: number) {
	const whole = places.flatMap((at) => {
		if (!isSealed(flash, at, HEADER_BYTES, seed ^ at) || flash.readUInt32LE(at) !== SNAPSHOT_MAGIC) return [];
		const stream = flash.subarray(at + HEADER_BYTES, at + HEADER_BYTES + flash.readUInt32LE(at + 24));
		if (flash.readUInt32LE(at + 28) !== crc32c(0, stream, 0, stream.length)) return [];
		const [sequence, term] = [flash.readUInt32LE(at + 8), flash.readUInt32LE(at + 20)];
		return [{ sequence, index: flash.readUIntLE(at + 12, 6), term, stream }];
	});
	if (whole.length === 0) throw new Unreadable("no snapshot is whole");
	return whole.reduce((one, other) => (other.sequence > one.sequence ? other : one));
}

/** @returns as much of the log as follows the snapshot */
function logBehind({ index, term }: { index: number; term: number }, log: OldLog) {
	let damage: string | undefined;
	try {
		log.read();
	} catch (error) {
		if (!(error instanceof Unreadable)) throw error;
		damage = error.message;
	}
	if (index <= log.lastIndex && !log.terms.has(index)) damage ??= "its log does not follow its snapshot";
	const entries: OldEntry[] = [];
	// With another term there, the member has installed a leader's snapshot, and lost power before it dropped its log.
	if (log.terms.get(index) === term)
		for (let entry = log.entries.get(index + 1); entry; entry = log.entries.get(index + entries.length + 1))
			entries.push(entry);
	const lastIndex = index + entries.length;
	return { entries, lastIndex, lastTerm: entries.length === 0 ? term : (log.terms.get(lastIndex) ?? term), damage };
}

/** The encoding of a configuration has not changed since. */
function configurationOf(bytes: Buffer): Configuration {
	const configuration = new Configuration(MEMBERS_MAX);
	if (!new ConfigurationCodec().read(bytes, 0, bytes.length, configuration))
		throw new Unreadable("it has a configuration that de8e51d does not write");
	return configuration;
}

/** @param flash begins with the partition, and has format 1 or none @throws Unreadable if no state is left on it */
export function readOldMember(flash: Buffer): OldMember {
	const superblock = superblockOf(flash);
	if (superblock === undefined)
		throw new Unreadable("it is blank, or no flash of Balsa, or its superblocks are damaged");
	const size = superblock.readUInt32LE(20);
	if (flash.length < size) throw new Unreadable(`it was cut short: it has ${flash.length} of ${size} bytes`);
	if (superblock.readUInt16LE(18) !== SNAPSHOT_SECTORS || superblock.readUInt32LE(24) !== SECTOR_BYTES)
		throw new Unreadable("it was written with other limits than de8e51d's profile M");
	const identity = {
		id: superblock.readUInt16LE(6),
		clusterHigh: superblock.readUInt32LE(8),
		clusterLow: superblock.readUInt32LE(12),
		incarnation: superblock.readUInt16LE(16),
	};
	const seed = identitySeed(identity);
	const logEnd = size / SECTOR_BYTES - SPARE_SECTORS - 2 * SNAPSHOT_SECTORS;
	const newest = newestSnapshot(flash, [logEnd * SECTOR_BYTES, (logEnd + SNAPSHOT_SECTORS) * SECTOR_BYTES], seed);
	const ring: Buffer[] = [];
	for (let sector = FIRST_LOG_SECTOR; sector < logEnd; sector++)
		ring.push(flash.subarray(sector * SECTOR_BYTES, (sector + 1) * SECTOR_BYTES));
	const log = logBehind(newest, new OldLog(ring, seed));
	const snapshot = itemsOf(newest.stream);
	const changes = log.entries.filter(({ type }) => type === ENTRY_CONFIGURATION);
	const configuration = configurationOf(changes.at(-1)?.payload ?? snapshot[0].strings[0]);
	return { ...identity, isWitness: superblock[28] === 1, snapshot, ...log, configuration };
}
