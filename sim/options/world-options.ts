/** What a simulated world consists of. */
import type { Limits } from "../../core/limits";
import type { Cipher } from "../../core/ports";
import type { StateMachine } from "../../core/state-machine";
import type { Pace } from "../flash/charges";
import type { TreeLimits } from "./engines";
import type { NetworkFaults } from "./links";

export interface WorldOptions {
	readonly seed: number;
	readonly nodes: number;
	/** Number of witnesses, which are the last nodes; default 0. */
	readonly witnesses?: number;
	/** Number of further boards, which were formatted to be added. */
	readonly spares?: number;
	readonly limits: Limits;
	readonly flashBytes: number;
	/** Sector size of the flash, default 4096. */
	readonly sectorBytes?: number;
	readonly network: NetworkFaults;
	/** Settings of the configuration; default off. */
	readonly leaseMs?: number;
	readonly driftPerMille?: number;
	readonly quietAfterMs?: number;
	/** The level at which the cluster begins; default 1. */
	readonly level?: number;
	/** Clocks do not count pauses; the drivers report them. */
	readonly uncountedPauses?: boolean;
	/** Priorities by id - 1; default 0. */
	readonly priorities?: readonly number[];
	/** Longest election timeout of the configuration; default the usual one. */
	readonly electionMsMax?: number | undefined;
	/** The LSM tree of the board with an id, or null for an arena; default arenas. `limits` must have `commandKeys`. */
	readonly treeOf?: (id: number) => TreeLimits | null;
	/** If it is given, work takes time, and the nodes start in slices. */
	readonly pace?: Pace | null;
	/** If it is given, the cluster has a key, and this seals its frames. */
	readonly cipher?: Cipher;
	/** Makes the state machine of a node at each of its starts; default the key-value store. */
	readonly machine?: () => StateMachine;
}
