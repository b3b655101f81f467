/**
 * Invariants that must hold after every event: the five properties of Raft's figure 3, the conditions behind them (no
 * promise before it is durable, one vote in a term, commits only of entries that a majority holds), and numbers that
 * must never fall. Each check looks at what has changed, on the node that changed it.
 */
import { crc32c } from "../../core/bytes.ts";
import type { Configuration } from "../../core/configuration.ts";
import { ENTRY_COMMAND, ENTRY_HEADER_BYTES, ENTRY_WITHHELD, entryLength, entryType } from "../../core/entry.ts";
import {
	EVENT_ADDRESS,
	EVENT_DIFFERS,
	EVENT_LEADER,
	EVENT_REBUILT,
	EVENT_SNAPSHOT_INSTALLED,
} from "../../core/events.ts";
import type { Journal } from "../../core/journal/journal.ts";
import { LEVEL_NOT_SPOKEN, OTHER_LIMITS, statusName, UNFORMATTED } from "../../core/journal/status.ts";
import { DATAGRAM_BYTES } from "../../core/limits.ts";
import { speaks } from "../../core/raft/data/levels.ts";
import {
	APPEND_ACCEPTED,
	APPEND_RESPONSE,
	APPEND_RESPONSE_INDEX,
	APPEND_RESPONSE_STATUS,
	Message,
	PRE_VOTE_REQUEST,
	TERM,
	TRANSFER_VOTE_REQUEST,
	VOTE_REQUEST,
	VOTE_RESPONSE,
	VOTE_RESPONSE_GRANTED,
} from "../../core/raft/data/messages.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import type { Raft } from "../../core/raft/raft.ts";
import { STATE_DIFFERS } from "../../core/reasons.ts";
import type { Member } from "../../core/replica/member.ts";
import type { Store } from "../../core/store/store.ts";
import { Codec } from "../../core/wire/codec.ts";
import { ConfigurationCodec } from "../../core/wire/configuration.ts";
import { TAG_BYTES } from "../../core/wire/frame.ts";
import { hashWithoutFlips } from "../faults/memory-strikes.ts";
import { NEXT_LEVEL } from "../world/builds.ts";
import { isKept, isMajority } from "../world/electorate.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { World } from "../world/world.ts";
import { footprint } from "./footprint.ts";
import { Leadership } from "./leadership.ts";
import { Ledger } from "./ledger.ts";

/** Offset of the receiver in a frame's header. */
const RECEIVER_AT = 7;

/** The last observation of a node, with which the invariants compare the next one. */
class Seen {
	term = 0;
	commitIndex = 0;
	appliedIndex = 0;
	revision = 0;
	lastIndex: number;
	/** The node's entries up to here survive any crash. */
	durableIndex: number;
	snapshotIndex: number;
	/** By index - origin - 1. */
	readonly terms: number[] = [];
	/** The term that the node led when its last turn ended, or 0. */
	leading = 0;
	/** The hard state on flash. */
	durableTerm = 0;
	votedFor = 0;
	/** Size of everything that the member's constructors allocated. */
	footprint = 0;
	/** What last sent to a member from an old image. The other fields do not follow such a node. */
	oldMember: Member | undefined = undefined;

	constructor(origin: number) {
		this.lastIndex = origin;
		this.durableIndex = origin;
		this.snapshotIndex = origin;
	}
}

export class Invariants {
	readonly ledger: Ledger;
	/** The leader of each term: a second one breaks election safety. */
	readonly leaders = new Map<number, number>();
	private readonly world: World;
	private readonly seen: Seen[] = [];
	private readonly configurations = new ConfigurationCodec();
	/** By index and term of its entry: CRC-32C of each configuration that was in force anywhere. */
	private readonly configurationHashes = new Map<string, number>();
	/** By id and incarnation: the last observation of replaced incarnations. */
	private readonly past = new Map<string, Seen>();
	private readonly leadership: Leadership;
	private readonly codec = new Codec();
	private readonly datagram = new Uint8Array(DATAGRAM_BYTES);
	private readonly message = new Message(this.datagram);

