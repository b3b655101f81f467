/**
 * Keeps a client's addresses current while a router gives the members new ones
 * (docs/internals/design.md#addresses-at-a-client). The scout asks members where the others are. What they report, or
 * what mDNS reports, is only a rumour:
 *
 *   client                                     member 3 was at R, and is now at S
 *     "where are the members?"   ─────────▶    member 1
 *                                ◀─────────    "3 is at S"
 *     the same question          ─────────▶    R is silent
 *     the same question          ─────────▶    S
 *                                ◀─────────    member 3 answers from S, which proves the rumour
 *
 * An address that answers is never replaced, because the one that members use may not work from here. The scout's
 * questions take no room from the client's calls, do not wake a quiesced cluster, and allocate nothing.
 */
import { readIntegers } from "../bytes.ts";
import {
	ADDRESS_COLUMNS,
	OPERATION_PEERS,
	OPERATION_REGISTER,
	PEERS_ADDRESSES,
	REQUEST_NUMBER,
} from "../wire/client-messages.ts";
import { DUE, WAITING } from "./call.ts";
import type { Client } from "./client.ts";
import { NO_ENDPOINT } from "./endpoints.ts";
import { onDatagram } from "./retry-policy.ts";
import { RETRY_MS_MIN } from "./timing.ts";

/** The pause between two rounds of questions while a member is missing. It doubles from round to round. */
const PAUSE_MS_MIN = 500;
const PAUSE_MS_MAX = 2000;
/** How often the scout asks at a rumoured address, and at a known one in a round. */
const RUMOUR_TRIES = 3;
const ROUND_TRIES = 2;

export interface ScoutDriver {
	/** Sends `client.datagram[0, length)`. */
	sendTo(address: number, port: number, length: number): void;
	/** Must put the member's proven address into `client.members`, if there is room. */
	found(id: number, address: number, port: number): void;
	/** Is called after each round in which no member answered. The driver may then search, and pass on rumours. */
	lost?(): void;
}

/** A question to one member at one address. */
class Probe {
	id = 0;
	address = 0;
	port = 0;
	/** The request number; -1 once no answer is wanted. */
	request = -1;
	/** How often the question is still to be sent. */
	tries = 0;
	/** When it is sent next; after the last try, when the record may be used again. */
	dueMs = -Infinity;
}

function isLoopback(address: number): boolean {
	return address >>> 24 === 127;
}

export class Scout {
	/** When `turn` must be called next, by the client's clock. */
	dueMs = Infinity;
	private readonly client: Client;
	private readonly driver: ScoutDriver;
	private readonly periodMs: number;
	private readonly probes: Probe[] = [];
	private readonly fields = new Float64Array(ADDRESS_COLUMNS);
	private readonly row = new DataView(this.fields.buffer);
	/** The earliest time for the next round. */
	private readyMs = 0;
	/** The time for the next round if no member is missing. */
	private routineMs: number;
	private pauseMs = PAUSE_MS_MIN;
	/** Rounds since any member has answered anything. */
	private silentRounds = 0;
	/** Id of the leader in the last list. Followers seldom talk to each other, so only the leader knows all addresses. */
	private leader = 0;

	/**
	 * @param firstMs when to ask for the first time if no member is missing; Infinity to ask only for missing members
	 * @param periodMs how often to ask from then on. Otherwise the members could move away unnoticed, one by one
	 */
	constructor(client: Client, driver: ScoutDriver, firstMs: number, periodMs: number) {
		this.client = client;
		this.driver = driver;
		this.routineMs = firstMs;
		this.periodMs = periodMs;
		for (let at = 0; at < 3 * client.members.ids.length; at++) this.probes.push(new Probe());
	}

	/** True while a question is still to be sent, or to be repeated. */
	get isProving(): boolean {
		const { probes } = this;
		for (let at = 0; at < probes.length; at++) if (probes[at].tries > 0) return true;
		return false;
	}

