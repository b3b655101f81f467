/** The steps of the core: the result of each input in each state of a node. Each step runs once and is remembered. */
import { PRE_VOTE_REQUEST, TRANSFER_VOTE_REQUEST, VOTE_REQUEST } from "../../core/raft/data/messages.ts";
import { SPENT_MAX } from "./bounds.ts";
import { CHOICES } from "./choices.ts";
import { type Datagrams, fill } from "./datagrams.ts";
import { checkStep } from "./invariants.ts";
import type { Node, Step } from "./node.ts";

/** Numbers of inputs: of a choice with the number of its earlier uses, or of a message. */
const MESSAGE_INPUTS = 0x1000;

export class Steps {
	readonly node: Node;
	readonly datagrams: Datagrams;

	constructor(node: Node, datagrams: Datagrams) {
		this.node = node;
		this.datagrams = datagrams;
	}

	/** @returns true if the time since the receiver last heard its leader matters for this message */
	mayBeLate(state: number, message: number): boolean {
		const { kind } = this.datagrams.table.at(message);
		// Only these kinds ask how long ago the leader was heard, so it is enough to let that time pass before them.
		const asksForLeader = kind === PRE_VOTE_REQUEST || kind === VOTE_REQUEST || kind === TRANSFER_VOTE_REQUEST;
		return asksForLeader && this.node.states.at(state).hearsLeader;
	}

	/** @param before number of times that the choice's bound was spent */
	ofChoice(state: number, choice: number, before: number): Step {
		const input = choice * (SPENT_MAX + 1) + before;
		return (
			this.node.states.at(state).steps.get(input) ?? this.run(state, input, (node) => CHOICES[choice].act(node, before))
		);
	}

	/** @param isLate the receiver has not heard its leader for the shortest election timeout */
	ofMessage(state: number, message: number, isLate: boolean): Step {
		const datagram = this.datagrams.table.at(message);
		const input = MESSAGE_INPUTS + message * 2 + (isLate ? 1 : 0);
		return (
			this.node.states.at(state).steps.get(input) ??
			this.run(state, input, (node) => {
				const { message, raft } = node;
				if (isLate) raft.setTime(raft.leaderHeardMs + raft.configuration.electionMsMin);
				fill(message, datagram, node.codec);
				raft.receive(message);
			})
		);
	}

	/** Runs the core, once for each state and input. */
	private run(number: number, input: number, act: (node: Node) => void): Step {
		const { states } = this.node;
		const step = this.node.step(number, act);
		checkStep(states.at(number), states.at(step.to), step, this.datagrams);
		states.at(number).steps.set(input, step);
		return step;
	}
}
