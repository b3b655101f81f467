/**
 * Recovery by force makes a new cluster of one member from the flash of one survivor. It is the last resort, for a
 * cluster whose majority is gone for good. Every entry in the survivor's log counts, committed or not: the old cluster
 * may have acknowledged it without the survivor's knowledge.
 *
 * Nothing from the old cluster can be mistaken for something new. The new cluster has another id, so it ignores old
 * members and old datagrams. All sessions are gone. Revisions and indexes jump far ahead of the old ones.
 */
import { assert } from "../assert.ts";
import { Configuration, NOBODY, ROLE_VOTER } from "../configuration.ts";
import type { MachineDescription } from "../define-machine.ts";
import { commandLength, ENTRY_CONFIGURATION, ENTRY_HEADER_BYTES, entryType } from "../entry.ts";
import { Formatter } from "../journal/boot/format.ts";
import { openingJournal } from "../journal/boot/open.ts";
import { salvageJournal } from "../journal/boot/salvage.ts";
import type { Identity } from "../journal/identity.ts";
import type { Journal } from "../journal/journal.ts";
import type { EntryVisitor } from "../journal/log-reader.ts";
import { READY, RECORD_DAMAGED } from "../journal/status.ts";
import { DATAGRAM_BYTES, type Limits } from "../limits.ts";
import type { Flash } from "../ports.ts";
import { BUILD } from "../raft/data/levels.ts";
import { atOnce, between, type Slices } from "../slices.ts";
import type { StateMachine } from "../state-machine.ts";
import { Store } from "../store/store.ts";
import { ConfigurationCodec } from "../wire/configuration.ts";
import { machineOf } from "./described-machine.ts";
import { firstFingerprint } from "./format.ts";
import { CONFIGURATION_BYTES_MAX } from "./snapshot/head.ts";
import { judgeKind } from "./snapshot/kind-check.ts";
import { judgeJournal } from "./snapshot/level-check.ts";
import { loadingSnapshot } from "./snapshot/load.ts";
import { SnapshotWriter } from "./snapshot/writer.ts";

/**
 * How far revisions and indexes jump, because clients may have seen revisions of writes that the survivor missed. A
 * billion covers 115 days at a hundred writes a second, and 48 bits have room for 281,000 such recoveries. Boards use
 * this fixed step because they have no calendar. A host derives the revision from its clock instead
 * (platform/node/member/first-revision.ts).
 */
export const RECOVERY_STEP = 1_000_000_000;
/** A slice is this short because one transaction may take a million instructions. */
const ENTRIES_PER_SLICE = 8;

/**
 * Reads what one flash holds, without running its node.
 * @param flash it is written to, as at each start of a node: pass a copy if it must not change
 * @param machine what the cluster replicates, as for a `Replica`; null for the key-value store
 * @returns the content; or the number in core/journal/status.ts that says why the journal does not open
 */
export function readSurvivor(
	flash: Flash,
	limits: Limits,
	machine: MachineDescription | StateMachine | null = null,
): Survivor | number {
	return atOnce(readingSurvivor(flash, limits, machine && machineOf(machine, limits, flash)));
}

/** As `readSurvivor`, in slices. */
export function* readingSurvivor(
	flash: Flash,
	limits: Limits,
	machine: StateMachine | null,
): Slices<Survivor | number> {
	const journal = yield* between(0, 0.2, openingSurvivor(flash, limits, machine?.kind));
	if (typeof journal === "number") return journal;
	return yield* between(0.2, 1, loadingSurvivor(journal, limits, machine ?? new Store(limits)));
}

/** Fills a state machine from the snapshot and the log of a journal without a tree. */
export function* loadingSurvivor(journal: Journal, limits: Limits, state: StateMachine): Slices<Survivor> {
	const configuration = new Configuration(limits.members);
	const window = new Uint8Array(DATAGRAM_BYTES);
	const first = yield* between(0, 0.25, loadingSnapshot(journal, state, limits, configuration, window));
	const survivor = new Survivor(journal, state, configuration, first);
	yield* between(0.25, 1, survivor.applyLog(limits));
	return survivor;
}

/** As `readSurvivor`, but reads only the journal. */
export function openSurvivor(flash: Flash, limits: Limits): Journal | number {
	return atOnce(openingSurvivor(flash, limits));
}

function openingSurvivor(flash: Flash, limits: Limits, kind = 0): Slices<Journal | number> {
	const judge = (journal: Journal, keepsLog: boolean) =>
		// Only another member could repair faulty entries, and the survivor has no peers left.
		keepsLog && journal.firstFaulty() !== Infinity ? RECORD_DAMAGED : judgeSurvivor(journal, keepsLog, limits, kind);
	return openingJournal(flash, limits, null, judge);
}

