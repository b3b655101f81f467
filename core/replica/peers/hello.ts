/**
 * The HELLO handshake between two nodes, below Raft. A node sends a "question" to find out which node is at an address,
 * and that node answers.
 *
 *   node 1                                    node 3, now at address S
 *     a datagram of 3 comes from S, and 3 was known at address R
 *     HELLO asks, nonce 7f3a…      ─────────▶  S
 *                                  ◀─────────  HELLO answers, nonce 7f3a…
 *     node 3 is at S
 *
 * The node changes an address only for an answer that repeats one of its nonces and comes from the endpoint that it
 * asked. A datagram that is late, duplicated, or replayed from elsewhere changes nothing. QUIC validates paths in the
 * same way (RFC 9000 §8.2), and so does the return routability check of DTLS connection ids (RFC 9146 §6).
 *
 * Any other sign of a member's address is unconfirmed, a "rumour", and makes the node send a question there. Rumours
 * come from the source address of a member's datagram, even one for another receiver, and from the addresses of other
 * members in an answer. A node that hears no leader asks at all addresses that it knows.
 */

import { copy, NO_ROOM } from "../../bytes.ts";
import { NOBODY } from "../../configuration.ts";
import type { Journal } from "../../journal/journal.ts";
import type { Entropy, Network } from "../../ports.ts";
import { COUNTER_ELECTIONS } from "../../raft/data/counters.ts";
import {
	HELLO,
	HELLO_ADDRESS_BYTES,
	HELLO_ANSWERS,
	HELLO_ASKS,
	HELLO_BOOT,
	HELLO_FIRST,
	HELLO_KNOWN_BOOT,
	HELLO_KNOWN_INDEX,
	HELLO_LAST_INDEX,
	HELLO_LIMITS,
	HELLO_NONCE,
	HELLO_PURPOSE,
	HELLO_STATE,
	HELLO_STATE_INDEX,
	KIND,
	type Message,
	TERM,
} from "../../raft/data/messages.ts";
import { NO_PEER } from "../../raft/data/peer-slots.ts";
import { LEADER } from "../../raft/data/role.ts";
import type { Raft } from "../../raft/raft.ts";
import { OTHER_LIMITS, OTHER_MEMBERS } from "../../reasons.ts";
import type { ClientMessage } from "../../wire/client-messages.ts";
import type { Codec } from "../../wire/codec.ts";
import { CLIENT_ID, type Frame, HELLO_FLAG, RECEIVER_AT, SENDER_AT, TAG_BYTES } from "../../wire/frame.ts";
import type { Outlet } from "../calls/responder.ts";
import { type Addresses, endpointOf } from "../effects/addresses.ts";
import { Boots } from "./boots.ts";
import { Questions } from "./questions.ts";
import type { StateComparison } from "./state-comparison.ts";

/** A node that has heard no leader for so many of the longest election timeouts asks everywhere. */
const SEARCH_TIMEOUTS = 2;
/** The most datagrams for other receivers that one turn checks. */
const OVERHEARD_PER_TURN = 4;
/** The most rumours that one turn follows. */
const RUMOURS_PER_TURN = 8;
/** The most questions that one turn answers. */
const ANSWERS_PER_TURN = 16;
/**
 * Limits the questions sent back to one endpoint. Otherwise two nodes whose answers are lost would ask each other
 * forever.
 */
const QUESTIONS_PER_HEARTBEAT = 3;
const PORTS = 0x10000;

/** The parts of a member that the handshake uses. It builds its messages in the row of the response. */
interface HelloParts {
	readonly raft: Raft;
	readonly addresses: Addresses;
	readonly journal: Journal;
	readonly responder: { readonly response: ClientMessage };
	readonly comparison: StateComparison;
	maintenanceMs: number;
}

