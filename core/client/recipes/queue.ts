/**
 * A queue of values. Each is taken by one program, the oldest first.
 *
 * What it guarantees: a value that was pushed before another push began is taken first, and no value is taken twice. What
 * it does not: a value is gone once it is taken, also if the program dies before it has used it. After OUTCOME_UNKNOWN, a
 * push may have happened, and a take may have removed a value.
 *
 * It shares its keys with the queue of `balsa/recipes`. It passes over the items that a board holds, and over those with a
 * time to live, whose age it cannot tell.
 */
import { EQUAL, LESS, TARGET_MOD_REVISION } from "../../program";
import { DONE, KEY_NOT_FOUND, KEY_TOO_LARGE, OUTCOME_UNKNOWN } from "../../reasons";
import { PAGE_PAIR, PageReader } from "../../wire/page";
import { CLAIM, isItem, NOTE, noteOf } from "../keys";
import { transact } from "../store-calls";
import { TransactionBuilder } from "../transaction-builder";
import { ask, change, checkDriver, type Driver, insist, mayPass, RecipeFailure, type Verb } from "./driver";
import { bytesOf, keyOf, nextKey, SORTABLE_BYTES, sortable } from "./names";
import { Wait, type WaitOptions } from "./wait";

/** If the watch reports no change for this long, the program reads the queue again. */
const CHECK_MS = 30_000;
/** Bytes of a transaction besides its five keys. */
const PROGRAM_BYTES = 96;

export class Queue {
	private readonly driver: Driver;
	private readonly name: Uint8Array;
	/** The start of the range that has the queue's keys. */
	private readonly from: Uint8Array;
	/** The end of that range, exclusive. */
	private readonly to: Uint8Array;
	private readonly builder: TransactionBuilder;

	/** @param name the keys of the queue begin with it and a slash */
	constructor(driver: Driver, name: string | Uint8Array) {
		checkDriver(driver);
		this.driver = driver;
		this.name = bytesOf(name);
		this.from = keyOf(name, "/");
		this.to = keyOf(name, "0");
		this.builder = new TransactionBuilder(5 * (this.from.length + SORTABLE_BYTES) + PROGRAM_BYTES);
	}

	/** Adds a value at the end. */
	async push(value: string | Uint8Array): Promise<void> {
		const { driver, from } = this;
		const bytes = bytesOf(value, "value");
		for (;;) {
			// The key ends with the store's revision before the push, so it sorts after the keys of all earlier values:
			//
			//   jobs/00000000002a   its push read revision 42
			//   jobs/00000000002f   its push read revision 47
			const { revision } = await ask(driver, (client, call) => client.get(call, from, 0, from.length), KEY_NOT_FOUND);
			const key = keyOf(this.name, `/${sortable(revision)}`);
			const isPushed = await change(driver, (client, call) =>
				client.compareAndPut(call, 0, key, 0, key.length, bytes, 0, bytes.length),
			);
			// After a conflict, another push was faster, and the revision is a later one.
			if (isPushed) return;
		}
	}

	/**
	 * Takes the oldest value, and waits for one if there is none.
	 * @returns undefined if the wait ended first
	 */
	async take(options: WaitOptions = {}): Promise<Uint8Array | undefined> {
		const { driver, to } = this;
		const wait = new Wait(driver, options);
		const reader = new PageReader();
		let { from } = this;
		for (let firstRevision = 0; ; ) {
			const start = from;
			const { reason, revision, value } = await insist(
				driver,
				(client, call) => client.range(call, 1, start, 0, start.length, to, 0, to.length),
				DONE,
				wait,
			);
			if (reason !== DONE) return undefined;
			if (start === this.from) firstRevision = revision;
			from = this.from;
			reader.begin(0, value.length);
			if (reader.next(value) !== PAGE_PAIR) {
				if (wait.isOver) return undefined;
				await wait.forChange(from, to, firstRevision + 1, CHECK_MS);
				continue;
			}
			const key = value.slice(reader.keyOffset, reader.keyOffset + reader.keyLength);
			// Another queue, or a setting, may have keys with the same prefix.
			const keys = isItem(key, from) ? await this.keysOf(key, wait) : [];
			if (keys.length === 0) {
				from = nextKey(key);
				continue;
			}
			const isTaken = await this.remove(keys, reader.modRevision, revision, wait);
			if (isTaken === undefined) return undefined;
			if (isTaken) return value.slice(reader.valueOffset, reader.valueOffset + reader.valueLength);
		}
	}

	/** @returns the key of an item, and that of its note if it has one; none if this queue must leave the item alone */
	private async keysOf(key: Uint8Array, wait: Wait): Promise<Uint8Array[]> {
		const [from, note] = [keyOf(key, CLAIM), keyOf(key, NOTE)];
		const to = nextKey(note);
		const verb: Verb = (client, call) => client.range(call, 1, from, 0, from.length, to, 0, to.length);
		const { reason, value } = await insist(this.driver, verb, KEY_TOO_LARGE, wait);
		if (mayPass(reason)) return [];
		const reader = new PageReader();
		reader.begin(0, value.length);
		if (reader.next(value) !== PAGE_PAIR) return [key];
		const { clock, takes } = noteOf(value.subarray(reader.valueOffset, reader.valueOffset + reader.valueLength));
		return takes > 0 && clock === "" ? [key, note] : [];
	}

	/**
	 * @param revision at which the item was read. No board may have claimed it since
	 * @returns false if another program has taken the value; undefined if the wait ended first
	 */
	private async remove(
		keys: Uint8Array[],
		modRevision: number,
		revision: number,
		wait: Wait,
	): Promise<boolean | undefined> {
		const { builder, driver } = this;
		const [key] = keys;
		const end = nextKey(keyOf(key, NOTE));
		const verb: Verb = (client, call) => {
			builder.begin();
			builder.compare(TARGET_MOD_REVISION, EQUAL, modRevision, key, 0, key.length);
			builder.compare(TARGET_MOD_REVISION, LESS, revision + 1, key, 0, key.length, end, 0, end.length);
			for (const one of keys) builder.delete(one, 0, one.length);
			return transact(client, call, builder);
		};
		try {
			return await change(driver, verb, wait);
		} catch (error) {
			if (error instanceof RecipeFailure && error.reason !== OUTCOME_UNKNOWN && mayPass(error.reason)) return undefined;
			throw error;
		}
	}
}
