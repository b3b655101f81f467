/**
 * The settings that a board keeps outside its journal: the Wi-Fi network, and the bond between the journal's identity
 * and this board. A copied flash image does not carry the bond with it.
 */
import type { Identity } from "../../core/journal/identity.ts";
import { DEFAULT_PORT, formatCluster, parseJoiner } from "./identity.ts";
import { byteLength } from "./text.ts";

/** Stores texts by key. A key without a text gives "". Keys have at most 15 characters (ESP-IDF, NVS). */
export interface TextStore {
	read(key: string): string;
	write(key: string, value: string): void;
}

/** Version 1 does not write this key. */
const VERSION = "version";
const SSID = "ssid";
const PASSWORD = "password";
/** Only while the board has two networks: both, in one value that a power cut cannot divide. */
const NETWORKS = "networks";
const LATEST = "latestNetwork";
const ADDRESS = "address";
const PORT = "port";
const MAC = "mac";
const IDENTITY = "identity";
const RECOVERY = "recovery";
const ADOPTION = "adoption";
const SYSLOG = "syslog";
const SPARE = "spare";

/** The purpose of the sealed notes that change the networks (networks.ts). */
export const WIFI_PURPOSE = "wifi";

// Results of `Settings.admit`: whether this board may run the node in its flash.

/** The journal's node is bound to this board, and may run. */
export const ADMITTED = 0;
/** The board has neither journal nor bond: it is new. */
export const NEW_BOARD = 1;
/** The bond names another board: the flash is a copy, and the node may run twice. */
export const CLONED = 2;
/** There is a bond and no journal: the node has forgotten its votes, and needs a later incarnation. */
export const JOURNAL_LOST = 3;
/** There is a journal and no bond: the flash may be a copy. */
export const NOT_BOUND = 4;
/** The bond names another node than the journal. */
export const OTHER_IDENTITY = 5;
/** `balsa adopt` has begun to format this board, and has not finished. */
export const PREPARING = 6;
/** `balsa adopt` has formatted this board, but perhaps not the others. */
export const PREPARED = 7;
/** The console has formatted this board, and its node waits for `key`. So it has promised nothing. */
export const NO_KEY = 8;

const NAMES: readonly string[] = Object.freeze([
	"ADMITTED",
	"NEW_BOARD",
	"CLONED",
	"JOURNAL_LOST",
	"NOT_BOUND",
	"OTHER_IDENTITY",
	"PREPARING",
	"PREPARED",
	"NO_KEY",
]);

export function admissionName(admission: number): string {
	return NAMES[admission] ?? "UNKNOWN_ADMISSION";
}

/** @returns true if a later version wrote the settings: then this build must not write to the store */
export function isLater(store: TextStore): boolean {
	const version = store.read(VERSION);
	return version !== "" && version !== "1";
}

/** @throws Error unless the lengths are those of IEEE 802.11 and WPA2 */
export function checkNetwork(ssid: string, password: string): void {
	if (ssid === "" || byteLength(ssid) > 32) throw new Error("an SSID has 1 to 32 bytes");
	const bytes = byteLength(password);
	if (bytes > 0 && (bytes < 8 || bytes > 63) && !/^[0-9a-fA-F]{64}$/.test(password))
		throw new Error("a password has 8 to 63 bytes, or 64 hexadecimal digits");
}

/** Every country allows the channels 1 to 11. */
function isMeetingChannel(text: string): boolean {
	return /^([1-9]|1[01])$/.test(text);
}

/** @returns the meeting channel of the spare path, 0 for "off" */
export function parseSpareChannel(text: string): number {
	if (text === "off") return 0;
	if (!isMeetingChannel(text)) throw new Error("give a channel from 1 to 11, the same on every board, or off");
	return Number(text);
}

/** A recovery by force whose first step is done (core/replica/recover.ts). */
export interface Recovery {
	/** The new cluster's only member. */
	readonly identity: Identity;
	readonly snapshotSectors: number;
}

export class Settings {
	private readonly store: TextStore;

	constructor(store: TextStore) {
		this.store = store;
	}

	get isKnown(): boolean {
		return !isLater(this.store);
	}

	/** Call it before the board acts on its settings, or writes to its journal. @throws Error if they are of a later version */
	checkVersion(): void {
		if (!this.isKnown)
			throw new Error(`UNKNOWN_VERSION: the settings are of version ${this.store.read(VERSION)}; flash a newer Balsa`);
	}

	private write(key: string, value: string): void {
		this.checkVersion();
		this.store.write(key, value);
	}

	get ssid(): string {
		return this.store.read(SSID);
	}

	get password(): string {
		return this.store.read(PASSWORD);
	}

	/** Replaces all networks. */
	setNetwork(ssid: string, password: string): void {
		this.write(SSID, ssid);
		this.write(PASSWORD, password);
		this.update(NETWORKS, "");
		this.update(LATEST, "");
	}

	/** The name and password of the first network, and then those of the second one if there is one (networks.ts). */
	get networks(): string[] {
		const { password, ssid } = this;
		const both = this.store.read(NETWORKS).split(" ").map(decodeURIComponent);
		// A stored list without the name or the password is out of date: they were set to replace all networks.
		return both.length === 4 && ssid && both.includes(ssid) && both.includes(password) ? both : [ssid, password];
	}

