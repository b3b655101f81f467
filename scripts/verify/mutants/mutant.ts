/** A mutant: one mistake that a real implementation of Raft shipped, as a small change of the source. */
import { join } from "node:path";

export const ROOT = join(import.meta.dirname, "../../..");

/**
 * What a mistake breaks. S1: election safety. S2: log matching. S3: leader completeness, and durability of acknowledged
 * entries. S4: state machine safety. S5: linearizability of the clients' history. L: liveness after all faults have
 * ended. B: a bound.
 */
type Oracle = "S1" | "S2" | "S3" | "S4" | "S5" | "L" | "B";

/** A change that names the code, not its position: when code moves, its mutants still apply. */
export interface Edit {
	/**
	 * The function, method, class or constant to change: `startElection`, `Progress.sent`. A folder distinguishes two
	 * with the same name: `raft/Log.append`. Parameters may follow in order, for use in `replace`: `cutFrom(node,
	 * index)`.
	 */
	readonly in: string;
	/**
	 * An expression or statements that occur there exactly once. Formatting, comments and types are ignored, and a
	 * local variable may have any name.
	 */
	readonly find: string;
	/**
	 * The replacement. It may use the variables of `find`, and everything that the file knows or another file exports.
	 */
	readonly replace: string;
}

/** A change outside the core, also of C: `from` stands exactly once in the file. */
export interface TextEdit {
	readonly path: string;
	readonly from: string;
	readonly to: string;
}

export interface Mutant {
	/** The pitfall's number, with a letter for another way to make the mistake: "15", "15b". */
	readonly id: string;
	readonly name: string;
	readonly oracle: Oracle;
	/** Why this is the mistake of that pitfall. */
	readonly why: string;
	readonly edits: readonly Edit[] | TextEdit;
}

/** The number of the mutant's pitfall. */
export function rowOf(mutant: Mutant): number {
	return Number.parseInt(mutant.id, 10);
}

/** True for a mistake that loses or contradicts data; false for one that only stops or slows down the cluster. */
export function isSafety(mutant: Mutant): boolean {
	return mutant.oracle.startsWith("S");
}

/** Thrown when an edit does not fit the source. */
export class MutantDrift extends Error {
	override readonly name = "MutantDrift";
}
