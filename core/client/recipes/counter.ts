/**
 * A number that several programs can change without losing an update. It is stored as decimal digits, so `balsa get` shows it.
 *
 * What it guarantees: each `add` that resolves was counted once, and its result is what the number was right then. What it
 * does not: after OUTCOME_UNKNOWN, the change may have been counted or not.
 */
import { KEY_NOT_FOUND } from "../../reasons";
import { ask, change, checkDriver, type Driver } from "./driver";
import { bytesOf } from "./names";

export class Counter {
	private readonly driver: Driver;
	private readonly key: Uint8Array;

	constructor(driver: Driver, key: string | Uint8Array) {
		checkDriver(driver);
		this.driver = driver;
		this.key = bytesOf(key, "key");
	}

	/** @returns the number, 0 if there is no such key */
	async read(): Promise<number> {
		return (await this.find()).number;
	}

	/**
	 * Adds a whole number, which may be negative.
	 * @returns the sum
	 */
	async add(amount = 1): Promise<number> {
		if (!Number.isSafeInteger(amount)) throw new RangeError("amount must be a whole number");
		const { driver, key } = this;
		for (;;) {
			const { modRevision, number } = await this.find();
			const sum = number + amount;
			if (!Number.isSafeInteger(sum)) throw new RangeError(`the counter cannot become ${sum}`);
			const value = bytesOf(String(sum));
			const isCounted = await change(driver, (client, call) =>
				client.compareAndPut(call, modRevision, key, 0, key.length, value, 0, value.length),
			);
			// After a conflict, another program has made progress.
			if (isCounted) return sum;
		}
	}

	private async find(): Promise<{ modRevision: number; number: number }> {
		const { driver, key } = this;
		const { modRevision, reason, value } = await ask(
			driver,
			(client, call) => client.get(call, key, 0, key.length),
			KEY_NOT_FOUND,
		);
		const number = reason === KEY_NOT_FOUND ? 0 : numberOf(value);
		return { modRevision, number };
	}
}

/**
 * Parses decimal digits.
 * @throws RangeError for any other value, which no counter has written
 */
function numberOf(value: Uint8Array): number {
	const text = String.fromCharCode.apply(null, Array.from(value));
	const number = /^-?\d+$/.test(text) ? Number(text) : Number.NaN;
	if (!Number.isSafeInteger(number)) throw new RangeError("the key of a counter has a value that is not a number");
	return number;
}
