/**
 * UDP, with ESP-NOW as a spare path that needs no router (docs/network.md). If a datagram is for a member from which UDP has
 * brought nothing lately, the same sealed bytes go by ESP-NOW too. The seal drops a second copy.
 *
 * A router that only delays is never silent for long. But its datagrams are then older than the frames that have overtaken
 * them, and that keeps the second copies going too.
 *
 * The Wi-Fi driver repeats each datagram to a dead router for about 26 ms, and UDP and ESP-NOW share its 16 send buffers.
 * So the board throttles UDP while that brings nothing from anybody. Any datagram that arrives ends the throttle.
 *
 * The node does not know of the second path. A frame from a member's MAC address seems to come from the IP address that
 * the node has for that member. So a board needs no address of its own, and no frame can teach the node a wrong one.
 */
import { NOBODY, slotsFor } from "../../core/configuration.ts";
import type { Limits } from "../../core/limits.ts";
import type { Member } from "../../core/replica/member.ts";
import type { Replica } from "../../core/replica/replica.ts";
import { NOT_FOR_NODE } from "../../core/secure/network.ts";
import { HEAD_BYTES, SEQUENCE_AT } from "../../core/secure/sessions.ts";
import { BODY_OFFSET, CLIENT_ID, HELLO_FLAG, RECEIVER_AT, SENDER_AT } from "../../core/wire/frame.ts";
import { datagramSend, espNowOpen, espNowReceive, milliseconds, radioChannel } from "../../platform/moddable/natives";
import { DeviceNetwork } from "../../platform/moddable/network.ts";
import { ANSWER, OFFER, PROBE, ROUND_MS, SparePeers, TAKEN } from "./spare-peers.ts";
import { MAC_BYTES, SpareQueue } from "./spare-queue.ts";

/** A heartbeat is late by then. The followers begin to probe their leader, which would clog the radio if the router is dead. */
const SILENCE_MS = 200;
/**
 * The throttle cannot wait for a frame to arrive, because that queues behind its sender's datagrams. But if neither path
 * brings anything for the shortest election timeout, ESP-NOW may be what has failed, and an election needs UDP.
 */
const THROTTLE_MS = 1200;
/** Datagrams are compared with a frame for this long after it came. A late datagram keeps the second copies going as long. */
const LATE_MS = 2000;
// A member's row of `heard` says from when on UDP counts as silent, and until when as late. It also has the sequence number
// of a recent frame, and the time at which that came. One array for all saves RAM.
const SILENT_FROM_MS = 0;
const LATE_UNTIL_MS = 1;
const SEQUENCE = 2;
const FRAME_MS = 3;
const ROW = 4;
/** Throttled UDP is a token bucket, which gains one datagram in this time. */
const TOKEN_MS = 200;
/** The time in which the bucket fills. A copy of a frame only tests the router, so it waits for a full bucket and empties it. */
const BUCKET_MS = 1000;

/** A hint has this byte, the router's channel, and the lower 16 bits of the cluster id. It only chooses a scan, so it has no tag. */
const HINT = 0xb3;
const HINT_BYTES = 4;
const CHANNEL_MAX = 13;

interface Owner {
	readonly limits: Limits;
	readonly node: Replica | null;
}

/** @param id of a frame's head; a member's program is a client at the member's address */
function isMemberAt({ addresses, raft }: Member, slot: number, id: number, address: number, port: number): boolean {
	if (addresses.addresses[slot] !== address || addresses.ports[slot] !== port) return false;
	return id === CLIENT_ID || id === raft.slots.ids[slot];
}

/** @returns the sequence number of a sealed frame between members; NaN for any other frame */
function sequenceOf(bytes: Uint8Array): number {
	if (bytes[SENDER_AT] === CLIENT_ID || bytes[RECEIVER_AT] === CLIENT_ID || bytes[0] & HELLO_FLAG) return Number.NaN;
	let sequence = 0;
	for (let at = SEQUENCE_AT; at < HEAD_BYTES; at++) sequence = 256 * sequence + bytes[at];
	return sequence;
}

