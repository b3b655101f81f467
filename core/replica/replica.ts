/**
 * One node, from the ports up. If the flash holds a journal, the node runs as that member. If not, it only answers
 * questions about its status: a board never formats itself (pitfall 67). A node that may have forgotten a promise returns
 * in its next incarnation, when the cluster has committed that (amnesia.ts).
 */

import { assert } from "../assert";
import { Configuration, NOBODY, slotsFor } from "../configuration";
import { EVENT_RETURNS } from "../events";
import type { Identity } from "../journal/identity";
import type { Journal } from "../journal/journal";
import { openJournal } from "../journal/open";
import { completeFormat, isOfAnother, noteOldImage } from "../journal/remains";
import { FOREIGN_IDENTITY, OLD_IMAGE, READY, SNAPSHOT_DAMAGED, SUPERBLOCK_DAMAGED } from "../journal/status";
import { checkLimits, DATAGRAM_BYTES, type Limits } from "../limits";
import { BUILD, type Build } from "../raft/data/levels";
import { moveEffects } from "../raft/effects";
import { drain } from "../raft/hand-over";
import { paused } from "../raft/rules/timers";
import { UNFORMATTED } from "../reasons";
import { type StateMachine, sharedFingerprint } from "../state-machine";
import { Store } from "../store/store";
import { Codec } from "../wire/codec";
import { ACCEPTED, DROP_RECEIVER, DROP_TAG } from "../wire/drops";
import { CLIENT_ID, Frame, RECEIVER_AT, SENDER_AT } from "../wire/frame";
import { type Amnesia, findAmnesia } from "./amnesia";
import { checkLogRoom } from "./format";
import { Guard } from "./guard";
import { KeyOrders } from "./key-orders";
import { Member } from "./member";
import type { Application, NodePorts } from "./node-ports";
import { Recorder } from "./recorder";
import { Responder } from "./responder";
import { sealedNetwork } from "./sealed-ports";
import { loadSnapshot } from "./snapshot-load";
import { judgeJournal } from "./spoken";
import { StatusAnswers } from "./status-answers";
import { StatusRow } from "./status-row";

/** Most datagrams that a turn handles before it checks the timers and moves effects. */
const DATAGRAMS_PER_TURN = 64;
/** After so many turns in a row that left datagrams waiting, the next turn checks the timers anyway. */
const BUSY_TURNS_MAX = 4;
/** The longest sleep between two turns. */
const IDLE_MS_MAX = 60_000;
/** How often a node that does not run looks at its network. */
const DORMANT_MS = 1000;

export class Replica {
	/** READY, or the number in core/journal/status.ts that says why the journal did not open. */
	journalStatus = READY;
	/** null when the journal did not open. */
	member: Member | null = null;
	status!: StatusRow;
	frame!: Frame;
	private readonly drivers: NodePorts;
	/** The drivers, or with a key the same with a sealed network. */
	private ports: NodePorts;
	private readonly recorder: Recorder | null;
	private readonly limits: Limits;
	private readonly build: Build;
	private readonly machine: StateMachine | null;
	private readonly inbox = new Uint8Array(DATAGRAM_BYTES);
	/** These two answer for a node that does not run; null when it runs. */
	private responder: Responder | null = null;
	private answers: StatusAnswers | null = null;
	/** Set while the node may have forgotten a promise, and does not run. */
	private amnesia: Amnesia | null = null;
	private ownApplication: Application | null = null;
	private busyTurns = 0;
	/** True at the start, so that sectors are erased before the first write needs them. */
	private upkeepDue = true;

	/**
	 * Recovers the node from its flash. It reads the whole journal, which takes long on a board.
	 * @param machine what the members replicate, in its state before the first command; null for the key-value store
	 * @param build the levels that this build speaks; tests of mixed clusters pass another
	 */
	constructor(ports: NodePorts, limits: Limits, machine: StateMachine | null = null, build: Build = BUILD) {
		checkLimits(limits);
		this.recorder = Recorder.of(ports.trace, ports.clock, limits);
		this.drivers = this.recorder === null ? ports : { ...ports, trace: this.recorder };
		this.ports = this.drivers;
		this.limits = limits;
		this.build = build;
		this.machine = machine;
		this.start();
	}

