/** The consensus of a node of the explorer, before its first step. */
import type { Configuration } from "../../core/configuration";
import type { Limits } from "../../core/limits";
import { BUILD, FIRST_LEVEL } from "../../core/raft/data/levels";
import { Raft } from "../../core/raft/raft";
import { ConfigurationCodec } from "../../core/wire/configuration";

export function blankRaft(limits: Limits, configuration: Configuration, slot: number): Raft {
	const raft = new Raft(limits, configuration, slot + 1, 1, 0, new ConfigurationCodec(), { event: () => undefined });
	// Reports of levels would multiply the states, and no scope raises the level.
	raft.change.levels.build = { ...BUILD, highest: FIRST_LEVEL };
	return raft;
}
