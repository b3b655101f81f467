/** The options of `new Cluster()`. */
import type { MachineDescription } from "../core/define-machine.ts";
import type { StateMachine } from "../core/state-machine.ts";
import { checkOptions, checkRange, WEEK_MS } from "./runtime/data.ts";

/**
 * A command that the program adds to the board's serial console.
 * @param words the words that were typed after the command's name
 * @returns what the console prints, or a promise of it
 */
export type ConsoleCommand = (...words: string[]) => unknown;

/** The options of `new Cluster()`. */
export interface ClusterOptions {
	/**
	 * Adds commands to the board's serial console, by name. It has no effect on Node.js.
	 * @example
	 * // Typing "mode" on the console prints the key's value.
	 * import Cluster from "balsa";
	 *
	 * const cluster = new Cluster({ commands: { mode: () => cluster.get("pump/mode") ?? "not set" } });
	 */
	readonly commands?: Readonly<Record<string, ConsoleCommand>>;
	/**
	 * Give this if your program manages Wi-Fi or Ethernet itself, and start the network before you make the `Cluster`.
	 * Keep `address` set to the board's IPv4 address in dotted form, or to "" while the board has no address.
	 *
	 * Such a program starts before its board has a copy of the store, so it must await `Cluster.ready` before it reads.
	 *
	 * The console's commands `wifi` and `ip` then have no effect. Node.js and emulated boards ignore the option.
	 *
	 * After five crashes, a board normally starts without its program (safe mode). A program that gives `radio` or
	 * `machine` is started all the same, because the member needs them. Its next exception only ends its jobs, and the
	 * board stays on for five minutes.
	 */
	readonly radio?: { readonly address: string | undefined };
	/**
	 * Replaces the key-value store by your own state machine (docs/state-machine.md), usually the result of `defineMachine`.
	 * Use `submit`, `query`, `state` and `watchState` with it.
	 *
	 * The calls for keys and jobs, `timeOfDay` and the console's `recover force` then do not work.
	 */
	readonly machine?: MachineDescription | StateMachine;
	/**
	 * Only on a client board: the longest time that it stays awake, in milliseconds since the boot. If the program has
	 * not called `sleep` by then, the board sleeps anyway, and a write that was under way may or may not happen. By
	 * default there is no limit.
	 */
	readonly awakeMs?: number;
	/**
	 * Only on a client board: how many milliseconds the board sleeps after its program has failed or has exceeded
	 * `awakeMs`. By default it sleeps for a minute, and doubles that after each further failure, up to 16 minutes.
	 *
	 * A program has failed if it crashes within five minutes after a sleep, or crashes five times in a row. After any
	 * other crash, the board restarts at once. It has also failed if nobody catches the error of an outage or of a full
	 * store. A board that never sleeps, and has neither option, then restarts instead.
	 */
	readonly retryMs?: number;
}

/** @throws TypeError or RangeError that names the option */
export function checkClientOptions(options: ClusterOptions): void {
	for (const { 0: name, 1: value } of Object.entries(options)) {
		if (name !== "awakeMs" && name !== "retryMs")
			throw new TypeError("a board that is only a client takes no options but awakeMs and retryMs");
		if (value !== undefined) checkRange(value, name, 1, WEEK_MS);
	}
}

/** @throws TypeError that names the option */
export function checkClusterOptions(options: ClusterOptions): void {
	if ((options?.awakeMs ?? options?.retryMs) !== undefined)
		throw new TypeError("a member must stay awake; build this program with manifest-client.json");
	checkOptions(options, { commands: "object", radio: "object", machine: "object" });
	for (const { 0: name, 1: command } of Object.entries(options.commands ?? {}))
		if (typeof command !== "function" || !/^\S+$/.test(name))
			throw new TypeError(`the command "${name}" must be a function, and its name one word`);
	if (options.machine !== undefined && !(options.machine.apply !== undefined && options.machine.kind > 0))
		throw new TypeError(
			"the option machine must be the result of defineMachine, or a StateMachine with a kind above 0",
		);
}
