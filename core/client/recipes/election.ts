/**
 * Elects one program to do a job. This has nothing to do with which member is the Raft leader.
 *
 *   const won = await new Election(driver, "led").campaign("kitchen");
 *
 * An election is a lock whose holder publishes a value, and it has the guarantees and limits of a lock (lock.ts). For a
 * moment, two programs may both believe that they have won. The earlier winner has the smaller token.
 */

import { EXCLUDING } from "../keys.ts";
import { ask, type Driver } from "./driver.ts";
import { Line, type LineOptions, type Ownership, type Place } from "./line.ts";
import { bytesOf } from "./names.ts";

export class Election {
	private readonly driver: Driver;
	private readonly line: Line;

	/** @param name the keys of the candidates begin with it and a slash */
	constructor(driver: Driver, name: string | Uint8Array) {
		this.driver = driver;
		this.line = new Line(driver, name);
	}

	/**
	 * Waits until this candidate leads.
	 * @param value what `leader` returns to others
	 * @returns undefined if the wait ended first
	 */
	async campaign(value: string | Uint8Array, options: LineOptions = {}): Promise<Ownership | undefined> {
		return this.line.acquire(EXCLUDING, bytesOf(value, "value"), options);
	}

	/**
	 * @returns the present leader's value and token; undefined if there is none
	 * @throws RecipeFailure if the cluster does not answer
	 */
	async leader(): Promise<Place | undefined> {
		return (await this.line.waiters((verb) => ask(this.driver, verb)))[0];
	}
}
