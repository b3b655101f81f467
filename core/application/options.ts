/** The options of `new Cluster()`. */
import type { StateMachine } from "../state-machine";
import { checkOptions } from "./data";

/** @param words those after the command's name @returns what the console prints, or a promise of it */
export type ConsoleCommand = (...words: string[]) => unknown;

export interface ClusterOptions {
	/** More commands for the board's console, by name. */
	readonly commands?: Readonly<Record<string, ConsoleCommand>>;
	/**
	 * Give this to run Wi-Fi or Ethernet yourself, and start that first. Keep `address` at the board's IPv4 address in dotted
	 * form, and at "" while it has none.
	 */
	readonly radio?: { readonly address: string | undefined };
	/** Takes the place of the key-value store (docs/state-machine.md). */
	readonly machine?: StateMachine;
}

/** @throws TypeError that names the option */
export function checkClusterOptions(options: ClusterOptions): void {
	checkOptions(options, { commands: "object", radio: "object", machine: "object" });
	for (const [name, command] of Object.entries(options.commands ?? {}))
		if (typeof command !== "function" || !/^\S+$/.test(name))
			throw new TypeError(`the command "${name}" must be a function, and its name one word`);
	if (options.machine !== undefined && !(typeof options.machine.apply === "function" && options.machine.kind > 0))
		throw new TypeError("the option machine must be a StateMachine with a kind above 0");
}
