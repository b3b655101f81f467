/** Options of the commands that build a board's firmware. */
import { Option } from "commander";

/** The profiles of a local cluster. */
export const LOCAL_PROFILES = Object.freeze(["M", "F", "A"] as const);
export type LocalProfile = (typeof LOCAL_PROFILES)[number];
/** The profiles of a firmware without a program. */
export type BoardProfile = "M" | "F";

export const INTERPRETER_HELP = "run the plain engine, without compact code: slower, but with whole stack traces";

/** @param whose says what has the profile, and what it is without the option */
export function boardProfileOption(whose: string): Option {
	return new Option("--profile <name>", `M has 256 keys in RAM, and F 10,000 on flash; ${whose}`).choices(["M", "F"]);
}
