/** The folders that the emulated boards of the releases have left (test/stored/README.md). */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { ROOT } from "../../host/paths.ts";

const GOLDEN = join(ROOT, "test/stored/emulated");

export function unpack(name: string, folder: string): void {
	for (const packed of readdirSync(join(GOLDEN, name), { recursive: true, encoding: "utf8" })) {
		if (!packed.endsWith(".gz")) continue;
		const path = join(folder, packed.slice(0, -".gz".length));
		mkdirSync(dirname(path), { recursive: true });
		writeFileSync(path, gunzipSync(readFileSync(join(GOLDEN, name, packed))), { mode: 0o600 });
	}
}
