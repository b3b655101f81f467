/** `npm start -- --app` with five boards that have a key: the pump, and rolling updates of it while a client writes. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hasApplication, imageOf } from "../../host/admin/update/image.ts";
import { main } from "../../host/cli/main.ts";
import { localTarget } from "../../host/connect/target.ts";
import { waitFor } from "../../host/emulator/expect.ts";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import { statePath } from "../../host/emulator/state.ts";
import { BUILD, ROOT } from "../../host/paths.ts";
import { BalsaClient } from "../../platform/node/client/client.ts";
import { Writer } from "../../scripts/harness/boards/writer.ts";
import { CHROMIUM, launch, newPage, visit } from "../../scripts/harness/browser.ts";
import { commandsIn } from "../docs/commands.ts";
import { HAS_MOSQUITTO, Mosquitto } from "../host/mqtt/mosquitto.ts";
import { button, PHONE, see } from "../host/page/panes.ts";
import { Program } from "./program.ts";

const PUMP = join(ROOT, "examples/pump/main.js");
const PATIENCE_MS = 60_000;
const WRITE_PAUSE_MS = 200;

/**
 * The pump with a sensor at pin 0, which pulls the pin down when the image does not work. While pin 30 is low its job has a
 * fault, and while pin 31 is low the job crashes its holder.
 */
const NEXT_EDITION = `
import Timer from "timer";
import Digital from "pins/digital";
import Cluster from "balsa";
import { edition } from "./edition";

const pump = new Digital(4, Digital.Output);
const sensor = new Digital(0, Digital.InputPullUp);
const cluster = new Cluster();
const [valve, belt] = [30, 31].map((pin) => new Digital(pin, Digital.InputPullUp));
function onStart() {
	Timer.set(() => belt.read() === 0 && belt.snap(), 1000);
	pump.write(1);
}
const job = cluster.lead("pump", { onStart, onStop: () => pump.write(0) });
const timer = Timer.repeat(() => {
	job.setFault(valve.read() === 0 ? "the valve is stuck" : undefined);
	if (sensor.read() === 1) return;
	Timer.clear(timer);
	cluster.declareUnhealthy("the sensor is low");
}, 100);
trace("edition ", edition, " on ", cluster.id, "\\n");
`;

/** It reaches a typing mistake while pin 3 is low, and crashes while pin 1 is low. */
const FAILING = `
import Timer from "timer";
import Digital from "pins/digital";
import Cluster from "balsa";

export default async function main() {
	const cluster = new Cluster();
	const fuse = new Digital(1, Digital.InputPullUp);
	Timer.repeat(() => {
		if (fuse.read() === 0) throw new RangeError("the fuse is at 90 °C");
	}, 100);
	await cluster.ready();
	if (new Digital(3, Digital.InputPullUp).read() === 0) cluster.wacth("pump/", () => {});
}
`;

