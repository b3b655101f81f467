/**
 * `balsa update` sends a changed program to the pump's five boards while a client writes, and that program then fails.
 * test/host/update has the rules by which an update judges a program.
 */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { HIGHEST_LEVEL } from "../../../core/level.ts";
import { hasApplication, imageOf } from "../../../host/admin/update/image.ts";
import { main } from "../../../host/cli/main.ts";
import { localTarget } from "../../../host/connect/target.ts";
import { waitFor } from "../../../host/emulator/expect.ts";
import { MEMBERS } from "../../../host/emulator/local-cluster.ts";
import { ROOT } from "../../../host/paths.ts";
import { BalsaClient } from "../../../platform/node/client/client.ts";
import { Writer } from "../../../scripts/harness/boards/writer.ts";
import { commandsIn } from "../../docs/commands.ts";
import { runCommand } from "../../host/cli/in-process.ts";
import { esp32Image } from "../../host/update/esp32-image.ts";
import { balsa, Launcher, PATIENCE_MS, PATIENTLY, refused } from "../launcher.ts";

const PROGRAM = join(import.meta.dirname, "main.js");
const WRITE_PAUSE_MS = 200;

const onAll = (ids: readonly number[], verb: string) => Promise.all(ids.map((id) => balsa("node", verb, id)));

/** Runs an update, and waits for all that `act` begins at one of its stages. */
async function update(words: readonly string[], act: (line: string) => Promise<unknown> | undefined) {
	let text = "";
	const acts: unknown[] = [];
	const error = (line: string) => {
		text += `${line}\n`;
		acts.push(act(line));
	};
	const code = await main([...words, ...PATIENTLY], { out: () => {}, error });
	await Promise.all(acts);
	return { code, text };
}