	/** The first network must be one that the board has. Then a power cut leaves the old list or the new one. */
	setNetworks(networks: readonly string[]): void {
		this.update(SSID, networks[0]);
		this.update(PASSWORD, networks[1]);
		this.update(NETWORKS, networks.length > 2 ? networks.map(encodeURIComponent).join(" ") : "");
	}

	/** Tells which of two passwords was given last (networks.ts). */
	get latestNetwork(): string {
		return this.store.read(LATEST);
	}

	setLatestNetwork(checksum: string): void {
		this.update(LATEST, checksum);
	}

	private update(key: string, value: string): void {
		if (this.store.read(key) !== value) this.write(key, value);
	}

	/** Address, mask, gateway and perhaps a name server, with spaces between them; "" if the router gives them. */
	get fixedAddress(): string {
		return this.store.read(ADDRESS);
	}

	setFixedAddress(text: string): void {
		this.write(ADDRESS, text);
	}

	/** UDP port of this node. */
	get port(): number {
		const port = Number(this.store.read(PORT));
		return Number.isInteger(port) && port >= 1 && port <= 65535 ? port : DEFAULT_PORT;
	}

	setPort(port: number): void {
		this.write(PORT, String(port));
	}

	/** ADDRESS[:PORT] of the syslog server, or "". */
	get syslog(): string {
		return this.store.read(SYSLOG);
	}

	setSyslog(server: string): void {
		this.write(SYSLOG, server);
	}

	/** The channel on which the boards meet without a router (spare-path.ts); 0 if the spare path is off. */
	get spareChannel(): number {
		const text = this.store.read(SPARE);
		return isMeetingChannel(text) ? Number(text) : 0;
	}

	setSpareChannel(channel: number): void {
		this.write(SPARE, channel === 0 ? "" : String(channel));
	}

	/** PREPARING or PREPARED until `balsa adopt` commits (adoption.ts), NO_KEY until `endWait`; else null. */
	get adoption(): number | null {
		const name = this.store.read(ADOPTION);
		return name === "" ? null : NAMES.indexOf(name);
	}

	setAdoption(adoption: number | null): void {
		this.write(ADOPTION, adoption === null ? "" : NAMES[adoption]);
	}

	/** Lets a node start that has waited for its key. */
	endWait(): void {
		if (this.adoption === NO_KEY) this.setAdoption(null);
	}

	/** Removes the bond of a node that never ran. Call it when the journal is blank again. */
	abandonAdoption(): void {
		if (this.adoption === null) return;
		for (const key of [IDENTITY, MAC, ADOPTION]) this.write(key, "");
	}

	/** The recovery that must be finished before a node runs, or null. */
	get recovery(): Recovery | null {
		const text = this.store.read(RECOVERY);
		if (text === "") return null;
		const [cluster, node, sectors] = text.split(" ");
		return { identity: parseJoiner(cluster, node), snapshotSectors: Number(sectors) };
	}

	/** Sets or clears the recovery in one write, which a power cut cannot divide. */
	setRecovery(recovery: Recovery | null): void {
		if (recovery === null) return this.write(RECOVERY, "");
		const { identity, snapshotSectors } = recovery;
		const node = `${identity.id}.${identity.incarnation}`;
		this.write(RECOVERY, `${formatCluster(identity)} ${node} ${snapshotSectors}`);
	}

	/**
	 * Binds the journal's identity to a board. Call it after the journal was formatted. A power cut between the two leaves
	 * NOT_BOUND, which a person can resolve, and never two boards with the same node.
	 */
	bind(identity: Identity, mac: string): void {
		this.write(IDENTITY, bondOf(identity));
		this.write(MAC, mac);
	}

	/**
	 * @param journal null when the partition is blank
	 * @param mac this board's MAC, twelve digits
	 * @returns ADMITTED, or the reason why the node must not start
	 */
	admit(journal: Identity | null, mac: string): number {
		const { adoption } = this;
		if (adoption !== null) return adoption;
		const bond = this.store.read(IDENTITY);
		const bound = this.store.read(MAC);
		if (journal === null) return bond === "" && bound === "" ? NEW_BOARD : JOURNAL_LOST;
		if (bond === "" || bound === "") return NOT_BOUND;
		if (bound !== mac) return CLONED;
		return bond === bondOf(journal) ? ADMITTED : OTHER_IDENTITY;
	}

	/** @returns the id of the node that is bound to this board; NaN if there is none */
	get boundId(): number {
		// `parseInt` of the SDK 10.5.0 takes the incarnation for a fraction.
		return Math.trunc(Number.parseInt(this.store.read(IDENTITY).split("/")[1], 10));
	}

	/** @returns true if the bond has this board, and an earlier incarnation of this node */
	isSuccessor(identity: Identity, mac: string): boolean {
		const isSameNode = this.store.read(IDENTITY).split(".")[0] === bondOf(identity).split(".")[0];
		return isSameNode && this.isLaterIncarnation(identity) && this.store.read(MAC) === mac;
	}

	/**
	 * Compares an identity with the bond. A member that lost its journal has forgotten its votes and acknowledgements, so
	 * it may only return in a later incarnation (pitfall 67).
	 * @returns true for a later incarnation of the bound node, and for any other node
	 */
	isLaterIncarnation(identity: Identity): boolean {
		const [node, incarnation] = this.store.read(IDENTITY).split(".");
		return bondOf(identity).split(".")[0] !== node || identity.incarnation > Number(incarnation);
	}
}

function bondOf(identity: Identity): string {
	return `${formatCluster(identity)}/${identity.id}.${identity.incarnation}`;
}