export class Hello {
	/** Fingerprint of this node's limits. */
	limits = 0;
	/** Fingerprint of the cluster's first configuration; 0 while the node waits to be added and has not learned it. */
	first = 0;
	/** For a node that waits to be added: the fingerprint of the cluster's limits, once it has found that they differ. */
	declare clusterLimits?: number;
	readonly boots: Boots;
	/** Datagrams since boot that had a valid tag but were for another receiver. */
	forOthers = 0;
	/** How often the node had stood for election at the last upkeep. A lost election may be over before the next. */
	private elections = 0;
	private readonly member: HelloParts;
	private readonly addresses: Addresses;
	private readonly raft: Raft;
	private readonly network: Network;
	private readonly entropy: Entropy;
	private readonly frame: Frame;
	private readonly codec: Codec;
	private readonly buffer: Uint8Array;
	private readonly rows: Uint8Array;
	private readonly rowsView: DataView;
	readonly questions: Questions;
	/** Time of the turn whose checks are counted below. */
	private turnMs = -1;
	private overheard = 0;
	private rumours = 0;
	private answers = 0;

	constructor(member: HelloParts, entropy: Entropy, { buffer, codec, frame, network }: Outlet) {
		const { addresses, journal, raft } = member;
		const slots = raft.slots.ids.length;
		this.member = member;
		this.raft = raft;
		this.addresses = addresses;
		this.network = network;
		this.entropy = entropy;
		this.frame = frame;
		this.codec = codec;
		this.buffer = buffer;
		this.boots = new Boots(raft, journal.bootEpoch, entropy.random32());
		this.rows = new Uint8Array(slots * HELLO_ADDRESS_BYTES);
		this.rowsView = new DataView(this.rows.buffer);
		this.questions = new Questions(4 * slots);
	}

	// Asking.

	/** Asks the member in `slot` at its current address. */
	ask(slot: number): void {
		this.askAt(slot, this.addresses.endpoint(slot));
	}

	/**
	 * Asks the members that claimed an implausibly high term or index (core/raft/rules/credibility.ts), each at most once
	 * in an election timeout.
	 */
	askDoubted(): void {
		const { claims, slots } = this.raft;
		for (let slot = 0; slot < slots.count; slot++) if ((claims.asks & (1 << slot)) !== 0) this.ask(slot);
	}

	/** Asks at an endpoint for the member in `slot`, which may be elsewhere. */
	private askAt(slot: number, endpoint: number): void {
		const { raft } = this;
		if (endpoint < PORTS || endpoint % PORTS === 0) return;
		// Ask an endpoint only once in a turn.
		if (this.questions.countSince(endpoint, raft.nowMs) > 0) return;
		const nonce = this.entropy.random32();
		this.questions.note(endpoint, nonce, raft.nowMs);
		const end = this.write(HELLO_ASKS, nonce, slot, 0);
		if (end === NO_ROOM) return;
		this.frame.beginHello(this.buffer, slot);
		this.network.send(Math.floor(endpoint / PORTS), endpoint % PORTS, this.buffer, this.frame.seal(this.buffer, end));
	}

	/**
	 * Follows a hint that the member in `slot` may be at an endpoint. The node follows at most one hint about a member in
	 * each heartbeat, and skips an endpoint that it asked lately. So an attacker who replays datagrams from a few
	 * addresses cannot hide the member's real address.
	 */
	rumour(slot: number, endpoint: number): void {
		const { addresses, raft } = this;
		const { electionMsMin, heartbeatMs } = raft.configuration;
		if (slot === raft.self || endpoint === addresses.endpoint(slot)) return;
		if (raft.nowMs - addresses.followedMs[slot] < heartbeatMs) return;
		this.countTurn();
		if (this.rumours === RUMOURS_PER_TURN) return;
		this.rumours++;
		if (this.questions.countSince(endpoint, raft.nowMs - electionMsMin) > 0) return;
		addresses.followedMs[slot] = raft.nowMs;
		// Mark: a node asks a member that may have another address
		this.askAt(slot, endpoint);
	}

	/** Asks a member whose frame has a wrong tag: it may have other limits or members than this node. */
	mistagged(bytes: Uint8Array): void {
		const slot = this.raft.slots.find(bytes[SENDER_AT], bytes[SENDER_AT + 1] * 256 + bytes[SENDER_AT + 2]);
		if (slot !== NOBODY && slot !== this.raft.self && this.raft.noteQuestion(slot)) this.ask(slot);
	}

