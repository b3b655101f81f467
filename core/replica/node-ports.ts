/** The ports of one node together. */
import type { Cipher, Clock, Entropy, Firmware, Flash, Gauges, Network, Trace } from "../ports";

export interface NodePorts {
	readonly network: Network;
	readonly flash: Flash;
	readonly clock: Clock;
	readonly entropy: Entropy;
	readonly trace: Trace;
	readonly gauges: Gauges;
	/** Needed if the flash was formatted with a key. */
	readonly cipher?: Cipher;
	/** Needed for updates over the air. Only a node with a key uses it. */
	readonly firmware?: Firmware;
	/** True if frames between members are authenticated but not encrypted (core/secure/hmac-seal.ts). All members must agree. */
	readonly integrityOnly?: boolean;
	/** Id of the member, if the board knows it without its flash. The flash of another member is FOREIGN_IDENTITY then. */
	readonly id?: number;
	/**
	 * True if the node reads its flash in its first turns, a slice in each, so that the rest of the board lives meanwhile.
	 * By default its constructor reads all of it.
	 */
	readonly startsInSlices?: boolean;
	/** The budget of a turn, for an engine that is faster than that of an ESP32. By default WORK_PER_TURN of core/work.ts. */
	readonly workPerTurn?: number;
}

/** The application on the same board. It calls the node without the network. */
export interface Application {
	/**
	 * Tells the end of a call of `Replica.propose`. The application must not call the node before it returns.
	 * @param reason DONE or a reason of core/reasons.ts
	 * @param revision of the store, when DONE
	 */
	answered(call: number, reason: number, revision: number): void;
}
