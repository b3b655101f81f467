/** Gathers the node's status into the row that core/wire/status.ts defines. */

import { NOBODY, ROLE_NONE } from "../../configuration.ts";
import type { Journal } from "../../journal/journal.ts";
import { REGIONS } from "../../journal/medium/medium.ts";
import { STARTING } from "../../journal/status.ts";
import { flashDays, type TreeWear } from "../../journal/wear.ts";
import {
	GAUGE_CHUNK_BYTES_ALLOCATED,
	GAUGE_COLLECTIONS,
	GAUGE_HEAP_BYTES,
	GAUGE_HEAP_USED_BYTES,
	GAUGE_SLOTS_ALLOCATED,
} from "../../ports.ts";
import { COUNTER_ELECTIONS, COUNTER_FAR, COUNTER_NONSENSE, COUNTER_TERMS_LED } from "../../raft/data/counters.ts";
import type { Raft } from "../../raft/raft.ts";
import { isSingleCopy } from "../../raft/rules/witness.ts";
import type { SealedNetwork } from "../../secure/network.ts";
import type { StateMachine } from "../../state-machine.ts";
import type { Frame } from "../../wire/frame.ts";
import {
	AMNESIA_ROLE,
	DROP_COLUMN_COUNT,
	DROP_COLUMNS,
	STARTING_ROLE,
	STATUS_ADDRESS_MOVES,
	STATUS_APPLIED_INDEX,
	STATUS_BOOT_EPOCH,
	STATUS_CALLS,
	STATUS_CHUNK_BYTES_ALLOCATED,
	STATUS_COLLECTIONS,
	STATUS_COLUMNS,
	STATUS_COMMIT_INDEX,
	STATUS_DATAGRAMS_DROPPED,
	STATUS_DATAGRAMS_RECEIVED,
	STATUS_DATAGRAMS_SENT,
	STATUS_DRAIN_ORDER,
	STATUS_DRAINING,
	STATUS_DROPS,
	STATUS_ELECTIONS_BEGUN,
	STATUS_ELECTIONS_WON,
	STATUS_ENTRIES_APPLIED,
	STATUS_FAULTY_INDEX,
	STATUS_FLASH_DAYS,
	STATUS_FLASH_ERASES,
	STATUS_FLASH_PROGRAMMED_BYTES,
	STATUS_FLASH_PROGRAMS,
	STATUS_FOR_OTHERS,
	STATUS_HEAP_BYTES,
	STATUS_HEAP_USED_BYTES,
	STATUS_ID,
	STATUS_INCARNATION,
	STATUS_JOURNAL,
	STATUS_KEY_ID,
	STATUS_LAST_INDEX,
	STATUS_LEADER,
	STATUS_LEADER_AGE_MS,
	STATUS_MEMBER_ROLE,
	STATUS_NOT_BELIEVED,
	STATUS_OTHER_KEY_ID,
	STATUS_QUIET,
	STATUS_REFUSAL,
	STATUS_REVISION,
	STATUS_ROLE,
	STATUS_SINGLE_COPY,
	STATUS_SLOTS_ALLOCATED,
	STATUS_SNAPSHOT_INDEX,
	STATUS_SNAPSHOTS_INSTALLED,
	STATUS_SNAPSHOTS_TAKEN,
	STATUS_START_PERCENT,
	STATUS_STATE_HASH,
	STATUS_STEP_DOWN,
	STATUS_TERM,
	STATUS_TRANSFER,
	STATUS_UPTIME_MS,
	STATUS_WITNESS,
	UNFORMATTED_ROLE,
	WORN_OUT,
} from "../../wire/status.ts";
import type { Work } from "../../work.ts";
import type { Amnesia } from "../boot/amnesia.ts";
import { leaderAgeMs } from "../calls/node-reads.ts";
import type { Responder } from "../calls/responder.ts";
import type { Addresses } from "../effects/addresses.ts";
import type { Applier } from "../effects/applier.ts";
import type { Sender } from "../effects/sender.ts";
import type { Snapshots } from "../effects/snapshots.ts";
import type { NodePorts } from "../node-ports.ts";
import type { Hello } from "../peers/hello.ts";
import type { Requests } from "../requests.ts";

