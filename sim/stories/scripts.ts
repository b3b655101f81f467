/** The script of each story, and the cluster that it needs. */
import { PROFILE_A } from "../../core/limits";
import type { Story } from "../stream/titles";
import { membership, powerCut, replacement, rot } from "./boards";
import { election, figure7, figure8, lostAppend, partition } from "./consensus";
import { lock } from "./lock";
import { pump } from "./pump";
import type { Script } from "./stage";

export const SCRIPTS: { readonly [story in Story]: Script } = Object.freeze({
	pump: { nodes: 5, limits: PROFILE_A, play: pump },
	election: { nodes: 5, play: election },
	"lost-append": { nodes: 3, play: lostAppend },
	partition: { nodes: 5, play: partition },
	"figure-7": { nodes: 7, play: figure7 },
	"figure-8": { nodes: 5, play: figure8 },
	"power-cut": { nodes: 3, play: powerCut },
	rot: { nodes: 3, play: rot },
	lock: { nodes: 3, play: lock },
	membership: { nodes: 3, spares: 1, play: membership },
	replacement: { nodes: 3, spares: 3, play: replacement },
});
