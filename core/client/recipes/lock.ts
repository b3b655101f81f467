/**
 * A lock that programs hold one after the other, or that many share while nobody holds it alone.
 *
 *   const held = await new Lock(driver, "printer").acquire();
 *   …
 *   await held?.release();
 *
 * What it guarantees: programs get the lock in the order in which they asked, each with a larger token, and a program that
 * dies loses it after the seconds of its lease.
 *
 * What it does not: a program that is paused for longer than that goes on as if it had the lock, while the next one has
 * it. Only a check of the token keeps the first one from doing harm (`Ownership.token`).
 */

import { EXCLUDING, SHARING } from "../keys.ts";
import type { Driver } from "./driver.ts";
import { Line, type LineOptions, type Ownership } from "./line.ts";
import { bytesOf } from "./names.ts";

export class Lock {
	private readonly line: Line;

	/** @param name the keys of the lock begin with it and a slash */
	constructor(driver: Driver, name: string | Uint8Array) {
		this.line = new Line(driver, name);
	}

	/**
	 * Waits until nobody else has the lock.
	 * @returns undefined if the wait ended first
	 */
	acquire(options: LineOptions = {}): Promise<Ownership | undefined> {
		return this.line.acquire(EXCLUDING, bytesOf(""), options);
	}

	/**
	 * Waits for the lock, which other programs may share. Only exclusive holders and earlier exclusive waiters delay it.
	 * @returns undefined if the wait ended first
	 */
	acquireShared(options: LineOptions = {}): Promise<Ownership | undefined> {
		return this.line.acquire(SHARING, bytesOf(""), options);
	}
}
