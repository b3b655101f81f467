/**
 * Describes the image of a flash: its regions, what each one holds, and what a boot would decide. It uses the journal's
 * own readers, and never changes the image.
 */
import { crc32c } from "../../../../core/bytes.ts";
import { guessMoves } from "../../../../core/journal/boot/lost-moves.ts";
import { openJournal } from "../../../../core/journal/boot/open.ts";
import { HardState, SLOT_BYTES } from "../../../../core/journal/hard-state.ts";
import { identify } from "../../../../core/journal/identify.ts";
import { identitySeed } from "../../../../core/journal/identity.ts";
import type { Journal } from "../../../../core/journal/journal.ts";
import {
	FORMAT_MOVED,
	FORMAT_VERSION,
	Layout,
	RECORD_HEADER_BYTES,
	recordBytesMax,
	SECTOR_HEADER_BYTES,
	TRAILER_BYTES,
} from "../../../../core/journal/medium/layout.ts";
import { Medium } from "../../../../core/journal/medium/medium.ts";
import {
	isTrailer,
	offsetSeed,
	RECORD_ENTRIES,
	RECORD_PACKED,
	RECORD_REPAIR,
	RECORD_RESTART,
	RECORD_TRUNCATION,
	RecordHeader,
	recordBytes,
} from "../../../../core/journal/medium/record.ts";
import { SectorHeader, sectorSeed } from "../../../../core/journal/medium/sector.ts";
import { movesMax } from "../../../../core/journal/slot-moves.ts";
import { SnapshotSlots } from "../../../../core/journal/snapshot-slots.ts";
import { isFromAnotherVersion, READY, SNAPSHOT_DAMAGED, statusName } from "../../../../core/journal/status.ts";
import { NO_COPY, Superblock } from "../../../../core/journal/superblock.ts";
import { windowErases } from "../../../../core/journal/wear.ts";
import type { Limits } from "../../../../core/limits.ts";
import { BUILD } from "../../../../core/raft/data/levels.ts";
import { judgeJournal } from "../../../../core/replica/snapshot/level-check.ts";
import { incarnationName } from "../../../../platform/node/client/membership.ts";
import { clusterIdText } from "../../../../platform/node/drivers/cluster-id.ts";
import { ImageFlash } from "../../../../platform/node/member/image.ts";
import { adviceAbout } from "../../../../platform/node/member/later-format.ts";
import { type TreeReport, treeOf } from "./tree.ts";
import { type WearReport, wearOf } from "./wear.ts";

const RECORD_TYPES: { readonly [type: number]: string } = Object.freeze({
	[RECORD_ENTRIES]: "entries",
	[RECORD_TRUNCATION]: "truncation",
	[RECORD_RESTART]: "restart",
	[RECORD_PACKED]: "packed entries",
	[RECORD_REPAIR]: "repair of entries",
});

/** Part of the partition. */
interface Region {
	readonly name: string;
	/** Number of its first sector. */
	readonly sector: number;
	readonly sectors: number;
}

interface HardStateReport {
	readonly copy: "A" | "B";
	/** Number of its newest write; 0 if it has none. */
	readonly write: number;
	readonly term: number;
	readonly votedFor: string | null;
	readonly boots: number;
	/** How often each of its sectors was erased, at least: a flash does not count it, but its writes are numbered. */
	readonly erases: number;
}

interface SnapshotReport {
	readonly slot: number;
	/** Number of the snapshot; 0 if the slot has none. */
	readonly number: number;
	readonly index: number;
	readonly term: number;
	readonly bytes: number;
	/** False if the stream does not match its checksum. */
	readonly isWhole: boolean;
	readonly erases: number;
}

export interface RecordReport {
	readonly offset: number;
	readonly bytes: number;
	readonly type: string;
	readonly firstIndex: number;
	readonly entries: number;
	readonly term: number;
	/** False if the header or the entries do not match their checksum. */
	readonly isWhole: boolean;
	/** False if the trailer is missing or damaged. */
	readonly isConfirmed: boolean;
}

