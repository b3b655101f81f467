/** The conformance test of a user's state machine. */
import assert from "node:assert/strict";
import { PROFILE_A } from "../../core/limits.ts";
import { DONE } from "../../core/reasons.ts";
import { type DescribedMachine, machineOf, stateLimitBytes } from "../../core/replica/described-machine.ts";
import { ImageFlash } from "../../platform/node/member/image.ts";
import { Random } from "../../sim/random.ts";
import { RULES } from "./rules.ts";
import { applyTo, COMMANDS, type StateMachineOptions, Trial } from "./trial.ts";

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
 * import { checkStateMachine } from "balsa/testing";
 * import { CALL, DRAW, tickets } from "./tickets.js";
 *
 * checkStateMachine({ machine: tickets, command: (random) => Uint8Array.of(random(2) ? DRAW : CALL) });
 */
export function checkStateMachine(options: StateMachineOptions): { stateBytes: number; limitBytes: number } {
	const trial = trialOf(options ?? {});
	const limitBytes = stateLimitBytes(new ImageFlash(), trial.limits);
	checkRule("implements StateMachine", () => checkMembers(trial));
	checkCommands(options);
	for (const [title, rule] of Object.entries(RULES)) checkRule(title, () => rule(trial));
	if (options.machine) checkRule("changes nothing when it refuses a command", () => checkRefusals(trial));
	const stateBytes = checkRule("fits a snapshot, also at its largest", () => checkSize(trial, limitBytes));
	return { stateBytes, limitBytes };
}

function trialOf({ command, create: given, limits = PROFILE_A, machine }: StateMachineOptions): Trial {
	const flash = new ImageFlash();
	const create = machine ? () => machineOf(machine, limits, flash) : given;
	if (typeof create !== "function" || typeof command !== "function")
		throw new TypeError(
			"checkStateMachine needs { machine, command } or { create, command }, where create and command are functions",
		);
	if (!(limits?.commandBytes > 0) || limits.treeSectors !== undefined)
		throw new TypeError("the option limits must be PROFILE_S, PROFILE_A, PROFILE_M or PROFILE_L of balsa/core");
	if (new Set([create(), create()]).size < 2)
		throw new TypeError(
			machine
				? "the option machine must be the result of defineMachine"
				: "the option create must return a new state machine each time",
		);
	return new Trial({ command, create, limits });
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

/** The rules compare states that they grow from one seed. Other commands would get the state machine blamed. */
function checkCommands({ command }: StateMachineOptions): void {
	const [one, other] = [new Random(1), new Random(1)].map((random) => command((bound) => random.below(bound), 1));
	if (`${one}` !== `${other}`)
		throw new TypeError("the option command must depend only on its arguments. Its second one counts the commands");
}

/** A refused command keeps the revision, so no program would hear of its change. */
function checkRefusals(trial: Trial): void {
	const [machine, random] = [trial.create() as DescribedMachine, new Random(13)];
	for (let count = 0; count < 10 * COMMANDS; count++) {
		const [command, hash] = [trial.command(random, machine), machine.stateHash()];
		const { reason } = applyTo(machine, command) as { reason: number };
		if (reason !== DONE && machine.stateHash() !== hash)
			assert.fail(
				`apply has changed the state for the command [${command}], and then returned a value. Return only to refuse, and write a result into \`answer\``,
			);
	}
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
