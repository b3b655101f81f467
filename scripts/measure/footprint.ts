/**
 * `npm run footprint`: prints the size of all buffers that a whole node allocates at its start, for each profile and
 * for each file of the core. It counts every typed array and ArrayBuffer, with the 8 bytes of XS's header. Objects live
 * in slots and are not counted here. `--board` boots and fills a node on an emulated board with the pools
 * of a real one, and prints how much of both pools is in use.
 */
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Option } from "commander";
import { Configuration, ROLE_VOTER } from "../../core/configuration.ts";
import { SECRET_BYTES } from "../../core/journal/secret.ts";
import { type Limits, PROFILE_S } from "../../core/limits.ts";
import { LsmReplica } from "../../core/replica/lsm/replica.ts";
import type { BoardProfile } from "../../host/build/board-options.ts";
import { boardProfileOption } from "../../host/build/board-options.ts";
import { buildBoard } from "../../host/build/emulated/build.ts";
import { EmulatedBoard } from "../../host/build/emulated/emulator.ts";
import { BOARD_MEMORY, KEYED_MEMORY, TREE_MEMORY } from "../../host/build/toolchain/memory.ts";
import { ensureFlash } from "../../host/emulator/flash-file.ts";
import { MEMBER_PORT } from "../../host/emulator/switch/addresses.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { formattedImage, ImageFlash } from "../../platform/node/member/image.ts";
import { PROFILES, profileNamed } from "../../platform/node/member/profile.ts";
import { portsWith } from "../../sim/bench/node.ts";
import { measureEsp32 } from "./esp32/budget.ts";
import { measurePump } from "./esp32/pump.ts";
import { measureSparePath } from "./esp32/spare.ts";
import { measureStack } from "./esp32/stack/measure.ts";

const HEADER_BYTES = 8;
const IDENTITY = { clusterHigh: 1, clusterLow: 2, id: 1, incarnation: 1 };
/** Memory that must stay free for temporary data at start-up, when a snapshot is installed, and for console lines. */
const CHUNK_RESERVE_BYTES = 6 * 1024;
const RESERVE_SLOTS = 128;
const BOARD_TIMEOUT_MS = 300_000;
const COUNTED = ["Uint8Array", "Uint16Array", "Uint32Array", "Int32Array", "Float64Array", "ArrayBuffer"] as const;

/** Runs `make`, and returns the bytes that each file of the core allocated. */
function count(make: () => void): Map<string, number> {
	const taken = new Map<string, number>();
	const globals = globalThis as unknown as Record<string, new (...parameters: unknown[]) => { byteLength: number }>;
	const originals = COUNTED.map((name) => globals[name]);
	for (const [i, name] of COUNTED.entries()) {
		globals[name] = new Proxy(originals[i], {
			construct(target, parameters) {
				const made = Reflect.construct(target, parameters);
				// A view of another buffer needs no memory.
				if (typeof parameters[0] !== "number" && !Array.isArray(parameters[0])) return made;
				const file = /core\/(?!columns)[\w/-]+\.ts/.exec(new Error().stack ?? "")?.[0] ?? "elsewhere";
				taken.set(file, (taken.get(file) ?? 0) + made.byteLength + HEADER_BYTES);
				return made;
			},
		});
	}
	try {
		make();
	} finally {
		for (const [i, name] of COUNTED.entries()) globals[name] = originals[i];
	}
	return taken;
}

/** A cluster of one node. */
function alone(limits: Limits): Configuration {
	const configuration = new Configuration(limits.members);
	configuration.add(1, 1, ROLE_VOTER, 1, MEMBER_PORT);
	return configuration;
}

function footprint(limits: Limits, partitionBytes: number): Map<string, number> {
	const image = formattedImage(IDENTITY, alone(limits), limits, partitionBytes);
	const ports = portsWith(new ImageFlash(image, partitionBytes));
	return count(() => new LsmReplica(ports, limits));
}

