/**
 * Visits every state that clients and their sessions can reach within bounds, nearest first, and checks the promises of
 * promises.ts. A request that was sent once can arrive at any later time, and again. An answer arrives at once or never:
 * a client that gets it later only sends its next requests later. With `delays`, answers also overtake each other.
 */
import { Numbers, States } from "../states.ts";
import { Caller, type CallerFacts } from "./caller.ts";
import { Cluster } from "./cluster.ts";
import { type Datagram, type Input, Party, START } from "./party.ts";
import { checkApplied, checkOutcomes, clientOfPut, nameOfPut } from "./promises.ts";
import type { SessionBounds } from "./scopes.ts";

export interface SessionResult {
	readonly states: number;
	readonly isComplete: boolean;
	readonly violation: string | null;
	/** A shortest history that leads to the violation. */
	readonly path: readonly string[];
}

/** A state is a row: the cluster's state, the answer that is delayed or 0, and the state of each client. */
type Row = readonly number[];
const CLUSTER = 0;
const DELAYED = 1;
const CLIENTS = 2;

type Visitor = (next: Row, inputs: readonly Input[]) => void;

class Search {
	private readonly bounds: SessionBounds;
	private readonly cluster: Cluster;
	private readonly callers: Caller[];
	private readonly servers: Party<readonly number[]>;
	private readonly clients: Party<CallerFacts>[];
	private readonly states: States;
	private readonly words: Uint32Array;
	private readonly parents = new Numbers();

	constructor(bounds: SessionBounds) {
		this.bounds = bounds;
		this.cluster = new Cluster(bounds);
		this.callers = bounds.clients.map((_, index) => new Caller(index, bounds));
		this.servers = new Party(this.cluster);
		this.clients = this.callers.map((caller) => new Party(caller));
		this.words = Uint32Array.of(START, 0, ...this.clients.map(() => START));
		this.states = new States(this.words.length);
		this.states.add(this.words);
		this.parents.push(0);
	}

	run(goesOn: (states: number) => boolean): SessionResult {
		const { parents, states } = this;
		let violation: string | null = null;
		let path: string[] = [];
		let number = 0;
		for (; number < states.count && violation === null && goesOn(states.count); number++) {
			const row = this.rowOf(number);
			this.expand(row, (next) => {
				if (violation !== null || next === row) return;
				this.words.set(next);
				states.add(this.words);
				if (states.wasAdded) parents.push(number);
				violation = this.checkStep(row, next) ?? (states.wasAdded ? this.checkState(next) : null);
				if (violation !== null) path = this.history(number, next);
			});
		}
		return { states: states.count, isComplete: violation === null && number === states.count, violation, path };
	}

	private rowOf(number: number): Row {
		this.states.read(number, this.words);
		return [...this.words];
	}

	private factsOf(row: Row, client: number): CallerFacts {
		return this.clients[client].facts(row[CLIENTS + client]);
	}

	/** Visits each state that follows `row` in one step. */
	private expand(row: Row, visit: Visitor): void {
		for (const [client, caller] of this.callers.entries()) {
			for (const input of caller.inputs) {
				const next = this.moveClient(row, client, input);
				if (next !== null) visit(next, [input]);
			}
			for (const request of this.factsOf(row, client).sent)
				for (const input of this.cluster.arrivals(request)) this.moveCluster(row, input, visit);
		}
		for (const input of this.cluster.inputs) this.moveCluster(row, input, visit);
		if (row[DELAYED] !== 0)
			this.deliver(changed(row, DELAYED, 0), [this.cluster.datagrams.at(row[DELAYED])], [], visit);
	}

	private moveClient(row: Row, client: number, input: Input): Row | null {
		const move = this.clients[client].move(row[CLIENTS + client], input);
		if (move === null) return null;
		const next = changed(row, CLIENTS + client, move.state);
		const isStale = next[DELAYED] !== 0 && !this.isAwaited(next, this.cluster.datagrams.at(next[DELAYED]));
		return isStale ? changed(next, DELAYED, 0) : next;
	}

	private moveCluster(row: Row, input: Input, visit: Visitor): void {
		const move = this.servers.move(row[CLUSTER], input);
		if (move !== null) this.deliver(changed(row, CLUSTER, move.state), move.answers, [input], visit);
	}

	private isAwaited(row: Row, { client, request }: Datagram): boolean {
		return this.factsOf(row, client).awaited.includes(request);
	}

	/** Lets each answer from `at` on be lost, be delayed, and arrive. */
	private deliver(row: Row, answers: readonly Datagram[], inputs: readonly Input[], visit: Visitor, at = 0): void {
		if (at === answers.length) return visit(row, inputs);
		const answer = answers[at];
		this.deliver(row, answers, inputs, visit, at + 1);
		if (!this.isAwaited(row, answer)) return;
		if (this.bounds.delays) this.deliver(changed(row, DELAYED, answer.number), answers, inputs, visit, at + 1);
		const input = this.callers[answer.client].arrival(answer);
		const next = this.moveClient(row, answer.client, input);
		if (next !== null) this.deliver(next, answers, [...inputs, input], visit, at + 1);
	}

	private checkStep(row: Row, next: Row): string | null {
		const earlier = this.servers.facts(row[CLUSTER]);
		const applied = this.servers.facts(next[CLUSTER]);
		if (applied.length === earlier.length) return null;
		const value = applied[earlier.length];
		return checkApplied(value, earlier, this.factsOf(row, clientOfPut(value)).calls, this.bounds);
	}

	private checkState(row: Row): string | null {
		let violation: string | null = null;
		for (let client = 0; client < this.clients.length; client++)
			violation ??= checkOutcomes(client, this.factsOf(row, client).calls, this.servers.facts(row[CLUSTER]));
		return violation;
	}

	/** @returns the steps from the start over the state `number` to `next` */
	private history(number: number, next: Row): string[] {
		const row = this.rowOf(number);
		let words: string[] = [];
		this.expand(row, (other, inputs) => {
			if (words.length === 0 && String(other) === String(next)) words = inputs.map((input) => input.words);
		});
		const applied = this.servers.facts(next[CLUSTER]).slice(this.servers.facts(row[CLUSTER]).length);
		words.splice(1, 0, ...applied.map((value) => `${nameOfPut(value)} is applied`));
		for (let client = 0; client < this.clients.length; client++)
			for (const [at, { outcome, verb }] of this.factsOf(next, client).calls.entries())
				if (outcome !== (this.factsOf(row, client).calls[at]?.outcome ?? "open"))
					words.push(`${verb} ${at + 1} ends as ${outcome}`);
		return [...(number === 0 ? [] : this.history(this.parents.at(number), row)), words.join("; ")];
	}
}

function changed(row: Row, column: number, value: number): Row {
	if (row[column] === value) return row;
	const next = row.slice();
	next[column] = value;
	return next;
}

/** @param goesOn gets the number of states so far, and returns false to stop the search */
export function exploreSessions(
	bounds: SessionBounds,
	goesOn: (states: number) => boolean = () => true,
): SessionResult {
	return new Search(bounds).run(goesOn);
}
