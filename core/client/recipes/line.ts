/**
 * A line of programs that want the same thing, one after the other. Each has a key under the name of the thing, attached
 * to a lease of its own:
 *
 *   printer/w00000000002a   created at revision 7    has it, and 7 is its token
 *   printer/w000000000031   created at revision 9    waits for the key above to go
 *   printer/w000000000033   created at revision 12   waits for the key above to go
 *
 * The key with the lowest create revision has the thing. Each of the others watches only its predecessor, so one change
 * wakes one program. etcd's package `concurrency` does the same.
 */
import { U32_MAX } from "../../command";
import { BAD_REQUEST, DONE, LEASE_NOT_FOUND } from "../../reasons";
import { PAGE_PAIR, PageReader } from "../../wire/page";
import { isWhole } from "../limits";
import { type CallAnswer, checkDriver, type Driver, insist, RecipeFailure, type Verb } from "./driver";
import { KeptLease } from "./kept-lease";
import { bytesOf, endsSortable, keyOf, nextKey, SORTABLE_BYTES, sortable } from "./names";
import { Wait, type WaitOptions } from "./wait";

/** Kinds of places. A sharing one waits only for excluding ones. */
export const EXCLUDING = "w";
export const SHARING = "r";
const EXCLUDING_CODE = 0x77;
const SHARING_CODE = 0x72;
/** Bytes of a key after the name and the slash: the kind and the id of its lease. */
const OWN_BYTES = 1 + SORTABLE_BYTES;
/** The same with the slash. */
export const PLACE_BYTES = 1 + OWN_BYTES;
const SECONDS = 10;

export interface LineOptions extends WaitOptions {
	/**
	 * How long others wait after this program has died, in seconds, by default 10. It is also how long this program may
	 * be unable to reach the cluster before it has lost what it had.
	 */
	readonly seconds?: number;
	/** With false, the call throws if the cluster grants no lease: because it does not serve, or has none left. */
	readonly keepTrying?: boolean;
}

/** The place at the front of a line: a lock that is held, or an election that is won. */
export class Ownership {
	/** The key that exists as long as this ownership. */
	readonly key: Uint8Array;
	/**
	 * The fencing token: the create revision of `key`. Every later owner has a larger one. Whatever the owner changes must
	 * check it, because an owner that was paused does not know that it has lost the ownership:
	 *
	 * - a transaction compares the create revision of `key` with the token;
	 * - a device or service refuses a token that is lower than one it has seen.
	 */
	readonly token: number;
	private readonly lease: KeptLease;

	constructor(key: Uint8Array, token: number, lease: KeptLease) {
		this.key = key;
		this.token = token;
		this.lease = lease;
		// Somebody may delete the key, and then the next one has the thing. A driver that is closed rejects calls.
		lease.endWith(key, token).catch(() => undefined);
	}

	/** True while this program may rely on the ownership, by its own clock. It may be paused right after the question. */
	isHeld(): boolean {
		return this.lease.isAlive();
	}

	/** Resolves when the ownership was released, or when this program can no longer rely on it, or its key is gone. */
	get ended(): Promise<void> {
		return this.lease.ended;
	}

	/** Lets the next one have it. If the cluster does not answer, the next one waits until the lease has ended. */
	async release(): Promise<void> {
		await this.lease.end();
	}
}

/** A key in a line. */
export interface Place {
	readonly key: Uint8Array;
	readonly token: number;
	readonly value: Uint8Array;
	/** The revision at which the key was seen. */
	readonly revision: number;
}

export class Line {
	private readonly driver: Driver;
	private readonly name: string | Uint8Array;
	/** The keys of the line are those from `from` to `to` exclusive, and with `keyBytes` bytes. */
	private readonly from: Uint8Array;
	private readonly to: Uint8Array;
	private readonly keyBytes: number;

	constructor(driver: Driver, name: string | Uint8Array) {
		checkDriver(driver);
		this.driver = driver;
		this.name = name;
		this.from = keyOf(name, "/");
		this.to = keyOf(name, "0");
		this.keyBytes = this.from.length + OWN_BYTES;
	}

