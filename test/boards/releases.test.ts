/** `npm start` on the folders that the emulated boards of each release have left. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { BASE_LEVEL } from "../../core/level.ts";
import { waitFor } from "../../host/emulator/expect.ts";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import { statePath } from "../../host/emulator/state.ts";
import { RELEASES } from "../stored/releases.ts";
import { Program } from "./program.ts";
import { unpack } from "./stored-folder.ts";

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

	async function balsa(line: string): Promise<string> {
		const words = ["host/cli/balsa.mjs", ...line.split(" "), "--timeout", "60000"];
		const program = new Program(process.execPath, words, { BALSA_STATE: statePath(folder) });
		assert.equal(await program.ended(), 0, program.output);
		return program.output.trim();
	}

	for (const { commit } of RELEASES)
		it(`starts with the keys that commit ${commit} has left, with all of its boards, and reaches the base level`, async () => {
			unpack(commit, folder);
			launcher = new Program(process.execPath, ["scripts/start/start.ts", "--folder", folder]);
			await launcher.until(() => /^Ready after/m.test(launcher.output) || launcher.child.exitCode !== null);
			assert.equal(launcher.child.exitCode, null, launcher.output);
			for (const id of MEMBERS) assert.match(launcher.output, new RegExp(` ${id} boots; its flash knows term`));
			assert.equal(await balsa("get release"), commit);
			await balsa("put release today");
			assert.equal(await balsa("get release --follower --from 3"), "today");
			const level = async () => JSON.parse(await balsa("member list --json")).level;
			await waitFor("the base level", 60_000, level, (now) => now === BASE_LEVEL);
		});
});
