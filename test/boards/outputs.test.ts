/** On emulated boards, the output of a job goes off without the program's help. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { HIGHEST_LEVEL } from "../../core/level.ts";
import { statePath } from "../../host/emulator/state.ts";
import { Program } from "./program.ts";

/** With `seconds: 3`, the deadline comes two seconds or more before the board's watchdog. */
const PROGRAM = `
import Cluster from "balsa";
import Timer from "timer";

const cluster = new Cluster();
const job = cluster.lead("pump", { seconds: 3 });
job.output(4).write(1);
job.output(5, { activeLow: true }).write(1);
let isBroken = false;
async function control() {
	while (!isBroken) await new Promise((resolve) => Timer.set(resolve, 100));
	Timer.repeat(() => trace("a quarter of a second\\n"), 250);
	throw new RangeError("no reading");
}
// No collection frees this promise.
globalThis.loop = control();
// Neither an outage's error nor a rejection that is caught a little later is a crash.
cluster.put("early", "", { timeoutMs: 1 }).catch((error) => {
	Timer.set(() => { throw error; });
	throw error;
});
const late = Promise.reject(new Error("late"));
Timer.set(() => late.catch(() => {}), 100);
Timer.repeat(() => {
	const fault = cluster.get("fault");
	if (!job.token || !fault) return;
	cluster.delete("fault").then((isMine) => {
		if (!isMine) return;
		trace("begins to ", fault, "\\n");
		if (fault === "reject") return void (isBroken = true);
		if (fault === "hang") for (;;) {}
		for (let list = null; ; ) list = { list };
	});
}, 500);
`;

describe("the outputs of a job on emulated boards", () => {
	let folder: string;
	let launcher: Program;

	/** @returns whether a board has this load on, after checking that there never were two */
	function isOn(pin: number, onLevel: string): boolean {
		const on = new Set<string>();
		for (const [, id, level] of launcher.output.matchAll(new RegExp(` board (\\d): pin ${pin} is ([01])\n`, "g"))) {
			if (level === onLevel) on.add(id);
			else on.delete(id);
			assert.ok(on.size <= 1, `two loads at pin ${pin}:\n${launcher.output}`);
		}
		return on.size === 1;
	}

	/** @returns what the failed holder has printed since it began to fail */
	async function fail(fault: string, end: RegExp): Promise<string> {
		const words = ["host/cli/balsa.mjs", "put", "fault", fault, "--timeout", "60000"];
		assert.equal(await new Program(process.execPath, words, { BALSA_STATE: statePath(folder) }).ended(), 0);
		const moved = new RegExp(`board (\\d): begins to ${fault}.*board \\d: pin 4 is 1`, "s");
		await launcher.until(moved);
		const path = join(folder, "log", `${moved.exec(launcher.output)?.[1]}.log`);
		const log = () => readFileSync(path, "utf8").split(`begins to ${fault}`)[1] ?? "";
		await launcher.until(() => isOn(4, "1") && isOn(5, "0") && end.test(log()));
		return log();
	}

	before(async () => {
		folder = mkdtempSync(join(tmpdir(), "bo-"));
		writeFileSync(join(folder, "main.js"), PROGRAM);
		const words = ["scripts/start/start.ts", "--folder", folder, "--app", join(folder, "main.js")];
		launcher = new Program(process.execPath, [...words]);
		await launcher.until(() => /^Ready after/m.test(launcher.output) || launcher.child.exitCode !== null);
		assert.equal(launcher.child.exitCode, null, launcher.output);
	});
	after(async () => {
		launcher.child.kill("SIGTERM");
		await launcher.ended();
		rmSync(folder, { recursive: true, force: true });
	});

	it("run at the highest level", async () => {
		const words = ["host/cli/balsa.mjs", "member", "list", "--json", "--timeout", "60000"];
		const list = new Program(process.execPath, words, { BALSA_STATE: statePath(folder) });
		await list.ended();
		assert.equal(JSON.parse(list.output).level, HIGHEST_LEVEL);
	});

	it("go off within a second if the program's loop ends with a mistake, and the job moves", async () => {
		assert.match(launcher.output, /nobody has caught [A-Z_]+: the put of early/);
		assert.doesNotMatch(launcher.output, /stopped: /);
		const [untilCrash] = (await fail("reject", /stopped: .*RangeError: no reading/s)).split("stopped: ");
		// The timers of a board keep their order, however slow the computer is.
		assert.ok(untilCrash.split("a quarter of a second").length - 1 < 4, untilCrash);
	});

	it("go off in an endless loop, before the watchdog and before the next board's go on", async () => {
		assert.match(await fail("hang", /watchdog/), /pin 4 is 0.*pin 5 is 1.*watchdog: stuck/s);
	});

	it("go off when the memory runs out, before the next board's go on", async () => {
		assert.match(await fail("leak", /engine: .*\n/), /engine: .*memory/);
	});
});
