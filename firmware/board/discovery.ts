/**
 * Multicast DNS (RFC 6762, RFC 6763), between the node's turns. Node 2 is the service `2-CLUSTER._balsa._udp.local` on the host
 * `balsa-MAC.local`. Both names are unique by construction, so the board does not probe for them.
 *
 * The boards that serve a page also share a name. Each answers with its own address, which caches keep only for seconds.
 *
 * A node without a leader asks for the others. Anyone can forge a response, so it is only a rumour: the node asks at that
 * address, and believes the member's own answer (docs/internals/design.md#addresses).
 */
import { NOBODY } from "../../core/configuration.ts";
import { endpointOf } from "../../core/replica/effects/addresses.ts";
import type { Member } from "../../core/replica/member.ts";
import {
	multicastAddress,
	multicastPort,
	multicastReceive,
	multicastSend,
	random32,
} from "../../platform/moddable/natives";
import {
	CLASS_INTERNET,
	DnsReader,
	encodeName,
	HEADER_BYTES,
	labels,
	shorts,
	TYPE_A,
	TYPE_ANY,
	TYPE_NSEC,
	TYPE_PTR,
	TYPE_SRV,
	TYPE_TXT,
} from "./dns.ts";
import { formatCluster, parseAddress } from "./identity.ts";
import type { Settings } from "./settings.ts";
import { bytesOf } from "./text.ts";

const SERVICE = "_balsa._udp.local";
/** 224.0.0.251 */
const GROUP = 0xe00000fb;
const PORT = 5353;
export const FLAG_RESPONSE = 0x8000;
const FLAG_AUTHORITY = 0x0400;
const CACHE_FLUSH = 0x8000;
/** How long a record is valid: for a cache (§10), and for a program that asks once (§6.7). */
const CACHED_SECONDS = 120;
const ONE_SHOT_SECONDS = 10;
/** The least time between two multicasts of a record (§6). */
const ANNOUNCE_MS = 1000;
/** Wi-Fi does not repeat a lost multicast, so a board announces a new address twice (§8.3). */
const ANNOUNCEMENTS = 2;
/** All boards answer a question for the service, so each waits 20 to 120 ms (§6). The board's step adds up to 20 ms. */
const SHARED_DELAY_MS_MIN = 20;
const SHARED_DELAY_MS_SPREAD = 80;
/** The types of the host in an NSEC record (§6.1): block 0, one byte, the bit of TYPE_A. */
const ONLY_A = "\x00\x01\x40";
/** A node asks when it has had no leader for this time, and then at twice the interval (§5.2), up to a bound. */
const SEARCH_MS_MIN = 5000;
const SEARCH_MS_MAX = 60_000;
/** These two bound what a flood costs: the time between two datagrams that the board reads, and the names in each. */
const READ_MS = 100;
const NAMES_MAX = 8;

interface Host {
	readonly mac: string;
	readonly address: string;
	readonly settings: Settings;
	/** A name that this board shares with others. */
	readonly alias?: string | undefined;
}

function send(address: number, port: number, message: string): void {
	const bytes = bytesOf(message);
	multicastSend(address, port, bytes, bytes.length);
}

function record(name: string, type: number, data: string, seconds: number, isCached: boolean): string {
	const kind = CLASS_INTERNET | (isCached && type !== TYPE_PTR ? CACHE_FLUSH : 0);
	return encodeName(name) + shorts(type, kind, 0, seconds, data.length) + data;
}

/** @returns an answer, and an additional record */
function addressRecords(name: string, address: number, seconds: number, isCached: boolean): string {
	const answer = record(name, TYPE_A, shorts(address >>> 16, address), seconds, isCached);
	return answer + record(name, TYPE_NSEC, encodeName(name) + ONLY_A, seconds, isCached);
}

/** @param question that of a program that asks once, which wants it back (§6.7); "" for a multicast */
function responseHead(id: number, question: string, answers: number): string {
	return shorts(id, FLAG_RESPONSE | FLAG_AUTHORITY, question === "" ? 0 : 1, answers, 0, 1) + question;
}

function instanceOf({ journal }: Member): string {
	return `${journal.id}-${formatCluster(journal)}.${SERVICE}`;
}

/** Asks all boards of the network for their records. */
export function askForMembers(): void {
	send(GROUP, PORT, shorts(0, 0, 1, 0, 0, 0) + encodeName(SERVICE) + shorts(TYPE_PTR, CLASS_INTERNET));
}

/** Reads the records of a response. @param found gets each member of this cluster that the response names */
export function readMembers(
	reader: DnsReader,
	records: number,
	cluster: string,
	found: (id: number, port: number) => void,
): void {
	for (let record = 0; record < Math.min(records, NAMES_MAX); record++) {
		const name = reader.name();
		const type = reader.short();
		// Class and time to live.
		reader.at += 6;
		const end = reader.short() + reader.at;
		// `parseInt` of the SDK 10.5.0 also reads a fraction.
		const id = Math.trunc(Number.parseInt(name, 10));
		if (type === TYPE_SRV && id > 0 && name === `${id}-${cluster}.${SERVICE}`) {
			// Priority and weight.
			reader.at += 4;
			const port = reader.short();
			if (port > 0) found(id, port);
		}
		reader.at = end;
	}
}

/** Follows the rumour in a response of another member. */
function readResponse(reader: DnsReader, records: number, member: Member): void {
	readMembers(reader, records, formatCluster(member.journal), (id, port) => {
		const slot = member.raft.configuration.slotOf(id);
		if (slot !== NOBODY) member.hello.rumour(slot, endpointOf(multicastAddress(), port));
	});
}

