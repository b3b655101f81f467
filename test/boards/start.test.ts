/** `npm start` as a process with five emulated boards: what it prints, and that it leaves no process behind. */
import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readState, statePath } from "../../host/emulator/state.ts";
import { balsa, Launcher, PATIENTLY, refused } from "./launcher.ts";
import { membersIn, Program } from "./program.ts";

const NPM = `require("node:child_process").spawn("sh", ["-c", process.argv[1]], { stdio: "inherit" });`;

describe("npm start", () => {
	let folder: string;
	const launchers: Launcher[] = [];
	beforeEach(() => {
		folder = mkdtempSync(join(tmpdir(), "bs-"));
	});
	afterEach(async () => {
		for (const launcher of launchers.splice(0)) await launcher.stop();
		for (const pid of membersIn(folder)) process.kill(pid, "SIGKILL");
		rmSync(folder, { recursive: true, force: true });
	});

	function start(words: readonly string[] = [], environment?: NodeJS.ProcessEnv): Launcher {
		launchers.unshift(new Launcher(folder, words, environment));
		return launchers[0];
	}

	async function assertRefused(launcher: Launcher, line: RegExp): Promise<void> {
		assert.equal(await launcher.ended(), 1);
		assert.match(launcher.output, line);
	}

	function assertNothingStays(): void {
		assert.deepEqual(membersIn(folder), []);
		assert.equal(existsSync(statePath(folder)), false);
	}

	async function assertEnds(launcher: Launcher, signal: NodeJS.Signals): Promise<void> {
		launcher.child.kill(signal);
		assert.equal(await launcher.ended(), 0);
		assert.match(launcher.output, /The boards have ended\.\n$/);
		assertNothingStays();
	}

	it("elects a leader, refuses a second cluster, shows what commands do, and keeps the keys for the next start", async () => {
		const first = start();
		await first.ready(/Ctrl-C ends the boards/);
		assert.match(first.output, /^Ready after [\d.]+ s: board \d leads term \d+/m);
		await assertRefused(start(), /^npm start: LOCKED: .* is in use by a process.*: a cluster runs there/m);
		assert.equal(membersIn(folder).length, 5);
		await balsa("put", "hello", "world", ...PATIENTLY);
		await balsa("node", "kill", 2);
		await first.until(/^[\d:]+ {2}2 has no power$/m);
		await balsa("node", "start", 2);
		await first.until(/^[\d:]+ {2}2 boots; its flash knows term/m);
		await balsa("node", "pause", 3);
		await first.until(/^[\d:]+ {2}3 is paused/m);
		await assertEnds(first, "SIGTERM");
		const next = start();
		await next.ready();
		assert.equal(await balsa("get", "hello", ...PATIENTLY), "world");
		await assertEnds(next, "SIGHUP");
	});

	it("takes its boards with it when it is killed. The next start cleans up, and keeps profile F with its key", async () => {
		const first = start(["--profile", "F"]);
		await first.ready();
		assert.equal(await balsa("put", "hello", "world", ...PATIENTLY), "revision 1");
		const sockets = readState(folder)?.folder ?? assert.fail("no state file");
		first.child.kill("SIGKILL");
		await first.until(() => membersIn(folder).length === 0);
		assert.ok(existsSync(sockets));
		await assertRefused(start(["--profile", "M"]), /OTHER_PROFILE: .* profile F; nothing was written/);
		const next = start();
		await next.ready();
		assert.equal(existsSync(sockets), false);
		assert.equal(await balsa("get", "hello", ...PATIENTLY), "world");
		assert.match(await refused("put", "k".repeat(65), "v"), /KEY_TOO_LARGE/);
		await assertEnds(next, "SIGINT");
	});

	it("ends when a signal arrives during the boot", async () => {
		const launcher = start();
		await launcher.until(() => membersIn(folder).length > 0);
		launcher.child.kill("SIGINT");
		assert.equal(await launcher.ended(), 0);
		assertNothingStays();
	});

	it("ends when npm is killed but npm's shell keeps running", async () => {
		// npm runs a shell with the script's two commands, and the shell waits for the second one.
		const script = `true && "${process.execPath}" scripts/build/run-bundled.mjs scripts/start/start.ts --folder "${folder}"`;
		const npm = new Program(process.execPath, ["-e", NPM, script], { npm_lifecycle_event: "start" });
		await npm.until(/^Ready after/m).finally(() => npm.child.kill("SIGKILL"));
		await npm.until(() => membersIn(folder).length === 0 && !existsSync(statePath(folder)));
		await npm.until(/^The shell that started the boards is gone/m);
	});

	it("names a missing tool", async () => {
		const tools = join(folder, "tools");
		mkdirSync(tools);
		for (const name of ["arm-none-eabi-gcc", "gcc", "as", "ld", "cc", "setpriv", "sh"]) {
			const path = ["/usr/bin", "/bin"].map((place) => join(place, name)).find(existsSync);
			if (path !== undefined) symlinkSync(path, join(tools, name));
		}
		await assertRefused(start([], { PATH: tools }), /^npm start: MISSING_TOOL: qemu-system-arm is missing/m);
		assertNothingStays();
	});

	it("names a file that is not a flash image, and leaves no board behind", async () => {
		mkdirSync(join(folder, "flash"));
		writeFileSync(join(folder, "flash", "4.flash"), "short");
		await assertRefused(start(), /^npm start: BAD_FLASH: .*4\.flash is not a flash image/m);
		assertNothingStays();
	});

	it("refuses a client board for a cluster without a key", () =>
		assertRefused(
			start(["--no-key", "--client", "examples/sensor/main.js"]),
			/client board needs a cluster with a key/,
		));
});
