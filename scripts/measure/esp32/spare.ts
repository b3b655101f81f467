/** Measures the XS memory of the spare path, on the emulated board. */
import { join } from "node:path";
import { buildBoard } from "../../../host/build/emulated/build.ts";
import { KEYED_MEMORY, SLOT_BYTES } from "../../../host/build/toolchain/memory.ts";
import { profileNamed } from "../../../platform/node/member/profile.ts";
import { runOnBoard, standIns } from "./budget.ts";

/**
 * @param isInterpreted true for the image of a plain `mcconfig`
 * @returns lines of JSON: what the path takes on a board, and then what two boards allocate in two kinds of outage
 */
export async function measureSparePath(isInterpreted = false): Promise<string[]> {
	const { path } = await buildBoard({
		entry: join(import.meta.dirname, "spare.firmware.ts"),
		name: "esp32-spare",
		memory: { ...KEYED_MEMORY, slots: 12_000, chunkBytes: 256 * 1024, stackSlots: 1024, isLarge: true },
		plugins: [standIns("./spare-natives")],
		isInterpreted,
	});
	const output = await runOnBoard(path, new Uint8Array(2 * profileNamed("A").partitionBytes).fill(0xff));
	const lines = output.match(/^\{.*/gm) ?? [];
	if (lines.length !== 4) throw new Error(`the boards did not get through:\n${output}`);
	const [off, on] = lines.map((line) => JSON.parse(line));
	const [slots, chunkBytes] = [(on.slots - off.slots) / 2, (on.chunkBytes - off.chunkBytes) / 2];
	const cost = { stage: "the spare path of one board", slots, chunkBytes, bytes: slots * SLOT_BYTES + chunkBytes };
	return [JSON.stringify(cost), ...lines.slice(2)];
}