	/** @param origin index after which the cluster began */
	constructor(world: World, origin: number) {
		this.world = world;
		this.ledger = new Ledger(origin);
		this.leadership = new Leadership(world);
		for (const { joins } of world.nodes) this.seen.push(new Seen(joins ? 0 : origin));
	}

	/** A board begins its next incarnation, which has promised nothing. */
	renewed(node: SimulatedNode): void {
		// What the board acknowledged in its last incarnation may still be counted, and was true at the time.
		this.past.set(`${node.id}.${node.incarnation - 1}`, this.seen[node.id - 1]);
		this.seen[node.id - 1] = new Seen(0);
	}

	booted(node: SimulatedNode): void {
		const seen = this.seen[node.id - 1];
		const { journalStatus, member } = node.replica ?? never("a node without a replica has booted");
		if (node.isWiped) {
			check(journalStatus === UNFORMATTED, `a wiped flash became ${statusName(journalStatus)}`);
			return;
		}
		if (node.isOldImage || (node.isForgetful && member === null)) return;
		check(
			member === null || member.journal.incarnation > node.forgotten,
			"a node that has forgotten a promise runs on",
		);
		// The board got its old build back after the level was raised.
		if (journalStatus === LEVEL_NOT_SPOKEN && !speaks(node.build, NEXT_LEVEL)) return;
		// The board was restarted with a build of other limits.
		if (journalStatus === OTHER_LIMITS && node.limits !== null) return;
		if (member === null) throw new Error(`the journal did not open: ${statusName(journalStatus)}`);
		const { journal } = member;
		check(journal.term >= seen.durableTerm, "a term was forgotten");
		const isVoteKept = journal.term > seen.durableTerm || seen.votedFor === 0 || journal.votedFor === seen.votedFor;
		check(isVoteKept, "a vote was forgotten");
		check(
			journal.lastIndex >= seen.durableIndex || this.hasRestarted(seen, journal),
			"an entry that was durable is gone",
		);
		check(node.lostSnapshot || journal.snapshotIndex >= seen.snapshotIndex, "a snapshot is gone");
		seen.term = member.raft.term;
		seen.commitIndex = member.raft.commitIndex;
		seen.appliedIndex = member.raft.appliedIndex;
		seen.revision = member.store.revision;
		seen.leading = 0;
		seen.footprint = footprint(member);
		this.turned(node);
	}

	/**
	 * True if the power failed while the node installed a snapshot, and the node had another entry at its index. The log
	 * was never committed then, and restarts after the snapshot.
	 */
	private hasRestarted(seen: Seen, { snapshotIndex, snapshotTerm }: Journal): boolean {
		return snapshotIndex > seen.commitIndex && seen.terms[snapshotIndex - this.ledger.origin - 1] !== snapshotTerm;
	}

	lostPower(node: SimulatedNode): void {
		const member = node.replica?.member ?? null;
		if (member === null || node.isWiped || node.isOldImage) return;
		this.checkFootprint(node, member);
		// In the interrupted turn, the node may have written and sent something before the power failed.
		const seen = this.seen[node.id - 1];
		this.checkLog(seen, member.raft);
		if (member.raft.commitIndex > seen.commitIndex) this.checkCommit(seen, member.raft);
		this.rememberDurable(seen, member);
	}

	private rememberDurable(seen: Seen, { journal, raft }: Member): void {
		seen.durableIndex = Math.min(raft.persistence.durableIndex, journal.lastIndex);
		seen.snapshotIndex = journal.snapshotIndex;
	}

	/** Checks that the member holds no more memory than after its boot. */
	checkFootprint(node: SimulatedNode, member: Member): void {
		// A node with its state in RAM makes a reader for each snapshot that it takes in.
		const { intake, isOnFlash } = member.storage;
		if ((!isOnFlash && intake.reader !== null) || member.snapshots.loader !== null) return;
		const before = this.seen[node.id - 1].footprint;
		const after = footprint(member);
		check(after === before, `memory has grown from ${before} to ${after} fields, elements and bytes`);
	}

