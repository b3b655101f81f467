/** The invariants that statuses can show. They are samples: the simulator checks after every event. */
import { LEADER } from "../../../core/raft/data/role.ts";
import type { Status } from "../../../platform/node/client/client.ts";
import type { Emit, Lamp, TermRun } from "../../../sim/stream/stream.ts";

const FACTS_MAX = 4096;

export class Checks {
	readonly counts: { [lamp in Lamp]?: number } = { "Leader completeness": 0 };
	readonly #emit: Emit;
	/** The first answer to each question, the oldest first. */
	readonly #facts = new Map<string, number>();
	readonly #broken = new Set<Lamp>();
	/** The highest commit index and term so far, and the highest commit index before that term. */
	#commit = { index: 0, term: 0, earlier: 0 };

	constructor(emit: Emit) {
		this.#emit = emit;
	}

	/** @param runs the end of the node's log, if it is known */
	take(ms: number, status: Status, runs: readonly TermRun[] = []): void {
		const { appliedIndex, commitIndex, id, lastIndex, revision, role, stateHash, term, witness } = status;
		if (role > LEADER) return;
		if (role === LEADER) this.#agree(ms, "One leader a term", `the leader of term ${term}`, id);
		if (term > this.#commit.term) this.#commit = { ...this.#commit, term, earlier: this.#commit.index };
		this.#commit.index = Math.max(this.#commit.index, commitIndex);
		const { earlier } = this.#commit;
		if (role === LEADER && term === this.#commit.term && earlier > 0)
			this.#check(ms, "Leader completeness", lastIndex >= earlier, `node ${id} leads without entry ${earlier}`);
		if (runs.length > 0) this.counts["Log matching"] ??= 0;
		for (const [of, first] of runs.slice(1)) this.#agree(ms, "Log matching", `the first entry of term ${of}`, first);
		if (witness === 1 || appliedIndex === 0 || stateHash === 0) return;
		this.#agree(ms, "One applied history", `the revision after entry ${appliedIndex}`, revision);
		this.#agree(ms, "Hashes equal", `the hash after entry ${appliedIndex}`, stateHash);
	}

	#agree(ms: number, lamp: Lamp, question: string, answer: number): void {
		const first = this.#facts.get(question);
		if (first !== undefined)
			return this.#check(ms, lamp, first === answer, `${question} is both ${first} and ${answer}`);
		this.#facts.set(question, answer);
		const [oldest] = this.#facts.keys();
		if (this.#facts.size > FACTS_MAX) this.#facts.delete(oldest);
	}

	#check(ms: number, lamp: Lamp, holds: boolean, message: string): void {
		this.counts[lamp] = (this.counts[lamp] ?? 0) + 1;
		if (holds || this.#broken.has(lamp)) return;
		this.#broken.add(lamp);
		this.#emit({ type: "violation", ms, lamp, message });
	}
}