	/** Starts the member that the flash holds, or only answers questions about the status. */
	private start(): void {
		const { build, drivers: ports, inbox, limits } = this;
		if (ports.id !== undefined && isOfAnother(ports.flash, ports.id)) return this.wait(FOREIGN_IDENTITY);
		const judge = (journal: Journal, keepsLog: boolean) => judgeJournal(journal, keepsLog, limits, build);
		let journal = openJournal(ports.flash, limits, null, judge);
		if (journal === SUPERBLOCK_DAMAGED && completeFormat(ports.flash, limits))
			journal = openJournal(ports.flash, limits, null, judge);
		if (typeof journal === "number") return this.wait(journal);
		const state = this.openState(journal, limits);
		if (state === null) return this.wait(SNAPSHOT_DAMAGED);
		this.journalStatus = READY;
		this.responder = null;
		this.answers = null;
		this.amnesia = null;
		const configuration = new Configuration(limits.members);
		const first = loadSnapshot(journal, state, limits, configuration, inbox);
		checkLogRoom(journal.log.ring.sectors, ports.flash.sectorSize, limits);
		assert(ports.flash.stallMsMax <= configuration.stallMs, "the flash is slower than the configuration says");
		const slots = slotsFor(limits.members);
		this.frame = new Frame(journal.clusterHigh, journal.clusterLow, journal.id, journal.incarnation, slots);
		const sealed = sealedNetwork(ports, journal, limits);
		this.ports = sealed === null ? ports : { ...ports, network: sealed };
		this.frame.setShared(sharedFingerprint(limits, state), first);
		this.status = new StatusRow(this.ports, READY, this.frame);
		this.member = new (this.memberClass(state))(
			this.ports,
			limits,
			journal,
			this.frame,
			this.status,
			state,
			configuration,
			first,
			inbox,
			build,
			this.recorder,
		);
		this.status.source = this.member;
		this.member.requests.application = this.ownApplication;
		if (sealed === null) return;
		this.status.sealed = sealed;
		this.member.requests.keyOrders = new KeyOrders(journal.medium, sealed);
		this.member.requests.firmware = ports.firmware ?? null;
		if (!(state instanceof Store)) return;
		const guard = new Guard(state, this.member.requests.answers);
		sealed.keys.directory = guard;
		sealed.judge = guard;
	}

	/** @returns the state before the first command, for the snapshot to fill; null if its part of the flash is damaged */
	protected openState(_journal: Journal, limits: Limits): StateMachine | null {
		assert(limits.treeSectors === undefined, "these limits keep the keys on flash: use LsmReplica");
		return this.machine ?? new Store(limits);
	}

	protected memberClass(_state: StateMachine): typeof Member {
		return Member;
	}

	/** Answers questions about the status, because the journal did not open. A forgetful node also tries to return. */
	private wait(journalStatus: number): void {
		const { drivers, limits } = this;
		this.journalStatus = journalStatus;
		const amnesia = findAmnesia(drivers, limits, journalStatus);
		this.amnesia = amnesia;
		const ports = amnesia === null ? drivers : amnesia.ports;
		this.ports = ports;
		if (amnesia === null) this.frame = new Frame(0, 0, CLIENT_ID, 0, limits.members);
		else {
			const { clusterHigh, clusterLow, id, incarnation } = amnesia.remains.superblock;
			this.frame = new Frame(clusterHigh, clusterLow, id, incarnation, slotsFor(limits.members));
		}
		this.status = new StatusRow(ports, journalStatus, this.frame);
		this.status.amnesia = amnesia;
		this.responder = new Responder(
			ports.network,
			this.frame,
			new Codec(),
			new Uint8Array(DATAGRAM_BYTES),
			this.recorder,
		);
		this.answers = new StatusAnswers(this.status, this.responder, ports.network);
	}

