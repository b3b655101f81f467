/** Temporary folders. `Scratch` (stored/golden.ts) gives each test of a suite its own. */
import { randomBytes } from "node:crypto";
import { mkdirSync, mkdtempDisposableSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** @returns a folder for `using` */
export function temporaryFolder() {
	return mkdtempDisposableSync(join(tmpdir(), "balsa-"));
}

/** Runs `start` before the hooks that the calling suite adds later, and `end` after all of them. */
export function aroundSuite(start: () => unknown, end: () => unknown): void {
	before(async function () {
		await start();
		this.runnable().parent?.afterAll(async () => void (await end()));
	});
}

/** @returns the path of a folder that exists while the calling suite runs */
export function suiteFolder(): string {
	const folder = join(tmpdir(), `balsa-${randomBytes(4).toHex()}`);
	aroundSuite(
		() => mkdirSync(folder, 0o700),
		() => rmSync(folder, { recursive: true }),
	);
	return folder;
}