	turned(node: SimulatedNode): void {
		const member = node.replica?.member ?? null;
		if (member === null) return;
		if (node.isOldImage) return check(member.raft.role !== LEADER, "a node leads from an old image of its flash");
		const seen = this.seen[node.id - 1];
		const { raft } = member;
		check(raft.term >= seen.term, "the term fell");
		check(raft.commitIndex >= seen.commitIndex, "the commit index fell");
		check(raft.appliedIndex <= raft.commitIndex, "applied what is not committed");
		this.checkLog(seen, raft);
		this.checkLeader(node, seen, raft);
		if (raft.commitIndex > seen.commitIndex) this.checkCommit(seen, raft);
		this.checkConfiguration(raft);
		if (!member.work.isMidway) this.checkState(seen, member);
		this.remember(seen, member);
		this.leadership.turned(node, raft, member.journal);
	}

	private checkState(seen: Seen, { raft, store }: Member): void {
		check(raft.appliedIndex >= seen.appliedIndex, "the applied index fell");
		check(raft.appliedIndex === store.appliedIndex, "consensus and store differ in what is applied");
		check(store.revision >= seen.revision, "the revision fell");
		if (raft.isWitness) check(store.revision === 0 && store.keys.count === 0, "a witness keeps state");
		else if (raft.appliedIndex > seen.appliedIndex) this.ledger.reach(raft.appliedIndex, this.hashOf(store));
		seen.appliedIndex = raft.appliedIndex;
		seen.revision = store.revision;
	}

	/** Compares states as if no bit had flipped in memory. */
	private hashOf(store: Store): number {
		return this.world.flips === 0 ? store.stateHash() : hashWithoutFlips(store);
	}

	private remember(seen: Seen, member: Member): void {
		const { raft } = member;
		seen.term = raft.term;
		seen.commitIndex = raft.commitIndex;
		seen.lastIndex = raft.log.lastIndex;
		seen.leading = raft.role === LEADER ? raft.term : 0;
		this.rememberDurable(seen, member);
		this.rememberVote(seen, member.journal);
	}

	private rememberVote(seen: Seen, journal: Journal): void {
		const isOneVote = journal.term > seen.durableTerm || seen.votedFor === 0 || seen.votedFor === journal.votedFor;
		check(isOneVote, "two votes in one term");
		seen.durableTerm = journal.term;
		seen.votedFor = journal.votedFor;
		this.leadership.voted(journal);
	}

	/** Records the entries that are new since the last turn. */
	private checkLog(seen: Seen, raft: Raft): void {
		const { log } = raft;
		const { origin } = this.ledger;
		const { terms } = seen;
		let index = log.lastIndex;
		// Index and term identify an entry. If one entry is unchanged, all entries before it are too.
		while (index > log.baseIndex && terms[index - origin - 1] !== log.termAt(index)) index--;
		if (seen.leading > 0 && seen.leading === raft.term && index < seen.lastIndex)
			throw new Error(`leader append-only: a leader lost entry ${index + 1}`);
		for (index++; index <= log.lastIndex; index++) {
			const term = log.termAt(index);
			while (terms.length < index - origin - 1) terms.push(-1);
			terms[index - origin - 1] = term;
			if (index < log.firstCached) continue;
			const start = log.startOf(index);
			const bytes = ENTRY_HEADER_BYTES + entryLength(log.bytes, start);
			const isWithheld = entryType(log.bytes, start) === ENTRY_WITHHELD;
			check(raft.isWitness || !isWithheld, "an entry was withheld from a node that keeps the state");
			check(raft.isWitness === isWithheld || entryType(log.bytes, start) !== ENTRY_COMMAND, "a witness has a command");
			this.ledger.hold(index, term, log.termAt(index - 1), crc32c(0, log.bytes, start, bytes), isWithheld);
		}
		terms.length = Math.max(log.lastIndex - origin, 0);
	}

	private checkLeader(node: SimulatedNode, seen: Seen, raft: Raft): void {
		if (raft.role !== LEADER || seen.leading === raft.term) return;
		check(!raft.isWitness, "a witness leads");
		// Leader completeness: the leader of a later term has every entry that was committed before. Late votes may
		// still elect a leader of a term that other nodes have left.
		const committed = this.ledger.committedBefore(raft.term);
		const { log } = raft;
		const isThere = committed <= log.baseIndex || (committed <= log.lastIndex && this.agrees(log, committed));
		if (!isThere)
			throw new Error(`leader completeness: node ${node.id} leads term ${raft.term} without entry ${committed}`);
	}