export interface SectorReport {
	/** Sectors of the log are numbered in the order in which they are opened. */
	readonly number: number;
	/** Number of the sector in the partition. */
	readonly sector: number;
	readonly firstIndex: number;
	readonly erases: number;
	/** True if the log still has the sector. */
	readonly isInUse: boolean;
	readonly records: readonly RecordReport[];
	/** True if something is behind the last whole header: a torn or damaged record. */
	readonly hasRest: boolean;
}

/** What the next boot would decide. */
interface RecoveryReport {
	/** READY, or the name of the reason why the node would stop. */
	readonly status: string;
	readonly advice?: string;
	readonly snapshotIndex?: number;
	readonly firstIndex?: number;
	readonly lastIndex?: number;
	readonly lastTerm?: number;
	/**
	 * The first entry that has rotted and was not repaired; the log still counts it
	 * (docs/internals/design.md#corrupt-entries).
	 */
	readonly firstFaulty?: number;
	/** False if the log does not continue the snapshot, so that it restarts after it. */
	readonly keepsLog?: boolean;
}

export interface FlashReport {
	readonly recovery: RecoveryReport;
	/** Damage, in words. A torn end after a power cut is none. */
	readonly damage: readonly string[];
	/** Missing if the flash does not say whose it is. */
	readonly content?: FlashContent;
}

export interface FlashContent {
	readonly cluster: string;
	readonly member: string;
	readonly isWitness: boolean;
	readonly format: number;
	readonly bytes: number;
	readonly sectorBytes: number;
	readonly regions: readonly Region[];
	readonly hardState: readonly HardStateReport[];
	readonly snapshots: readonly SnapshotReport[];
	readonly log: readonly SectorReport[];
	/** Only for a node that keeps its keys on flash. */
	readonly tree?: TreeReport;
	readonly wear: WearReport;
}

/** A slot that has moved lies within the log, which has the slot's home in return. */
function slotRegions(layout: Layout, slot: number): Region[] {
	const { sectorSize, snapshotSectors: sectors } = layout;
	const [sector, home] = [layout.offsetOfSlot(slot) / sectorSize, layout.homeOf(slot)];
	const region = { name: `snapshot ${slot}`, sector, sectors };
	return sector === home ? [region] : [region, { name: "more log", sector: home, sectors }];
}

function regionsOf(layout: Layout): Region[] {
	const { hardStateA, hardStateB, log, logSectors, snapshots, spare, tree } = layout;
	return [
		{ name: "superblock", sector: 0, sectors: hardStateA },
		{ name: "hard state A", sector: hardStateA, sectors: hardStateB - hardStateA },
		{ name: "hard state B", sector: hardStateB, sectors: log - hardStateB },
		{ name: "log", sector: log, sectors: logSectors },
		...(tree < snapshots ? [{ name: "tree", sector: tree, sectors: snapshots - tree }] : []),
		...slotRegions(layout, 0),
		...slotRegions(layout, 1),
		{ name: "spare", sector: spare, sectors: layout.sectors - spare },
	].sort((one, other) => one.sector - other.sector);
}

function hardStateOf(medium: Medium, copy: "A" | "B", sector: number): HardStateReport {
	// Both copies are the same one here, so the newest write is that of this copy.
	const state = new HardState(medium, { hardStateA: sector, hardStateB: sector });
	state.recover();
	const { bootEpoch: boots, sequence: write, term, votedFor: id, votedIncarnation: incarnation } = state;
	const votedFor = id === 0 ? null : incarnationName({ id, incarnation });
	// Its two sectors are used in turn.
	const erases = Math.ceil(write / (2 * (medium.sectorSize / SLOT_BYTES)));
	return { copy, write, term, votedFor, boots, erases };
}

/** @param head number of the log's last sector */
function snapshotsOf(slots: SnapshotSlots, head: number): SnapshotReport[] {
	const { layout } = slots;
	return slots.slots.map(({ finished, index, sequence, size, term, whole }, slot) => {
		const isHome = layout.offsetOfSlot(slot) === layout.homeOf(slot) * layout.sectorSize;
		const erases = Math.ceil(isHome ? sequence / 2 : windowErases(layout, head / layout.logSectors, sequence));
		if (!finished) return { slot, number: 0, index: 0, term: 0, bytes: 0, isWhole: false, erases };
		return { slot, number: sequence, index, term, bytes: size, isWhole: whole, erases };
	});
}

