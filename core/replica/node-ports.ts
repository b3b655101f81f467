/** The ports of one node together. */
import type { Cipher, Clock, Entropy, Firmware, Flash, Gauges, Network, Trace } from "../ports.ts";

/** How the program beside a node has failed. */
export interface ProgramState {
	/** A PROGRAM constant of core/wire/records.ts. */
	readonly kind: number;
	readonly error: string;
	/** By the node's clock. */
	readonly atMs: number;
}

export interface NodePorts {
	readonly network: Network;
	readonly flash: Flash;
	readonly clock: Clock;
	readonly entropy: Entropy;
	readonly trace: Trace;
	readonly gauges: Gauges;
	/** Needed if the flash was formatted with a cluster key. */
	readonly cipher?: Cipher;
	/** Needed for updates over the air. Only a node with a cluster key uses it. */
	readonly firmware?: Firmware;
	/** The program beside the node, whose failure the node reports to those who ask. */
	readonly program?: { readonly failure?: ProgramState };
	/**
	 * The jobs of the program beside the node. With this hint, the node keeps elections short, and gives the leadership
	 * away while it holds a job or has a bad link. It passes `jobReport` on to those who ask for RECORD_JOBS,
	 * `workReport` to `balsa update`, and `problemReport` to those who ask for RECORD_PROBLEMS.
	 */
	readonly jobs?: {
		readonly holdsJob: boolean;
		/** How many open jobs have no key in their queues now. A leader keeps room for their return. */
		readonly absentJobs?: number;
		jobReport?(): readonly number[];
		workReport?(skip: number): readonly number[];
		problemReport?(): Uint8Array | undefined;
	};
	/**
	 * A board's second path to the other members, on which the node reports. With the hint `hasRouter`, which also answers
	 * for the node's own slot, a leader without the router hands over to a member that has it.
	 */
	readonly spare?: { readonly channel: number; reaches(slot: number): boolean; hasRouter?(slot: number): boolean };
	/** True if frames between members are authenticated but not encrypted (core/secure/hmac-seal.ts). All members must agree. */
	readonly integrityOnly?: boolean;
	/**
	 * The member's id, if the board knows it without its flash. A flash of another member then fails as FOREIGN_IDENTITY.
	 */
	readonly id?: number;
	/**
	 * True to read the flash in slices during the first turns, so that the board's other tasks keep running meanwhile. By
	 * default the constructor of `Replica` reads all of it.
	 */
	readonly startsInSlices?: boolean;
	/**
	 * The work budget of a turn, by default WORK_PER_TURN of core/work.ts. Raise it on an engine faster than an ESP32's.
	 */
	readonly workPerTurn?: number;
}

/** The application on the same board. It calls the node without the network. */
export interface Application {
	/**
	 * Reports the end of a `propose`, `read` or `changeConfiguration` of `Replica`. It must not call back into the node.
	 * @param call the number that the method of `Replica` returned
	 * @param reason DONE, or another reason of core/reasons.ts
	 * @param revision the store's revision, if the reason is DONE
	 */
	answered(call: number, reason: number, revision: number): void;
}