	/** Resets the per-turn counts when another turn has begun, which it detects by a change of `raft.nowMs`. */
	private countTurn(): void {
		const { nowMs } = this.raft;
		if (this.turnMs === nowMs) return;
		this.turnMs = nowMs;
		this.overheard = this.rumours = this.answers = 0;
	}

	/**
	 * Inspects a datagram for another receiver, in `message.bytes[0, length)`. A valid tag shows that the sender belongs
	 * to the cluster, so the source address is a rumour. If the datagram is a question, this node answers, because the
	 * sender wants to know which node is at this address.
	 */
	overhear(message: Message, length: number): void {
		const { addresses, codec, frame, network, raft } = this;
		const { bytes } = message;
		this.countTurn();
		if (this.overheard === OVERHEARD_PER_TURN || bytes[SENDER_AT] === CLIENT_ID) return;
		const incarnation = bytes[SENDER_AT + 1] * 256 + bytes[SENDER_AT + 2];
		const slot = raft.slots.find(bytes[SENDER_AT], incarnation);
		const isHello = (bytes[0] & HELLO_FLAG) !== 0;
		// A node that waits to be added knows no other node, and others may ask for it by its old incarnation.
		if (slot === NOBODY && !isHello) return;
		this.overheard++;
		if (!frame.isTagged(bytes, length)) return;
		const endpoint = endpointOf(network.sourceAddress, network.sourcePort);
		if (slot !== raft.self) {
			// Mark: a datagram for another receiver tells a node where its sender may be
			this.forOthers++;
			if (slot !== NOBODY) this.rumour(slot, endpoint);
			if (!isHello || codec.decodeMember(message, length - TAG_BYTES) !== HELLO) return;
			frame.sender = bytes[SENDER_AT];
			frame.senderIncarnation = incarnation;
			if (message.fields[HELLO_PURPOSE] === HELLO_ASKS) this.receive(message, slot);
			return;
		}
		const receiver = raft.slots.find(bytes[RECEIVER_AT], bytes[RECEIVER_AT + 1] * 256 + bytes[RECEIVER_AT + 2]);
		if (receiver === NOBODY || endpoint !== addresses.endpoint(receiver)) return;
		// Mark: a node receives its own datagram
		// This node now has the address that the receiver had, so the receiver may have this node's old address.
		addresses.fallBack(receiver);
		this.rumour(receiver, addresses.homes[raft.self]);
	}

	// Answering.

	/**
	 * Handles a HELLO for this node.
	 * @param slot that of its sender, or NOBODY for an unknown node
	 */
	receive(message: Message, slot: number): void {
		const { network } = this;
		const endpoint = endpointOf(network.sourceAddress, network.sourcePort);
		const nonce = message.fields[HELLO_NONCE];
		if (message.fields[HELLO_PURPOSE] === HELLO_ASKS) {
			const difference = this.differenceOf(message);
			const hasState = slot !== NOBODY && difference === 0;
			if (
				hasState &&
				this.member.comparison.asked(slot, message.fields[HELLO_STATE_INDEX], message.fields[HELLO_STATE])
			)
				this.member.maintenanceMs = this.raft.nowMs;
			this.answer(slot, nonce);
			if (slot !== NOBODY) this.rumour(slot, endpoint);
			// A question proves nothing about its sender, so ask back: only an answer counts.
			const isNewBoot = hasState && message.fields[HELLO_BOOT] !== this.boots.knownOf(slot);
			const learns = isNewBoot || (this.first === 0 && message.fields[HELLO_FIRST] !== 0);
			const isNoted = this.raft.refusal.isNoted(this.frame.sender, difference);
			if ((!learns && isNoted) || this.answers === ANSWERS_PER_TURN) return;
			const sinceMs = this.raft.nowMs - this.raft.configuration.heartbeatMs;
			if (this.questions.countSince(endpoint, sinceMs) < QUESTIONS_PER_HEARTBEAT) this.askAt(slot, endpoint);
			return;
		}
		if (message.fields[HELLO_PURPOSE] !== HELLO_ANSWERS) return;
		if (this.questions.takeAnswer(endpoint, nonce)) {
			this.onAnswer(message, slot);
			return;
		}
		// Mark: a node gets an answer that it did not ask for
	}

