/** Runs writes in the engine of a Moddable SDK, preloaded and frozen by its linker as for a chip. */

import { join } from "node:path";
import { buildForHost } from "../../../host/build/moddable/host.ts";
import { ROOT } from "../../../host/paths.ts";
import { must } from "../../../host/system/process.ts";

/** Prints a line of JSON. @returns an exit code: 1 if the writes have allocated */
export async function countGarbage(sdk: string): Promise<number> {
	const program = await buildForHost(sdk, "garbage", join(ROOT, "scripts/measure/chip/garbage.firmware.ts"), {});
	const line = (await must(program, [])).trim();
	console.log(line);
	const { chunk_bytes_per_entry, slots_per_entry } = JSON.parse(line);
	return chunk_bytes_per_entry === 0 && slots_per_entry === 0 ? 0 : 1;
}
