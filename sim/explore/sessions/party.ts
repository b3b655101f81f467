/**
 * The states of one party, which is a client or the cluster. Many states of the search share a party's state, so the real
 * code runs only once for each state and input.
 */
import { Table } from "../table.ts";
import { Heap, type Saved } from "./heap.ts";

/** Something that can happen to a party. Equal inputs are the same object. */
export interface Input {
	readonly words: string;
	/** @returns false if it cannot happen now, or exceeds the bounds; "idle" if only its answers count */
	run(): boolean | "idle";
}

export interface Datagram {
	readonly number: number;
	readonly bytes: Uint8Array;
	/** The index of the client, and the id of the member. */
	readonly client: number;
	readonly member: number;
	readonly request: number;
	/** For a request: how many of LOADS (member.ts) can make a difference. */
	readonly loads?: number;
	readonly words: string;
}

/** Makes equal datagrams the same object. */
export class Datagrams extends Table<Datagram> {
	of(bytes: Uint8Array, length: number, describe: () => Omit<Datagram, "bytes" | "number">): Datagram {
		let key = "";
		for (let at = 0; at < length; at++) key += String.fromCharCode(bytes[at]);
		return this.at(
			this.find(key) ?? this.add(key, { number: this.size + 1, bytes: bytes.slice(0, length), ...describe() }),
		);
	}
}

export interface Subject<Facts> {
	/** What the last input has sent to the clients. */
	answers?: readonly Datagram[];
	/** As for `Heap`. */
	ignored(): object[];
	/** @returns a text that is equal only for states that behave alike */
	key(): string;
	/** @returns what the search needs to know of the present state */
	facts(): Facts;
}

interface Move {
	readonly state: number;
	readonly answers: readonly Datagram[];
}

/** The number of a party's first state. */
export const START = 1;

export class Party<Facts> {
	private readonly states = new Table<{ saved: Saved; facts: Facts; moves: Map<Input, Move | null> }>();
	private readonly subject: Subject<Facts>;
	private readonly heap: Heap;

	constructor(subject: Subject<Facts>) {
		this.subject = subject;
		this.heap = new Heap(subject, subject.ignored());
		this.note();
	}

	facts(state: number): Facts {
		return this.states.at(state).facts;
	}

	/** @returns null if the input cannot happen in this state */
	move(state: number, input: Input): Move | null {
		const { moves, saved } = this.states.at(state);
		let move = moves.get(input);
		if (move !== undefined) return move;
		this.heap.restore(saved);
		const effect = input.run();
		const { answers = [] } = this.subject;
		if (answers.length > 0) this.subject.answers = [];
		move = effect === false ? null : { state: effect === "idle" ? state : this.note(), answers };
		moves.set(input, move);
		return move;
	}

	/** @returns the number of the present state */
	private note(): number {
		const { heap, states, subject } = this;
		const key = subject.key();
		return states.find(key) ?? states.add(key, { saved: heap.save(), facts: subject.facts(), moves: new Map() });
	}
}
