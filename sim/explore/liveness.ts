/**
 * From each reached state, the living nodes must be able to have a leader that commits its whole log. The check asks
 * whether such a state is reachable: messages in flight do not help, no bound applies, and time passes as needed.
 * Leaders send heartbeats and check their quorum. Then one node after another stands for election, and all messages
 * arrive. If no order of candidates produces a leader, the cluster is stuck forever.
 */
import { LEADER } from "../../core/raft/data/role.ts";
import type { Bounds } from "./bounds.ts";
import { HEARTBEATS, LOOKS, STANDS, WRITTEN } from "./choices.ts";
import { Violation } from "./history.ts";
import type { Steps } from "./steps.ts";

/** Number of candidates, one after another: the first may learn a term, or wait for a write, before it can win. */
const CANDIDATES_MAX = 3;
/** A leader steps down at its second quorum check: at the first, responses to an earlier round may count. */
const LOOKS_MAX = 2;

export class Liveness {
	private readonly steps: Steps;
	private readonly alive: number[] = [];
	/** States of the living nodes that can reach such a state. */
	private readonly known = new Set<string>();

	constructor(steps: Steps, { nodes, setting }: Bounds) {
		this.steps = steps;
		for (let slot = 0; slot < nodes; slot++) if (slot !== setting?.dead) this.alive.push(slot);
	}

	/** Throws a Violation if this row cannot reach such a state. */
	check(row: Uint32Array): void {
		const states = this.alive.map((slot) => row[slot]);
		const key = states.join();
		if (this.known.has(key)) return;
		if (!this.recovers(states)) throw new Violation("liveness: the live nodes can never have a leader again");
		this.known.add(key);
	}

	private recovers(start: readonly number[]): boolean {
		const states = start.slice();
		this.settle(states, []);
		this.actAll(states, HEARTBEATS, true);
		if (this.serves(states)) return true;
		for (let look = 0; look < LOOKS_MAX; look++) this.actAll(states, LOOKS, true);
		return this.elects(states, CANDIDATES_MAX);
	}

	private elects(start: readonly number[], left: number): boolean {
		if (left === 0) return false;
		for (let at = 0; at < start.length; at++) {
			const states = start.slice();
			if (!this.act(states, at, STANDS, false)) continue;
			// The next leader's heartbeats at last tell the others that everything is committed.
			this.actAll(states, HEARTBEATS, true);
			if (this.serves(states) || this.elects(states, left - 1)) return true;
		}
		return false;
	}

	/** True if one of the nodes leads and everything in its log is committed. */
	private serves(states: readonly number[]): boolean {
		return states.some((number) => {
			const { commitIndex, log, role } = this.steps.node.states.at(number);
			return role === LEADER && commitIndex === log.length;
		});
	}

	private actAll(states: number[], choice: number, leads: boolean): void {
		for (let at = 0; at < states.length; at++) this.act(states, at, choice, leads);
	}

	/** One action happens at one node, with all its consequences. @returns false when it is impossible */
	private act(states: number[], at: number, choice: number, leads: boolean): boolean {
		const { steps } = this;
		if ((steps.node.states.at(states[at]).role === LEADER) !== leads) return false;
		const step = steps.ofChoice(states[at], choice, 0);
		states[at] = step.to;
		this.settle(states, step.sends.slice());
		return true;
	}

	/** Completes all writes and delivers all messages between the living nodes, after as long a silence as needed. */
	private settle(states: number[], flight: number[]): void {
		const { steps } = this;
		for (;;) {
			const writer = states.findIndex((number) => steps.node.states.at(number).isWriting);
			if (writer >= 0) {
				const step = steps.ofChoice(states[writer], WRITTEN, 0);
				states[writer] = step.to;
				flight.push(...step.sends);
				continue;
			}
			const message = flight.shift();
			if (message === undefined) return;
			const at = this.alive.indexOf(steps.datagrams.table.at(message).to);
			if (at < 0) continue;
			const step = steps.ofMessage(states[at], message, steps.mayBeLate(states[at], message));
			states[at] = step.to;
			flight.push(...step.sends);
		}
	}
}