describe("the pump on five emulated boards", () => {
	let folder: string;
	let launcher: Launcher;
	let client: BalsaClient;
	let writer: Writer;
	let writing: Promise<void>;

	const membership = async () => JSON.parse(await balsa("member", "list", "--json", ...PATIENTLY));

	/** @returns the commands of docs/update.md for an image, of which `one` updates only the board `id` */
	function updatesOf(image: string, id = 3) {
		const own = { "build/image/xs_esp32.bin": join(folder, image), 3: `${id}` };
		const [one, , check] = commandsIn("docs/update.md", "--only", own);
		return { one, check };
	}

	async function boardsWith(image: string): Promise<number> {
		const images = await balsa(...updatesOf(image).check, "--json", ...PATIENTLY);
		return images.match(/"isCurrent":true,"isOnTrial":false/g)?.length ?? 0;
	}

	function forEsp32(bytes: number): string {
		writeFileSync(join(folder, "esp32.bin"), esp32Image(bytes));
		return join(folder, "esp32.bin");
	}

	/** @returns what the holder has printed since it began to fail, once a board has both loads on again */
	async function fail(fault: string, end: RegExp): Promise<string> {
		await balsa("put", "fault", fault, ...PATIENTLY);
		const began = new RegExp(`board (\\d): begins to ${fault}`);
		await launcher.until(began);
		const log = () => launcher.log(began.exec(launcher.output)?.[1] ?? "").split(`begins to ${fault}`)[1] ?? "";
		if (fault !== "wait") await launcher.until(new RegExp(`begins to ${fault}.*board \\d: pin 4 is 1`, "s"));
		await launcher.until(() => launcher.driver() > 0 && launcher.driver(5, "0") > 0 && end.test(log()));
		return log();
	}

	before(async () => {
		folder = mkdtempSync(join(tmpdir(), "bu-"));
		launcher = new Launcher(folder, ["--app", "examples/pump/main.js"]);
		await launcher.ready();
		await balsa("node", "erase-time", 1);
		client = await BalsaClient.open({ ...localTarget(), timeoutMs: PATIENCE_MS });
		writer = new Writer(client, "w");
		writing = writer.run(WRITE_PAUSE_MS);
	});
	after(async () => {
		writer?.stop();
		client?.destroy();
		await launcher.stop();
		rmSync(folder, { recursive: true });
	});

	it("has a key, profile A and the highest level", async () => {
		assert.notEqual(localTarget().key, undefined);
		assert.match(await refused("put", "k".repeat(65), "v"), /KEY_TOO_LARGE/);
		assert.equal((await membership()).level, HIGHEST_LEVEL);
		await launcher.nextDriver();
	});

	it("refuses a client that is no administrator, an image that is too long, and one for another chip", async () => {
		const key = join(folder, "door.key");
		await balsa("user", "add", "door", key, "--rights", "read,write");
		assert.match(await refused("update", forEsp32(5000), "--secret-file", key), /FORBIDDEN/);
		assert.match(await refused("update", forEsp32(3 << 20)), /NO_SPACE/);
		assert.match(await refused("update", forEsp32(5000)), /BAD_IMAGE: member/);
		assert.doesNotMatch(await balsa("status", "--json"), /"draining": [1t]/);
	});

	it("restarts no board that the majority needs", async () => {
		const { leader } = await membership();
		const [id, ...absent] = MEMBERS.filter((member) => member !== leader).slice(0, 3);
		await onAll(absent, "kill");
		const error = await refused("update", forEsp32(5000), "--only", id, "--timeout", 5000);
		await onAll(absent, "start");
		assert.match(error, /QUORUM_AT_RISK/);
	});

	it("gives the line at which the second board crashes on trial, and sends the first one back too", async () => {
		assert.doesNotMatch(launcher.output, /uncaught|engine: /);
		const order: string[] = [];
		const { code, text } = await update(["update", PROGRAM, "--trial", "10"], (line) => {
			const [, id] = /^member (\d) drains/.exec(line) ?? [];
			if (id !== undefined && order.push(id) === 2) return balsa("node", "pin", id, 3, 0);
		});
		const [first, second] = order;
		assert.equal(code, 1, text);
		assert.match(text, new RegExp(`member ${first} returns to its old image`));
		assert.match(text, new RegExp(`ROLLED_BACK: member ${second} has crashed with the new.*TypeError: .*main\\.js:11`));
		await balsa("node", "pin", second, 3, 1);
		assert.equal(await boardsWith("application.elf"), MEMBERS.length, text);
		assert.doesNotMatch((await runCommand(["status"])).out, /program of member/);
		assert.ok(hasApplication(imageOf(readFileSync(join(folder, "update.elf"))) ?? assert.fail("no image")));
		await launcher.nextDriver();
	});

	it("gives the leader an image although its power is cut while it receives, and sends none twice", async () => {
		const { leader } = await membership();
		const words = [...updatesOf("update.elf", leader).one, "--trial", "0"];
		let cut: Promise<unknown> | undefined;
		const { code, text } = await update(words, (line) => {
			if (line.includes("receives, 2")) return (cut ??= onAll([leader], "kill").then(() => onAll([leader], "start")));
		});
		assert.ok(code === 0 && cut !== undefined, text);
		assert.equal(await boardsWith("update.elf"), 1);
		assert.doesNotMatch(await balsa(...words), /receives/);
	});

	it("has the changed program on all boards, also after a power cut of all, and has lost no write", async () => {
		const commands = commandsIn("docs/testing.md", "node pin", { "main.js": PROGRAM });
		const calmFrom = launcher.output.length;
		for (const words of commands.slice(0, -1)) await balsa(...words);
		assert.doesNotMatch(await balsa(...commands.slice(-1)[0], "--trial", 0, ...PATIENTLY), /although the job/);
		await onAll(MEMBERS, "kill");
		await launcher.until(() => launcher.driver() === 0);
		const from = launcher.output.length;
		await onAll(MEMBERS, "start");
		await launcher.until(() => MEMBERS.every((id) => launcher.output.includes(`${id}: edition 2 ü on ${id}\n`, from)));
		await launcher.nextDriver();
		const { acknowledged } = writer;
		await launcher.until(() => writer.acknowledged > acknowledged);
		writer.stop();
		await writing;
		await writer.check(client);
		assert.doesNotMatch(launcher.output.slice(calmFrom), /uncaught|engine: /);
	});

	it("restarts once for a read without a majority, and once for an uncaught error of that outage", async () => {
		await onAll(MEMBERS, "kill");
		const from = [1, 2].map((id) => launcher.log(id).length);
		const log = (id: number) => launcher.log(id).slice(from[id - 1]);
		const starts = (id: number) => log(id).match(/edition 2/g)?.length ?? 0;
		await onAll([1, 2], "start");
		await launcher.until(() => starts(1) === 1 && starts(2) === 1);
		await balsa("node", "pin", 2, 6, 0);
		await launcher.until(() => /stopped: .*the put of pressed/s.test(log(2)));
		await balsa("node", "pin", 2, 6, 1);
		await onAll([3, 4, 5], "start");
		await launcher.until(() => starts(1) === 2 && starts(2) === 2);
		await launcher.nextDriver();
		assert.match(log(1), /restarts, because its program has read the store without a copy/);
		assert.doesNotMatch(log(1).split("restarts, because")[0], /pin 4 is 1/);
		const status = async () => (await runCommand(["status"])).out;
		await waitFor("a warning", PATIENCE_MS, status, (text) => text.includes("member 2 has crashed in an outage"));
		assert.deepEqual([starts(1), starts(2)], [2, 2]);
	});

	it("keeps its outputs on after a failed call that nobody awaits, and after a rejection that is caught late", async () => {
		assert.doesNotMatch(await fail("wait", /goes on|stopped: /), /stopped: /);
	});

	it("has its outputs go off within a second if the program's loop ends with a mistake, and the job moves", async () => {
		const [untilCrash] = (await fail("reject", /stopped: .*RangeError: no reading/s)).split("stopped: ");
		// The timers of a board keep their order, however slow the computer is.
		assert.ok(untilCrash.split("a quarter of a second").length - 1 < 4, untilCrash);
	});

	it("has its outputs go off in an endless loop, before the watchdog and before the next board's go on", async () => {
		assert.match(await fail("hang", /watchdog/), /pin 4 is 0.*pin 5 is 1.*watchdog: stuck/s);
	});

	it("has its outputs go off when the memory runs out, before the next board's go on", async () => {
		assert.match(await fail("leak", /engine: .*\n/), /engine: .*memory/);
	});

	it("gives way to the table of cases, in which the board gives what a chip gives", async () => {
		await balsa("update", join(ROOT, "test/platform/simulated/cases.js"), "--only", 1, "--trial", 0, ...PATIENTLY);
		await launcher.until(/board 1: \d\d cases have run/);
		assert.deepEqual(launcher.output.match(/differs: .*/g), null);
	});

	// Directly after the pump, its job would count as a renamed one.
	it("gives way to the greenhouse, whose fan follows the simulated thermometer", async () => {
		await balsa("node", "analog", 1, 1, 3);
		// Without a reading of the soil, the program sets a fault after five seconds, and the update is rolled back.
		await balsa("node", "analog", 1, 0, 1);
		await balsa("update", join(ROOT, "examples/greenhouse/main.ts"), "--only", 1, "--trial", 0, ...PATIENTLY);
		await launcher.until(/board 1: pin 5 is 0\.5\n/);
	});
});
