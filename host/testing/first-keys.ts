/** The keys with which a test begins. Boards without the program store them, and each run starts on a copy of their flash. */
import type { Board } from "./board.ts";
import type { Chip } from "./esp32/chip.ts";
import type { Time } from "./page.ts";

export type Keys = Readonly<Record<string, string | Uint8Array>>;

/** The followers have written the last entry by then. */
const SETTLE_MS = 1000;

export function checkKeys(keys: Keys): void {
	const example = '{ "pump/mode": "off" }';
	if (Symbol.iterator in keys) throw new TypeError(`the option keys must be a plain object, such as ${example}`);
	for (const [key, value] of Object.entries(keys))
		if (typeof value !== "string" && !(value instanceof Uint8Array))
			throw new TypeError(
				`in the option keys, the value of "${key}" must be a string or a Uint8Array, as in ${example}`,
			);
}

/** @param boards new ones that run no program @returns their chips */
export async function storeKeys(boards: Time & { readonly all: readonly Board[] }, keys: Keys): Promise<Chip[]> {
	const { all } = boards;
	await boards.until(() => all.every(({ cluster }) => cluster.isReady));
	for (const [key, value] of Object.entries(keys))
		await boards.wait(all[0].cluster.put(key, value)).catch((cause: Error) => {
			throw new RangeError(`the option keys has "${key}", which the store refuses: ${cause.message}`, { cause });
		});
	await boards.advance(SETTLE_MS);
	return all.map(({ chip }) => chip);
}

/** Gives a new chip what another one has stored. */
export function copyStorage(from: Chip, to: Chip): void {
	to.flash.become(from.flash);
	for (const [name, value] of from.nvs) to.nvs.set(name, value);
}
