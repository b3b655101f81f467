/** Writes the manifest from which an image is built: the project's own, with all that its program needs. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { creationIn } from "../moddable/manifest.ts";
import type { Creation } from "../toolchain/memory.ts";
import type { Needs } from "./needs.ts";
import { poolsOf } from "./pools.ts";

const BASE = "$(MODDABLE)/examples/manifest_base.json";

/** @returns only what differs, so that pools from a manifest that only mcconfig can read still count */
function changes(from: Partial<Creation>, to: Creation): object {
	const size = (value: unknown) => Object(value).initial ?? value;
	return Object.fromEntries(Object.entries(to).filter(([name, value]) => size(value) !== size(Object(from)[name])));
}

/** @returns the path of the new manifest, or of the project's own if that lacks nothing @throws as `poolsOf` */
export function writeCompleted(folder: string, needs: Needs, chip?: string): string {
	const { isPlain, manifest, ofSdk, parts, profile } = needs;
	const additions = [...(ofSdk.length > 0 ? [BASE, ...ofSdk] : []), ...needs.additions];
	const creation = profile === undefined ? {} : changes(creationIn(parts), poolsOf(needs, profile, chip));
	const config = isPlain ? { plainProgram: "1" } : undefined;
	if (!config && additions.length === 0 && Object.keys(creation).length === 0) return manifest;
	const path = join(folder, "manifest.json");
	mkdirSync(folder, { recursive: true });
	// A later manifest counts more, so the project's `config` wins over that of the SDK's modules.
	writeFileSync(path, JSON.stringify({ include: [...additions, manifest], creation, config }, null, "\t"));
	return path;
}
