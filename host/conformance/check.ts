/** The conformance test of a user's state machine. */
import assert from "node:assert/strict";
import { Layout, snapshotSectors } from "../../core/journal/medium/layout.ts";
import type { Limits } from "../../core/limits.ts";
import { HEADER_BYTES_MAX } from "../../core/replica/snapshot/head.ts";
import { ImageFlash } from "../../platform/node/member/image.ts";
import { Random } from "../../sim/random.ts";
import { RULES } from "./rules.ts";
import { type StateMachineOptions, Trial } from "./trial.ts";

const METHODS = [
	"check",
	"apply",
	"stateHash",
	"clear",
	"stateBytesMax",
	"beginWriting",
	"writeItems",
	"beginReading",
	"readItems",
] as const;
/** The size is measured during so many commands, each time after a few of them. */
const SIZE_COMMANDS = 100_000;
const SIZE_STEP = 20;

/**
 * Tests a state machine of your own, without a cluster: that it is deterministic, takes any bytes, survives snapshots,
 * and fits a snapshot during 100,000 commands. docs/state-machine.md is the guide.
 * @returns the largest `stateBytesMax` that it has seen, and the limit of the profile
 * @throws Error that names the first broken rule; TypeError for a wrong option
 * @example
 * import { PROFILE_A } from "balsa/core";
 * import { checkStateMachine } from "balsa/testing";
 * import { Counter } from "./counter.js";
 *
 * checkStateMachine({
 * 	limits: PROFILE_A,
 * 	create: () => new Counter(),
 * 	command: (random) => Uint8Array.of(random(16), random(256), random(256)),
 * });
 */
export function checkStateMachine(options: StateMachineOptions): { stateBytes: number; limitBytes: number } {
	checkOptions(options);
	const trial = new Trial(options);
	const limitBytes = stateLimitBytes(options.limits);
	checkRule("implements StateMachine", () => checkMembers(trial));
	for (const [title, rule] of Object.entries(RULES)) checkRule(title, () => rule(trial));
	const stateBytes = checkRule("fits a snapshot, also at its largest", () => checkSize(trial, limitBytes));
	return { stateBytes, limitBytes };
}

function checkOptions(options: StateMachineOptions): void {
	if (typeof options?.create !== "function" || typeof options.command !== "function")
		throw new TypeError("checkStateMachine needs { limits, create, command }, where create and command are functions");
	if (!(options.limits?.commandBytes > 0) || options.limits.treeSectors !== undefined)
		throw new TypeError("the option limits must be PROFILE_S, PROFILE_A, PROFILE_M or PROFILE_L of balsa/core");
	if (new Set([options.create(), options.create()]).size < 2)
		throw new TypeError("the option create must return a new state machine each time");
}

function checkRule<T>(title: string, rule: () => T): T {
	try {
		return rule();
	} catch (cause) {
		const text = cause instanceof Error ? cause.message : cause;
		throw new Error(`the state machine fails the check "${title}": ${text}`, { cause });
	}
}

function checkMembers(trial: Trial): void {
	const machine = trial.create();
	for (const name of METHODS) assert.ok(typeof machine[name] === "function", `the method ${name} is missing`);
	assert.ok(machine.kind > 0 && machine.kind === machine.kind >>> 0, "kind must be from 1 to 4,294,967,295");
	assert.ok(machine.appliedIndex === 0, "appliedIndex must begin at 0");
}

/** @returns the bytes that a snapshot has for a state, on flash with sectors of 4 KiB */
export function stateLimitBytes(limits: Limits): number {
	const flash = new ImageFlash();
	return new Layout(flash, snapshotSectors(flash, limits)).snapshotCapacity() - HEADER_BYTES_MAX;
}

/** @returns the largest size */
function checkSize(trial: Trial, limitBytes: number): number {
	const [machine, other, random] = [trial.create(), trial.create(), new Random(11)];
	let most = 0;
	for (let count = 0; count <= SIZE_COMMANDS; count += SIZE_STEP) {
		most = Math.max(most, machine.stateBytesMax());
		assert.ok(
			most <= limitBytes,
			`stateBytesMax is ${most} after ${count} commands, and this profile allows ${limitBytes}. Let apply refuse commands with NO_SPACE before that, or choose a larger profile`,
		);
		trial.grow(random, SIZE_STEP, machine);
	}
	trial.load(other, trial.snapshotOf(machine));
	trial.assertSame(other, machine);
	return most;
}
