/** The command that repeats a run. */

import type { Overrides } from "./options.ts";
import { strikeText } from "./palette.ts";

/** As the only fault: no fault happens. */
export const NO_FAULT = "none";

/** @returns the options for these overrides, with a blank before each; "" for none */
function commandOptions(overrides: Overrides): string {
	const { aged, clients, durationMs, engines, hints, nodes, only, sealed, wildClocks, without = [] } = overrides;
	let text = "";
	if (nodes !== undefined) text += ` --nodes ${nodes}`;
	if (clients !== undefined) text += ` --clients ${clients}`;
	if (durationMs !== undefined) text += ` --duration ${durationMs / 1000}`;
	if (only?.length === 0) text += ` --only ${NO_FAULT}`;
	for (const name of only ?? []) text += ` --only ${quoted(name)}`;
	for (const name of without) text += ` --without ${quoted(name)}`;
	if (wildClocks) text += " --wild-clocks";
	if (sealed) text += " --sealed";
	if (aged) text += " --aged";
	if (hints) text += " --hints";
	if (engines) text += " --engines";
	for (const strike of overrides.strikes ?? []) text += ` --strike ${strikeText(strike)}`;
	return text;
}

function quoted(name: string): string {
	return name.includes(" ") ? `"${name}"` : name;
}

/** @returns the command that repeats a seed */
export function commandOf(seed: number, overrides: Overrides): string {
	return `npm run sim -- --seed ${seed}${commandOptions(overrides)}`;
}