/** Boots twice with one flash: the first boot fills the node, the second one finds it full. */
async function onBoard(sealed: boolean, profile: BoardProfile, isInterpreted?: boolean): Promise<void> {
	const { limits, partitionBytes } = profileNamed(profile);
	const hasTree = profile === "F";
	const memory = hasTree ? TREE_MEMORY : sealed ? KEYED_MEMORY : BOARD_MEMORY;
	const name = hasTree ? "footprint-lsm" : "footprint";
	const entry = `scripts/measure/firmware/${name}.firmware.ts`;
	const { path } = await buildBoard({ entry, name, memory, isInterpreted });
	using folder = mkdtempDisposableSync(join(tmpdir(), "balsa-footprint-"));
	const flash = join(folder.path, "flash");
	const secrets = sealed ? [{ id: 1, bytes: new Uint8Array(SECRET_BYTES) }] : [];
	ensureFlash(flash, () => formattedImage(IDENTITY, alone(limits), limits, partitionBytes, 0, secrets));
	let leastLeft = memory.chunkBytes;
	for (let boot = 1; boot <= 2; boot++) {
		const board = new EmulatedBoard({ elf: path, flash, exitOnReset: true });
		const code = await board.wait(BOARD_TIMEOUT_MS);
		if (code !== 0) throw new Error(`the board ended with ${code}:\n${board.output}`);
		const lines = board.output.split("\n").filter((line) => line.startsWith("{"));
		if (lines.length !== (boot === 1 && !hasTree ? 3 : 2))
			throw new Error(`the board has no memory left:\n${board.output}`);
		for (const line of lines) {
			console.log(line);
			const { chunkBytes, slots } = JSON.parse(line) as { chunkBytes: number; slots: number };
			if (memory.slots - slots < RESERVE_SLOTS)
				throw new Error(`only ${memory.slots - slots} slots are left, and ${RESERVE_SLOTS} must be`);
			leastLeft = Math.min(leastLeft, memory.chunkBytes - chunkBytes);
		}
	}
	console.log(JSON.stringify({ stage: "the pools", slots: memory.slots, chunkBytes: memory.chunkBytes }));
	if (leastLeft < CHUNK_RESERVE_BYTES)
		throw new Error(`only ${leastLeft} bytes of chunks are left, and ${CHUNK_RESERVE_BYTES} must be`);
}

async function printStack(isInterpreted?: boolean): Promise<void> {
	const { peakBytes, stages } = await measureStack(isInterpreted);
	for (const line of [...stages, { stage: "the deepest call and the deepest collection", peakBytes }])
		console.log(JSON.stringify(line));
}

function onNode(json: boolean): void {
	for (const { limits, name, partitionBytes } of [{ ...PROFILES[0], name: "S", limits: PROFILE_S }, ...PROFILES]) {
		const parts = [...footprint(limits, partitionBytes)].sort((a, b) => b[1] - a[1]);
		const total = parts.reduce((sum, [, bytes]) => sum + bytes, 0);
		if (json) {
			console.log(JSON.stringify({ profile: name, total, parts: Object.fromEntries(parts) }));
			continue;
		}
		console.log(`profile ${name}: ${total} bytes`);
		for (const [file, bytes] of parts) console.log(`  ${String(bytes).padStart(7)}  ${file}`);
	}
}

const { board, esp32, interpreter, json, profile, pump, sealed, spare, stack } = npmCommand(
	"footprint",
	"Prints how much memory a node takes at its start.",
)
	.option("--board", "fill a node on an emulated board, and print how much of both pools is in use")
	.option("--sealed", "the node has the cluster's key (with --board)")
	.addOption(boardProfileOption("with --board or --esp32").default("M"))
	.option("--esp32", "run the whole firmware of an ESP32 on an emulated board, in the pools of its manifest")
	.option(
		"--interpreter",
		"measure the plain engine, without compact code (with --board, --esp32, --pump, --spare or --stack)",
	)
	.addOption(new Option("--pump <profile>", "as --esp32, with examples/pump and a full store").choices(["A", "M", "F"]))
	.option("--spare", "print what the spare path takes of XS, and what it allocates in an outage")
	.option("--stack", "run the whole firmware and an application on RV32IMC, and print the peak of the machine stack")
	.option("--json", "print a line of JSON for each profile")
	.parse()
	.opts<{
		board?: boolean;
		esp32?: boolean;
		interpreter?: boolean;
		json?: boolean;
		profile: BoardProfile;
		pump?: string;
		sealed?: boolean;
		spare?: boolean;
		stack?: boolean;
	}>();
if (stack) await printStack(interpreter);
else if (spare) console.log((await measureSparePath(interpreter)).join("\n"));
else if (pump !== undefined) console.log((await measurePump(pump, interpreter)).join("\n"));
else if (esp32) console.log((await measureEsp32(profile, interpreter)).join("\n"));
else if (board) await onBoard(sealed === true, profile, interpreter);
else onNode(json === true);
