/** Measures the XS memory that examples/pump leaves free: on the emulated board, in the pools of an application's manifest. */
import { join } from "node:path";
import type { Plugin } from "esbuild";
import { Configuration, ROLE_LEARNER, ROLE_VOTER } from "../../../core/configuration.ts";
import { SECRET_BYTES } from "../../../core/journal/secret.ts";
import { buildBoard } from "../../../host/build/emulated/build.ts";
import { defaultCreation } from "../../../host/build/moddable/manifest.ts";
import { KEYED_MEMORY, SLOT_BYTES } from "../../../host/build/toolchain/memory.ts";
import type { Processor } from "../../../host/build/toolchain/processors.ts";
import { ROOT } from "../../../host/paths.ts";
import { formattedImage } from "../../../platform/node/member/image.ts";
import { profileNamed } from "../../../platform/node/member/profile.ts";
import { NO_UPDATES, runOnBoard, standIns } from "./budget.ts";

/** With the output of a job, and with a plain pin. */
export const PUMPS = ["examples/pump/main.js", "scripts/measure/esp32/callback-pump.js"];
const FREE_BYTES_MIN = 24 * 1024;
/** Of 128 keys, the spare room for jobs may take a tenth. */
const KEYS_MIN = 116;
const IDENTITY = { clusterHigh: 0x5d1c0a7b, clusterLow: 0xe2f94c36, id: 1, incarnation: 1 };

/** Finds modules by the names that the manifest gives them. */
export function namesOf(balsa: string, program: string): Plugin {
	return {
		name: "names",
		setup(builder) {
			builder.onResolve({ filter: /examples\/pump\/main\.js$/ }, () => ({ path: join(ROOT, program) }));
			builder.onResolve({ filter: /^balsa$/ }, () => ({ path: join(ROOT, `${balsa}.js`) }));
			builder.onResolve({ filter: /^(core|application|firmware)\// }, ({ path }) => ({
				path: join(ROOT, `${path}.ts`),
			}));
		},
	};
}

/** All members but one are learners, so that one board has a majority. A node takes its memory for seven either way. */
export function imageOf(profile: string, count?: number): Uint8Array {
	const { limits, partitionBytes } = profileNamed(profile);
	const members = new Configuration(limits.members);
	for (let id = 1; id <= (count ?? limits.members); id++)
		members.add(id, 1, id === 1 ? ROLE_VOTER : ROLE_LEARNER, id, 7070);
	const secrets = [{ id: 1, bytes: new Uint8Array(SECRET_BYTES) }];
	return formattedImage(IDENTITY, members, limits, partitionBytes, 0, secrets);
}

const balsaOf = (profile: string): string => `firmware/application/profile-${profile.toLowerCase()}`;

export function poolsOf(profile: string, target?: string) {
	const { chunk, heap, stack } = defaultCreation(profile, target);
	return { slots: heap.initial, chunkBytes: chunk.initial, stackSlots: stack };
}

/** @returns what a board that posts allocates while all is well, and its longest turn for some numbers of problems */
export async function measureProblems(): Promise<Record<string, number>[]> {
	const { path } = await buildBoard({
		entry: join(import.meta.dirname, "problems.firmware.ts"),
		name: "esp32-problems",
		memory: { ...KEYED_MEMORY, ...poolsOf("A", "esp32/esp32c6"), isLarge: true },
		plugins: [standIns(), namesOf(balsaOf("A"), PUMPS[0]), NO_UPDATES],
	});
	const output = await runOnBoard(path, imageOf("A"), undefined, true);
	if (!output.includes('"problems":80')) throw new Error(`the problems did not get through:\n${output}`);
	return (output.match(/^\{.*/gm) ?? []).map((line) => JSON.parse(line));
}

/** @returns the instructions of `list` for each key: with values as strings, and as bytes */
export async function measureList(profile: string, processor: Processor): Promise<{ instructions_per_key: number }[]> {
	const { path } = await buildBoard({
		entry: join(import.meta.dirname, "list.firmware.ts"),
		name: `esp32-list-${profile}`,
		memory: { ...KEYED_MEMORY, ...poolsOf(profile), isLarge: true },
		processor,
		plugins: [standIns(), namesOf(balsaOf(profile), PUMPS[0]), NO_UPDATES],
	});
	const output = await runOnBoard(path, imageOf(profile), processor, true);
	const lines = output.match(/^\{.*/gm) ?? [];
	if (lines.length !== 2) throw new Error(`the list did not get through:\n${output}`);
	return lines.map((line) => JSON.parse(line));
}

/**
 * @param isInterpreted true for the image of a plain `mcconfig`
 * @returns a line of JSON for each stage, and one for the pools
 * @throws Error if less than 24 KiB are free, or if the board allocates while nothing changes
 */
export async function measurePump(profile: string, isInterpreted = false, program = PUMPS[0]): Promise<string[]> {
	const pools = poolsOf(profile);
	const { path } = await buildBoard({
		entry: join(import.meta.dirname, "pump.firmware.ts"),
		name: `esp32-pump-${profile}`,
		memory: { ...KEYED_MEMORY, ...pools, isLarge: profile !== "A" },
		plugins: [standIns(), namesOf(balsaOf(profile), program)],
		isInterpreted,
	});
	const output = await runOnBoard(path, imageOf(profile));
	const lines = output.match(/^\{.*/gm) ?? [];
	const [, store, full, quiet] = lines.map((line) => JSON.parse(line));
	if (quiet?.pump !== 1 || store.keys < KEYS_MIN) throw new Error(`the pump did not get through:\n${output}`);
	const [freeBytes, freeBytesOnC6] = [pools, poolsOf(profile, "esp32/esp32c6")].map(
		({ chunkBytes, slots }) => (slots - full.slots) * SLOT_BYTES + chunkBytes - full.chunkBytes,
	);
	const bytes = (pools.slots + pools.stackSlots) * SLOT_BYTES + pools.chunkBytes;
	const told = [...lines, JSON.stringify({ stage: "the pools", ...pools, bytes, freeBytes, freeBytesOnC6 })];
	if (freeBytes < FREE_BYTES_MIN || quiet.allocatedBytes > 0)
		throw new Error(`the pump must leave ${FREE_BYTES_MIN} bytes free, and allocate none:\n${told.join("\n")}`);
	return told;
}