export class SparePath extends DeviceNetwork {
	/** Where the boards meet without a router. */
	readonly channel: number;
	/** False if the radio has refused to start ESP-NOW. */
	readonly isOpen: boolean;
	readonly peers: SparePeers;
	private readonly owner: Owner;
	private readonly queue: SpareQueue;
	private readonly heard: Float64Array;
	/** For the source of a frame, and for a hint. */
	private readonly scratch = new Uint8Array(MAC_BYTES);
	private wasUdp = true;
	/** UDP is throttled between these times. */
	private throttleFromMs = 0;
	private throttleUntilMs = 0;
	/** When the bucket was empty. */
	private emptyMs = 0;
	private roundMs = 0;
	private hint = 0;

	constructor(port: number, onReadable: () => void, owner: Owner, channel: number) {
		super(port, onReadable);
		const slots = slotsFor(owner.limits.members);
		this.owner = owner;
		this.channel = channel;
		this.queue = new SpareQueue(slots);
		this.peers = new SparePeers(this.queue, slots, port);
		this.heard = new Float64Array(ROW * slots);
		this.isOpen = espNowOpen(onReadable);
	}

	override step(nowMs: number): void {
		this.queue.flush();
		const { node } = this.owner;
		if (nowMs < this.roundMs || !this.isOpen || !node?.member || node.status.sealed === null) return;
		this.roundMs = nowMs + ROUND_MS;
		this.peers.beginRound(node.member, node.status.sealed.keys, this.channel);
	}

	override send(address: number, port: number, buffer: Uint8Array, length: number): void {
		const isCopy = this.sendFrame(address, port, buffer, length);
		if (this.passesThrottle(isCopy ? BUCKET_MS : TOKEN_MS)) datagramSend(address, port, buffer, length);
	}

	/** Sends by ESP-NOW to a member that is silent or late on UDP. @returns true if it did, and the path is known to reach it */
	private sendFrame(address: number, port: number, buffer: Uint8Array, length: number): boolean {
		const member = this.owner.node?.member;
		if (!member) return false;
		let isCarried = false;
		for (let slot = 0; slot < member.raft.slots.count; slot++)
			if (isMemberAt(member, slot, buffer[RECEIVER_AT], address, port) && this.needsFrames(slot)) {
				this.peers.send(slot, buffer, length);
				if (this.peers.reaches(slot)) isCarried = true;
			}
		return isCarried;
	}

	private needsFrames(slot: number): boolean {
		return this.isSilent(slot) || milliseconds() < this.heard[ROW * slot + LATE_UNTIL_MS];
	}

	private noteDatagram(slot: number, buffer: Uint8Array, nowMs: number): void {
		const { heard } = this;
		const row = ROW * slot;
		const sinceMs = nowMs - heard[row + FRAME_MS];
		heard[row + SILENT_FROM_MS] = nowMs + SILENCE_MS;
		if (sinceMs > SILENCE_MS && sinceMs < LATE_MS && sequenceOf(buffer) <= heard[row + SEQUENCE])
			heard[row + LATE_UNTIL_MS] = nowMs + LATE_MS;
	}

	private noteFrame(slot: number, buffer: Uint8Array, nowMs: number): void {
		const { heard } = this;
		const row = ROW * slot;
		if (nowMs < heard[row + FRAME_MS] + LATE_MS / 2) return;
		const sequence = sequenceOf(buffer);
		if (Number.isNaN(sequence)) return;
		heard[row + SEQUENCE] = sequence;
		heard[row + FRAME_MS] = nowMs;
	}

	private passesThrottle(costMs: number): boolean {
		const nowMs = milliseconds();
		if (nowMs < this.throttleFromMs || nowMs >= this.throttleUntilMs) return true;
		const emptyMs = Math.max(this.emptyMs, nowMs - BUCKET_MS) + costMs;
		if (emptyMs > nowMs) return false;
		this.emptyMs = emptyMs;
		return true;
	}

	override receive(buffer: Uint8Array): number {
		const length = this.receiveUdp(buffer);
		this.wasUdp = length > 0;
		if (length === 0) return this.receiveFrame(buffer);
		const nowMs = milliseconds();
		this.throttleFromMs = nowMs + SILENCE_MS;
		this.throttleUntilMs = nowMs + THROTTLE_MS;
		const member = this.owner.node?.member;
		if (!member) return length;
		for (let slot = 0; slot < member.raft.slots.count; slot++)
			if (isMemberAt(member, slot, buffer[SENDER_AT], this.sourceAddress, this.sourcePort))
				this.noteDatagram(slot, buffer, nowMs);
		return length;
	}

