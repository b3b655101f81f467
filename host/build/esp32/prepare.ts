/** The one way from a manifest to what mcconfig gets, for `balsa esp32 build`, `build:esp32` and `check:moddable`. */
import { mkdtempSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { Refusal } from "../../../platform/node/refusal.ts";
import { BuildFailed, configure } from "../moddable/build.ts";
import { checkSlots } from "../moddable/extras.ts";
import { findStack, hasTree } from "../moddable/findings.ts";
import { withJsonModules } from "../moddable/json-modules.ts";
import { contentsOf, partsOf } from "../moddable/manifest.ts";
import { findUnchecked, PORTABLE_IMAGE } from "../moddable/release.ts";
import { type Settings, writeSettings } from "../moddable/sdkconfig.ts";
import { targetIn } from "../project.ts";

export interface Order {
	/** Its path. */
	readonly manifest: string;
	readonly target: string;
	/** Megabytes. */
	readonly flash?: string;
	/** True for the plain image, in which no function is translated. */
	readonly interpreter?: boolean;
	/** For the tools; by default that of this process. */
	readonly environment?: NodeJS.ProcessEnv;
	warn(line: string): void;
}

interface Prepared extends Settings {
	/** The path of the manifest to build. */
	readonly manifest: string;
}

type Wish = Pick<Order, "flash" | "manifest" | "target">;

function includes({ manifest, target }: Wish, name: string): boolean {
	return partsOf(manifest, target).some(({ path }) => basename(path) === name);
}

/** Two slots in 4 MB leave a journal that is measured and checked only with profile A. */
function checkSmallFlash(order: Wish): void {
	if (includes(order, "manifest-client.json"))
		throw new BuildFailed("NO_LAYOUT: a client board takes no updates over the air, so leave out --flash 4.");
	if (!includes(order, "manifest-application.json"))
		throw new BuildFailed(
			"NO_LAYOUT: --flash 4 is only for a program of profile A, which includes manifest-application.json. Leave it out, or give --flash 8 for a board with 8 MB (docs/esp32.md#layouts-of-the-flash).",
		);
}

/**
 * @returns the profile whose partition table the image needs. Only F has its own
 * @throws Refusal as `partsOf`; BuildFailed NO_LAYOUT
 */
export function layoutOf(order: Wish): "F" | "M" {
	if (order.flash === "4") checkSmallFlash(order);
	return includes(order, "manifest-lsm.json") ? "F" : "M";
}

/**
 * @param work a folder for the settings and for the translated sources
 * @throws BuildFailed
 * @throws Refusal SMALL_STACK, SMALL_CHIP, NOT_A_MEMBER
 */
export async function prepare(sdk: string, scratch: string, work: string, order: Order): Promise<Prepared> {
	const { interpreter, manifest, target, warn } = order;
	// They need esbuild, which most commands do without.
	const { needsOf } = await import("../completion/needs.ts");
	const { writeCompleted } = await import("../completion/completed.ts");
	const needs = needsOf(manifest, target);
	const { extras } = needs;
	checkSlots(extras, order.flash);
	for (const extra of extras) extra.prepare?.();
	const variant = { ...order, extras, profile: layoutOf(order), isClient: includes(order, "manifest-client.json") };
	const plain = { ...writeSettings(sdk, scratch, target, variant, work), manifest };
	const unchecked = findUnchecked(sdk);
	if (unchecked !== undefined) warn(`${unchecked} ${PORTABLE_IMAGE}`);
	const tested = targetIn(dirname(manifest))?.chip ?? plain.chip;
	if (tested !== plain.chip)
		warn(`this build is for an ${plain.chip}, but the tests simulate an ${tested}: change "target" in manifest.json`);
	const completed = writeCompleted(join(work, "completed"), needs, plain.chip);
	const makefile = readFileSync(
		configure(sdk, scratch, completed, mkdtempSync(join(scratch, "plain-")), target).makefile,
		"utf8",
	);
	for (const problem of findStack(makefile)) {
		// Profile F is known to overflow a smaller stack. Other programs may run no member, and so need less.
		if (hasTree(makefile)) throw new Refusal("SMALL_STACK", problem);
		warn(`SMALL_STACK: ${problem}`);
	}
	const contents = contentsOf(makefile, sdk);
	plain.manifest = withJsonModules(join(work, "json"), completed, contents);
	if (interpreter || unchecked !== undefined) return plain;
	// The parser and the bundler are optional dependencies.
	const { findObstacle, writeTranslated } = await import("../moddable/translated.ts");
	const obstacle = findObstacle(contents);
	if (obstacle !== undefined) {
		warn(`Balsa's functions are not translated, so the image is slower: ${obstacle}`);
		return plain;
	}
	await writeTranslated(join(work, "translated"), plain.manifest, contents);
	return { ...plain, manifest: join(work, "translated/manifest.json") };
}
