/** Describes how a state was reached: one line for each event. */
import { CANDIDATE, FOLLOWER, LEADER, PRE_CANDIDATE } from "../../core/raft/data/role.ts";
import { CHOICES } from "./choices.ts";
import { contentText } from "./datagrams.ts";
import type { Act, Model } from "./model.ts";
import type { NodeState } from "./node.ts";
import type { Symmetry } from "./symmetry.ts";

/** An event, with the nodes' names in the row in which it happened. */
export interface Event {
	readonly act: Act;
	/** Numbers of the messages that were lost in the event. */
	readonly lost: readonly number[];
	readonly before: NodeState;
	/** Undefined if a property broke before the event had a result. */
	readonly after: NodeState | undefined;
}

/** @returns the model's last action on a row */
export function eventOf(model: Model, row: Uint32Array, next: Uint32Array | undefined): Event {
	const { act, node } = model;
	const { slot } = act;
	const after = next === undefined ? undefined : node.states.at(next[slot]);
	return { act: { ...act }, lost: model.lostMessages(), before: node.states.at(row[slot]), after };
}

export class Path {
	private readonly events: Event[] = [];
	/** By event: the permutation that renamed its outcome. */
	private readonly orders: (readonly number[])[] = [];
	private readonly model: Model;
	private readonly symmetry: Symmetry;

	constructor(model: Model, symmetry: Symmetry) {
		this.model = model;
		this.symmetry = symmetry;
	}

	/** Continues from one row to the next, and finds the action between them. */
	step(from: Uint32Array, to: Uint32Array): void {
		let isFound = false;
		this.model.expand(from, (next) => {
			if (isFound || this.symmetry.canonical(next).some((word, at) => word !== to[at])) return;
			isFound = true;
			this.add(eventOf(this.model, from, next), this.model.orders[this.symmetry.order]);
		});
	}

	/** @param order the permutation that renamed the outcome */
	add(event: Event, order: readonly number[]): void {
		this.events.push(event);
		this.orders.push(order);
	}

	/** @param last the last event; it uses the nodes' names at that point */
	lines(last: Event | undefined): string[] {
		const { orders } = this.model;
		let names = orders[0];
		const lines = last === undefined ? [] : [this.text(last, names)];
		for (let i = this.events.length - 1; i >= 0; i--) {
			const later = names;
			names = this.orders[i].map((slot) => later[slot]);
			lines.unshift(this.text(this.events[i], names));
		}
		return lines;
	}

	private text({ act, lost, before, after }: Event, names: readonly number[]): string {
		const { datagrams } = this.model;
		const name = (slot: number) => `node ${names[slot] + 1}`;
		let line = "";
		if (act.choice >= 0) line = `${name(act.slot)} ${CHOICES[act.choice].words}`;
		else {
			const datagram = datagrams.table.at(act.message);
			line = `${name(act.slot)} receives from ${name(datagram.from)}: ${contentText(datagram)}`;
			if (act.isLate) line += ", not having heard its leader for a while";
			if (act.isKept) line += " (a copy of it stays on its way)";
		}
		if (after !== undefined) line += changeText(before, after);
		for (const message of lost) {
			const datagram = datagrams.table.at(message);
			line += `; lost from ${name(datagram.from)} to ${name(datagram.to)}: ${contentText(datagram)}`;
		}
		return line;
	}
}

const ROLES: { readonly [role: number]: string } = Object.freeze({
	[FOLLOWER]: "follows in",
	[PRE_CANDIDATE]: "probes in",
	[CANDIDATE]: "stands for",
	[LEADER]: "leads",
});

function changeText(before: NodeState, after: NodeState): string {
	let text = "";
	if (before.role !== after.role || (before.term !== after.term && after.role !== FOLLOWER))
		text = ` → ${ROLES[after.role]} term ${after.term}`;
	else if (before.term !== after.term) text = ` → enters term ${after.term}`;
	if (before.commitIndex < after.commitIndex) text += ` → commits up to ${after.commitIndex}`;
	return text;
}
