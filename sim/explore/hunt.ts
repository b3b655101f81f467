/**
 * Random walks through bounds that are too wide for a complete search. They go deep but do not cover everything,
 * and the path to a violation is not the shortest one.
 */
import { Random } from "../../core/raft/data/random.ts";
import { type Bounds, DEFAULT_BOUNDS } from "./bounds.ts";
import { CHOICES } from "./choices.ts";
import { Model, Violation } from "./model.ts";
import { type Event, eventOf, Path } from "./path.ts";
import { Symmetry } from "./symmetry.ts";

/** Several elections, writes, reads and crashes, all in one walk. */
export const HUNT_BOUNDS: Bounds = Object.freeze({
	...DEFAULT_BOUNDS,
	terms: 5,
	timeouts: 8,
	heartbeats: 4,
	transfers: 2,
	entries: 3,
	reads: 2,
	crashes: 3,
	duplicates: 2,
	messages: 4,
});

export interface HuntResult {
	readonly violation: string | null;
	/** What happened on the walk that found it, a line each. */
	readonly path: readonly string[];
	readonly walks: number;
	/** Steps of all walks together. */
	readonly steps: number;
}

/** Number of remembered states of a node; then all are forgotten, to save memory. */
const NODE_STATES_MAX = 500_000;

/** From 8 to 128: with less, a walk spends all bounds before any node leads. */
const LIKELY_MIN = 8;
const LIKELY_STEPS = 5;

/** Walks between two calls of the watch. */
const WATCH_EVERY = 64;

export class Hunt {
	private model: Model;
	private readonly bounds: Bounds;
	private readonly random: Random;
	private steps = 0;
	private walks = 0;
	/** Sum of the weights of the possible next rows, so far. */
	private seen = 0;
	/** Weight of messages and writes in this walk; an action that spends a bound has weight 1. */
	private likely = LIKELY_MIN;
	private readonly row: Uint32Array;
	private readonly chosen: Uint32Array;
	private events: Event[] = [];
	private event: Event | undefined;
	private readonly visit: (next: Uint32Array) => void;

	/** @param seed decides every walk */
	constructor(bounds: Bounds, seed: number) {
		this.bounds = bounds;
		this.model = new Model(bounds);
		this.random = new Random(1, seed);
		this.row = new Uint32Array(this.model.width);
		this.chosen = new Uint32Array(this.model.width);
		this.visit = (next) => this.found(next);
	}

	/** @param watch hears of the progress; false stops the hunt */
	run(walks: number, watch?: (walks: number, steps: number) => boolean): HuntResult {
		while (this.walks < walks) {
			this.walks++;
			if (this.model.node.states.size > NODE_STATES_MAX) this.model = new Model(this.bounds);
			const violation = this.walk(this.model.initial());
			if (violation !== null) return this.result(violation);
			if (this.walks % WATCH_EVERY === 0 && watch !== undefined && !watch(this.walks, this.steps)) break;
		}
		return this.result(null);
	}

	private walk(start: Uint32Array): string | null {
		const { chosen, model, row } = this;
		row.set(start);
		this.events = [];
		this.likely = LIKELY_MIN * (1 << this.random.below(LIKELY_STEPS));
		for (;;) {
			this.seen = 0;
			this.event = undefined;
			try {
				model.expand(row, this.visit);
			} catch (error) {
				if (!(error instanceof Violation)) throw error;
				this.events.push(eventOf(model, row, undefined));
				return error.message;
			}
			if (this.event === undefined) return null;
			this.events.push(this.event);
			row.set(chosen);
			this.steps++;
			try {
				model.check(row);
			} catch (error) {
				if (!(error instanceof Violation)) throw error;
				return error.message;
			}
		}
	}

	/** Chooses one of the possible next rows by their weights. */
	private found(next: Uint32Array): void {
		const { choice } = this.model.act;
		const weight = choice < 0 || CHOICES[choice].spends === undefined ? this.likely : 1;
		this.seen += weight;
		if (this.random.below(this.seen) >= weight) return;
		this.chosen.set(next);
		this.event = eventOf(this.model, this.row, next);
	}

	private result(violation: string | null): HuntResult {
		const path = new Path(this.model, new Symmetry(this.model));
		if (violation !== null) for (const event of this.events) path.add(event, this.model.orders[0]);
		return {
			violation,
			path: path.lines(undefined),
			walks: this.walks,
			steps: this.steps,
		};
	}
}