/**
 * Reads the known answers of a query (§7.1).
 * @returns true if the asker has the board's PTR record for half of its life or more
 */
function knowsInstance(reader: DnsReader, records: number, member: Member): boolean {
	for (let record = 0; record < Math.min(records, NAMES_MAX); record++) {
		const { 0: name, 1: type } = [reader.name(), reader.short(), reader.short()];
		const seconds = reader.short() * 0x10000 + reader.short();
		const end = reader.short() + reader.at;
		const isFresh = name === SERVICE && type === TYPE_PTR && 2 * seconds >= CACHED_SECONDS;
		if (isFresh && reader.name() === instanceOf(member)) return true;
		reader.at = end;
	}
	return false;
}

export class Discovery {
	private readonly host: Host;
	/** How often the board must still multicast its records: it has a new address, or somebody has asked. */
	private announcements = 0;
	/** The earliest times of the next announcement, read and search. */
	private announceMs = 0;
	private readMs = 0;
	private searchMs = SEARCH_MS_MIN;
	private searchIntervalMs = SEARCH_MS_MIN;
	/** The earliest time of the next multicast for the alias. */
	declare private aliasMs?: number;

	constructor(host: Host) {
		this.host = host;
	}

	/** Call it when the board has a new address. */
	announce(): void {
		this.announcements = ANNOUNCEMENTS;
	}

	/** Call it while the board has an address. It allocates only if it has something to read or to send. */
	step(member: Member, nowMs: number): void {
		const datagram = nowMs >= this.readMs ? multicastReceive() : undefined;
		if (datagram !== undefined) {
			this.readMs = nowMs + READ_MS;
			this.read(new DnsReader(new Uint8Array(datagram)), member, nowMs);
		}
		if (this.announcements > 0 && nowMs >= this.announceMs) {
			this.announcements--;
			this.announceMs = nowMs + ANNOUNCE_MS;
			send(GROUP, PORT, this.response(member, 0, ""));
		}
		if (member.raft.leader !== NOBODY) this.searchIntervalMs = SEARCH_MS_MIN;
		else if (nowMs < this.searchMs) return;
		else {
			this.searchIntervalMs = Math.min(2 * this.searchIntervalMs, SEARCH_MS_MAX);
			askForMembers();
		}
		this.searchMs = nowMs + this.searchIntervalMs;
	}

	private get hostName(): string {
		return `balsa-${this.host.mac}.local`;
	}

	private read(reader: DnsReader, member: Member, nowMs: number): void {
		const id = reader.short();
		const flags = reader.short();
		const questions = reader.short();
		const answers = reader.short();
		reader.at = HEADER_BYTES;
		if ((flags & FLAG_RESPONSE) !== 0) return readResponse(reader, questions === 0 ? answers : 0, member);
		const port = multicastPort();
		let asksForService = false;
		for (let question = 0; question < Math.min(questions, NAMES_MAX); question++) {
			const { 0: name, 1: type } = [reader.name(), reader.short(), reader.short()];
			// A witness has no values to show.
			if (reader.isWhole && name === this.host.alias && !member.raft.isWitness)
				return this.answerAlias(name, type, id, nowMs);
			if (!reader.isWhole || !this.has(name, type, member)) continue;
			if (port !== PORT)
				return send(
					multicastAddress(),
					port,
					this.response(member, id, encodeName(name) + shorts(type, CLASS_INTERNET)),
				);
			if (name !== SERVICE) return this.multicastAt(nowMs);
			asksForService = true;
		}
		if (asksForService && !(questions <= NAMES_MAX && knowsInstance(reader, answers, member)))
			this.multicastAt(nowMs + SHARED_DELAY_MS_MIN + (random32() % SHARED_DELAY_MS_SPREAD));
	}

	private answerAlias(name: string, type: number, id: number, nowMs: number): void {
		const port = multicastPort();
		const records = addressRecords(name, parseAddress(this.host.address), ONE_SHOT_SECONDS, port === PORT);
		if (port !== PORT)
			send(multicastAddress(), port, responseHead(id, encodeName(name) + shorts(type, CLASS_INTERNET), 1) + records);
		else if (nowMs >= (this.aliasMs ?? 0)) {
			this.aliasMs = nowMs + ANNOUNCE_MS;
			send(GROUP, PORT, responseHead(0, "", 1) + records);
		}
	}

	/** Plans a multicast, unless one is planned: more questions must not put it off. */
	private multicastAt(timeMs: number): void {
		if (this.announcements > 0) return;
		this.announcements = 1;
		this.announceMs = Math.max(this.announceMs, timeMs);
	}

	private has(name: string, type: number, member: Member): boolean {
		if (name === SERVICE) return type === TYPE_ANY || type === TYPE_PTR;
		// The NSEC record denies the other types. Without it, a resolver waits seconds for an address of IPv6.
		if (name === this.hostName) return true;
		return name === instanceOf(member) && (type === TYPE_ANY || type === TYPE_SRV || type === TYPE_TXT);
	}

	/** @param question as for `responseHead` */
	private response(member: Member, id: number, question: string): string {
		const isCached = question === "";
		const seconds = isCached ? CACHED_SECONDS : ONE_SHOT_SECONDS;
		const instance = instanceOf(member);
		const { hostName } = this;
		return [
			responseHead(id, question, 4),
			record(SERVICE, TYPE_PTR, encodeName(instance), seconds, isCached),
			record(instance, TYPE_SRV, shorts(0, 0, this.host.settings.port) + encodeName(hostName), seconds, isCached),
			record(instance, TYPE_TXT, labels(["txtvers=1"]), seconds, isCached),
			addressRecords(hostName, parseAddress(this.host.address), seconds, isCached),
		].join("");
	}
}
