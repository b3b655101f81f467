/** Builds the firmware of an emulated board with a user's program. */
import { readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { QEMU, ROOT } from "../paths";
import type { LocalProfile } from "./board-options";
import { type BuildOptions, buildBoard, isBalsa } from "./emulated/build";
import { keptImage } from "./emulated/kept-image";
import { bundleProgram } from "./emulated/program";
import type { NativeModule } from "./toolchain/bundle";
import { inFolder } from "./toolchain/bytecode";
import type { Report } from "./toolchain/engine";
import { applicationMemory } from "./toolchain/memory";

const FOLDER = join(QEMU, "application");
const NATIVES: NativeModule = {
	name: "natives",
	javascript: join(FOLDER, "natives.js"),
	sources: [join(FOLDER, "natives.c"), join(FOLDER, "outputs.c")],
	replaces: [join(FOLDER, "natives")],
};

/** Code that seldom runs stays with the interpreter. With compact code for all, the image would not fit the slot of an update. */
const SELDOM = [
	...["cluster", "data", "errors", "output", "recipes/", "transaction", "watcher"].map(
		(name) => `core/application/${name}`,
	),
	...["admin/", "boot/", "bystander", "format", "status/"].map((name) => `core/replica/${name}`),
	...["catch-up", "change", "levels", "transfer", "witness"].map((name) => `core/raft/rules/${name}`),
	...["core/client/transaction-builder", "core/journal/boot/", "core/text/", "platform/hardware/"],
];

interface ApplicationOptions {
	/** The main file of the program. */
	readonly program: string;
	/** "client" for a board without a node. */
	readonly profile: LocalProfile | "client";
	/** The plain engine runs Balsa too, and not only the program. */
	readonly isInterpreted?: boolean | undefined;
}

/** @returns the firmware's main file, and the manifest that has the sizes of its memory on a chip */
function filesOf(profile: ApplicationOptions["profile"]): { entry: string; manifest: string } {
	if (profile === "client") return { entry: "firmware/emulated/client.ts", manifest: "manifest-client.json" };
	const name = profile.toLowerCase();
	const manifest = `manifest-application${profile === "A" ? "" : `-${name}`}.json`;
	return { entry: `firmware/emulated/profile-${name}.ts`, manifest };
}

/**
 * Builds only if something has changed.
 * @param path of the ELF file, with the suffix .elf
 * @throws Refusal NO_PROGRAM, BAD_PROGRAM
 */
export async function buildApplication(path: string, options: ApplicationOptions, report: Report): Promise<void> {
	const { isInterpreted, profile, program } = options;
	const { code, origin } = await bundleProgram(program);
	const { entry, manifest } = filesOf(profile);
	const build: BuildOptions = {
		entry,
		name: basename(path, ".elf"),
		folder: dirname(path),
		memory: applicationMemory(JSON.parse(readFileSync(join(ROOT, manifest), "utf8")).creation),
		isInterpreted,
	};
	// A new comment changes no code, but the lines that a stack names.
	const lines = code.split("\n").map((_, at) => origin(at + 1));
	await keptImage(path, { build, code, lines }, () =>
		inFolder(async (folder) => {
			const javascript = join(folder, "program.js");
			writeFileSync(javascript, code);
			const own = { name: "program", javascript, origin, sources: [], replaces: [join(FOLDER, "program")] };
			const chooses = (title: string) => isBalsa(title) && !SELDOM.some((path) => title.startsWith(path));
			return `bytecode ${(await buildBoard({ ...build, chooses, modules: [NATIVES, own], report })).bytecodeBytes}`;
		}),
	);
}