	/** Ends this incarnation, because the flash is an old image and lacks promises of later boots. */
	private forget({ incarnation, medium }: Journal): number {
		noteOldImage(medium, incarnation);
		this.member = null;
		this.ports.network.hear?.(new Uint8Array(0), 0, 0);
		// A board has no memory to wait beside the old member, which this turn still refers to. So the next turn does that.
		this.journalStatus = OLD_IMAGE;
		this.ports = this.drivers;
		this.status = new StatusRow(this.drivers, OLD_IMAGE, this.frame);
		return 0;
	}

	/** A turn of a node that does not run. */
	private waitingTurn(): number {
		if (this.responder === null) this.wait(this.journalStatus);
		const isDrained = this.drainInbox(null);
		if (this.amnesia === null || !this.amnesia.isReplaced) return isDrained ? DORMANT_MS : 0;
		this.amnesia.format();
		this.start();
		this.ports.trace.event(EVENT_RETURNS, this.frame.id, this.frame.incarnation, 0);
		return 0;
	}

	/** The identity of a node that has forgotten a promise and tries to return by itself; else null. */
	get returning(): Identity | null {
		const remains = this.amnesia === null ? null : this.amnesia.remains;
		return remains === null || !remains.mayReturn ? null : remains.superblock;
	}

	/** Sets the application that is told the ends of `propose` calls. */
	set application(application: Application | null) {
		this.ownApplication = application;
		if (this.member !== null) this.member.requests.application = application;
	}

	/** Sets the address at which this node reaches a member, if the configuration has another. Other members hear of it. */
	setAddress(id: number, address: number, port: number): void {
		const member = this.member;
		const slot = member === null ? NOBODY : member.raft.configuration.slotOf(id);
		if (member === null || slot === NOBODY) return;
		member.addresses.setHome(slot, address, port);
	}

	/**
	 * Proposes a command of the application on this node. Only the leader accepts it. Commands of the key-value store are in
	 * core/command.ts.
	 * @returns the call; or a negative number: the reason why it was refused, negated
	 */
	propose(bytes: Uint8Array, offset: number, length: number): number {
		return this.member === null ? -UNFORMATTED : this.member.requests.propose(bytes, offset, length);
	}

	/**
	 * Waits until the state machine of this node has applied everything that was committed before the call: a linearizable
	 * read, at any node. When `application.answered` tells DONE, the application reads the state machine directly.
	 * @returns the call; or a negative number: the reason why it was refused, negated
	 */
	read(): number {
		return this.member === null ? -UNFORMATTED : this.member.requests.read();
	}

	/**
	 * Changes the members. Only the leader accepts it.
	 * @param next the members in ascending order; `expectedIndex` is the index of the configuration that the caller saw
	 * @returns the call; or a negative number: the reason why it was refused, negated
	 */
	changeConfiguration(next: Configuration, expectedIndex: number): number {
		if (this.member === null) return -UNFORMATTED;
		return this.member.changeConfiguration(next, expectedIndex);
	}

	/** Prepares a stop: from now on the node refuses leadership, and hands over if it leads (core/raft/hand-over.ts). */
	drain(): void {
		if (this.member !== null) drain(this.member.raft, true);
	}

	/** Tells the node that time has passed that its clock did not count (core/ports.ts). Call it before the next turn. */
	paused(): void {
		if (this.member !== null) paused(this.member.raft);
	}