	private agrees(log: Raft["log"], index: number): boolean {
		return index <= this.ledger.origin || log.termAt(index) === this.ledger.committedTerm(index);
	}

	/** All nodes commit the same history, and a majority holds it. */
	private checkCommit(seen: Seen, raft: Raft): void {
		const { ledger } = this;
		const { log } = raft;
		// A leader may commit an entry and compact it away in one turn, before any node was seen to commit it.
		const first = Math.max(seen.commitIndex, ledger.origin, Math.min(log.baseIndex, ledger.committed)) + 1;
		const last = Math.min(raft.commitIndex, log.lastIndex);
		for (let index = first; index <= last; index++) {
			const term = index < log.baseIndex ? seen.terms[index - ledger.origin - 1] : log.termAt(index);
			if (index > ledger.committed) this.checkQuorum(index, term, raft);
			ledger.commit(index, term, raft.term);
		}
	}

	/**
	 * Configuration consistency: all nodes that use the configuration of an entry use the same one, it is in their log
	 * or snapshot, and the one before it is committed (pitfalls 44, 46 to 50).
	 */
	private checkConfiguration(raft: Raft): void {
		const { configuration, log, previous } = raft;
		const { index } = configuration;
		if (index === 0 || raft.isBlank) return;
		check(index <= log.lastIndex, "a configuration is in force that is not in the log");
		check(
			previous.index <= Math.max(this.ledger.committed, this.ledger.origin),
			"a configuration follows one that is not committed",
		);
		// Below the base everything is committed, so each index has one configuration.
		const term = index > log.baseIndex ? log.termAt(index) : this.ledger.committedTerm(index);
		const end = this.configurations.write(this.datagram, 0, this.datagram.length, configuration);
		const hash = crc32c(0, this.datagram, 0, end);
		const key = `${index}/${term}`;
		const other = this.configurationHashes.get(key);
		if (other === undefined) this.configurationHashes.set(key, hash);
		else check(other === hash, `two configurations of entry ${index} of term ${term}`);
	}

	/** When a leader is the first to commit an entry, a majority holds it durably. */
	private checkQuorum(index: number, term: number, leader: Raft): void {
		const at = index - this.ledger.origin - 1;
		const holds = (id: number, incarnation: number): boolean => {
			const node = this.world.nodes[id - 1];
			const isNow = node.incarnation === incarnation;
			const seen = isNow ? this.seen[id - 1] : this.past.get(`${id}.${incarnation}`);
			const member = node.replica?.member;
			if (isNow && member?.raft === leader)
				return Math.min(leader.persistence.durableIndex, member.journal.lastIndex) >= index;
			if (seen === undefined) return false;
			// A node with an old image stores entries until it learns what it is. Its acknowledgement may arrive later.
			const old = seen.oldMember;
			if (old && old.journal.lastIndex >= index && old.raft.log.agreesAt(index, term)) return true;
			return seen.snapshotIndex >= index || (seen.durableIndex >= index && seen.terms[at] === term);
		};
		const keeps = (configuration: Configuration) => isKept(configuration, holds);
		if (!this.byAny(leader, keeps)) throw new Error(`entry ${index} was committed, but no voter stores it`);
		if (!this.byAny(leader, (configuration) => isMajority(configuration, holds)))
			throw new Error(`entry ${index} of term ${term} was committed, but no majority held it`);
	}

	/** In one turn, a leader may commit by one configuration and append the next. */
	private byAny(leader: Raft, test: (configuration: Configuration) => boolean): boolean {
		return test(leader.configuration) || test(leader.previous);
	}

	/**
	 * A node learns an address only from an answer (docs/internals/design.md#addresses), so it never learns one that no
	 * board had.
	 */
	private checkAddress(node: SimulatedNode, slot: number, address: number): void {
		const home = node.replica?.member?.addresses.homes[slot] ?? 0;
		// A node that waits to be added knows no address, and takes the first one that it sees.
		check(home === 0 || this.world.router.isUsed(address), "a node learned an address that no board ever had");
	}

