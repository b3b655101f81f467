/**
 * The wait queue behind locks and elections, called a "line" here to distinguish it from the recipe `Queue`. Each waiter
 * (the type `Place`) has a key under the name of the lock, attached to a lease of its own:
 *
 *   printer/w00000000002a   created at revision 7    holds the lock, and 7 is its token
 *   printer/w000000000031   created at revision 9    waits for the key above to go
 *   printer/w000000000033   created at revision 12   waits for the key above to go
 *
 * The waiter with the lowest create revision holds the lock. Each other waiter watches only its predecessor, so one change
 * wakes one program. etcd's package `concurrency` does the same, and the keys of etcd's clients count too.
 */
import { U32_MAX } from "../../command.ts";
import { BAD_REQUEST, DONE, FORBIDDEN, LEASE_NOT_FOUND } from "../../reasons.ts";
import { PAGE_PAIR, PageReader } from "../../wire/page.ts";
import { EXCLUDING, isInQueueOf, isSharing, possibleLease, spellingOf, waiterKey } from "../keys.ts";
import { timeToLive } from "../leases.ts";
import { isWhole } from "../limits.ts";
import { type CallAnswer, checkDriver, type Driver, insist, RecipeFailure, type Verb } from "./driver.ts";
import { KeptLease } from "./kept-lease.ts";
import { bytesOf, keyOf, nextKey } from "./names.ts";
import { Wait, type WaitOptions } from "./wait.ts";

const SECONDS = 10;
/** How long a wait that was stopped still takes to leave the queue. After that, it goes on trying in the background. */
export const LEAVE_MS = 2000;

export interface LineOptions extends WaitOptions {
	/**
	 * How long others wait after this program has died, in seconds, by default 10. It is also how long this program may
	 * be unable to reach the cluster before it loses the lock.
	 */
	readonly seconds?: number;
	/** With false, the call throws if the cluster grants no lease, because it is unavailable or has none left. */
	readonly keepTrying?: boolean;
	/**
	 * Extra seconds for which others wait after this program has lost the lock in an outage, so that it can end its work.
	 * @internal
	 */
	readonly followSeconds?: number;
}

/** A lock that is held, or an election that is won. */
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
		// If somebody deletes the key, the next waiter gets the lock. The promise rejects when the driver is closed.
		lease.endWith(key, token).catch(() => undefined);
	}

	/** Returns true while the lease is alive by this program's clock. The program may be paused right after the call. */
	isHeld(): boolean {
		return this.lease.isAlive();
	}

	/**
	 * For how long no lease's end can give the lock to another program, in milliseconds. It includes `followSeconds`.
	 * @internal
	 */
	keptMs(): number {
		return this.lease.keptMs();
	}

	/** Resolves when the ownership was released, or when this program can no longer rely on it, or its key is gone. */
	get ended(): Promise<void> {
		return this.lease.ended;
	}

	/** Passes the lock to the next waiter. If the cluster does not answer, that waiter must wait until the lease expires. */
	async release(): Promise<void> {
		await this.lease.end();
	}
}

/** The holder of a lock or election, or a waiter for it. */
export interface Place {
	readonly key: Uint8Array;
	readonly token: number;
	readonly value: Uint8Array;
	/** The revision at which the key was seen. */
	readonly revision: number;
}

export class Line {
	private readonly driver: Driver;
	private readonly name: Uint8Array;
	/** The start of the range that has the waiters' keys. */
	private readonly from: Uint8Array;
	/** The end of that range, exclusive. */
	private readonly to: Uint8Array;

	constructor(driver: Driver, name: string | Uint8Array) {
		checkDriver(driver);
		this.driver = driver;
		this.name = bytesOf(name);
		this.from = keyOf(name, "/");
		this.to = keyOf(name, "0");
	}

	/**
	 * Joins the queue, and waits until this program holds the lock.
	 * @returns undefined if the wait ended first
	 * @throws RecipeFailure for a permanent refusal
	 */
	async acquire(kind: string, value: Uint8Array, options: LineOptions): Promise<Ownership | undefined> {
		const wait = new Wait(this.driver, options);
		return new Promise((resolve, reject) => {
			let isAwaited = true;
			const giveUp = () => {
				isAwaited = false;
				resolve(undefined);
			};
			// In an outage, the calls that are under way would take many seconds.
			wait.onStop = () => void this.driver.sleep(LEAVE_MS).then(giveUp, giveUp);
			// A job of its own, so that its calls do not add to the caller's frames on a board's small stack.
			Promise.resolve()
				.then(() => this.stand(kind, value, wait, options))
				.then((owned) => (isAwaited ? resolve(owned) : owned?.release()))
				.catch(reject);
		});
	}

