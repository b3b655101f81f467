/**
 * The cluster as a state machine of tuples. A state is a row of words: the number of each node's state, the number of
 * the history, the used part of the bounds, and the numbers of the messages in flight, in ascending order. `expand`
 * finds the rows that can follow.
 */
import { LEADER } from "../../core/raft/data/role.ts";
import { type Bounds, SPENDABLE, SPENT_MAX, spend, spentOf } from "./bounds.ts";
import { CHOICES } from "./choices.ts";
import { Datagrams } from "./datagrams.ts";
import { Histories, Violation } from "./history.ts";
import { checkCommit, checkState } from "./invariants.ts";
import { Liveness } from "./liveness.ts";
import { membersOfText } from "./members.ts";
import { Node, type NodeState, type Step } from "./node.ts";
import { lead } from "./prelude.ts";
import { ordersOf } from "./renaming.ts";
import { Steps } from "./steps.ts";

/** @param settings roles, one letter for each slot @returns for each slot its roles in all settings */
function classesOf(nodes: number, settings: readonly string[]): string[] {
	if (settings.some(({ length }) => length !== nodes))
		throw new RangeError("a setting names other nodes than there are");
	return Array.from({ length: nodes }, (_, slot) => settings.map((setting) => setting[slot]).join(""));
}

/** The step from one row to the next, for the text of a path. */
export interface Act {
	slot: number;
	/** Number in CHOICES, or -1 for a message. */
	choice: number;
	message: number;
	/** The receiver had not heard its leader for the shortest election timeout. */
	isLate: boolean;
	/** A copy of the message stays in flight. */
	isKept: boolean;
	/** Messages that are lost because too many were in flight. */
	lost: number[];
}

export class Model {
	readonly width: number;
	readonly datagrams: Datagrams;
	readonly node: Node;
	readonly steps: Steps;
	readonly histories: Histories;
	/** The permutations that exchange only nodes with equal roles in all of the setting's configurations. */
	readonly orders: readonly (readonly number[])[];
	/** By slot: equal numbers for nodes that may be exchanged. */
	readonly classes: readonly string[];
	readonly act: Act = { slot: 0, choice: 0, message: 0, isLate: false, isKept: false, lost: [] };
	/** True if a bound prevented a step from the row that was expanded last. */
	wasBounded = false;
	readonly bounds: Bounds;
	private readonly nodes: number;
	private readonly next: Uint32Array;
	/** Messages in flight after a step, `count` of them. */
	private readonly flight: Uint32Array;
	private count = 0;
	private readonly after: NodeState[] = [];
	/** Slot of a node that is dead from the beginning. */
	private readonly liveness: Liveness | undefined;

	constructor(bounds: Bounds) {
		if (bounds.nodes < 1 || bounds.nodes > 5) throw new RangeError("1 to 5 nodes can be explored");
		for (const name of SPENDABLE) {
			if (bounds[name] > SPENT_MAX) throw new RangeError(`${name} are at most ${SPENT_MAX}`);
		}
		this.bounds = bounds;
		this.nodes = bounds.nodes;
		const { setting } = bounds;
		const isAlive = Array.from({ length: this.nodes }, (_, slot) => (slot === setting?.dead ? "x" : ".")).join("");
		this.classes = classesOf(this.nodes, setting === undefined ? [] : [setting.members, ...setting.changes, isAlive]);
		this.orders = ordersOf(this.nodes).filter((order) =>
			order.every((to, from) => this.classes[to] === this.classes[from]),
		);
		this.width = this.nodes + 2 + bounds.messages;
		this.datagrams = new Datagrams(this.orders.length);
		this.node = this.newNode();
		this.steps = new Steps(this.node, this.datagrams);
		this.histories = new Histories(bounds.terms, this.orders.length, this.datagrams);
		this.next = new Uint32Array(this.width);
		this.flight = new Uint32Array(bounds.messages + 64);
		this.liveness = setting?.dead === undefined ? undefined : new Liveness(this.steps, bounds);
	}

	/** Creates a node that behaves like this model's node, and gives its messages the same numbers. */
	newNode(): Node {
		const { bounds, datagrams, nodes, orders } = this;
		const members = membersOfText(bounds.setting?.members ?? "v".repeat(nodes));
		const targets = bounds.setting?.changes.map(membersOfText) ?? [];
		return new Node(members, targets, nodes, orders.length, datagrams, bounds.transfers > 0, bounds.termRuns);
	}

	/** The first row: all nodes are blank and no message was sent, or as the setting has it. */
	initial(): Uint32Array {
		const row = new Uint32Array(this.width);
		for (let slot = 0; slot < this.nodes; slot++) row[slot] = this.node.blank(slot);
		row[this.nodes] = this.histories.blank(this.nodes);
		if (this.bounds.setting !== undefined) lead(this, this.nodes, row, this.bounds.setting.leader);
		return row;
	}