	/** Election safety: a term has at most one leader (Raft figure 3). @param a and b: the numbers of the event */
	traced(node: SimulatedNode, event: number, a: number, b: number): void {
		if (event === EVENT_ADDRESS) this.checkAddress(node, a, b);
		if (event === EVENT_REBUILT || event === EVENT_SNAPSHOT_INSTALLED) this.goBack(node, event);
		// Only a flipped bit can make two states differ.
		if (event === EVENT_DIFFERS)
			check(b !== STATE_DIFFERS || this.world.flips > 0, "a node reports a right state as wrong");
		if (event !== EVENT_LEADER) return;
		const term = a;
		const other = this.leaders.get(term);
		if (other !== undefined && other !== node.id)
			throw new Error(`election safety: nodes ${other} and ${node.id} both lead term ${term}`);
		this.leaders.set(term, node.id);
		// The candidate's own vote may have become durable in this same turn.
		const { journal } = node.replica?.member ?? never("a leader without power");
		this.rememberVote(this.seen[node.id - 1], journal);
		this.leadership.elected(node, term);
	}

	/** A node whose state differs from most rebuilds it, from its own snapshot or the leader's. */
	private goBack(node: SimulatedNode, event: number): void {
		// So does a node whose entry rots while it is half applied.
		const hasRotted = event === EVENT_REBUILT && node.replica?.member?.raft.faultyIndex !== Infinity;
		if (this.world.flips === 0 && !hasRotted) {
			check(event !== EVENT_REBUILT, "a node rebuilt a right state");
			return;
		}
		const seen = this.seen[node.id - 1];
		seen.appliedIndex = 0;
		seen.revision = 0;
	}

	/** No promise to other nodes leaves before it is durable (Raft figure 2, pitfalls 1, 26, 27). */
	sent(node: SimulatedNode, bytes: Uint8Array, length: number): void {
		const receiver = bytes[RECEIVER_AT];
		// The datagram goes to a client, or comes from a node that is still booting or was never formatted.
		if (receiver === 0 || node.replica === null || node.replica.member === null) return;
		if (node.isOldImage) this.seen[node.id - 1].oldMember = node.replica.member;
		if (bytes[1] !== 0) {
			// A sealed frame. Runs without a key check what is in it.
			if (!node.isOldImage) this.rememberVote(this.seen[node.id - 1], node.replica.member.journal);
			return;
		}
		this.datagram.set(bytes);
		const { message } = this;
		const kind = this.codec.decodeMember(message, length - TAG_BYTES);
		check(kind > 0, "a member sent what no member understands");
		if (kind === PRE_VOTE_REQUEST) return;
		const { journal } = node.replica.member;
		const { fields } = message;
		const term = fields[TERM];
		check(term <= journal.term, "a term was sent before it was durable");
		if (node.isOldImage) {
			const isVote = kind === VOTE_RESPONSE && fields[VOTE_RESPONSE_GRANTED] === 1;
			return check(!isVote && kind !== VOTE_REQUEST, "a node votes from an old image of its flash");
		}
		this.rememberVote(this.seen[node.id - 1], journal);
		if (kind === VOTE_REQUEST || kind === TRANSFER_VOTE_REQUEST) this.checkVote(node, term, node.id);
		else if (kind === VOTE_RESPONSE && fields[VOTE_RESPONSE_GRANTED] === 1) this.checkVote(node, term, receiver);
		else if (kind === APPEND_RESPONSE && fields[APPEND_RESPONSE_STATUS] === APPEND_ACCEPTED) {
			check(fields[APPEND_RESPONSE_INDEX] <= journal.lastIndex, "entries were acknowledged before they were durable");
		}
	}

	private checkVote(node: SimulatedNode, term: number, candidate: number): void {
		const journal = node.replica?.member?.journal;
		// A vote of an earlier term may still be leaving; it was durable at the time.
		if (journal === undefined || journal.term !== term) return;
		check(journal.votedFor === candidate, "a vote was sent before it was durable");
	}
}

function check(condition: boolean, reason: string): void {
	if (!condition) throw new Error(reason);
}

function never(reason: string): never {
	throw new Error(reason);
}
