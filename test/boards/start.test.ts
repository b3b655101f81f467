/** `npm start` as a process with five real boards: what it prints, and that it leaves no process behind. */
import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readState, statePath } from "../../host/emulator/state.ts";
import { membersIn, Program } from "./program.ts";

const START = ["scripts/build/run-bundled.mjs", "scripts/start/start.ts"];
const READY = /^Ready after/m;

describe("npm start", () => {
	let folder: string;
	const programs: Program[] = [];
	beforeEach(() => {
		folder = mkdtempSync(join(tmpdir(), "bs-"));
	});
	afterEach(async () => {
		for (const program of programs.splice(0)) {
			program.child.kill("SIGKILL");
			await program.ended();
		}
		for (const pid of membersIn(folder)) process.kill(pid, "SIGKILL");
		rmSync(folder, { recursive: true, force: true });
	});

	function run(command: string, words: readonly string[], environment?: NodeJS.ProcessEnv): Program {
		const program = new Program(command, words, environment);
		programs.push(program);
		return program;
	}

	const start = (environment?: NodeJS.ProcessEnv) => run(process.execPath, [...START, "--folder", folder], environment);

	function assertNothingStays(): void {
		assert.deepEqual(membersIn(folder), []);
		assert.equal(existsSync(statePath(folder)), false);
	}

	for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const)
		it(`elects a leader, prints what to type next, and exits with 0 on ${signal}`, async () => {
			const program = start();
			await program.until(/Ctrl-C ends the boards/);
			assert.match(program.output, /^Ready after [\d.]+ s: board \d leads term \d+/m);
			assert.equal(membersIn(folder).length, 5);
			program.child.kill(signal);
			assert.equal(await program.ended(), 0);
			assert.match(program.output, /The boards have ended\.\n$/);
			assertNothingStays();
		});

	it("keeps profile F with its key through a power cut of all boards, and refuses another profile", async () => {
		const balsa = async (...words: string[]) => {
			const program = run(process.execPath, ["host/cli/balsa.mjs", ...words], { BALSA_STATE: statePath(folder) });
			await program.ended();
			return program.output;
		};
		const first = run(process.execPath, [...START, "--folder", folder, "--profile", "F"]);
		await first.until(READY);
		assert.match(await balsa("put", "hello", "world"), /^revision 1/);
		first.child.kill("SIGKILL");
		await first.until(() => membersIn(folder).length === 0);
		const other = run(process.execPath, [...START, "--folder", folder, "--profile", "M"]);
		assert.equal(await other.ended(), 1);
		assert.match(other.output, /OTHER_PROFILE: .* profile F; nothing was written/);
		await start().until(READY);
		assert.equal(await balsa("get", "hello"), "world\n");
		assert.match(await balsa("put", "k".repeat(65), "v"), /KEY_TOO_LARGE/);
	});

	it("ends when a signal arrives during the boot", async () => {
		const program = start();
		await program.until(() => membersIn(folder).length > 0);
		program.child.kill("SIGINT");
		assert.equal(await program.ended(), 0);
		assertNothingStays();
	});

	it("takes its boards with it when it is killed, and the next start cleans up", async () => {
		const first = start();
		await first.until(READY);
		const sockets = readState(folder)?.folder ?? assert.fail("no state file");
		first.child.kill("SIGKILL");
		await first.until(() => membersIn(folder).length === 0);
		assert.ok(existsSync(sockets));
		await start().until(READY);
		assert.equal(existsSync(sockets), false);
	});

	it("shows commands typed in another terminal, and keeps their effect for the next start", async () => {
		const balsa = async (...words: string[]) => {
			const program = run(process.execPath, ["host/cli/balsa.mjs", ...words], { BALSA_STATE: statePath(folder) });
			assert.equal(await program.ended(), 0, program.output);
			return program.output;
		};
		const first = start();
		await first.until(READY);
		await balsa("put", "hello", "world");
		await balsa("node", "kill", "2");
		await first.until(/^[\d:]+ {2}2 has no power$/m);
		await balsa("node", "start", "2");
		await first.until(/^[\d:]+ {2}2 boots; its flash knows term/m);
		await balsa("node", "pause", "3");
		await first.until(/^[\d:]+ {2}3 is paused/m);
		first.child.kill("SIGTERM");
		assert.equal(await first.ended(), 0);
		assertNothingStays();
		const second = start();
		await second.until(READY);
		assert.equal(await balsa("get", "hello"), "world\n");
	});

	it("refuses a second cluster in the same folder with one line, and leaves the first alone", async () => {
		const first = start();
		await first.until(READY);
		const second = start();
		assert.equal(await second.ended(), 1);
		assert.match(second.output, /^npm start: LOCKED: .* is in use by a process.*: a cluster runs there/m);
		assert.equal(membersIn(folder).length, 5);
	});

	it("names a missing tool", async () => {
		const tools = join(folder, "tools");
		mkdirSync(tools);
		for (const name of ["arm-none-eabi-gcc", "gcc", "as", "ld", "cc", "setpriv", "sh"]) {
			const path = ["/usr/bin", "/bin"].map((place) => join(place, name)).find(existsSync);
			if (path !== undefined) symlinkSync(path, join(tools, name));
		}
		const program = start({ PATH: tools });
		assert.equal(await program.ended(), 1);
		assert.match(program.output, /^npm start: MISSING_TOOL: qemu-system-arm is missing/m);
		assertNothingStays();
	});

	it("names a file that is not a flash image, and leaves no board behind", async () => {
		mkdirSync(join(folder, "flash"));
		writeFileSync(join(folder, "flash", "4.flash"), "short");
		const program = start();
		assert.equal(await program.ended(), 1);
		assert.match(program.output, /^npm start: BAD_FLASH: .*4\.flash is not a flash image/m);
		assertNothingStays();
	});

	it("ends when npm is killed but npm's shell keeps running", async () => {
		// npm runs a shell with the script's two commands, and the shell waits for the second one.
		const script = `true && "${process.execPath}" ${START.join(" ")} --folder "${folder}"`;
		const npm = run(process.execPath, ["-e", NPM, script], { npm_lifecycle_event: "start" });
		await npm.until(READY);
		npm.child.kill("SIGKILL");
		await npm.until(() => membersIn(folder).length === 0 && !existsSync(statePath(folder)));
		await npm.until(/^The shell that started the boards is gone/m);
	});
});

const NPM = `require("node:child_process").spawn("sh", ["-c", process.argv[1]], { stdio: "inherit" });`;
