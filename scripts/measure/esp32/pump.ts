/** Measures the XS memory that examples/pump leaves free: on the emulated board, in the pools of an application's manifest. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Plugin } from "esbuild";
import { Configuration, ROLE_LEARNER, ROLE_VOTER } from "../../../core/configuration";
import { SECRET_BYTES } from "../../../core/journal/secret";
import { buildBoard } from "../../../host/build/emulated/build";
import { KEYED_MEMORY, SLOT_BYTES } from "../../../host/build/toolchain/memory";
import { ROOT } from "../../../host/paths";
import { formattedImage } from "../../../platform/node/member/image";
import { profileNamed } from "../../../platform/node/member/profile";
import { runOnBoard, standIns } from "./budget";

/** With the output of a job, and with a plain pin. */
export const PUMPS = ["examples/pump/main.js", "scripts/measure/esp32/callback-pump.js"];
const FREE_BYTES_MIN = 24 * 1024;
const KEYS_MIN = 128;
const IDENTITY = { clusterHigh: 0x5d1c0a7b, clusterLow: 0xe2f94c36, id: 1, incarnation: 1 };

/** Finds modules by the names that the manifest gives them. */
export function namesOf(balsa: string, program: string): Plugin {
	return {
		name: "names",
		setup(builder) {
			builder.onResolve({ filter: /examples\/pump\/main\.js$/ }, () => ({ path: join(ROOT, program) }));
			builder.onResolve({ filter: /^balsa$/ }, () => ({ path: join(ROOT, `${balsa}.js`) }));
			builder.onResolve({ filter: /^(core|firmware)\// }, ({ path }) => ({ path: join(ROOT, `${path}.ts`) }));
		},
	};
}

/** Six of the seven members are learners, so that one board has a majority. A node takes its memory for seven either way. */
export function imageOf(profile: string): Uint8Array {
	const { limits, partitionBytes } = profileNamed(profile);
	const members = new Configuration(limits.members);
	for (let id = 1; id <= limits.members; id++) members.add(id, 1, id === 1 ? ROLE_VOTER : ROLE_LEARNER, id, 7070);
	const secrets = [{ id: 1, bytes: new Uint8Array(SECRET_BYTES) }];
	return formattedImage(IDENTITY, members, limits, partitionBytes, 0, secrets);
}

/**
 * @param isInterpreted true for the image of a plain `mcconfig`
 * @returns a line of JSON for each stage, and one for the pools
 * @throws Error if less than 24 KiB are free, or if the board allocates while nothing changes
 */
export async function measurePump(profile: string, isInterpreted = false, program = PUMPS[0]): Promise<string[]> {
	const manifest = `manifest-application${profile === "A" ? "" : `-${profile.toLowerCase()}`}.json`;
	const { creation, modules } = JSON.parse(readFileSync(join(ROOT, manifest), "utf8"));
	const pools = { slots: creation.heap.initial, chunkBytes: creation.chunk.initial, stackSlots: creation.stack };
	const { path } = await buildBoard({
		entry: join(import.meta.dirname, "pump.firmware.ts"),
		name: `esp32-pump-${profile}`,
		memory: { ...KEYED_MEMORY, ...pools, isLarge: profile !== "A" },
		plugins: [standIns(), namesOf(modules.balsa[0], program)],
		isInterpreted,
	});
	const output = await runOnBoard(path, imageOf(profile));
	const lines = output.match(/^\{.*/gm) ?? [];
	const [, store, full, quiet] = lines.map((line) => JSON.parse(line));
	if (quiet?.pump !== 1 || store.keys < KEYS_MIN) throw new Error(`the pump did not get through:\n${output}`);
	const freeBytes = (pools.slots - full.slots) * SLOT_BYTES + pools.chunkBytes - full.chunkBytes;
	const bytes = (pools.slots + pools.stackSlots) * SLOT_BYTES + pools.chunkBytes;
	const told = [...lines, JSON.stringify({ stage: "the pools", ...pools, bytes, freeBytes })];
	if (freeBytes < FREE_BYTES_MIN || quiet.allocatedBytes > 0)
		throw new Error(`the pump must leave ${FREE_BYTES_MIN} bytes free, and allocate none:\n${told.join("\n")}`);
	return told;
}
