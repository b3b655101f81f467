/**
 * A local copy of one key, such as a setting. A watch keeps the copy fresh, so reading it needs no request to the cluster.
 *
 *   const colour = await CachedValue.open(driver, "colour", (value) => paint(value));
 *
 * What it guarantees: after the last change, the value is soon the present one, and it never goes back to an older one.
 * What it does not: the value may be old by `ageMs`, and values that were soon replaced may be left out. A program that
 * must have the present value reads the key from the cluster.
 */
import { KEY_NOT_FOUND } from "../../reasons.ts";
import { ask, type CallAnswer, checkDriver, type Driver, insist, RecipeFailure } from "./driver.ts";
import { bytesOf } from "./names.ts";
import { Wait } from "./wait.ts";

/** If the watch reports no change for this long, the key is read again, so that `ageMs` stays small. */
const CONFIRM_MS = 10_000;

export class CachedValue {
	/** Undefined if there is no such key. */
	value: Uint8Array | undefined;
	/** The revision of the last change, 0 if there is no such key. */
	modRevision = 0;
	private readonly driver: Driver;
	private readonly key: Uint8Array;
	private readonly onChange: (value: Uint8Array | undefined) => void;
	/** The store's revision at the last read. */
	private revision = 0;
	/** When the last read was sent. The value includes every write that had ended by then. */
	private readMs = 0;
	private isOpen = true;
	private stop: () => void = () => undefined;

	private constructor(driver: Driver, key: Uint8Array, onChange: (value: Uint8Array | undefined) => void) {
		this.driver = driver;
		this.key = key;
		this.onChange = onChange;
	}

	/**
	 * Reads the value, and keeps it fresh until `close`.
	 * @param onChange gets the first value and each later one, undefined when the key is deleted. What it throws, or its
	 * promise rejects with, goes to `driver.report`
	 * @throws RecipeFailure if the first read fails
	 */
	static async open(
		driver: Driver,
		key: string | Uint8Array,
		onChange: (value: Uint8Array | undefined) => void = () => undefined,
	): Promise<CachedValue> {
		checkDriver(driver);
		if (typeof onChange !== "function") throw new TypeError("onChange must be a function");
		const cached = new CachedValue(driver, bytesOf(key, "key"), onChange);
		const name = cached.key;
		cached.take(await ask(driver, (client, call) => client.get(call, name, 0, name.length), KEY_NOT_FOUND));
		cached.notify();
		cached.keep().catch((error) => {
			// Nothing refreshes the value from here on. The rejection of a closed driver is expected, so it is not reported.
			cached.close();
			if (error instanceof RecipeFailure) driver.report?.(error);
		});
		return cached;
	}

	/** @returns the milliseconds since the value was last known to be the present one */
	ageMs(): number {
		return this.driver.nowMs() - this.readMs;
	}

	/** Stops keeping the value fresh. */
	close(): void {
		this.isOpen = false;
		this.stop();
	}

	private async keep(): Promise<void> {
		const { driver, key } = this;
		const stop = new Promise<void>((resolve) => {
			this.stop = resolve;
		});
		const wait = new Wait(driver, { stop });
		while (this.isOpen) {
			await wait.forChange(key, this.revision + 1, CONFIRM_MS);
			const answer = await insist(driver, (client, call) => client.get(call, key, 0, key.length), KEY_NOT_FOUND, {
				leftMs: () => (this.isOpen ? Infinity : 0),
			});
			if (!this.isOpen) return;
			const { modRevision } = this;
			this.take(answer);
			if (this.modRevision !== modRevision) this.notify();
		}
	}

	private notify(): void {
		const report = (error: unknown) => this.driver.report?.(error);
		try {
			const result: unknown = this.onChange(this.value);
			if (result instanceof Promise) result.catch(report);
		} catch (error) {
			report(error);
		}
	}

	private take({ modRevision, reason, revision, sentMs, value }: CallAnswer): void {
		const isThere = reason !== KEY_NOT_FOUND;
		this.value = isThere ? value : undefined;
		this.modRevision = isThere ? modRevision : 0;
		this.revision = revision;
		this.readMs = sentMs;
	}
}
