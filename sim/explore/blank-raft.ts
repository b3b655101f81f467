/** The consensus of a node of the explorer, before its first step. */
import type { Configuration } from "../../core/configuration";
import type { Limits } from "../../core/limits";
import { BUILD, FIRST_LEVEL } from "../../core/raft/data/levels";
import { Raft } from "../../core/raft/raft";
import { ConfigurationCodec } from "../../core/wire/configuration";

export function blankRaft(limits: Limits, configuration: Configuration, slot: number): Raft {
	// Reports of levels would multiply the states, and no scope raises the level.
	const build = { ...BUILD, highest: FIRST_LEVEL };
	return new Raft({
		limits,
		configuration,
		id: slot + 1,
		incarnation: 1,
		seed: 0,
		encoding: new ConfigurationCodec(),
		trace: { event: () => undefined },
		build,
	});
}