	/** Follows an unconfirmed hint at a member's address, unless the member answers at its known address first. */
	rumour(id: number, address: number, port: number): void {
		if (id < 1 || id > 255 || address < 1 || address > 0xffffffff || port < 1 || port > 0xffff) return;
		if (this.knows(id, address, port)) return;
		const { attempts, members } = this.client;
		const memberIndex = members.placeOf(id);
		const delayMs = memberIndex === NO_ENDPOINT ? 0 : attempts.jitter.around(RETRY_MS_MIN);
		if (this.plan(id, address, port, RUMOUR_TRIES, delayMs) && memberIndex !== NO_ENDPOINT) this.ask(memberIndex, 1);
	}

	/** Follows a rumour that comes from the member with the id `reporter`. */
	report(reporter: number, id: number, address: number, port: number): void {
		const { members } = this.client;
		const isListed = members.placeOf(id) !== NO_ENDPOINT;
		// In a full table, the members would push each other out forever.
		if (!isListed && members.count === members.ids.length && id !== this.leader) return;
		// Members behind forwarded ports, such as emulated boards, report the addresses of a network that is not ours.
		const known = members.addresses[members.placeOf(isListed ? id : reporter)];
		if (isLoopback(known) === isLoopback(address)) this.rumour(id, address, port);
	}

	/** Use it in the place of `Client.receive`, with the datagram's source. */
	receive(bytes: Uint8Array, length: number, address: number, port: number): void {
		const { client, probes } = this;
		const { frame, response } = client.datagrams;
		const kind = client.datagrams.read(bytes, length);
		if (kind < 0) return;
		const { sender } = frame;
		const request = response.fields[REQUEST_NUMBER];
		let answered: Probe | null = null;
		for (let at = 0; at < probes.length; at++)
			if (probes[at].request === request && probes[at].id === sender) answered = probes[at];
		if (answered === null) {
			const call = client.attempts.underWay(request);
			const isOffer = call?.operation === OPERATION_REGISTER;
			onDatagram(client, kind, bytes);
			// An answer that nothing waits for may be a replayed one.
			if (call === null) return;
			this.heard(sender);
			if (isOffer) this.readList(bytes);
			return;
		}
		if (!this.knows(sender, answered.address, answered.port)) {
			if (address !== answered.address || port !== answered.port) return;
			this.adopt(answered);
		}
		answered.request = -1;
		answered.tries = 0;
		answered.dueMs = client.attempts.nowMs;
		this.heard(sender);
		this.readList(bytes);
	}

	/**
	 * Sends the questions that are due. Call it after each input, and before the client's own datagrams: with a key,
	 * only the last datagram to a member can earn a ticket (core/secure/client-seal.ts).
	 */
	turn(): void {
		const { client, probes } = this;
		const { calls, nowMs, used } = client.attempts;
		let silent = 0;
		let isCalling = false;
		for (let at = 0; at < used; at++) {
			if (!calls[at].isUnderWay()) continue;
			silent |= calls[at].silent;
			isCalling = true;
		}
		const { stranger } = client.leader;
		const lacksLeader = isCalling && stranger !== 0 && client.members.placeOf(stranger) === NO_ENDPOINT;
		const isMissing = silent !== 0 || lacksLeader;
		if (nowMs >= (isMissing ? this.readyMs : this.routineMs)) this.beginRound(isMissing, silent);
		this.dueMs = isMissing ? this.readyMs : this.routineMs;
		for (let at = 0; at < probes.length; at++) {
			const probe = probes[at];
			if (probe.tries > 0 && nowMs >= probe.dueMs) this.send(probe);
			if (probe.tries > 0) this.dueMs = Math.min(this.dueMs, probe.dueMs);
		}
	}

	/** @param silent one bit for each member index: the members that the client's calls are asking in vain */
	private beginRound(isMissing: boolean, silent: number): void {
		const { attempts, members } = this.client;
		const leader = members.placeOf(this.leader);
		const isRoutine = !isMissing && this.silentRounds === 0;
		if (attempts.nowMs >= this.readyMs + PAUSE_MS_MAX || isRoutine) this.pauseMs = PAUSE_MS_MIN;
		this.readyMs = attempts.nowMs + (isRoutine ? 0 : this.pauseMs);
		this.routineMs = attempts.nowMs + this.periodMs;
		if (!isRoutine) this.pauseMs = Math.min(2 * this.pauseMs, PAUSE_MS_MAX);
		// If the leader does not answer with its id again, the next round asks all members.
		this.leader = 0;
		if (isRoutine && leader !== NO_ENDPOINT) return this.ask(leader);
		for (let at = 0; at < members.count; at++) if ((silent & (1 << at)) === 0) this.ask(at);
		if (this.silentRounds++ === 0) return;
		this.tryExchanged();
		this.driver.lost?.();
	}