	/**
	 * Compares the sender's fingerprints with this node's. A node that waits to be added has no members to compare.
	 * @returns OTHER_LIMITS, OTHER_MEMBERS, or 0 if they agree
	 */
	private differenceOf(message: Message): number {
		const { fields } = message;
		if (fields[HELLO_LIMITS] !== this.limits) return OTHER_LIMITS;
		const isKnown = this.first !== 0 && fields[HELLO_FIRST] !== 0;
		return isKnown && fields[HELLO_FIRST] !== this.first ? OTHER_MEMBERS : 0;
	}

	/** Sets the fingerprint of the cluster's first configuration, which seeds the tags of frames between members. */
	share(first: number): void {
		if (first === this.first) return;
		this.first = first;
		this.frame.setShared(this.limits, first);
		// This makes the member pass the new seeds to the network driver (`Member.refreshSlots`).
		this.raft.slotsChanged();
	}

	private onAnswer(message: Message, slot: number): void {
		const { addresses, network, raft } = this;
		const difference = this.differenceOf(message);
		const { fields, view } = message;
		// A member whose limits differ from its cluster's has never got an entry.
		if (raft.isBlank && difference === OTHER_LIMITS && fields[HELLO_LAST_INDEX] > 0)
			this.clusterLimits = fields[HELLO_LIMITS];
		raft.sharedCompared(this.frame.sender, difference);
		// A node that waits to be added takes the fingerprint from answers, until it has found a leader.
		if (raft.isBlank && raft.leader === NOBODY && difference !== OTHER_LIMITS && fields[HELLO_FIRST] !== 0)
			this.share(fields[HELLO_FIRST]);
		if (slot === NOBODY) return;
		// Skip the check of boots for a node with other fingerprints. It has never voted or acknowledged here, and may be
		// formatted again in the same incarnation.
		if (difference === 0 && !this.boots.isLatest(slot, fields)) {
			this.member.maintenanceMs = raft.nowMs;
			return;
		}
		raft.logConfirmed(slot, fields[TERM], fields[HELLO_LAST_INDEX]);
		addresses.learn(slot, network.sourceAddress, network.sourcePort);
		if (difference === 0 && this.member.comparison.answered(slot, fields[HELLO_STATE_INDEX], fields[HELLO_STATE]))
			this.member.maintenanceMs = raft.nowMs;
		const end = message.offset + message.length;
		for (let at = message.offset; at + HELLO_ADDRESS_BYTES <= end; at += HELLO_ADDRESS_BYTES) {
			const other = raft.slots.find(view.getUint8(at), view.getUint16(at + 1));
			if (other === NOBODY) continue;
			// The loser of an election gets only this one round of answers, so a wrong rumour that came first must not hide them.
			addresses.followedMs[other] = -Infinity;
			this.rumour(other, endpointOf(view.getUint32(at + 3), view.getUint16(at + 7)));
		}
	}

	private answer(slot: number, nonce: number): void {
		const { buffer, frame, network } = this;
		this.countTurn();
		if (this.answers === ANSWERS_PER_TURN) return;
		this.answers++;
		const end = this.write(HELLO_ANSWERS, nonce, slot, this.writeAddresses(slot));
		if (end === NO_ROOM) return;
		frame.beginHello(buffer, slot);
		network.send(network.sourceAddress, network.sourcePort, buffer, frame.seal(buffer, end));
	}

	/**
	 * Writes the address of each member, except this node and the asker, into `rows`.
	 * @returns the bytes written
	 */
	private writeAddresses(asker: number): number {
		const { addresses, raft, rowsView } = this;
		const { slots } = raft;
		let at = 0;
		for (let slot = 0; slot < slots.count; slot++) {
			if (slot === asker || slot === raft.self || slots.ids[slot] === 0 || addresses.ports[slot] === 0) continue;
			rowsView.setUint8(at, slots.ids[slot]);
			rowsView.setUint16(at + 1, slots.incarnations[slot]);
			rowsView.setUint32(at + 3, addresses.addresses[slot]);
			rowsView.setUint16(at + 7, addresses.ports[slot]);
			at += HELLO_ADDRESS_BYTES;
		}
		return at;
	}

