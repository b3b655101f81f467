/** Shares the cluster among connections: only some requests are under way, and connections that wait take turns. */

/** As many as the gateway's sessions have writes under way. So a request that has its turn waits nowhere else. */
const UNDER_WAY_MAX = 64;
/** One connection always leaves room for others. */
const OF_ONE_MAX = UNDER_WAY_MAX / 2;

interface Line {
	readonly waiting: Set<() => void>;
	underWay: number;
}

export class Turns {
	readonly #lines = new WeakMap<object, Line>();
	/** Lines whose first request may begin, in the order of their turns. */
	readonly #ready = new Set<Line>();
	#underWay = 0;

	/**
	 * @param begin is called when the request has its turn, which may be at once
	 * @returns a function that ends the turn or the wait for it. A second call does nothing
	 */
	take(connection: object, begin: () => void): () => void {
		const line = this.#lines.get(connection) ?? { waiting: new Set(), underWay: 0 };
		this.#lines.set(connection, line);
		let isOver = false;
		line.waiting.add(begin);
		this.#advance(line);
		return () => {
			if (isOver) return;
			isOver = true;
			if (!line.waiting.delete(begin)) this.#count(line, -1);
			this.#advance(line);
		};
	}

	#count(line: Line, change: number): void {
		line.underWay += change;
		this.#underWay += change;
	}

	#advance(changed: Line): void {
		this.#place(changed);
		for (const line of this.#ready) {
			if (this.#underWay === UNDER_WAY_MAX) return;
			const [begin] = line.waiting;
			line.waiting.delete(begin);
			this.#count(line, 1);
			this.#ready.delete(line);
			this.#place(line);
			begin();
		}
	}

	#place(line: Line): void {
		if (line.waiting.size > 0 && line.underWay < OF_ONE_MAX) this.#ready.add(line);
		else this.#ready.delete(line);
	}
}