/** The parts of a running member that the status reports on. */
export interface StatusSource {
	readonly raft: Raft;
	readonly journal: Journal;
	readonly machine: StateMachine;
	readonly work: Work;
	readonly sender: Sender;
	readonly hello: Hello;
	readonly addresses: Addresses;
	readonly responder: Responder;
	readonly requests: Requests;
	readonly applier: Applier;
	readonly snapshots: Snapshots;
	readonly longestTurnMs: number;
	readonly treeWear: TreeWear | null;
}

export class StatusRow {
	/** The number of columns to send. */
	readonly count: number;
	readonly fields = new Float64Array(STATUS_COLUMNS);
	readonly row = new DataView(this.fields.buffer);
	/** The running member; null when the journal did not open. */
	source: StatusSource | null = null;
	/** The network that seals frames; null if the cluster has no cluster key. */
	sealed: SealedNetwork | null = null;
	/** Set if the node may have forgotten a vote or an acknowledged entry. */
	amnesia: Amnesia | null = null;
	/** Datagrams since boot, good ones or not. */
	datagramsReceived = 0;
	readonly ports: NodePorts;
	private readonly journalStatus: number;
	private readonly frame: Frame;

	/** @param journalStatus READY, or why the journal did not open */
	constructor(ports: NodePorts, journalStatus: number, frame: Frame) {
		const last = STATUS_COLUMNS - 1;
		this.count = last === STATUS_START_PERCENT && journalStatus !== STARTING ? last : STATUS_COLUMNS;
		this.ports = ports;
		this.journalStatus = journalStatus;
		this.frame = frame;
	}

	/** Brings `fields` up to date. */
	fill(): void {
		const { fields, frame, ports } = this;
		fields[STATUS_JOURNAL] = this.journalStatus;
		fields[STATUS_UPTIME_MS] = Math.floor(ports.clock.milliseconds());
		fields[STATUS_HEAP_USED_BYTES] = ports.gauges.gauge(GAUGE_HEAP_USED_BYTES);
		fields[STATUS_HEAP_BYTES] = ports.gauges.gauge(GAUGE_HEAP_BYTES);
		fields[STATUS_SLOTS_ALLOCATED] = ports.gauges.gauge(GAUGE_SLOTS_ALLOCATED);
		fields[STATUS_CHUNK_BYTES_ALLOCATED] = ports.gauges.gauge(GAUGE_CHUNK_BYTES_ALLOCATED);
		fields[STATUS_COLLECTIONS] = ports.gauges.gauge(GAUGE_COLLECTIONS);
		let drops = 0;
		let refused = 0;
		fields.fill(0, STATUS_DROPS, STATUS_DROPS + DROP_COLUMN_COUNT);
		for (let reason = 1; reason < frame.drops.length; reason++) {
			const byDriver = ports.network.refused?.(-reason) ?? 0;
			drops += frame.drops[reason];
			refused += byDriver;
			if (DROP_COLUMNS[reason] >= 0) fields[STATUS_DROPS + DROP_COLUMNS[reason]] += frame.drops[reason] + byDriver;
		}
		fields[STATUS_DATAGRAMS_RECEIVED] = this.datagramsReceived + refused;
		fields[STATUS_DATAGRAMS_DROPPED] = drops + refused;
		fields[STATUS_KEY_ID] = this.sealed === null ? 0 : this.sealed.keys.ids[0];
		fields[STATUS_OTHER_KEY_ID] = this.sealed === null ? 0 : this.sealed.keys.ids[1];
		if (this.source === null) {
			const { amnesia } = this;
			fields[STATUS_ROLE] = amnesia === null ? UNFORMATTED_ROLE : AMNESIA_ROLE;
			if (this.journalStatus === STARTING) fields[STATUS_ROLE] = STARTING_ROLE;
			fields[STATUS_ID] = frame.id;
			fields[STATUS_INCARNATION] = frame.incarnation;
			fields[STATUS_REFUSAL] = amnesia === null ? 0 : amnesia.refusal;
			return;
		}
		this.fillJournal(this.source);
		this.fillConsensus(this.source);
		this.fillState(this.source);
	}

