/** An emulated board runs the firmware of a chip. Only the natives differ. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import type { Plugin } from "esbuild";
import { applicationSources } from "../../../../host/build/application-firmware.ts";
import { STORE_FIRMWARE } from "../../../../host/build/board-firmware.ts";
import { onDevice } from "../../../../host/build/emulated/device.ts";
import { INPUTS } from "../../../../host/build/emulated/kept-image.ts";
import { readManifest } from "../../../../host/build/moddable/manifest.ts";
import { bundle, NATIVE_MODULES } from "../../../../host/build/toolchain/bundle.ts";
import { QEMU, ROOT } from "../../../../host/paths.ts";

const PROGRAM = join(ROOT, "examples/pump/main.js");

/** By manifest of a chip. */
const EMULATED: Record<string, { readonly entry: string; readonly balsa?: string }> = {
	"manifest.json": STORE_FIRMWARE.M,
	"firmware/manifests/manifest-profile-f.json": STORE_FIRMWARE.F,
	"firmware/manifests/manifest-application.json": applicationSources("A"),
	"firmware/manifests/manifest-application-m.json": applicationSources("M"),
	"firmware/manifests/manifest-application-f.json": applicationSources("F"),
	"firmware/manifests/manifest-client.json": applicationSources("client"),
};

/** A client's manifest includes that of a member, but its module "balsa" imports none of these. */
const NOT_OF_CLIENT =
	/^firmware\/(shared\/|application\/(board|boot-entropy|cluster|firmware)|board\/(board|boot-count|format|heard|networks|panel|recovery|spare-|syslog|task|serial\/(adoption|console|improv|serial)))/;

function filesOfChip(name: string): string[] {
	const paths = Array.from(readManifest(join(ROOT, name)).modules.values(), (path) => relative(ROOT, path));
	return paths.filter((path) => path.startsWith("firmware/") && !(name.includes("client") && NOT_OF_CLIENT.test(path)));
}

async function filesOfEmulated(sources: (typeof EMULATED)[string]): Promise<string[]> {
	const files: string[] = [];
	const noting: Plugin = {
		name: "noting",
		setup: ({ onLoad }) => onLoad({ filter: /./ }, ({ path }) => void files.push(relative(ROOT, path))),
	};
	const program = {
		name: "own",
		javascript: PROGRAM,
		sources: [],
		replaces: ["main", join(QEMU, "application/program")],
	};
	const { modules = [], plugins = [] } = onDevice(sources, [program]);
	await bundle(sources.entry, true, [...NATIVE_MODULES, ...modules], [noting, ...plugins], true);
	return files;
}

describe("an emulated board", () => {
	for (const [manifest, sources] of Object.entries(EMULATED))
		it(`has every file of firmware/ that a chip with ${manifest} runs, and is built again after any edit`, async () => {
			const emulated = await filesOfEmulated(sources);
			const ofChip = filesOfChip(manifest);
			assert.ok(ofChip.length > 15, `${ofChip.length} files`);
			assert.deepEqual(
				ofChip.filter((path) => !emulated.includes(path)),
				[],
			);
			const isWatched = (path: string) => INPUTS.some((input) => join(ROOT, path).startsWith(`${input}/`));
			assert.deepEqual(
				emulated.filter((path) => existsSync(join(ROOT, path)) && !isWatched(path)),
				[],
			);
		});
});