	private async stand(
		kind: string,
		value: Uint8Array,
		wait: Wait,
		options: LineOptions,
	): Promise<Ownership | undefined> {
		const { followSeconds, keepTrying = true, seconds = SECONDS } = options;
		if (seconds === 0 || !isWhole(seconds, U32_MAX))
			throw new RecipeFailure(BAD_REQUEST, `seconds must be a whole number from 1 to ${U32_MAX}`);
		for (;;) {
			const lease = await KeptLease.begin(this.driver, seconds, keepTrying ? wait : undefined, followSeconds);
			if (lease === undefined) return undefined;
			let owned: Ownership | undefined;
			try {
				owned = await this.acquireWith(lease, kind, value, wait, seconds * 1000);
			} finally {
				if (owned === undefined) await lease.end();
			}
			if (owned !== undefined || wait.isOver) return owned;
			// The lease ended while this program waited. It joins the queue again, at the end.
		}
	}

	private async acquireWith(
		lease: KeptLease,
		kind: string,
		value: Uint8Array,
		wait: Wait,
		checkMs: number,
	): Promise<Ownership | undefined> {
		const { driver, name } = this;
		const key = waiterKey(name, kind, lease.id);
		const patience = {
			leftMs: () => Math.min(lease.leftMs(), wait.leftMs()),
			hear: (reason: number) => wait.hear(reason),
		};
		const repeat = (verb: Verb) => insist(driver, verb, LEASE_NOT_FOUND, patience);
		// If the outcome is unknown, the same put again keeps the create revision.
		const { createRevision: token } = await repeat((client, call) =>
			client.put(call, key, 0, key.length, value, 0, value.length, lease.id),
		);
		// A key that is older than its lease was somebody else's. Its create revision would overtake the holder.
		while (token > lease.revision && lease.isAlive()) {
			const waiters = await this.waiters(repeat);
			// Walk from the end of the queue to this program's key, and on to the nearest one that it must wait for.
			let last = waiters.pop();
			while (last && last.token !== token) last = waiters.pop();
			if (!last) return undefined;
			do last = waiters.pop();
			while (last && kind !== EXCLUDING && isInQueueOf(name, last.key) && isSharing(last.key));
			if (!last) return lease.isAlive() ? new Ownership(key, token, lease) : undefined;
			if (wait.isOver) return undefined;
			await wait.forChange(last.key, last.revision + 1, checkMs);
		}
		return undefined;
	}

	/**
	 * Reads the holder and all waiters. The pages may be of different revisions. That is safe, because a new waiter never
	 * gets ahead of an existing one, and because the watch of a key begins at the revision of its page.
	 * @param read makes a call
	 * @returns them in the order of their tokens; none if a read fails, because a part could show the wrong holder
	 */
	async waiters(read: (verb: Verb) => Promise<CallAnswer>): Promise<Place[]> {
		const { name, to } = this;
		const found: Place[] = [];
		const reader = new PageReader();
		let { from } = this;
		for (;;) {
			const start = from;
			const page = await read((client, call) => client.range(call, 0, start, 0, start.length, to, 0, to.length));
			const { value } = page;
			if (page.reason !== DONE) return [];
			reader.begin(0, value.length);
			while (reader.next(value) === PAGE_PAIR) {
				const key = value.slice(reader.keyOffset, reader.keyOffset + reader.keyLength);
				from = nextKey(key);
				// Other keys may have the same prefix: "printer/tray" can be another lock, or a setting.
				const id = isInQueueOf(name, key) ? possibleLease(key, reader) : 0;
				if (!id && etcdNameOf(key, reader.lease)?.length !== name.length) continue;
				if (id && id !== reader.lease && !(await mayExist(id, read))) continue;
				const content = value.slice(reader.valueOffset, reader.valueOffset + reader.valueLength);
				found.push({ key, token: reader.createRevision, value: content, revision: page.revision });
			}
			if (!page.more || start === from) return found.sort((one, other) => one.token - other.token);
		}
	}
}

/**
 * etcd's package `concurrency` ends a key with the id of its lease in hexadecimal digits, and npm's `etcd3` in decimal ones.
 * @param lease the id of the lease to which the key is attached, 0 for none
 * @returns the name of the lock or election, if the key is that of such a client
 */
export function etcdNameOf(key: Uint8Array, lease: number): Uint8Array | undefined {
	const text = lease === 0 ? "" : spellingOf(key);
	const isWaiter = text.endsWith(`/${lease}`) || text.endsWith(`/${lease.toString(16)}`);
	return isWaiter ? key.subarray(0, text.lastIndexOf("/")) : undefined;
}

/** @returns false if a lease has ended, or has never existed */
async function mayExist(lease: number, read: (verb: Verb) => Promise<CallAnswer>): Promise<boolean> {
	try {
		return (
			(await read((client, call) => timeToLive(client, call, lease, bytesOf("~"), 0, 1))).reason !== LEASE_NOT_FOUND
		);
	} catch (error) {
		if (!(error instanceof RecipeFailure && [FORBIDDEN, LEASE_NOT_FOUND].includes(error.reason))) throw error;
		return error.reason === FORBIDDEN;
	}
}
