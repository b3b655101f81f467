/**
 * A barrier holds programs back until one of them opens it.
 *
 * What it guarantees: every program that waits when the barrier is opened passes, also if it is closed again at once.
 * What it does not: a closed barrier stays closed if the program that closed it dies. `balsa delete NAME` opens it.
 */
import { KEY_NOT_FOUND } from "../../reasons.ts";
import { ask, checkDriver, type Driver, insist } from "./driver.ts";
import { bytesOf } from "./names.ts";
import { Wait, type WaitOptions } from "./wait.ts";

/** If the watch reports no change for this long, the program reads the key again. */
const CHECK_MS = 30_000;

export class Barrier {
	private readonly driver: Driver;
	private readonly key: Uint8Array;

	/** @param name the key that exists while the barrier is closed */
	constructor(driver: Driver, name: string | Uint8Array) {
		checkDriver(driver);
		this.driver = driver;
		this.key = bytesOf(name);
	}

	/** Closes the barrier. If it is closed, nothing changes. */
	async close(): Promise<void> {
		const { driver, key } = this;
		await ask(driver, (client, call) => client.put(call, key, 0, key.length, key, 0, 0));
	}

	/** Lets everybody pass. */
	async open(): Promise<void> {
		const { driver, key } = this;
		await ask(driver, (client, call) => client.delete(call, key, 0, key.length), KEY_NOT_FOUND);
	}

	/**
	 * Waits until the barrier is open.
	 * @returns false if the wait ended first
	 */
	async pass(options: WaitOptions = {}): Promise<boolean> {
		const { driver, key } = this;
		const wait = new Wait(driver, options);
		for (let closedAt = 0; ;) {
			const { createRevision, reason, revision } = await insist(
				driver,
				(client, call) => client.get(call, key, 0, key.length),
				KEY_NOT_FOUND,
				wait,
			);
			// A later create revision shows that the barrier was opened and closed again meanwhile.
			if (reason === KEY_NOT_FOUND || (closedAt > 0 && createRevision > closedAt)) return true;
			if (wait.isOver) return false;
			closedAt = createRevision;
			await wait.forChange(key, revision + 1, CHECK_MS);
		}
	}
}
