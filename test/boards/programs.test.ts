/** The door, the sensor, the chargers and the sump of examples/, on emulated boards with a key. */
import assert from "node:assert/strict";
import { copyFileSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { main } from "../../host/cli/main.ts";
import { waitFor } from "../../host/emulator/expect.ts";
import { statePath } from "../../host/emulator/state.ts";
import { commandsIn } from "../docs/commands.ts";
import { runCommand } from "../host/cli/in-process.ts";
import { Program } from "./program.ts";

const PATIENCE_MS = 60_000;
const IO = ["./node_modules/balsa/manifest-io.json"];
const DOOR = "examples/door/main.js";

/** Writes the time and counts its boots, so it also closes its session. Its timer must not run while it sleeps. */
const NAPPER = `
import Cluster from "balsa";
import { add, timeOfDay } from "balsa/recipes";
import Digital from "pins/digital";
import Timer from "timer";

new Digital(4, Digital.Output).write(1);
const cluster = new Cluster({ retryMs: 1000 });
const { utcMs, hour, minute } = await timeOfDay(cluster, { zone: "IST-5:30" }).ready();
await cluster.put("awake", [utcMs, hour, minute].join());
if (await cluster.delete("throw")) throw new Error("no sensor");
trace("boot ", await add(cluster, "boots"), "\\n");
cluster.sleep(3000);
Timer.set(() => trace("dreams\\n"), 1500);
`;

/** Lets the sump's boards also say how old their record is. */
const WITH_AGE = `import { ageOf } from "balsa/recipes";
export default function withAge() {
	main();
	Timer.repeat(() => trace("age ", ageOf(globalThis.balsa, "sump/record"), "\\n"), 2000);
}`;

/** The loop of the board that the key "stop" names ends, as after an error that nobody catches. */
const THERMOSTAT = `
import Cluster from "balsa";
import Timer from "timer";

export default async function main() {
	const cluster = new Cluster();
	const heater = cluster.lead("heating").output(4, { watchdogMs: 5000 });
	while (cluster.get("stop") !== String(cluster.id)) {
		heater.write(1);
		await new Promise((resolve) => Timer.set(resolve, 500));
	}
}`;

describe("the examples on emulated boards", () => {
	let folder: string;
	let launcher: Program;

	function launch(...words: string[]): void {
		const cluster = join(folder, "cluster");
		launcher = new Program(process.execPath, ["scripts/start/start.ts", "--folder", cluster, ...words]);
		process.env["BALSA_STATE"] = statePath(cluster);
	}

	async function end(): Promise<void> {
		launcher.child.kill("SIGTERM");
		await launcher.ended();
	}

	async function start(...words: string[]): Promise<void> {
		launch(...words);
		await launcher.until(() => /^Ready after/m.test(launcher.output) || launcher.child.exitCode !== null);
		assert.equal(launcher.child.exitCode, null, launcher.output);
	}

	async function balsa(line: string): Promise<string> {
		let text = "";
		await main(line.split(" "), { out: (data) => (text += data), error: (data) => (text += data) });
		return text.trim();
	}

	/** Runs commands that must succeed. @returns what they print */
	async function follow(commands: string[][]): Promise<string> {
		let text = "";
		for (const words of commands) {
			const patience = words[0] === "member" ? ["--timeout", `${PATIENCE_MS}`] : [];
			const { code, error, out } = await runCommand([...words, ...patience]);
			assert.equal(code, 0, `${words.join(" ")}: ${error}`);
			text += out;
		}
		return text;
	}

	function untilValue(key: string, isWanted: (value: string) => boolean) {
		return waitFor(key, PATIENCE_MS, () => balsa(`get ${key}`), isWanted, String);
	}

	/** @returns the boards whose pin 4 is high, after checking that there never were more than `most` */
	function high(most: number): number[] {
		const ids = new Set<number>();
		for (const [, id, level] of launcher.output.matchAll(/ board (\d): pin 4 is ([01])\n/g)) {
			if (level === "1") ids.add(Number(id));
			else ids.delete(Number(id));
			assert.ok(ids.size <= most, launcher.output);
		}
		return [...ids];
	}

	beforeEach(() => {
		folder = mkdtempSync(join(tmpdir(), "bp-"));
	});
	afterEach(async () => {
		await end();
		delete process.env["BALSA_STATE"];
		rmSync(folder, { recursive: true, force: true });
	});

	it("the sensor on a client board writes its reading, and the door counts on after a restore", async () => {
		const sensor = { "main.js": "examples/sensor/main.js" };
		const [[, ...client], analog, get] = commandsIn("docs/sensors.md", "start --client", sensor);
		await start("--app", DOOR, ...client);
		await launcher.until(/board 99: sleeps for 60000 ms/);
		assert.equal(await balsa(get.join(" ")), "0");
		await balsa(analog.join(" "));
		await balsa("node kill 99");
		await balsa("node start 99");
		await untilValue("sensors/1", (value) => Number(value) > 0);
		assert.match(await balsa("node renew 99"), /NO_SUCH_MEMBER/);

		await balsa("node pin 2 5 0");
		await untilValue("door/entries", (value) => value === "1");
		assert.match(launcher.output, /board \d: pin 4 is 1/);

		const [backup, cluster] = [join(folder, "door.balsa"), join(folder, "cluster")];
		await balsa(`backup ${backup}`);
		await end();
		const [[, ...restore]] = commandsIn("docs/recovery.md", "--restore", { "cluster.balsa": backup, "main.js": DOOR });
		launch(...restore);
		assert.equal(await launcher.ended(), 1);
		assert.match(launcher.output, /CLUSTER_THERE/);

		renameSync(cluster, `${cluster}-old`);
		await start(...restore);
		await balsa("node pin 1 5 0");
		await untilValue("door/entries", (value) => value === "2");
		assert.match(await follow(commandsIn("docs/operate.md", "node renew")), /6\.1 votes.*2\.2 has replaced 2\.1/s);
		assert.match(await follow(commandsIn("docs/operate.md", "member list")), /^2 +2 +voter/m);
		// application.test.ts runs the last command, an update.
		assert.match(await follow(commandsIn("docs/testing.md", "node pin").slice(0, -1)), /board 3 is off/);
	});

	it("three chargers share the fuse, and a client board wakes from its sleep as from a reset", async () => {
		const [chargers, napper] = [join(folder, "chargers.js"), join(folder, "napper.js")];
		// These boards run in real time, so the contactors get a shorter rest.
		writeFileSync(
			chargers,
			readFileSync("examples/chargers/main.js", "utf8").replace("restMs: 30_000", "restMs: 2000"),
		);
		writeFileSync(napper, NAPPER);
		writeFileSync(join(folder, "manifest.json"), JSON.stringify({ include: IO }));
		await start("--app", chargers, "--client", napper);
		for (const id of [1, 2, 3]) await balsa(`node pin ${id} 6 0`);
		const limitOf = (id: number) => {
			const duty = [...launcher.output.matchAll(new RegExp(` board ${id}: pin 5 is ([\\d.]+)\n`, "g"))].at(-1)?.[1];
			return high(3).includes(id) ? Math.round(60 * Number(duty)) : 0;
		};
		await launcher.until(() => `${[1, 2, 3].map(limitOf)}` === "6,6,6");
		for (const id of [1, 2, 3]) await balsa(`node analog ${id} 1 0.35`);
		for (const [phase, total] of Object.entries({ L1: 29, L2: 14, L3: 29 }))
			await balsa(`put fuse/total/${phase} ${total}`);
		await launcher.until(() => `${[1, 2, 3].map(limitOf)}` === "7,7,15");
		await balsa("node analog 2 1 0");
		await balsa("node pin 2 6 1");
		await launcher.until(() => `${[1, 2, 3].map(limitOf)}` === "8,0,15");

		await launcher.until(/board 99: boot 2\n/);
		const lines = Array.from(launcher.output.matchAll(/board 99: (.*)/g), ([, text]) => text);
		const waking = ["starts as client 1", "pin 4 is 1"];
		const expected = [...waking, "boot 1", "pin 4 is 0", "sleeps for 3000 ms", ...waking, "boot 2"];
		assert.deepEqual(lines.filter((text, at) => at > 2 || text !== "pin 4 is 0").slice(0, expected.length), expected);

		const [utcMs, ...local] = (await balsa("get awake")).split(",").map(Number);
		const india = new Date(utcMs + 5.5 * 3_600_000);
		assert.deepEqual(local, [india.getUTCHours(), india.getUTCMinutes()]);
		assert.ok(Math.abs(Date.now() - utcMs) < 5 * PATIENCE_MS);

		await balsa("put throw once");
		await launcher.until(/no sensor.*board 99: sleeps for 1000 ms.*board 99: boot \d/s);
	});

	it("the sump's pump rests before it starts, and both run without a majority", async () => {
		const sump = join(folder, "sump.js");
		writeFileSync(sump, readFileSync("examples/sump/main.js", "utf8").replace("export default ", "") + WITH_AGE);
		copyFileSync("examples/sump/entities.json", join(folder, "entities.json"));
		await start("--app", sump);
		await launcher.until(/board 3: age Infinity/);
		const wetMs = performance.now();
		for (const id of [1, 2]) await balsa(`node pin ${id} 1 0`);
		await launcher.until(() => high(1).length === 1);
		assert.ok(performance.now() - wetMs > 5000);
		await launcher.until(/board 3: age \d/);
		for (const id of [3, 4, 5]) await balsa(`node kill ${id}`);
		await launcher.until(() => high(2).length === 2);
		await balsa("node start 3");
		await launcher.until(() => high(2).length === 1);
	});

	it("a job leaves a holder whose loop has ended, and the owner learns why", async () => {
		writeFileSync(join(folder, "thermostat.js"), THERMOSTAT);
		await start("--app", join(folder, "thermostat.js"));
		await launcher.until(() => high(1).length === 1);
		const [first] = high(1);
		await follow([["put", "stop", `${first}`, "--timeout", `${PATIENCE_MS}`]]);
		await launcher.until(() => high(1).length === 1 && high(1)[0] !== first);
		const names = (status: string) =>
			status.includes(`JOB_FAULT: member ${first} cannot do the job heating: the program does not write pin 4`);
		await waitFor("the problem", PATIENCE_MS, () => balsa("status"), names);
	});

	it("refuses a client board for a cluster without a key", async () => {
		launch("--no-key", "--client", "examples/sensor/main.js");
		assert.equal(await launcher.ended(), 1);
		assert.match(launcher.output, /a client board needs a cluster with a key/);
	});
});