describe("the pump on five emulated boards", () => {
	let folder: string;
	let launcher: Program;
	let client: BalsaClient;
	let writer: Writer;
	let writing: Promise<void>;
	/** No board crashes after this place in the launcher's output. */
	let calmFrom = 0;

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

	function command(...words: string[]): Program {
		return new Program(process.execPath, ["host/cli/balsa.mjs", ...words, "--timeout", `${PATIENCE_MS}`]);
	}

	async function end(program: Program): Promise<void> {
		program.child.kill("SIGTERM");
		await program.ended();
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
		launcher = new Program(process.execPath, [...words]);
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
		await end(launcher);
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

	(HAS_MOSQUITTO ? it : it.skip)(
		"obeys a message of an MQTT broker, which learns which board has the job",
		async () => {
			const broker = await Mosquitto.start(folder);
			const bridge = command("mqtt", broker.url, "--prefix", "pump/");
			try {
				await bridge.until(/^connected/m);
				await broker.publish("balsa/set/pump/mode", "off");
				await launcher.until(() => pumping() === 0);
				await broker.publish("balsa/set/pump/mode", "auto");
				await pumpBut();
				const holder = async () => (await broker.retained("balsa/lead/pump"))["balsa/lead/pump"];
				await waitFor("the board that pumps", PATIENCE_MS, holder, (label) => label === `board ${pumping()}`);
			} finally {
				await end(bridge).finally(() => broker.kill());
			}
		},
	);

	(CHROMIUM === undefined ? it.skip : it)(
		"has a page that shows the pump, and sets the inputs of a board",
		async () => {
			// No job has this prefix, so only the launcher tells of the application.
			const view = command("view", "--prefix", "pump/mode");
			const browser = await launch();
			try {
				await view.until(/\n/);
				const page = await newPage(browser, { viewport: { width: 360, height: 740 } });
				await visit(page, view.output.slice("Open ".length));
				await see(page, "[aria-label=Boards] li:has-text('pin 4 is on')");
				const post = async (path: string) => (await fetch(new URL(path, page.url()), { method: "POST" })).status;
				assert.equal(await post("input?node=3&pin=9&level=1"), 403);
				assert.equal(await post(`input?node=3&pin=64&level=1&token=${page.url().split("live=")[1]}`), 409);
				await page.locator("select").selectOption("3");
				await page.getByLabel("Pin").fill("9");
				await page.getByLabel("Volts").fill("1.25");
				for (const [name, answer] of Object.entries({
					"Set analog": "has 1.25 V",
					"Set low": "is 0",
					"Set high": "is 1",
				})) {
					await button(page, name).click();
					// These are the launcher's words, as `balsa node pin` prints them.
					await see(page, `[role=status]:text-is('input 9 of board 3 ${answer}')`);
				}
				await page.screenshot({ path: join(BUILD, "screenshots", "overview-emulated.png"), fullPage: true });
			} finally {
				await Promise.all([browser.close(), end(view)]);
			}
		},
	);

	(CHROMIUM === undefined ? it.skip : it)("stops at one tap on the page of a new project", async () => {
		const project = join(folder, "project");
		// A project that has Balsa already saves the time to pack it.
		mkdirSync(join(project, "node_modules/balsa"), { recursive: true });
		writeFileSync(join(project, "package.json"), "{}");
		await done("new", project);
		assert.ok(readFileSync(join(project, "main.js"), "utf8").startsWith(readFileSync(PUMP, "utf8")));
		await client.delete("pump/mode");
		const words = [process.execPath, join(ROOT, "host/cli/balsa.mjs"), "view", "--allow-writes"];
		const view = new Program("sh", ["-c", 'cd "$0" && exec "$@"', project, ...words]);
		const browser = await launch();
		try {
			await view.until(/cannot: .*\n/);
			const page = await newPage(browser, { ...PHONE, deviceScaleFactor: 2 });
			await visit(page, view.output.split(/\s/)[1]);
			await see(page, "body:has([data-tone=well]):has-text('Controlled by board'):has-text('pin 4 is on')");
			await page.screenshot({ path: join(BUILD, "screenshots", "overview-pump.png") });
			await page.getByRole("switch", { name: "Pump" }).tap();
			await see(page, "li:has(.saved):has-text('Switched off')");
			await launcher.until(() => pumping() === 0);
		} finally {
			await Promise.all([browser.close(), end(view), done("put", "pump/mode", "auto")]);
		}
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

	/**
	 * Sends the changed program, whose job fails while this pin is low. The boards must go back, and the pump must run.
	 * @param updated how many boards have the program already
	 */
	async function sendFailingJob(pin: number, updated: number): Promise<string> {
		for (const id of MEMBERS) await done("node", "pin", id, pin, 0);
		const { code, text } = await balsa([...updatesOf("update.elf").all, "--trial", "0"]);
		assert.equal(code, 1, text);
		for (const id of MEMBERS) await done("node", "pin", id, pin, 1);
		const images = await done(...updatesOf("application.elf").check, "--json");
		const old = [...images.matchAll(/"member":(\d),[^}]*"isCurrent":true/g)].map(([, id]) => Number(id));
		assert.equal(old.length, MEMBERS.length - updated, text + images);
		await pumpBut();
		return text;
	}

	/** @returns the commands of docs/update.md for an image, of which `one` updates only the board `id` */
	function updatesOf(image: string, id = 3) {
		const own = { "build/image/xs_esp32.bin": join(folder, image), 3: `${id}` };
		const [one, all, check] = commandsIn("docs/update.md", "--only", own);
		return { one, all, check };
	}

	it("refuses an image that is unfit everywhere, and the pump then runs", async () => {
		const text = await sendFailingJob(30, 0);
		assert.match(text, /ROLLED_BACK: the fault "the valve is stuck" of the job "pump" on member \d is new/);
		assert.match(text, /no longer has the fault "the valve is stuck"/);
	});

	it("says that the job has not been tried if only a waiting board is updated", async () => {
		const holder = await pumpBut();
		const [first] = MEMBERS.filter((id) => id !== holder);
		const only = await done(...updatesOf("update.elf", first).one, "--trial", 0);
		assert.match(only, /the job "pump" has not been tried with the new image, because a board without that image/);
		assert.equal(pumping(), holder);
	});

	it("stops an update that crashes only while it holds the job, and the boards that have confirmed it go back", async () => {
		assert.doesNotMatch(launcher.output, /uncaught|engine: /);
		assert.match(await sendFailingJob(31, 1), /ROLLED_BACK: .*has crashed.*stays on member \d\. .*the old file/);
		calmFrom = launcher.output.length;
	});

	it("takes the changed program on all boards, once its job runs", async () => {
		const [update] = commandsIn("docs/testing.md", "node pin", { "main.js": join(folder, "main.js") }).slice(-1);
		assert.doesNotMatch(await done(...update, "--trial", 0), /although the job/);
		for (const id of MEMBERS) await launcher.until(new RegExp(`board ${id}: edition 2 ü on ${id}\n`));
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
		assert.doesNotMatch(launcher.output.slice(calmFrom), /uncaught|engine: /);
	});

	it("stops an update whose program fails, and shows a later failure in the status", async () => {
		const update = ["update", join(folder, "failing.js"), "--only", "1"];
		const status = async () => (await balsa(["status"])).text;
		const untilStatus = (line: RegExp) => waitFor(line.source, PATIENCE_MS, status, (text) => line.test(text), String);
		writeFileSync(update[1], FAILING);
		await done("node", "pin", 1, 3, 0);
		const { code, text } = await balsa([...update, "--trial", "10"]);
		assert.equal(code, 1);
		assert.match(text, /ROLLED_BACK: member 1 has crashed with the new image.*TypeError: .*failing\.js:13/);

		await done("node", "pin", 1, 3, 1);
		await done(...update, "--trial", 1);
		await done("node", "pin", 1, 1, 0);
		await untilStatus(/PROGRAM_LEFT_OUT: the program of member 1 .*RangeError: the fuse is at 90 °C/);
	});

	it("gives way to the greenhouse, whose fan follows the simulated thermometer", async () => {
		await done("node", "analog", 1, 1, 3);
		// Without a reading of the soil, the program sets a fault after five seconds, and the update is rolled back.
		await done("node", "analog", 1, 0, 1);
		await done("update", join(ROOT, "examples/greenhouse/main.ts"), "--only", 1, "--trial", 0);
		await launcher.until(/board 1: pin 5 is 0\.5\n/);
	});

	it("gives the error of an image that has crashed on trial, and does not blame the old one", async () => {
		const { text } = await balsa(["update", join(folder, "failing.js"), "--only", "1"]);
		assert.match(text, /ROLLED_BACK: member 1 has crashed with the new image.*the fuse is at 90 °C/);
		assert.doesNotMatch((await balsa(["status"])).text, /program of member 1/);
	});

	it("gives way to the table of cases, in which the board gives what a chip gives", async () => {
		await done("update", join(ROOT, "test/platform/simulated/cases.js"), "--only", 2, "--trial", 0);
		await launcher.until(/board 2: \d\d cases have run/);
		assert.deepEqual(launcher.output.match(/differs: .*/g), null);
	});
});
