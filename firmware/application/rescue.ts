/**
 * A program that crashes again and again must not keep its board out of reach of the update that would replace it. So after
 * five crashes in a row, the board runs its member without the program for a while.
 *
 * A program that brings the radio or the state machine cannot be left out. Its exceptions then stop restarting the board.
 */
import type { ClusterOptions } from "../../core/application/options";
import { countBoot } from "../esp32/boot-count";
import type { Crashes } from "../esp32/crashes";

const KEY = "program";
const OPTIONAL = "optional";

/** Modules are frozen into flash, so these are globals. */
interface Globals {
	balsaCrashes?: Crashes;
	balsaRescue?: true;
}

/** Counts this boot when it is first called. */
export function crashesOfBoot(): Crashes {
	const globals = globalThis as Globals;
	globals.balsaCrashes ??= countBoot();
	return globals.balsaCrashes;
}

/** Call it before the program runs, which may crash before it has made its `Cluster`. @returns true to leave it out */
export function beginsRescue(): boolean {
	try {
		const { isLooping, store } = crashesOfBoot();
		if (isLooping && store.read(KEY) === OPTIONAL) (globalThis as Globals).balsaRescue = true;
	} catch {
		// The board meets the same error when it opens its settings, and prints it.
	}
	return isRescue();
}

/** True if this boot has left the program out. */
export function isRescue(): boolean {
	return (globalThis as Globals).balsaRescue === true;
}

/** Notes for later boots whether the member can run without the program. */
export function noteNeeds({ machine, radio }: ClusterOptions): void {
	noteIfPossible(KEY, machine === undefined && radio === undefined ? OPTIONAL : "");
}

/** Settings that are full must not stop a board which works without the note. */
export function noteIfPossible(key: string, text: string): void {
	try {
		crashesOfBoot().note(text, key);
	} catch {
		// The next change of a setting prints the error.
	}
}