/** @param place of the sector @param seed of its checksums @param near its first index */
function recordsOf(medium: Medium, place: number, seed: number, near: number): RecordReport[] {
	const { scratch, scratchView, sectorSize } = medium;
	const header = new RecordHeader();
	const records: RecordReport[] = [];
	for (let offset = SECTOR_HEADER_BYTES; offset + RECORD_HEADER_BYTES + TRAILER_BYTES <= sectorSize;) {
		if (!identify(medium, header, place, seed, offset, near)) break;
		const bytes = recordBytes(header.length);
		if (offset + bytes > sectorSize || bytes > scratch.length) break;
		medium.load(place + offset, bytes);
		const trailer = bytes - TRAILER_BYTES;
		records.push({
			offset,
			bytes,
			type: RECORD_TYPES[header.type] ?? `type ${header.type}`,
			firstIndex: header.firstIndex,
			entries: header.count,
			term: header.term,
			isWhole: header.hasHeader && header.dataCrc === crc32c(0, scratch, RECORD_HEADER_BYTES, header.length),
			isConfirmed: isTrailer(scratch, scratchView, trailer, offsetSeed(seed, offset + trailer)),
		});
		offset += bytes;
	}
	return records;
}

/** @param used numbers of the first and the last sector that the log has */
function logOf(medium: Medium, layout: Layout, used: readonly [number, number]): SectorReport[] {
	const { sectorSize } = medium;
	const header = new SectorHeader();
	const sectors: SectorReport[] = [];
	for (let at = 0; at < layout.logSectors; at++) {
		const place = layout.placeInLog(at);
		const sector = place / sectorSize;
		medium.load(place, SECTOR_HEADER_BYTES);
		if (!header.read(medium.scratch, medium.scratchView, medium.seed)) continue;
		const { firstIndex, sequence: number } = header;
		if (number % layout.logSectors !== at) continue;
		const records = recordsOf(medium, place, sectorSeed(medium.seed, number, new Uint8Array(4)), firstIndex);
		const last = records.at(-1);
		const end = last === undefined ? SECTOR_HEADER_BYTES : last.offset + last.bytes;
		sectors.push({
			number,
			sector,
			firstIndex,
			erases: Math.ceil(number / layout.logSectors),
			isInUse: number >= used[0] && number <= used[1],
			records,
			hasRest: !medium.isBlank(place + end, sectorSize - end),
		});
	}
	return sectors.sort((one, other) => one.number - other.number);
}

/** What a boot finds before it writes anything. */
interface Decision {
	readonly report: RecoveryReport;
	/** Numbers of the first and the last sector of the log. */
	readonly used: readonly [number, number];
	readonly tree: TreeReport | undefined;
}

/** Lets a boot decide about a copy of the image. */
function decide(image: ImageFlash, limits: Limits): Decision {
	const copy = new ImageFlash(image.bytes, image.size, image.sectorSize);
	let facts: Omit<RecoveryReport, "status"> = {};
	let used: readonly [number, number] = [0, 0];
	let tree: TreeReport | undefined;
	const check = (journal: Journal, keepsLog: boolean): number => {
		const { firstIndex, lastIndex, lastTerm, log, snapshotIndex } = journal;
		const faulty = journal.firstFaulty();
		facts = { snapshotIndex, firstIndex, lastIndex, lastTerm, keepsLog };
		if (faulty !== Infinity) facts = { ...facts, firstFaulty: faulty };
		used = [log.ring.tailSequence, log.ring.headSequence];
		const judged = judgeJournal(journal, keepsLog, limits, BUILD);
		// The tree of another version would look damaged.
		if (limits.treeSectors !== undefined && !isFromAnotherVersion(judged)) tree = treeOf(journal, limits);
		return tree?.isWhole === false ? SNAPSHOT_DAMAGED : judged;
	};
	const opened = openJournal(copy, limits, null, check, true);
	const status = typeof opened === "number" ? opened : READY;
	const advice = status === READY ? {} : { advice: adviceAbout(image, status) };
	return { report: { status: statusName(status), ...advice, ...facts }, used, tree };
}

