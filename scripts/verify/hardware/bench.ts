/** All that differs between real and emulated boards. */
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { buildImage, type Image } from "../../../host/build/esp32/firmware.ts";
import { journalPlace, TABLE_BYTES } from "../../../host/build/moddable/partition-table.ts";
import { buildTools, flashTools } from "../../../host/build/moddable/tools.ts";
import type { BoardState } from "../../../host/cli/boards/adopt/board-line.ts";
import { flashBoard } from "../../../host/cli/boards/esptool.ts";
import { control } from "../../../host/connect/control.ts";
import { localTarget, type Target, targetOf } from "../../../host/connect/target.ts";
import { statePath } from "../../../host/emulator/state.ts";
import { ROOT } from "../../../host/paths.ts";
import { must } from "../../../host/system/process.ts";
import { clusterId } from "../../../host/terminal/parse.ts";
import { type Pace, REAL_TIME } from "./patience.ts";
import type { Terminal } from "./terminal.ts";

export const PROGRAM = join(import.meta.dirname, "program");
const TABLE_OFFSET = "0x8000";
const ESPTOOL_MS = 60_000;

/** What some steps need. */
export type Need = "a watchdog" | "a radio between the boards" | "a time server" | "a real network";

export interface Bench extends Pace {
	/** What the report calls the boards. */
	readonly name: string;
	readonly lacks: readonly Need[];
	/** Gives the boards the program. @returns what the report says about that */
	install(ports: readonly string[], erases: boolean): Promise<string>;
	target(boards: readonly BoardState[], secretFile: string): Promise<Target>;
	/** Stops a board without a warning, until `start`. */
	stop(board: Terminal): Promise<unknown>;
	start(board: Terminal): Promise<unknown>;
	/** Comes with the program's actions `leave` and `return`. */
	router(isOn: boolean): Promise<unknown>;
}

/** A bench whose boards were there before the check. */
export interface UsedBench extends Bench {
	/** For a board whose console is silent. @returns false if it cannot be a member */
	mayBeMember(port: string): Promise<boolean>;
}

async function inScratch<Result>(work: (folder: string) => Promise<Result>): Promise<Result> {
	using folder = mkdtempDisposableSync(join(tmpdir(), "balsa-hardware-"));
	return await work(folder.path);
}

/** @param folder gets the image */
export function buildProgram(target: string, folder: string): Promise<Image> {
	const { environment, sdk } = buildTools(ROOT, true);
	const order = { environment, manifest: join(PROGRAM, "manifest.json"), target, values: [], warn: console.error };
	return inScratch((scratch) => buildImage(sdk, scratch, folder, order));
}

export function describeImage({ lines }: Image): string {
	return lines.map((line) => line.replace(/ +/g, " ")).join("; ");
}

export function targetByAddresses(boards: readonly BoardState[], secretFile: string): Promise<Target> {
	const cluster = boards.map(({ address, id, port }) => ({ id, host: address, port }));
	return targetOf({ cluster, clusterId: clusterId(boards[0].cluster), secretFile });
}

/**
 * esptool moves DTR and RTS, because the sequence depends on the kind of port. Each of its runs resets the chip into the
 * boot loader, where the chip stays with "no-reset".
 * @param folder gets the image
 */
export function realBench(target: string, folder: string): UsedBench {
	const env = flashTools();
	const options = { environment: env as Record<string, string>, timeoutMs: ESPTOOL_MS };
	const esptool = (port: string, after: "no-reset" | "hard-reset", ...order: string[]) =>
		must("python", ["-m", "esptool", "--port", resolve(port), "--after", after, ...order], options);
	const reset = (board: Terminal, after: "no-reset" | "hard-reset") => {
		board.close();
		// Only the reset matters. `read-mac` changes nothing, and the ROM answers it without the loader that esptool would upload.
		return esptool(board.path, after, "--no-stub", "read-mac");
	};
	return {
		name: `real boards, ${target}`,
		lacks: [],
		...REAL_TIME,
		mayBeMember: (port) =>
			inScratch(async (scratch) => {
				const file = join(scratch, "table.bin");
				await esptool(port, "hard-reset", "read-flash", TABLE_OFFSET, String(TABLE_BYTES), file);
				return journalPlace(readFileSync(file)) !== undefined;
			}),
		async install(ports, erases) {
			const image = await buildProgram(target, folder);
			// The check has asked each board, and its own --erase is the consent to lose a member.
			for (const port of ports) flashBoard({ env, folder, image }, port, erases, erases);
			return describeImage(image);
		},
		target: targetByAddresses,
		stop: (board) => reset(board, "no-reset"),
		start: (board) => reset(board, "hard-reset"),
		router: async () => {},
	};
}

/** The boards got the program from their launcher. Its router takes any name, so it must be off for a board to miss it. */
export function emulatedBench(folder: string): UsedBench {
	process.env["BALSA_STATE"] = statePath(folder);
	return {
		name: "EMULATED boards, which says nothing about real chips",
		lacks: ["a real network"],
		...REAL_TIME,
		mayBeMember: async () => true,
		install: async () => "nothing was flashed, because the boards are emulated",
		target: async () => localTarget(),
		stop(board) {
			board.close();
			return control({ command: "node", action: "kill", id: board.id });
		},
		start: ({ id }) => control({ command: "node", action: "start", id }),
		router: (on) => control({ command: "net", action: "router", on }),
	};
}