/**
 * Reads what is left on a flash that `openSurvivor` has refused with a status for which `isForgetful` is true. Entries
 * that the member acknowledged may be missing. The parameters and the result are those of `openSurvivor`.
 */
export function salvageSurvivor(flash: Flash, limits: Limits): Journal | number {
	const journal = salvageJournal(flash, limits);
	if (typeof journal === "number") return journal;
	const status = judgeSurvivor(journal, true, limits, 0);
	return status === READY ? journal : status;
}

function judgeSurvivor(journal: Journal, keepsLog: boolean, limits: Limits, kind: number): number {
	return (
		judgeJournal(journal, keepsLog, limits, BUILD) || judgeKind(journal, keepsLog, kind, new Uint8Array(DATAGRAM_BYTES))
	);
}

/** The content of one flash: journal, state and configuration. */
export class Survivor {
	readonly journal: Journal;
	/** The state after every entry of the log, committed or not. */
	readonly machine: StateMachine;
	/** The latest configuration in the log, committed or not. */
	readonly configuration: Configuration;
	/** Fingerprint of the configuration that the cluster began with. */
	readonly first: number;

	/** Call `applyLog` next. The parameters are what the journal's snapshot holds. */
	constructor(journal: Journal, machine: StateMachine, configuration: Configuration, first: number) {
		this.journal = journal;
		this.machine = machine;
		this.configuration = configuration;
		this.first = first;
	}

	*applyLog(limits: Limits): Slices<void> {
		const { journal, machine } = this;
		const { lastIndex, snapshotIndex } = journal;
		const codec = new ConfigurationCodec();
		const next = new Configuration(limits.members);
		const apply: EntryVisitor = (index, bytes, at) => {
			const type = entryType(bytes, at);
			const [payload, length] = [at + ENTRY_HEADER_BYTES, commandLength(bytes, at)];
			const isNext = type === ENTRY_CONFIGURATION && codec.read(bytes, payload, length, next) && next.isSound();
			if (isNext) this.configuration.copyFrom(next);
			if (!journal.isWitness) machine.apply(index, type, bytes, payload, length);
		};
		for (let index = snapshotIndex + 1; index <= lastIndex; index += ENTRIES_PER_SLICE) {
			yield (index - snapshotIndex - 1) / (lastIndex - snapshotIndex);
			journal.reader.visitEntries(index, Math.min(index + ENTRIES_PER_SLICE - 1, lastIndex), apply);
		}
	}

	/** The key-value store. Use it only on a survivor whose state machine is the store. */
	get store(): Store {
		const { machine } = this;
		assert(machine instanceof Store, "this flash has another state machine than the store");
		return machine;
	}

	/** True when there is a state to recover: the node is no witness, and was a member of a cluster. */
	get keepsState(): boolean {
		return !this.journal.isWitness && !this.configuration.isBlank();
	}

	get lastIndex(): number {
		return this.journal.lastIndex;
	}

	get lastTerm(): number {
		return this.journal.lastIndex > this.journal.snapshotIndex
			? this.journal.termAt(this.journal.lastIndex)
			: this.journal.snapshotTerm;
	}

	/** The log's rank in an election (core/raft/adoption.ts). Pass it to `holdsMore`. */
	get rank(): Position {
		const { adoptedTerm } = this.journal.hardState;
		return adoptedTerm > this.lastTerm ? { lastIndex: 0, lastTerm: adoptedTerm } : this;
	}
}

/** The end of a log. */
export interface Position {
	readonly lastIndex: number;
	readonly lastTerm: number;
}

/** @returns true if the first log is more up to date: by its last term, then by its last index (Raft §5.4.1) */
export function holdsMore(one: Position, other: Position): boolean {
	if (one.lastTerm !== other.lastTerm) return one.lastTerm > other.lastTerm;
	return one.lastIndex > other.lastIndex;
}

/**
 * Does the first of the two steps of a recovery. It writes the new cluster's state to the survivor's unused snapshot
 * slot, in a form that only the new member can read. If the power fails, the survivor is still intact.
 * @param survivor must keep state; do not use it after this
 * @param identity that of the new member, with a new cluster id
 * @param address where later members reach the new one; 0 for the address in the survivor's configuration
 * @returns sectors of a snapshot slot: pass them to the second step
 */
export function prepareRecovery(survivor: Survivor, limits: Limits, identity: Identity, address = 0, port = 0): number {
	return atOnce(preparingRecovery(survivor, limits, identity, address, port));
}

