/** Bounds what clients make the gateway keep, so that a client without measure leaves room for the others. */
import { status } from "@grpc/grpc-js";
import { Failure } from "./failure.ts";

/** The last quarter is for holders of fewer than this. */
const FEW = 16;

export class Quota {
	readonly #what: string;
	readonly #most: number;
	readonly #held = new Map<string, number>();
	#total = 0;

	/** @param what in the plural. @param most for all holders together; one holder gets half */
	constructor(what: string, most: number) {
		this.#what = what;
		this.#most = most;
	}

	/** @param holder a connection, or a line @returns what gives the share back, once @throws Failure if there is none */
	take(holder: string): () => void {
		const held = this.#held.get(holder) ?? 0;
		if (held >= this.#most / 2 || this.#total >= this.#most * (held < FEW ? 1 : 0.75))
			throw new Failure(
				status.RESOURCE_EXHAUSTED,
				`GATEWAY_LIMIT: too many ${this.#what} (${held} here, ${this.#total} in all); end some, or use another gateway`,
			);
		this.#count(holder, 1);
		let isHeld = true;
		return () => {
			if (isHeld) this.#count(holder, -1);
			isHeld = false;
		};
	}

	#count(holder: string, more: number): void {
		const held = (this.#held.get(holder) ?? 0) + more;
		this.#total += more;
		if (held === 0) this.#held.delete(holder);
		else this.#held.set(holder, held);
	}
}
