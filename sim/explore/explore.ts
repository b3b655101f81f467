/**
 * Exhaustive search in a small scope: visits every state that a small cluster of real Raft nodes can reach within
 * bounds, nearest first, and checks the invariants in each. The first violation found is one of the nearest to the
 * start, so its path is short.
 *
 * Real: `core/raft`, with its log, outbox and persistence; a crash creates a new instance from the disk's content.
 * Chosen at each state: a message arrives, in any order, and perhaps again; it is lost when others need its place; a
 * timer fires, whatever other clocks say; a started write becomes durable, after any other inputs; power fails before,
 * during or after it; a client makes a request.
 *
 * Left out: encoding, flash, store and sessions, which the simulator covers; snapshots and a full log; a state machine
 * that lags behind the commit index; a disk that keeps less than it reported.
 *
 * The search is exact except for three reductions that lose no violation: nodes are renamed (renaming.ts), a message
 * without effect stays in flight, and a leader that was not heard for a long time counts as heard until that matters
 * (steps.ts).
 */
import type { Bounds } from "./bounds.ts";
import { Model, Violation } from "./model.ts";
import { type Event, eventOf, Path } from "./path.ts";
import { Numbers, States } from "./states.ts";
import { Symmetry } from "./symmetry.ts";

export interface Result {
	/** The broken property with an explanation, or null. */
	readonly violation: string | null;
	/** The events from the start to the violation, one line each. */
	readonly path: readonly string[];
	/** States that differ in more than the nodes' names. */
	readonly states: number;
	/** Steps from one state to another, or back to the same one. */
	readonly transitions: number;
	/** Steps from the start to the last state that was found. */
	readonly depth: number;
	/** True if the search has covered everything within the bounds. */
	readonly isComplete: boolean;
	/** Number of different states of a node, of messages, and of steps of the core that ran. */
	readonly nodeStates: number;
	readonly messages: number;
	/** States from which nothing more can happen because of the bounds. */
	readonly ends: number;
}

/** Receives the progress of a search. @returns false to stop */
export type Watch = (states: number, transitions: number, depth: number, waiting: number) => boolean;

/** Expanded states between two calls of a Watch. */
const WATCH_EVERY = 4096;

export class Exploration {
	readonly model: Model;
	readonly symmetry: Symmetry;
	private readonly bounds: Bounds;
	private readonly states: States;
	/** By state: the state from which it was first reached. */
	private readonly parents = new Numbers();
	private transitions = 0;
	private depth = 0;
	private ends = 0;
	private expanded = 0;
	private levelEnd = 1;
	private moved = false;
	private isExpanding = false;
	/** The row that is checked. */
	private reached: Uint32Array | undefined;
	private readonly row: Uint32Array;
	private readonly visit: (next: Uint32Array) => void;

	constructor(bounds: Bounds) {
		this.bounds = bounds;
		this.model = new Model(bounds);
		this.symmetry = new Symmetry(this.model);
		this.states = new States(this.model.width);
		this.row = new Uint32Array(this.model.width);
		this.visit = (next) => this.found(next);
	}

	run(watch?: Watch): Result {
		this.states.add(this.symmetry.canonical(this.model.initial()));
		this.parents.push(0);
		try {
			while (this.expanded < this.states.count && this.states.count < this.bounds.states) {
				if (this.expanded === this.levelEnd) {
					this.depth++;
					this.levelEnd = this.states.count;
				}
				this.expand();
				if (this.expanded % WATCH_EVERY === 0 && watch !== undefined) {
					const waiting = this.states.count - this.expanded;
					if (!watch(this.states.count, this.transitions, this.depth, waiting)) break;
				}
			}
		} catch (error) {
			if (!(error instanceof Violation)) throw error;
			const isDeadlock = !this.isExpanding;
			return this.result(error.message, isDeadlock ? undefined : eventOf(this.model, this.row, this.reached));
		}
		return this.result(null, undefined);
	}

	private expand(): void {
		this.states.read(this.expanded, this.row);
		this.moved = false;
		this.isExpanding = true;
		this.reached = undefined;
		this.model.expand(this.row, this.visit);
		this.isExpanding = false;
		if (!this.moved) {
			if (!this.model.wasBounded)
				throw new Violation("deadlock: no further step is possible, although no bound prevents one");
			this.ends++;
		}
		this.expanded++;
	}

	private found(next: Uint32Array): void {
		this.transitions++;
		const number = this.states.add(this.symmetry.canonical(next));
		if (number !== this.expanded) this.moved = true;
		if (!this.states.wasAdded) return;
		this.parents.push(this.expanded);
		this.reached = next;
		this.model.check(next);
		this.reached = undefined;
	}

	private result(violation: string | null, last: Event | undefined): Result {
		return {
			violation,
			path: violation === null ? [] : this.pathText(last),
			states: this.states.count,
			transitions: this.transitions,
			depth: this.depth,
			isComplete: violation === null && this.expanded === this.states.count,
			nodeStates: this.model.node.states.size,
			messages: this.model.datagrams.table.size,
			ends: this.ends,
		};
	}

	/** The events from the start to the present state, and the last event. */
	private pathText(last: Event | undefined): string[] {
		const numbers = [this.expanded];
		while (numbers[0] !== 0) numbers.unshift(this.parents.at(numbers[0]));
		const path = new Path(this.model, this.symmetry);
		const next = new Uint32Array(this.model.width);
		for (let i = 1; i < numbers.length; i++) {
			this.states.read(numbers[i - 1], this.row);
			this.states.read(numbers[i], next);
			path.step(this.row, next);
		}
		return path.lines(last);
	}
}

/** @returns the result of the search; `watch` gets its progress */
export function explore(bounds: Bounds, watch?: Watch): Result {
	return new Exploration(bounds).run(watch);
}