	/** @returns the offset after the body, or NO_ROOM */
	private write(purpose: number, nonce: number, slot: number, length: number): number {
		const { buffer } = this;
		const { comparison, journal, responder } = this.member;
		const { fields, row } = responder.response;
		fields[KIND] = HELLO;
		fields[TERM] = journal.term;
		fields[HELLO_NONCE] = nonce;
		fields[HELLO_PURPOSE] = purpose;
		fields[HELLO_BOOT] = this.boots.name;
		fields[HELLO_KNOWN_BOOT] = this.boots.knownOf(slot);
		fields[HELLO_KNOWN_INDEX] = this.boots.acknowledgedBy(slot);
		fields[HELLO_LAST_INDEX] = this.raft.persistence.durableIndex;
		fields[HELLO_LIMITS] = this.limits;
		fields[HELLO_FIRST] = this.first;
		fields[HELLO_STATE_INDEX] = comparison.index;
		fields[HELLO_STATE] = comparison.hash;
		const at = this.codec.encode(buffer, HELLO, row, 0, length);
		if (at === NO_ROOM) return NO_ROOM;
		if (length > 0) copy(buffer, at, this.rows, 0, length);
		return at + length;
	}

	// Silence.

	/** Looks for silent members, and compares states. Call it when `maintenanceMs` has come and all responses have left. */
	upkeep(): void {
		const { boots, network, raft } = this;
		const { configuration, slots } = raft;
		this.member.maintenanceMs = raft.nowMs + configuration.electionMsMin;
		// From now on, a member that again claims an implausible term or index is asked again.
		raft.forgetQuestions();
		if (raft.isQuiesced) return;
		const asksStates = this.member.comparison.upkeep();
		// A follower may not know where another one has moved. The target of a transfer then lacks that vote each time, and
		// is never without a leader for long enough to search. The answers of the others bring the address.
		const elections = raft.counters[COUNTER_ELECTIONS];
		const lacksVotes = elections !== this.elections && raft.role !== LEADER;
		this.elections = elections;
		for (let slot = 0; slot < slots.count; slot++) {
			if (slot === raft.self || slots.ids[slot] === 0) continue;
			// Ask a member that has not answered since this boot, because it may know of a later boot. Also ask one without
			// an encrypted session, because an election needs that session.
			const isUnsure = boots.knownOf(slot) === 0 || network.lacksSession?.(slots.ids[slot], slots.incarnations[slot]);
			if ((asksStates && this.member.comparison.lacks(slot)) || isUnsure || lacksVotes) this.ask(slot);
		}
		if (raft.role === LEADER) {
			for (let slot = 0; slot < slots.count; slot++) {
				if (raft.peerKind[slot] === NO_PEER) continue;
				if (raft.nowMs - raft.progress.contactMs[slot] > configuration.electionMsMax) this.seek(slot);
			}
			return;
		}
		if (raft.nowMs - raft.leaderHeardMs <= SEARCH_TIMEOUTS * configuration.electionMsMax) return;
		// Mark: a node that hears no leader asks at every known address
		let other = NOBODY;
		for (let slot = 0; slot < slots.count; slot++) {
			if (slot === raft.self || slots.ids[slot] === 0) continue;
			other = slot;
			this.seek(slot);
		}
		// Another member may have this node's configured address.
		if (other !== NOBODY) this.askAt(other, this.addresses.homes[raft.self]);
	}

	/** Asks for a silent member at every address that it may have. */
	private seek(slot: number): void {
		const { addresses, raft } = this;
		this.ask(slot);
		// Silence alone proves little, because members speak only when they need to. Only an unanswered question counts.
		if (addresses.unansweredMs[slot] === Infinity) addresses.unansweredMs[slot] = raft.nowMs;
		else if (raft.nowMs - addresses.unansweredMs[slot] > raft.configuration.electionMsMax) addresses.fallBack(slot);
		this.askAt(slot, addresses.homes[slot]);
		this.askAt(slot, addresses.learned[slot]);
	}
}