	private receiveFrame(buffer: Uint8Array): number {
		// The end of a send brings a turn too.
		this.queue.flush();
		const length = espNowReceive(buffer, this.scratch);
		if (length === 0) return 0;
		const { node } = this.owner;
		if (!node?.member || node.status.sealed === null) return NOT_FOR_NODE;
		const { member } = node;
		if (length === HINT_BYTES) this.noteHint(member, buffer);
		if (length < BODY_OFFSET) return NOT_FOR_NODE;
		const isForNode = buffer[RECEIVER_AT] === member.journal.id;
		if (buffer[0] === PROBE || buffer[0] === ANSWER || buffer[0] === OFFER || buffer[0] === TAKEN) {
			if (isForNode) this.peers.receive(member, node.status.sealed.keys, buffer, length);
			return NOT_FOR_NODE;
		}
		const slot = isForNode || buffer[RECEIVER_AT] === CLIENT_ID ? this.peers.slotOf(this.scratch) : NOBODY;
		if (slot === NOBODY || member.addresses.ports[slot] === 0) return NOT_FOR_NODE;
		// Anybody can send from a member's MAC address, and so give one member's frame the address of another.
		if (buffer[SENDER_AT] !== CLIENT_ID && buffer[SENDER_AT] !== member.raft.slots.ids[slot]) return NOT_FOR_NODE;
		const nowMs = milliseconds();
		this.noteFrame(slot, buffer, nowMs);
		this.throttleUntilMs = nowMs + THROTTLE_MS;
		this.sourceAddress = member.addresses.addresses[slot];
		this.sourcePort = member.addresses.ports[slot];
		return length;
	}

	/** A frame of ESP-NOW must not make the driver throttle a source of UDP. */
	override unproven(): void {
		if (this.wasUdp) super.unproven();
	}

	/** @returns true if UDP has brought nothing lately from the member in `slot` */
	isSilent(slot: number): boolean {
		return milliseconds() >= this.heard[ROW * slot + SILENT_FROM_MS];
	}

	/** @returns true if UDP has brought a datagram of any member since about that time */
	hasUdpSince(sinceMs: number): boolean {
		for (let at = SILENT_FROM_MS; at < this.heard.length; at += ROW) if (this.heard[at] > sinceMs) return true;
		return false;
	}

	reaches(slot: number): boolean {
		return this.peers.reaches(slot);
	}

	meetsElsewhere(slot: number): boolean {
		return (this.peers.channelOf(slot) || this.channel) !== this.channel;
	}

	hasRouter(slot: number): boolean {
		return slot === this.owner.node?.member?.raft.self ? this.peers.address !== 0 : this.peers.isJoined(slot);
	}

	/** @returns the line of `show` */
	describe(): string {
		if (!this.isOpen) return "does not work: the radio has refused to start ESP-NOW; see the free memory";
		const raft = this.owner.node?.member?.raft;
		let reached = "";
		let missed = "";
		for (let slot = 0; raft !== undefined && slot < raft.configuration.count; slot++) {
			const id = raft.configuration.ids[slot];
			if (id === 0 || slot === raft.self) continue;
			if (this.reaches(slot)) reached += ` ${id}`;
			else missed += ` ${id}`;
		}
		const members = `reaches${reached || " nobody"}${missed && `, but not${missed}`}`;
		const frames = `${this.queue.sent} frames sent, ${this.queue.dropped} dropped`;
		return `${members}; meeting channel ${this.channel}, now on ${radioChannel()}; ${frames}`;
	}

	// What the station needs while it looks for the router.

	set isAway(isAway: boolean) {
		this.queue.isHeld = isAway;
		this.queue.flush();
	}

	sendHint(channel: number): void {
		const { scratch } = this;
		const member = this.owner.node?.member;
		if (!member) return;
		scratch[0] = HINT;
		scratch[1] = channel;
		scratch[2] = member.journal.clusterLow >>> 8;
		scratch[3] = member.journal.clusterLow;
		this.queue.broadcast(scratch, HINT_BYTES);
	}

	private noteHint({ journal }: Member, frame: Uint8Array): void {
		const isOurs = frame[0] === HINT && frame[2] * 256 + frame[3] === (journal.clusterLow & 0xffff);
		if (isOurs && frame[1] >= 1 && frame[1] <= CHANNEL_MAX) this.hint = frame[1];
	}

	takeHint(): number {
		const { hint } = this;
		this.hint = 0;
		return hint;
	}
}