	private fillJournal({ journal, treeWear }: StatusSource): void {
		const { fields } = this;
		const medium = journal.medium;
		fields[STATUS_ID] = journal.id;
		fields[STATUS_INCARNATION] = journal.incarnation;
		fields[STATUS_BOOT_EPOCH] = journal.bootEpoch;
		fields[STATUS_FLASH_PROGRAMS] = medium.programs;
		fields[STATUS_FLASH_PROGRAMMED_BYTES] = medium.programmedBytes;
		let erases = 0;
		for (let region = 0; region < REGIONS; region++) erases += medium.erases[region];
		fields[STATUS_FLASH_ERASES] = erases;
		const { hardState, log, snapshots } = journal;
		fields[STATUS_FLASH_DAYS] = medium.isWorn
			? WORN_OUT
			: flashDays(log.ring, snapshots, hardState, fields[STATUS_UPTIME_MS], treeWear);
	}

	private fillConsensus(member: StatusSource): void {
		const { fields } = this;
		const { raft, sender } = member;
		fields[STATUS_ROLE] = raft.role;
		fields[STATUS_TERM] = raft.term;
		fields[STATUS_LEADER] = raft.leader === NOBODY ? 0 : raft.slots.ids[raft.leader];
		fields[STATUS_SNAPSHOT_INDEX] = raft.snapshot.index;
		fields[STATUS_FAULTY_INDEX] = raft.faultyIndex === Infinity ? 0 : raft.faultyIndex;
		fields[STATUS_LAST_INDEX] = raft.log.lastIndex;
		fields[STATUS_COMMIT_INDEX] = raft.commitIndex;
		fields[STATUS_ELECTIONS_WON] = raft.counters[COUNTER_TERMS_LED];
		fields[STATUS_ELECTIONS_BEGUN] = raft.counters[COUNTER_ELECTIONS];
		fields[STATUS_STEP_DOWN] = raft.stepDownReason;
		fields[STATUS_DRAINING] = raft.isDraining ? 1 : 0;
		fields[STATUS_DRAIN_ORDER] = raft.drainOrder;
		const target = raft.transfer.target;
		fields[STATUS_TRANSFER] = target === NOBODY ? 0 : raft.slots.ids[target];
		fields[STATUS_QUIET] = raft.isQuiesced ? 1 : 0;
		fields[STATUS_WITNESS] = raft.isWitness ? 1 : 0;
		const { outgoingRoles, roles } = raft.configuration;
		fields[STATUS_MEMBER_ROLE] = roles[raft.self] === ROLE_NONE ? outgoingRoles[raft.self] : roles[raft.self];
		fields[STATUS_REFUSAL] = raft.refusal.reason;
		fields[STATUS_NOT_BELIEVED] = raft.counters[COUNTER_NONSENSE] + raft.counters[COUNTER_FAR];
		fields[STATUS_SINGLE_COPY] = isSingleCopy(raft) ? 1 : 0;
		fields[STATUS_LEADER_AGE_MS] = leaderAgeMs(raft);
		fields[STATUS_FOR_OTHERS] = member.hello.forOthers;
		fields[STATUS_ADDRESS_MOVES] = member.addresses.moves;
		fields[STATUS_DATAGRAMS_SENT] = sender.messages + member.responder.responses;
	}

	private fillState(member: StatusSource): void {
		const { fields } = this;
		const { machine } = member;
		// A half-applied state has no valid hash, and programs compare hashes by index. So keep reporting the last complete
		// one.
		if (!member.work.isMidway) {
			fields[STATUS_APPLIED_INDEX] = member.raft.appliedIndex;
			fields[STATUS_REVISION] = machine.revision;
			fields[STATUS_STATE_HASH] = machine.stateHash();
		}
		member.requests.reads.describe(fields);
		fields[STATUS_CALLS] = member.requests.calls.count;
		fields[STATUS_ENTRIES_APPLIED] = member.applier.entriesApplied;
		fields[STATUS_SNAPSHOTS_TAKEN] = member.snapshots.taken;
		fields[STATUS_SNAPSHOTS_INSTALLED] = member.snapshots.installed;
	}
}