	/** The members may have exchanged their addresses, and each ignores what is sent to another id. */
	private tryExchanged(): void {
		const { addresses, count, ids, ports } = this.client.members;
		if (count < 2) return;
		const shift = 1 + (this.silentRounds % (count - 1));
		for (let at = 0; at < count; at++) this.rumour(ids[(at + shift) % count], addresses[at], ports[at]);
	}

	private knows(id: number, address: number, port: number): boolean {
		const { members } = this.client;
		const at = members.placeOf(id);
		return at !== NO_ENDPOINT && members.addresses[at] === address && members.ports[at] === port;
	}

	private ask(memberIndex: number, tries = ROUND_TRIES): void {
		const { addresses, ids, ports } = this.client.members;
		this.plan(ids[memberIndex], addresses[memberIndex], ports[memberIndex], tries, 0);
	}

	/** @returns false if there is no room, or if the same question was planned a moment ago */
	private plan(id: number, address: number, port: number, tries: number, delayMs: number): boolean {
		const { client, probes } = this;
		const { nowMs } = client.attempts;
		// Take the oldest record, so that the answers of a slow link still find theirs.
		let oldest: Probe | null = null;
		for (let at = 0; at < probes.length; at++) {
			const probe = probes[at];
			const isBusy = probe.tries > 0 || nowMs < probe.dueMs;
			if (isBusy && probe.id === id && probe.address === address && probe.port === port) return false;
			if (!isBusy && (oldest === null || probe.dueMs < oldest.dueMs)) oldest = probe;
		}
		if (oldest === null) return false;
		oldest.id = id;
		oldest.address = address;
		oldest.port = port;
		oldest.request = client.attempts.nextRequest();
		oldest.tries = tries;
		oldest.dueMs = nowMs + delayMs;
		return true;
	}

	private send(probe: Probe): void {
		const { attempts, datagrams } = this.client;
		probe.tries--;
		probe.dueMs = attempts.nowMs + attempts.jitter.around(RETRY_MS_MIN);
		const length = datagrams.writeAboutNode(probe.request, probe.id, OPERATION_PEERS, PEERS_ADDRESSES);
		this.driver.sendTo(probe.address, probe.port, length);
	}

	/** Notes that a member answers at its known address, which refutes all rumours about it. */
	private heard(id: number): void {
		const { client, probes } = this;
		this.silentRounds = 0;
		for (let at = 0; at < probes.length; at++) {
			const probe = probes[at];
			if (probe.id !== id || probe.request < 0 || this.knows(id, probe.address, probe.port)) continue;
			probe.tries = 0;
			probe.request = -1;
			// The next list repeats the rumour. Following it at once would bring another list, and so on without end.
			probe.dueMs = client.attempts.nowMs + PAUSE_MS_MAX;
		}
	}

	/** Takes a proven address. Calls that have asked at the old one need not wait for their timers. */
	private adopt({ address, id, port }: Probe): void {
		const { attempts, members } = this.client;
		this.driver.found(id, address, port);
		const memberIndex = members.placeOf(id);
		for (let at = 0; at < attempts.used && memberIndex !== NO_ENDPOINT; at++) {
			const call = attempts.calls[at];
			attempts.paths.heard(call, memberIndex);
			if (call.phase === WAITING && call.target === memberIndex) call.phase = DUE;
		}
	}

	/** Reads the list of addresses in the last response. A member with an older build sends other bytes, or none. */
	private readList(bytes: Uint8Array): void {
		const { fields, row } = this;
		const { frame, response } = this.client.datagrams;
		const end = response.offset + response.length;
		let at = readIntegers(bytes, response.offset, end, row, 0, 2);
		if (at < 0 || fields[0] !== 0) return;
		if (fields[1] !== 0) this.leader = fields[1];
		while (at >= 0 && at < end) {
			at = readIntegers(bytes, at, end, row, 0, ADDRESS_COLUMNS);
			if (at >= 0) this.report(frame.sender, fields[0], fields[1], fields[2]);
		}
	}
}
