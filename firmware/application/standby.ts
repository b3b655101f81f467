/**
 * Lets the page and the alerts run in a boot that leaves the program out. In its last try before that, the program's calls of
 * `servePage` and `sendAlerts` are noted in the settings, and the next boot repeats them. That works whatever ends the try: an
 * exception, a hang or a full heap. A program that does not keep crashing notes nothing.
 * The list of events goes on in the same way.
 *
 *   page0   ["pump"]                      the arguments between the `Cluster` and the last one
 *   page1   {"pump/mode":{…},…}           some fields of the last argument
 */
import type * as Recipes from "../../application/recipes/all.ts";
import type { Crashes } from "../board/crashes.ts";
import type { TextStore } from "../board/settings.ts";

const CALLS = Object.freeze({ alerts: "sendAlerts", page: "servePage", recipes: "keepEvents" });
/** Small parts need little RAM at a time, and together they leave most of the settings' flash free. */
const PART_LENGTH = 700;
const PARTS_MAX = 14;

type Module = keyof typeof CALLS;
/** Imports a module by its name. */
export type Load = (name: string) => Promise<object>;

function* partsOf(first: readonly unknown[], last: object): Generator<string> {
	yield JSON.stringify(first);
	let fields = "";
	for (const key of Object.keys(last)) {
		const value = JSON.stringify((last as Record<string, unknown>)[key]);
		if (value !== undefined) fields += `,${JSON.stringify(key)}:${value}`;
		if (fields.length < PART_LENGTH) continue;
		yield `{${fields.slice(1)}}`;
		fields = "";
	}
	yield `{${fields.slice(1)}}`;
}

/** The last part goes first, so that a power cut leaves none behind a gap. */
function forget(crashes: Crashes, module: Module, from = 0): void {
	let end = from;
	while (crashes.store.read(module + end) !== "") end++;
	while (end-- > from) crashes.note("", module + end);
}

/**
 * Saves a call's arguments in the settings if one more crash would start safe mode, which then repeats the call.
 * @returns the handle for the program, whose `close` also deletes the saved call
 */
export function noteCall(crashes: Crashes, module: Module, first: unknown[], last: object, begun: { close(): void }) {
	if (!crashes.isLastTry) return begun;
	let count = 0;
	try {
		for (const part of partsOf(first, last)) if (count < PARTS_MAX) crashes.note(part, module + count++);
	} catch {
		// The settings are full. Drop the failed part and the last stored one, to leave room for the count of crashes.
		count = Math.max(count - 2, 0);
	}
	forget(crashes, module, count);
	return {
		close() {
			forget(crashes, module);
			begun.close();
		},
	};
}

export function forgetCalls(crashes: Crashes): void {
	forget(crashes, "alerts");
	forget(crashes, "page");
	forget(crashes, "recipes");
}

export function repeatCalls(store: TextStore, cluster: unknown, load: Load): void {
	for (const [module, call] of Object.entries(CALLS)) {
		const first = store.read(`${module}0`);
		if (first === "") continue;
		void load(`balsa/${module}`).then((exported) => {
			const last = {};
			for (let at = 1; store.read(module + at) !== ""; at++) Object.assign(last, JSON.parse(store.read(module + at)));
			(exported as Record<string, (...given: unknown[]) => void>)[call](cluster, ...JSON.parse(first), last);
		});
	}
}

/**
 * Lists the alarms from before the boot, even if the program calls `alarm` late or is left out. Any call does that, and this
 * one changes no alarm. Only a program that imports `alarm` has its code.
 */
export function restoreAlarms(load: Load): void {
	load("balsa/recipes")
		.then((recipes) => (recipes as typeof Recipes).alarm((globalThis as { balsa?: never }).balsa as never, "-", null))
		.catch(() => {});
}