	/**
	 * Waits for the front of the line.
	 * @returns undefined if the wait ended first
	 * @throws RecipeFailure for a refusal that cannot pass
	 */
	async stand(kind: string, value: Uint8Array, options: LineOptions): Promise<Ownership | undefined> {
		const wait = new Wait(this.driver, options);
		const { keepTrying = true, seconds = SECONDS } = options;
		if (seconds === 0 || !isWhole(seconds, U32_MAX))
			throw new RecipeFailure(BAD_REQUEST, `seconds must be a whole number from 1 to ${U32_MAX}`);
		for (;;) {
			const lease = await KeptLease.begin(this.driver, seconds, keepTrying ? wait : undefined);
			if (lease === undefined) return undefined;
			let owned: Ownership | undefined;
			try {
				owned = await this.standWith(lease, kind, value, wait, seconds * 1000);
			} finally {
				if (owned === undefined) await lease.end();
			}
			if (owned !== undefined || wait.isOver) return owned;
			// The lease ended while this program waited. It begins again at the end of the line.
		}
	}

	private async standWith(
		lease: KeptLease,
		kind: string,
		value: Uint8Array,
		wait: Wait,
		checkMs: number,
	): Promise<Ownership | undefined> {
		const { driver } = this;
		const key = keyOf(this.name, `/${kind}${sortable(lease.id)}`);
		const patience = {
			leftMs: () => Math.min(lease.leftMs(), wait.leftMs()),
			hear: (reason: number) => wait.hear(reason),
		};
		const repeat = (verb: Verb) => insist(driver, verb, LEASE_NOT_FOUND, patience);
		// If the outcome is unknown, the same put again keeps the create revision.
		const { createRevision: token } = await repeat((client, call) =>
			client.put(call, key, 0, key.length, value, 0, value.length, lease.id),
		);
		while (token > 0 && lease.isAlive()) {
			const places = await this.places(repeat);
			if (!places.some((place) => place.token === token)) return undefined;
			const ahead = places.filter((place) => place.token < token && (kind === EXCLUDING || excludes(place, key)));
			if (ahead.length === 0) return new Ownership(key, token, lease);
			const last = ahead.reduce((latest, place) => (place.token > latest.token ? place : latest));
			if (wait.isOver) return undefined;
			await wait.forChange(last.key, bytesOf(""), last.revision + 1, checkMs);
		}
		return undefined;
	}

	/**
	 * Reads the whole line. Its pages may be of different revisions: a later key never stands before an earlier one, and
	 * the watch of a key begins at the revision of its page.
	 * @param read makes a call
	 * @returns nothing if a read fails: a part of the line would show the wrong front
	 */
	async places(read: (verb: Verb) => Promise<CallAnswer>): Promise<Place[]> {
		const { keyBytes, to } = this;
		const found: Place[] = [];
		const reader = new PageReader();
		let { from } = this;
		for (;;) {
			const start = from;
			const page = await read((client, call) => client.range(call, 0, start, 0, start.length, to, 0, to.length));
			const { revision, value } = page;
			if (page.reason !== DONE) return [];
			reader.begin(0, value.length);
			while (reader.next(value) === PAGE_PAIR) {
				const key = value.slice(reader.keyOffset, reader.keyOffset + reader.keyLength);
				from = nextKey(key);
				// Other keys may have a name below this one: "printer/tray" has a line of its own, or is a setting.
				if (key.length !== keyBytes || !isPlace(key)) continue;
				const content = value.slice(reader.valueOffset, reader.valueOffset + reader.valueLength);
				found.push({ key, token: reader.createRevision, value: content, revision });
			}
			if (!page.more || start === from) return found;
		}
	}
}

/** @param key of the length that the places of its line have */
export function isPlace(key: Uint8Array): boolean {
	const kind = key[key.length - OWN_BYTES];
	return (kind === EXCLUDING_CODE || kind === SHARING_CODE) && endsSortable(key);
}

/** @param key of the same line */
function excludes(place: Place, key: Uint8Array): boolean {
	return place.key[key.length - OWN_BYTES] === EXCLUDING_CODE;
}
