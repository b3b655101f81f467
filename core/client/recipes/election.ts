/**
 * The election of a leader for tasks of your own. It has nothing to do with which member leads the cluster.
 *
 *   const won = await new Election(driver, "led").campaign("kitchen");
 *
 * It is a lock whose holders have a name that others can read, with the same guarantees and limits (lock.ts). There may
 * be a moment with two programs that believe to lead. The older one has the smaller token.
 */
import { ask, type Driver } from "./driver";
import { EXCLUDING, Line, type LineOptions, type Ownership, type Place } from "./line";
import { bytesOf } from "./names";

export class Election {
	private readonly driver: Driver;
	private readonly line: Line;

	/** @param name the keys of the candidates begin with it and a slash */
	constructor(driver: Driver, name: string | Uint8Array) {
		this.driver = driver;
		this.line = new Line(driver, name);
	}

	/** Waits until this candidate leads. @param value what others see of it @returns undefined if the wait ended first */
	async campaign(value: string | Uint8Array, options: LineOptions = {}): Promise<Ownership | undefined> {
		return this.line.stand(EXCLUDING, bytesOf(value, "value"), options);
	}

	/**
	 * @returns the present leader's value and token; undefined if there is none
	 * @throws RecipeFailure if the cluster does not answer
	 */
	async leader(): Promise<Place | undefined> {
		const places = await this.line.places((verb) => ask(this.driver, verb));
		if (places.length === 0) return undefined;
		return places.reduce((first, place) => (place.token < first.token ? place : first));
	}
}
