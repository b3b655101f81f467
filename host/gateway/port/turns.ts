/**
 * Shares the cluster and the processor among connections. Only some requests are under way, and the connections that wait
 * take turns, by weighted fair queueing: a long request counts as many short ones.
 */

/** As many as the gateway's sessions have writes under way. So a request that has its turn waits nowhere else. */
const UNDER_WAY_MAX = 64;
/** One connection always leaves room for others. */
const OF_ONE_MAX = UNDER_WAY_MAX / 2;
/** So many bytes count as one more request. */
const REQUEST_BYTES = 256;
/** After so many requests, Node.js reads its sockets. It accepts only one connection in each round of its loop. */
const IN_ROUND_MAX = 16;
/** A connection that has taken less than its share goes ahead of the others, with so many requests. */
const CREDIT = 4;

interface Request {
	readonly weight: number;
	readonly begin: () => void;
}

interface Line {
	readonly waiting: Set<Request>;
	underWay: number;
	/** When its next request starts, in the time of the queue. */
	start: number;
}

export class Turns {
	readonly #lines = new WeakMap<object, Line>();
	/** Lines whose first request may begin, each with the time at which that ends. The earliest is next. */
	readonly #ready = new Map<Line, number>();
	/** The time of the queue: about the weight that a line has got if it was always ready. */
	#time = 0;
	#underWay = 0;
	#inRound = 0;

	/**
	 * @param begin is called when the request has its turn, which may be at once
	 * @returns a function that ends the turn or the wait for it. A second call does nothing
	 */
	take(connection: object, bytes: number, begin: () => void): () => void {
		const line = this.#lines.get(connection) ?? { waiting: new Set(), underWay: 0, start: -Infinity };
		this.#lines.set(connection, line);
		const request = { weight: 1 + Math.floor(bytes / REQUEST_BYTES), begin };
		let isOver = false;
		line.waiting.add(request);
		this.#place(line);
		this.#advance();
		return () => {
			if (isOver) return;
			isOver = true;
			if (!line.waiting.delete(request)) this.#count(line, -1);
			this.#place(line);
			this.#advance();
		};
	}

	#count(line: Line, change: number): void {
		line.underWay += change;
		this.#underWay += change;
	}

	#place(line: Line): void {
		const [first] = line.waiting;
		if (first === undefined || line.underWay === OF_ONE_MAX) this.#ready.delete(line);
		else {
			if (!this.#ready.has(line)) line.start = Math.max(line.start, this.#time - CREDIT);
			this.#ready.set(line, line.start + first.weight);
		}
	}

	#advance(): void {
		while (this.#ready.size > 0 && this.#underWay < UNDER_WAY_MAX && this.#inRound < IN_ROUND_MAX) {
			if (this.#inRound === 0) setImmediate(() => this.#beginRound());
			const line = this.#earliest();
			const [request] = line.waiting;
			// The time also moves if only new connections come, but more slowly than a busy line does.
			this.#time = Math.max(line.start, this.#time + request.weight / (2 * (this.#ready.size + this.#underWay)));
			line.start += request.weight;
			this.#inRound += request.weight;
			this.#ready.delete(line);
			line.waiting.delete(request);
			this.#count(line, 1);
			this.#place(line);
			request.begin();
		}
	}

	#beginRound(): void {
		// A long request uses up many rounds.
		this.#inRound = Math.max(0, this.#inRound - IN_ROUND_MAX);
		if (this.#inRound > 0) setImmediate(() => this.#beginRound());
		this.#advance();
	}

	#earliest(): Line {
		let [best] = this.#ready;
		for (const entry of this.#ready) if (entry[1] < best[1]) best = entry;
		return best[0];
	}
}
