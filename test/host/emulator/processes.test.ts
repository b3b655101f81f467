/** `balsa start --processes`, with a PATH that has only Node.js. */
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readState, statePath } from "../../../host/emulator/state.ts";
import { checkNewFolder } from "../../../host/launcher/new-folder.ts";
import { pathWithoutLinux } from "../../../scripts/verify/test/other-system.ts";
import { Program } from "../../boards/program.ts";
import { isAlive, until } from "./wait.ts";

describe("balsa start --processes", () => {
	let folder: string;
	let launcher: Program;

	function run(...words: string[]): Program {
		const environment = { BALSA_STATE: statePath(folder), PATH: join(folder, "path") };
		return new Program(process.execPath, ["host/cli/balsa.mjs", ...words], environment);
	}

	async function balsa(line: string): Promise<string> {
		const program = run(...line.split(" "));
		await program.ended();
		return program.output;
	}

	async function start(): Promise<void> {
		launcher = run("start", "--processes", "--folder", folder, "--timeouts", "boards");
		await launcher.until(/^(Ready after|balsa)/m);
		assert.match(launcher.output, /^Ready after/m);
	}

	before(() => {
		folder = mkdtempSync(join(tmpdir(), "bs-"));
		pathWithoutLinux(join(folder, "path"), ["node"]);
		return start();
	});
	after(async () => {
		launcher.child.kill("SIGTERM");
		await launcher.ended();
		rmSync(folder, { recursive: true, force: true });
	});

	it("serves while a member is killed, and starts that member from its flash", async () => {
		assert.equal(await balsa("node kill 2"), "board 2 is off\n");
		assert.equal(await balsa("put hello world"), "revision 1\n");
		assert.match(await balsa("node start 2"), /^board 2 runs/);
		await launcher.until(/ 2 boots; its flash knows term/);
	});

	it("prints its frames for the file -, until Ctrl-C", async () => {
		const recorder = run("net", "record", "-");
		await balsa("put recorded yes");
		await until("frames are printed", () => recorder.output.length > 100);
		recorder.child.kill("SIGINT");
		assert.equal(await recorder.ended(), 0);
		assert.match(recorder.output, /the recording is closed/);
	});

	it("begins no cluster in a folder whose files it would replace", async () => {
		for (const name of ["console", "state.json"]) {
			const own = mkdtempSync(join(folder, "own-"));
			writeFileSync(join(own, name), "{}");
			assert.match(await balsa(`start --processes --folder ${own}`), /a new cluster would replace /);
			assert.deepEqual(readdirSync(own), [name]);
		}
		const keys = mkdtempSync(join(folder, "keys-"));
		writeFileSync(join(keys, "cluster.key"), "ab".repeat(32));
		checkNewFolder(keys, false);
		assert.throws(() => checkNewFolder(keys, true), /would replace .*cluster.key/);
	});

	it("refuses by name what only boards can do", async () => {
		for (const line of ["node freeze 1", "node add 6", "node erase-time 400"])
			assert.match(await balsa(line), /^balsa: NEEDS_BOARDS: .* without --processes\n$/);
	});

	it("takes its members with it when it is killed, and has the keys at its next start", async () => {
		const pids = readState(folder)?.members.map(({ pid }) => pid) ?? [];
		assert.equal(pids.filter(isAlive).length, 5);
		await balsa("put colour blue");
		launcher.child.kill("SIGKILL");
		await until("the members have ended", () => !pids.some(isAlive));
		await start();
		assert.equal(await balsa("get colour"), "blue\n");
	});
});