/** As `prepareRecovery`, in slices. */
export function* preparingRecovery(
	survivor: Survivor,
	limits: Limits,
	identity: Identity,
	address = 0,
	port = 0,
): Slices<number> {
	assert(limits.treeSectors === undefined, "a flash with an LSM tree cannot be recovered in place");
	const { journal, machine } = survivor;
	const configuration = beginAlone(survivor, identity, address, port);
	const { snapshotSectors } = journal.superblock;
	const formatter = new Formatter(journal.medium.chip, limits, identity, snapshotSectors);
	formatter.snapshots.layout.moves = journal.snapshots.layout.moves;
	const slot = 1 - journal.snapshots.newestSlot;
	yield* between(0, 1, writingFirstState(formatter, machine, limits, configuration, slot));
	return snapshotSectors;
}

/**
 * Turns the survivor's state machine into that of the new cluster, in RAM only. The other parameters are those of
 * `prepareRecovery`.
 * @param first the new cluster's revision and index, above the old ones; 0 to add RECOVERY_STEP to the old ones
 * @returns the configuration of the new cluster
 */
export function beginAlone(
	survivor: Survivor,
	identity: Identity,
	address: number,
	port: number,
	first = 0,
): Configuration {
	assert(survivor.keepsState, "there is no state to recover");
	const { journal, machine } = survivor;
	const { clusterHigh, clusterLow } = journal;
	assert(identity.clusterHigh !== clusterHigh || identity.clusterLow !== clusterLow, "the old cluster's id is used up");
	const index = first > 0 ? first : survivor.lastIndex + RECOVERY_STEP;
	if (machine instanceof Store) leaveCluster(machine, first);
	machine.appliedIndex = index;
	const configuration = aloneAfter(survivor, identity, address, port);
	configuration.index = index;
	return configuration;
}

/**
 * Drops the old cluster's sessions and history, and advances the revision.
 * @param first as for `beginAlone`
 */
export function leaveCluster(store: Store, first = 0): void {
	store.sessions.clear();
	if (first > 0) store.revision = first;
	else store.revision += RECOVERY_STEP;
	store.history.forget(store.revision);
}

/**
 * Writes the state with which a member of a new cluster begins.
 * @param machine the state, with the index from which the log goes on
 * @param slot the snapshot slot that gets it
 */
export function* writingFirstState(
	formatter: Formatter,
	machine: StateMachine,
	limits: Limits,
	configuration: Configuration,
	slot: number,
	isWitness = false,
): Slices<void> {
	const bytes = new Uint8Array(CONFIGURATION_BYTES_MAX);
	const length = new ConfigurationCodec().write(bytes, 0, bytes.length, configuration);
	assert(length > 0, "the configuration is too large");
	formatter.snapshots.begin(machine.appliedIndex, 0, slot);
	const writer = new SnapshotWriter(machine, limits, isWitness);
	writer.first = firstFingerprint(configuration);
	writer.begin(0, bytes, 0, length);
	const slice = new Uint8Array(DATAGRAM_BYTES);
	const bytesMax = writer.bytesMax();
	while (!writer.done) {
		yield writer.position / bytesMax;
		formatter.writeSnapshot(slice, writer.next(slice, 0, slice.length));
	}
	assert(formatter.snapshots.finish(writer.position, writer.hash), "the first state does not read back");
}

/** @returns the configuration of the new cluster: its only member, and the timeouts and other numbers of the old one */
function aloneAfter(survivor: Survivor, identity: Identity, address: number, port: number): Configuration {
	const { configuration: old, journal } = survivor;
	const alone = new Configuration(1);
	alone.copyNumbers(old);
	alone.add(identity.id, identity.incarnation, ROLE_VOTER, address, port);
	let slot = old.slotOfIncarnation(journal.id, journal.incarnation);
	if (slot === NOBODY) slot = old.slotOf(journal.id);
	if (address === 0 && slot !== NOBODY) {
		alone.addresses[0] = old.addresses[slot];
		alone.ports[0] = old.ports[slot];
	}
	return alone;
}

/**
 * Does the second step of a recovery: turns the flash into that of the new member. While it runs, the flash holds
 * neither member completely. So after a power cut, call it again before a node runs from this flash. A repeated call
 * does no harm, even after the node has run.
 * @param snapshotSectors as the first step returned it
 * @returns false, with nothing written, when the flash does not hold what the first step wrote
 */
export function finishRecovery(flash: Flash, limits: Limits, identity: Identity, snapshotSectors: number): boolean {
	const formatter = new Formatter(flash, limits, identity, snapshotSectors);
	if (formatter.hasLived()) return true;
	if (!formatter.findSnapshot()) return false;
	formatter.createHardState();
	formatter.finish(false);
	return true;
}
