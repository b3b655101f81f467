/** `npm start` on the folders that the emulated boards of each release have left, which have no settings. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { MEMBERS } from "../../host/emulator/local-cluster";
import { statePath } from "../../host/emulator/state";
import { ROOT } from "../../host/paths";
import { Program } from "./program";

const GOLDEN = join(ROOT, "test/stored/emulated");

describe("an emulated cluster of a release", () => {
	let folder: string;
	let launcher: Program;
	beforeEach(() => {
		folder = mkdtempSync(join(tmpdir(), "br-"));
	});
	afterEach(async () => {
		launcher.child.kill("SIGTERM");
		await launcher.ended();
		rmSync(folder, { recursive: true, force: true });
	});

	function unpack(commit: string): void {
		for (const packed of readdirSync(join(GOLDEN, commit), { recursive: true, encoding: "utf8" })) {
			if (!packed.endsWith(".gz")) continue;
			const path = join(folder, packed.slice(0, -".gz".length));
			mkdirSync(dirname(path), { recursive: true });
			writeFileSync(path, gunzipSync(readFileSync(join(GOLDEN, commit, packed))), { mode: 0o600 });
		}
	}

	async function balsa(line: string): Promise<string> {
		const words = ["host/cli/balsa.mjs", ...line.split(" "), "--timeout", "60000"];
		const program = new Program(process.execPath, words, { BALSA_STATE: statePath(folder) });
		assert.equal(await program.ended(), 0, program.output);
		return program.output.trim();
	}

	for (const commit of ["2337fb36", "7e72d250", "94087368", "9ab0f7c5", "04afc065"])
		it(`starts with the keys that commit ${commit} has left, and with all of its boards`, async () => {
			unpack(commit);
			launcher = new Program(process.execPath, ["--import=tsx", "scripts/start/start.ts", "--folder", folder]);
			await launcher.until(() => /^Ready after/m.test(launcher.output) || launcher.child.exitCode !== null);
			assert.equal(launcher.child.exitCode, null, launcher.output);
			for (const id of MEMBERS) assert.match(launcher.output, new RegExp(` ${id} boots; its flash knows term`));
			assert.equal(await balsa("get release"), commit);
			await balsa("put release today");
			assert.equal(await balsa("get release --follower --from 3"), "today");
		});
});