	/**
	 * Handles the datagrams that came, does what is due, and moves effects. Call it when a datagram waits, and at the
	 * latest when the returned time is over.
	 * @returns milliseconds until the next turn
	 */
	turn(): number {
		const { member } = this;
		if (member === null) return this.waitingTurn();
		// Not before: a board has no memory for a new member beside the sealed network of the node that waited.
		const { ports } = this;
		const { raft } = member;
		const startMs = ports.clock.milliseconds();
		raft.setTime(startMs);
		const drained = this.drainInbox(member);
		const { leaseClock } = member;
		// After a stall, handle the waiting datagrams before the timers: a leader that spoke in the meantime is not dead.
		if (drained || this.busyTurns === BUSY_TURNS_MAX) {
			raft.tick(startMs);
			if (startMs >= leaseClock.nextMs) leaseClock.check();
			if (startMs >= member.repair.dueMs) member.repair.check();
			this.busyTurns = 0;
		} else {
			// Mark: a turn ends with datagrams left
			this.busyTurns++;
		}
		const hasWorked = moveEffects(raft, member) || this.upkeepDue || member.snapshots.waiting;
		// Only when all responses have left: this may reset the state to the last snapshot.
		if (startMs >= member.hello.dueMs && this.busyTurns === 0) {
			if (member.hello.boots.isRestored) return this.forget(member.journal);
			member.lookAround(!hasWorked);
		}
		let endMs = startMs;
		if (hasWorked) {
			this.upkeepDue = member.upkeep();
			// Only a turn that may have used the flash has taken noticeable time.
			endMs = ports.clock.milliseconds();
			if (endMs - startMs > member.longestTurnMs) member.longestTurnMs = endMs - startMs;
		}
		const { nodeReads, watches } = member.requests.reads;
		const hasReads = nodeReads.count > 0;
		if (hasReads) nodeReads.check();
		if (watches.count > 0) watches.check();
		if (this.upkeepDue || !drained) return 0;
		let deadlineMs = raft.nextDeadlineMs();
		if (hasReads) deadlineMs = Math.min(deadlineMs, nodeReads.nextDeadlineMs());
		if (leaseClock.dueMs < deadlineMs) deadlineMs = leaseClock.dueMs;
		if (member.repair.dueMs < deadlineMs) deadlineMs = member.repair.dueMs;
		if (watches.count > 0) deadlineMs = Math.min(deadlineMs, watches.nextDeadlineMs());
		const idleMs = deadlineMs - endMs;
		if (idleMs <= 0) return 0;
		if (idleMs > IDLE_MS_MAX) return IDLE_MS_MAX;
		return idleMs;
	}

	/**
	 * True for a member's datagram to another incarnation of this node. When a leader has added the next one, it may ask
	 * this endpoint for that one alone.
	 */
	private isForNextIncarnation(length: number): boolean {
		const { frame, inbox } = this;
		return inbox[RECEIVER_AT] === frame.id && inbox[SENDER_AT] !== CLIENT_ID && frame.isTagged(inbox, length);
	}

	/** @returns true when the inbox is empty */
	private drainInbox(member: Member | null): boolean {
		const { frame, inbox, ports } = this;
		// Leases need the time at which each datagram was handled, not the time at which the turn began.
		const leasing = member !== null && member.raft.configuration.leaseMs > 0;
		for (let i = 0; i < DATAGRAMS_PER_TURN; i++) {
			const length = ports.network.receive(inbox);
			if (length <= 0) {
				if (length === 0) return true;
				continue;
			}
			this.status.datagramsReceived++;
			const reason = frame.check(inbox, length);
			if (reason !== ACCEPTED) {
				if (member === null) {
					if (reason === DROP_RECEIVER && this.isForNextIncarnation(length)) this.amnesia?.heard(inbox[SENDER_AT]);
					else this.amnesia?.receive(inbox, length);
					continue;
				}
				if (reason === DROP_RECEIVER) member.overhear(length);
				else if (reason === DROP_TAG) member.hello.mistagged(inbox);
				continue;
			}
			if (leasing) member.raft.setTime(ports.clock.milliseconds());
			if (member !== null) member.receive(frame.bodyEnd);
			else if (frame.sender !== CLIENT_ID) this.amnesia?.heard(frame.sender);
			else if (this.responder?.receive(inbox, frame.bodyEnd)) this.answers?.answer();
		}
		return false;
	}
}