/** @returns the records that the node has acknowledged, and that have rotted */
function rotten(log: readonly SectorReport[]): RecordReport[] {
	const records = log.flatMap((sector) => (sector.isInUse ? sector.records : []));
	// A power cut may have torn the last one.
	return records.filter(({ isConfirmed, isWhole }, at) => !isWhole && (isConfirmed || at < records.length - 1));
}

function damageOf({ hardState: [a, b], log, snapshots }: FlashContent): string[] {
	const damage: string[] = [];
	// A write begins in copy B when it is whole in copy A.
	if (b.write > a.write) damage.push("copy A of the hard state has lost its newest write; the next boot repairs it");
	for (const { isWhole, number, slot } of snapshots)
		if (number > 0 && !isWhole) damage.push(`the snapshot in slot ${slot} does not match its checksum`);
	for (const { entries, firstIndex, type } of rotten(log))
		damage.push(`a record has rotted: ${type} ${firstIndex}${entries > 1 ? ` to ${firstIndex + entries - 1}` : ""}`);
	return damage;
}

/** @param used numbers of the first and the last sector that the log has */
function headerDamage({ rotten: copy }: Superblock, log: readonly SectorReport[], used: readonly [number, number]) {
	const damage = copy === NO_COPY ? [] : [`copy ${copy} of the superblock has rotted; the next boot repairs it`];
	for (let sector = Math.max(used[0], 1); sector <= used[1]; sector++)
		if (!log.some(({ number }) => number === sector))
			damage.push(`the header of sector ${sector} of the log has rotted; each boot computes it again`);
	return damage;
}

/** @param limits of the node that wrote the flash */
export function reportOf(image: ImageFlash, limits: Limits): FlashReport {
	const { report: recovery, tree, used } = decide(image, limits);
	const stops = recovery.advice === undefined ? [] : [`${recovery.status}: ${recovery.advice}`];
	const medium = new Medium(image, recordBytesMax(limits, image.sectorSize));
	const superblock = new Superblock();
	const isKnown = superblock.load(medium) === READY && superblock.size === image.size;
	const layout = new Layout(image, superblock.snapshotSectors, superblock.treeSectors);
	if (!isKnown || !layout.isSound()) return { recovery, damage: stops };
	medium.seed = identitySeed(superblock);
	const hardState = new HardState(medium, layout);
	const isRecovered = hardState.recover() === READY;
	medium.useSpare(hardState);
	if (isRecovered && hardState.moves <= movesMax(layout)) layout.moves = hardState.moves;
	else guessMoves(medium, layout, hardState, limits);
	const slots = new SnapshotSlots(medium, layout);
	slots.recover(hardState.snapshotSequence, hardState.nextSnapshot);
	const log = logOf(medium, layout, used);
	const head = log.at(-1)?.number ?? 0;
	const content: FlashContent = {
		cluster: clusterIdText(superblock),
		member: incarnationName(superblock),
		isWitness: superblock.isWitness,
		format: layout.moves > 0 ? FORMAT_MOVED : FORMAT_VERSION,
		bytes: image.size,
		sectorBytes: image.sectorSize,
		regions: regionsOf(layout),
		hardState: [hardStateOf(medium, "A", layout.hardStateA), hardStateOf(medium, "B", layout.hardStateB)],
		snapshots: snapshotsOf(slots, head),
		log,
		...(tree === undefined ? {} : { tree }),
		wear: wearOf(hardState, slots, head, tree?.erases ?? 0),
	};
	const headers = headerDamage(superblock, content.log, used);
	const worn = medium.isWorn
		? [`sector ${layout.log + hardState.wornSector} is worn out, and the spare one stands for it; replace the board`]
		: [];
	return { recovery, damage: [...stops, ...worn, ...headers, ...damageOf(content)], content };
}
