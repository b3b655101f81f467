/** Runs a seed or a story from its start to its end, and gives its stream. */
import { PROFILE_A } from "../../core/limits.ts";
import { drawOptions } from "../options/options.ts";
import { Run } from "../run/run.ts";
import { hashOfRuns } from "../run/trace.ts";
import { Stage, stageOptions } from "../stories/stage.ts";
import type { Simulated } from "../stream/link.ts";
import { Recorder } from "../stream/recorder.ts";
import type { Emit, Lamp } from "../stream/stream.ts";
import type { Story } from "../stream/titles.ts";
import { membership, powerCut, replacement, rot } from "./boards.ts";
import { election, figure7, figure8, lostAppend, partition } from "./consensus.ts";
import { lock } from "./lock.ts";
import { pump } from "./pump.ts";
import type { Script } from "./stage.ts";

/** The script of each story, and the cluster that it needs. */
const SCRIPTS: { readonly [story in Story]: Script } = Object.freeze({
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

/** How the message of a violation begins, and its lamp. The first row that matches applies. */
const PROPERTIES: readonly (readonly [string, Lamp])[] = [
	["election safety", "One leader a term"],
	["log matching", "Log matching"],
	["leader completeness", "Leader completeness"],
	["state machine safety: two states", "Hashes equal"],
	["state machine safety", "One applied history"],
	["linearizability", "Linearizable so far"],
];

export function record(source: Simulated, emit: Emit): void {
	if ("story" in source) {
		const { limits, nodes, play, spares = 0 } = SCRIPTS[source.story];
		const run = new Run(stageOptions(nodes, spares, limits), null, null);
		emit({ type: "begin", ms: 0, strikesUntilMs: 0, note: "" });
		recordRun(run, emit, () => new Stage(run, emit).perform(play));
	} else {
		const run = new Run(drawOptions(source.seed, source.overrides), null, null);
		emit({ type: "begin", ms: 0, strikesUntilMs: run.options.durationMs, note: "" });
		recordRun(run, emit, () => run.live());
	}
}

/** @param drive carries out the run. What it throws becomes a violation in the stream */
export function recordRun(run: Run, emit: Emit, drive: () => void): void {
	const recorder = new Recorder(run, emit);
	recorder.look();
	let traceHash: number;
	try {
		drive();
		traceHash = hashOfRuns([run.trace.hash]);
	} catch (error) {
		traceHash = run.trace.hash;
		const message = error instanceof Error ? error.message : String(error);
		const lamp = PROPERTIES.find(([start]) => message.startsWith(start))?.[1] ?? null;
		emit({ type: "violation", ms: recorder.ms, lamp, message });
	}
	recorder.look();
	emit({ type: "end", ms: recorder.ms, traceHash, events: run.world.eventsDone });
}
