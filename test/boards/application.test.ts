/** `npm start -- --app` with five boards that have a key: the pump, and rolling updates of it while a client writes. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hasApplication, imageOf } from "../../host/admin/update/image";
import { main } from "../../host/cli/main";
import { MEMBERS } from "../../host/cluster/local-cluster";
import { statePath } from "../../host/cluster/state";
import { localTarget } from "../../host/connect/target";
import { ROOT } from "../../host/paths";
import { BalsaClient } from "../../platform/node/client/client";
import { Writer } from "../../scripts/harness/boards/writer";
import { Program } from "./program";

const PUMP = join(ROOT, "examples/pump/main.js");
const PATIENCE_MS = 60_000;
const WRITE_PAUSE_MS = 200;

/** The pump with a sensor at pin 0, which pulls the pin down when the image does not work. */
const NEXT_EDITION = `
import Timer from "timer";
import Digital from "pins/digital";
import Cluster from "balsa";
import { edition } from "./edition";

const pump = new Digital(4, Digital.Output);
const sensor = new Digital(0, Digital.InputPullUp);
const cluster = new Cluster();
cluster.lead("pump", { onStart: () => pump.write(1), onStop: () => pump.write(0) });
const timer = Timer.repeat(() => {
	if (sensor.read() === 1) return;
	Timer.clear(timer);
	cluster.declareUnhealthy("the sensor is low");
}, 100);
trace("edition ", edition, " on ", cluster.id, "\\n");
const watch = cluster.watch("pump/mode", function onMode() {
	watch.close();
	misspelt();
});
Promise.reject(new Error("this"));
`;

describe("the pump on five emulated boards", () => {
	let folder: string;
	let launcher: Program;
	let client: BalsaClient;
	let writer: Writer;
	let writing: Promise<void>;

	/** @param hear gets each line of stderr */
	async function balsa(words: string[], hear: (line: string) => void = () => {}) {
		let text = "";
		const error = (line: string) => {
			text += `${line}\n`;
			hear(line);
		};
		return { code: await main(words, { out: (data) => (text += data), error }), text };
	}

	async function done(...words: (string | number)[]): Promise<string> {
		const { code, text } = await balsa(words.map(String));
		assert.equal(code, 0, text);
		return text;
	}

	/** @returns the board whose pin is high, after checking that there never were two; 0 for none */
	function pumping(): number {
		const high = new Set<number>();
		for (const [, id, level] of launcher.output.matchAll(/ board (\d): pin 4 is ([01])\n/g)) {
			if (level === "1") high.add(Number(id));
			else high.delete(Number(id));
			assert.ok(high.size <= 1, `two pumps:\n${launcher.output}`);
		}
		return [...high][0] ?? 0;
	}

	async function pumpBut(id = 0): Promise<number> {
		await launcher.until(() => ![0, id].includes(pumping()));
		return pumping();
	}

	before(async () => {
		folder = mkdtempSync(join(tmpdir(), "ba-"));
		writeFileSync(join(folder, "main.js"), NEXT_EDITION);
		writeFileSync(join(folder, "edition.js"), 'export const edition = "2 ü";');
		const words = ["scripts/start/start.ts", "--folder", folder, "--app", PUMP];
		launcher = new Program(process.execPath, ["--import", "tsx", ...words]);
		await launcher.until(() => /^Ready after/m.test(launcher.output) || launcher.child.exitCode !== null);
		assert.equal(launcher.child.exitCode, null, launcher.output);
		process.env["BALSA_STATE"] = statePath(folder);
		await done("node", "erase-time", 1);
		client = await BalsaClient.open({ ...localTarget(), timeoutMs: PATIENCE_MS });
		writer = new Writer(client, "w");
		writing = writer.run(WRITE_PAUSE_MS);
	});
	after(async () => {
		writer?.stop();
		client?.destroy();
		launcher.child.kill("SIGTERM");
		await launcher.ended();
		rmSync(folder, { recursive: true, force: true });
	});

	it("has a key and profile A, and follows its setting", async () => {
		assert.notEqual(localTarget().key, undefined);
		assert.match((await balsa(["put", "k".repeat(65), "v"])).text, /KEY_TOO_LARGE/);
		await pumpBut();
		await done("put", "pump/mode", "off");
		await launcher.until(() => pumping() === 0);
		await done("put", "pump/mode", "auto");
		await pumpBut();
	});

	it("moves to another board when its board dies", async () => {
		const id = await pumpBut();
		await done("node", "kill", id);
		await pumpBut(id);
		await done("node", "start", id);
	});

	it("returns to the old image if the new one declares itself unhealthy after its board has caught up", async () => {
		const id = await pumpBut();
		const program = join(folder, "main.js");
		const log = () => readFileSync(join(folder, "log", `${id}.log`), "utf8");
		const { length } = log();
		let pressed: Promise<string> | undefined;
		const { code, text } = await balsa(["update", program, "--only", `${id}`, "--trial", "45"], (line) => {
			if (line.includes("is on trial")) pressed = done("node", "pin", id, 0, 0);
		});
		assert.ok(await pressed, text);
		assert.equal(code, 1);
		assert.match(text, /ROLLED_BACK/);
		await launcher.until(new RegExp(`board ${id}: the image is unhealthy: the sensor is low; the old one returns`));
		assert.match(
			log().slice(length).split("firmware: starts")[0],
			/pin 4 is 0/,
			"onStop has not run before the restart",
		);
		const images = await done("update", join(folder, "application.elf"), "--check", "--json");
		assert.equal(images.match(/"isCurrent":true,"isOnTrial":false/g)?.length, MEMBERS.length, images);
		await done("node", "pin", id, 0, 1);
	});

	it("takes the changed program, one board after the other", async () => {
		await done("update", join(folder, "main.js"), "--trial", 0);
		for (const id of MEMBERS) {
			await launcher.until(new RegExp(`board ${id}: edition 2 ü on ${id}\n`));
			await launcher.until(new RegExp(`board ${id}: +at onMode \\(.*main\\.js:\\d+`));
			await launcher.until(new RegExp(`board ${id}: nobody has caught this\n`));
		}
		assert.match(await done("log"), /member \d has caught ReferenceError in the callback of a watch/);
		await pumpBut();
		assert.ok(hasApplication(imageOf(readFileSync(join(folder, "update.elf"))) ?? assert.fail("no image")));
	});

	it("runs again after a power cut of all boards, and has lost no write", async () => {
		await Promise.all(MEMBERS.map((id) => done("node", "kill", id)));
		await launcher.until(() => pumping() === 0);
		await Promise.all(MEMBERS.map((id) => done("node", "start", id)));
		await pumpBut();
		const { acknowledged } = writer;
		await launcher.until(() => writer.acknowledged > acknowledged);
		writer.stop();
		await writing;
		await writer.check(client);
		assert.doesNotMatch(launcher.output, /uncaught|engine: /);
	});

	it("gives way to the greenhouse, whose fan follows the simulated thermometer", async () => {
		await done("node", "analog", 1, 1, 3);
		await done("update", join(ROOT, "examples/greenhouse/main.ts"), "--only", 1, "--trial", 0);
		await launcher.until(/board 1: pin 5 is 0\.5\n/);
	});

	it("gives way to the table of cases, in which the board gives what a chip gives", async () => {
		await done("update", join(ROOT, "test/platform/hardware/cases.js"), "--only", 2, "--trial", 0);
		await launcher.until(/board 2: \d\d cases have run/);
		assert.deepEqual(launcher.output.match(/differs: .*/g), null);
	});
});