	/**
	 * Calls `visit` with each row that can follow; the row is valid until `visit` returns, and `act` describes the
	 * step. Throws a Violation for a step that breaks a property; `act` then describes that step.
	 */
	expand(row: Uint32Array, visit: (next: Uint32Array) => void): void {
		this.wasBounded = false;
		for (let slot = 0; slot < this.nodes; slot++) {
			if (slot === this.bounds.setting?.dead) continue;
			for (let choice = 0; choice < CHOICES.length; choice++) this.choose(row, slot, choice, visit);
		}
		let last = 0;
		for (let at = this.nodes + 2; at < this.width && row[at] !== 0; at++) {
			const message = row[at];
			if (message === last) continue;
			last = message;
			if (this.datagrams.table.at(message).to === this.bounds.setting?.dead) continue;
			this.deliver(row, message, false, visit);
			const { to } = this.datagrams.table.at(message);
			if (this.steps.mayBeLate(row[to], message)) this.deliver(row, message, true, visit);
		}
	}

	private choose(row: Uint32Array, slot: number, number: number, visit: (next: Uint32Array) => void): void {
		const choice = CHOICES[number];
		const state = this.node.states.at(row[slot]);
		if (!choice.isPossible(state)) return;
		let spent = row[this.nodes + 1];
		let before = 0;
		if (choice.spends !== undefined) {
			before = spentOf(spent, choice.spends);
			if (before >= this.bounds[choice.spends]) {
				this.wasBounded = true;
				return;
			}
			spent = spend(spent, choice.spends);
		}
		if (choice.isBeyond(state, this.bounds)) {
			this.wasBounded = true;
			return;
		}
		const { act } = this;
		act.slot = slot;
		act.choice = number;
		act.message = 0;
		act.isLate = false;
		act.isKept = false;
		act.lost = [];
		const step = this.steps.ofChoice(row[slot], number, before);
		this.take(row, slot, step, spent, 0, visit);
	}

	/** @param isLate the receiver has not heard its leader for the shortest election timeout */
	private deliver(row: Uint32Array, message: number, isLate: boolean, visit: (next: Uint32Array) => void): void {
		const { to } = this.datagrams.table.at(message);
		const { act } = this;
		act.slot = to;
		act.choice = -1;
		act.message = message;
		act.isLate = isLate;
		act.isKept = false;
		act.lost = [];
		const step = this.steps.ofMessage(row[to], message, isLate);
		// A message without effect may as well stay in flight: everything that can happen without it can happen with
		// it, because it may be lost as soon as another message needs its place.
		if (step.to === row[to] && step.sends.length === 0 && step.happenings.length === 0) return;
		const spent = row[this.nodes + 1];
		this.take(row, to, step, spent, message, visit);
		if (spentOf(spent, "duplicates") === this.bounds.duplicates) {
			this.wasBounded = true;
			return;
		}
		act.isKept = true;
		this.take(row, to, step, spend(spent, "duplicates"), 0, visit);
	}

	/** @param consumed the message that is no longer in flight, or 0 */
	private take(
		row: Uint32Array,
		slot: number,
		step: Step,
		spent: number,
		consumed: number,
		visit: (next: Uint32Array) => void,
	): void {
		const { next, nodes } = this;
		const { states } = this.node;
		const before = states.at(row[slot]);
		const after = states.at(step.to);
		for (let at = 0; at < nodes; at++) next[at] = row[at];
		next[slot] = step.to;
		if (after.role === LEADER && after.commitIndex > before.commitIndex)
			checkCommit(before, after, this.statesOf(next));
		next[nodes] = this.histories.after(row[nodes], before, after, step);
		next[nodes + 1] = spent;
		this.gather(row, consumed, step.sends);
		this.lose(Math.max(0, this.count - this.bounds.messages), 0, visit);
	}

	/** Collects the messages in flight, in ascending order. */
	private gather(row: Uint32Array, consumed: number, sends: readonly number[]): void {
		let left = consumed;
		this.count = 0;
		for (let at = this.nodes + 2; at < this.width && row[at] !== 0; at++) {
			if (row[at] === left) left = 0;
			else this.flight[this.count++] = row[at];
		}
		for (const message of sends) {
			let at = this.count++;
			for (; at > 0 && this.flight[at - 1] > message; at--) this.flight[at] = this.flight[at - 1];
			this.flight[at] = message;
		}
	}

	/** Visits each way to lose this many of the messages in flight. */
	private lose(excess: number, from: number, visit: (next: Uint32Array) => void): void {
		const { act, flight, next } = this;
		if (excess === 0) {
			let to = this.nodes + 2;
			let lost = 0;
			for (let at = 0; at < this.count; at++) {
				if (lost < act.lost.length && act.lost[lost] === at) lost++;
				else next[to++] = flight[at];
			}
			next.fill(0, to);
			visit(next);
			return;
		}
		for (let at = from; at <= this.count - excess; at++) {
			// It makes no difference which of two equal messages is lost.
			if (at > from && flight[at] === flight[at - 1]) continue;
			act.lost.push(at);
			this.lose(excess - 1, at + 1, visit);
			act.lost.pop();
		}
	}

	/** @returns the numbers of the messages that were lost in the step */
	lostMessages(): number[] {
		return this.act.lost.map((at) => this.flight[at]);
	}

	/** The states of a row's nodes, valid until the next call. */
	statesOf(row: Uint32Array): readonly NodeState[] {
		for (let slot = 0; slot < this.nodes; slot++) this.after[slot] = this.node.states.at(row[slot]);
		return this.after;
	}

	/** Throws a Violation if an invariant of all states does not hold. */
	check(row: Uint32Array): void {
		checkState(this.statesOf(row), this.histories.table.at(row[this.nodes]));
		this.liveness?.check(row);
	}
}

export { Violation };
