import assert from "node:assert/strict";
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const CONTENDER = join(import.meta.dirname, "contender.ts");
const UNSHARE = ["--pid", "--fork", "--mount-proc", "--kill-child=KILL"];

describe("the lock of a flash file", () => {
	let folder = "";
	let path = "";
	const children: ChildProcess[] = [];
	beforeEach(() => {
		folder = mkdtempSync(join(tmpdir(), "balsa-lock-"));
		path = join(folder, "flash");
		writeFileSync(path, "");
	});
	afterEach(() => {
		for (const child of children.splice(0)) child.kill("SIGKILL");
		rmSync(folder, { recursive: true, force: true });
	});

	/** @param prefix words before `node`, for a process in another namespace */
	function start(mode: string, prefix: readonly string[] = []): ChildProcess {
		const words = [...prefix, process.execPath, CONTENDER, mode, path];
		const child = spawn(words[0], words.slice(1), {
			stdio: ["ignore", "pipe", mode === "no-flock" ? "pipe" : "inherit"],
		});
		children.push(child);
		return child;
	}

	async function lineOf(child: ChildProcess): Promise<string> {
		assert(child.stdout !== null);
		const [data] = await once(child.stdout, "data");
		return String(data).trim();
	}

	it("never lets two of six processes in at the same time, in 150 rounds", async () => {
		const ends = Array.from({ length: 6 }, async () => {
			const child = start("rounds");
			const line = lineOf(child);
			const [code] = await once(child, "exit");
			assert.equal(code, 0);
			return Number(await line);
		});
		const wins = await Promise.all(ends);
		assert.deepEqual(wins, [25, 25, 25, 25, 25, 25]);
	});

	it("is free as soon as its owner is killed, and needs no PATH", async () => {
		const bare = ["/usr/bin/env", `PATH=${folder}`];
		const owner = start("hold", bare);
		assert.equal(await lineOf(owner), "held");
		assert.match(await lineOf(start("hold")), /^LOCKED: .* is in use by a process.*: stop it first/);
		owner.kill("SIGKILL");
		await once(owner, "exit");
		assert.equal(await lineOf(start("hold")), "held");
		assert.match(await lineOf(start("hold", bare)), /^LOCKED/);
	});

	it("is left out with a warning on a system without flock (needs Linux)", async () => {
		const child = start("no-flock");
		const warning = once(child.stderr!, "data");
		assert.equal(await lineOf(child), "held");
		assert.match(String(await warning), /^balsa: warning: flock is missing, so two processes could write .*flash/);
	});

	it("stays with the file when another file gets its name", async () => {
		const owner = start("hold");
		assert.equal(await lineOf(owner), "held");
		writeFileSync(join(folder, "new"), "");
		renameSync(join(folder, "new"), path);
		// No process has the new file; the old owner continues with its own file.
		assert.equal(await lineOf(start("hold")), "held");
		assert.match(await lineOf(start("hold")), /^LOCKED/);
	});

	it("works across pid namespaces, as between two containers", async function () {
		if (spawnSync("unshare", [...UNSHARE, "true"]).status !== 0) {
			this.test!.title += " (not tried: this user may not make namespaces)";
			return;
		}
		const owner = start("hold", ["unshare", ...UNSHARE]);
		assert.equal(await lineOf(owner), "held");
		// The process has the same number in both namespaces.
		assert.match(await lineOf(start("hold", ["unshare", ...UNSHARE])), /^LOCKED/);
		assert.match(await lineOf(start("hold")), /^LOCKED/);
		owner.kill("SIGKILL");
		await once(owner, "exit");
	});
});
