import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import {
	copyFileSync,
	cpSync,
	mkdirSync,
	mkdtempSync,
	readdirSync,
	readFileSync,
	realpathSync,
	rmSync,
	symlinkSync,
	writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { VERSION } from "../host/paths.ts";
import { installPackage } from "../scripts/build/package/projects.ts";
import { Program } from "./boards/program.ts";
import { BoardsInProcesses } from "./boards-in-processes.ts";
import { HAS_MOSQUITTO, Mosquitto } from "./host/mqtt/mosquitto.ts";

const ROOT = join(import.meta.dirname, "..");
const CLUSTER_ID = "8f0c9a3b5d17e642";
const PEERS = "1=127.0.0.1:7401,2=127.0.0.1:7402,3=127.0.0.1:7403";
const run = promisify(execFile);

/** A program that uses each entry of the package with its types. */
const TYPED = `
import Cluster, { ClusterError } from "balsa";
import { BalsaClient, type Answer, connect } from "balsa/client";
import { PROFILE_M, Replica, type Flash } from "balsa/core";
import { BalsaMember, type MemberOptions } from "balsa/node";
import type { Boards } from "balsa/testing";

export const mode: string | undefined = new Cluster().get("mode");
export const mayRepeat = (error: unknown) => error instanceof ClusterError && !error.mayHaveHappened;
export const pumps = (boards: Boards): number => boards.high(4).length;
export type Parts = [BalsaClient, Answer, Replica, Flash, BalsaMember, MemberOptions];
export const pairs: Promise<[string, string][]> = connect().then((cluster) => cluster.list("a/"));
export const keys: number = PROFILE_M.keys;
// @ts-expect-error A key is text or bytes.
export const wrong = (client: BalsaClient) => client.get(5);
`;

/** A program that uses each module of a board. */
const HARDWARE = `
import Analog from "embedded:io/analog";
import Digital from "embedded:io/digital";
import I2C from "embedded:io/i2c";
import PWM from "embedded:io/pwm";
import Serial from "embedded:io/serial";
import SMBus from "embedded:io/smbus";
import builtin from "embedded:provider/builtin";
import Cluster, { ClusterError, type Leadership } from "balsa";
import { DUTY } from "limits";
import config from "mc/config";
import Pin from "pins/digital";
import SNTP from "sntp";
import Time from "time";
import Timer from "timer";

export default function main(): void {
	const cluster: Cluster = new Cluster({ commands: { level: () => new Analog({ pin: 0 }).read() } });
	const fan = new PWM({ pin: 5, hz: 25_000 });
	const leadership: Leadership = cluster.lead("fan", { onStart: () => fan.write(DUTY), onStop: () => fan.close() });
	const sensor = new SMBus({ ...device.i2c.default, hz: 100_000, address: 0x48 });
	new I2C({ ...builtin.i2c.default, hz: 100_000, address: 0x49 }).write(Uint8Array.of(1));
	new Serial({ baud: 9600, port: 1, receive: 2, onReadable() { this.read(); } });
	new device.io.Digital({ pin: 9, mode: Digital.InputPullUp, edge: Digital.Falling, onReadable: () => Pin.write(4, 1) });
	new SNTP({ host: config.sntp }, (message, seconds) => message === SNTP.time && Time.set(seconds ?? 0));
	Timer.repeat(() => trace(sensor.readUint16(0, true), leadership.token, Time.ticks), 1000);
	cluster.put("a", "1").catch((error) => error instanceof ClusterError && trace(error.code));
	// @ts-expect-error Only Node.js has it.
	cluster.stop();
	// @ts-expect-error A board has no such global.
	setTimeout(() => {});
	// @ts-expect-error A pin is a number.
	new device.io.Analog({ pin: "0" });
}
`;

/** The test of an application, in plain JavaScript. */
const PUMP_TEST = `
import { tryFaults } from "balsa/testing";

const goal = (boards) => boards.high(4).length === 1;
await tryFaults({ program: "node_modules/balsa/examples/pump/main.js", seeds: 1, goal, thorough: false });
console.log("one pump");
`;

describe("the list of the package's files", () => {
	it("has none of the secrets and images that commands leave in an example", async () => {
		const folder = mkdtempSync(join(tmpdir(), "balsa-files-"));
		try {
			const { files, name, version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
			writeFileSync(join(folder, "package.json"), JSON.stringify({ files, name, version }));
			mkdirSync(join(folder, "examples/pump/build"), { recursive: true });
			for (const file of ["main.js", "build/image.bin", "cluster.key", "cluster.env", "links.json"])
				writeFileSync(join(folder, "examples/pump", file), "");
			const { stdout } = await run("npm", ["pack", "--dry-run", "--json"], { cwd: folder });
			assert.deepEqual(stdout.match(/examples[^"]+/g), ["examples/pump/main.js"]);
		} finally {
			rmSync(folder, { recursive: true });
		}
	}).timeout(60_000);
});

describe("the package", () => {
	let folder: string;

	before(async () => {
		folder = mkdtempSync(join(tmpdir(), "balsa-package-"));
		installPackage(folder);
		assert.deepEqual(readdirSync(join(folder, "node_modules")).sort(), [".bin", ".package-lock.json", "balsa"]);
	});
	after(() => rmSync(folder, { recursive: true, force: true }));

	/** Prepares the data of three members. */
	async function format(): Promise<void> {
		const words = ["format", "--data", "data", "--cluster-id", CLUSTER_ID, "--peers", PEERS, "--timeouts", "boards"];
		// What `npx balsa` runs.
		const balsa = join(folder, "node_modules/.bin/balsa");
		await Promise.all(["1", "2", "3"].map((id) => run(balsa, [...words, "--no-key", "--id", id], { cwd: folder })));
	}

	/** Compiles a program as its author would, with the types of the package. */
	async function compile(...words: string[]): Promise<void> {
		const options = ["--strict", "--module", "nodenext", "--target", "es2022"];
		const types = ["--types", "node", "--typeRoots", join(ROOT, "node_modules/@types")];
		const compiler = join(ROOT, "node_modules/.bin/tsc");
		await run(compiler, [...options, ...types, ...words], { cwd: folder }).catch((error) => assert.fail(error.stdout));
	}

	it("runs three members, a client and the command in a project that has nothing else", async () => {
		await format();
		copyFileSync(join(ROOT, "examples/members.mjs"), join(folder, "members.mjs"));
		for (const boots of [1, 2]) {
			const { stdout } = await run("node", ["members.mjs"], { cwd: folder });
			assert.equal(stdout, `boot number ${boots}\n`);
		}
	});

	it("has each page of the manual that it cites, and each page, picture and example that a page links to", async () => {
		const installed = join(folder, "node_modules/balsa");
		const read = (path: string) => readFileSync(join(installed, path), "utf8");
		const files = readdirSync(installed, { recursive: true, encoding: "utf8" });
		const code = files.filter((path) => /\.([cm]?js|ts|c)$/.test(path));
		const wanted = new Set(code.flatMap((path) => read(path).match(/(?<![\w/])docs\/[\w/-]+\.md/g) ?? []));
		assert.ok(wanted.size > 10, `${wanted.size} pages are cited`);
		for (const path of files) if (path.endsWith(".md")) wanted.add(path);
		// The loop also visits the pages that it adds.
		for (const page of wanted) {
			assert.ok(files.includes(page), `the package lacks ${page}`);
			const links = page.endsWith(".md") ? read(page).matchAll(/\]\(([\w./-]+?)\/?[#)]/g) : [];
			const targets = Array.from(links, ([, link]) => join(dirname(page), link));
			// Links to Balsa's own sources and tests are for readers of the repository.
			for (const target of targets) if (/\.(md|png|svg)$|^(examples|ops)\b/.test(target)) wanted.add(target);
		}
		const { stdout } = await run(join(folder, "node_modules/.bin/balsa"), ["--help"]);
		assert.ok(stdout.includes(`The manual is in ${realpathSync(join(installed, "docs"))}`), stdout);
	});

	it("has the page of balsa view", async () => {
		const words = ["view", "--cluster", "127.0.0.1:7401", "--cluster-id", CLUSTER_ID];
		const child = spawn("node", ["node_modules/balsa/host/cli/balsa.mjs", ...words], { cwd: folder });
		const ended = once(child, "exit");
		try {
			const [line] = await Promise.race([once(child.stdout, "data"), once(child.stderr, "data")]);
			assert.match(await (await fetch(String(line).replace("Open ", ""))).text(), /<title>Balsa/);
			assert.equal((await fetch(new URL("overview.js", String(line).replace("Open ", "")))).status, 200);
		} finally {
			child.kill("SIGTERM");
		}
		assert.deepEqual(await ended, [0, null]);
	});

	it("has a gateway for etcd's clients, with the libraries that it needs", async () => {
		const words = [
			"--cluster",
			"127.0.0.1:7401",
			"--cluster-id",
			CLUSTER_ID,
			"--listen",
			"127.0.0.1:0",
			"--listen-metrics",
			"127.0.0.1:0",
		];
		const child = spawn("node", ["node_modules/balsa/host/cli/balsa.mjs", "gateway", ...words], { cwd: folder });
		const [line] = await Promise.race([once(child.stdout, "data"), once(child.stderr, "data")]);
		assert.match(String(line), /^etcd's API at port \d+, metrics and health at port \d+\n$/);
		const ended = once(child, "exit");
		child.kill("SIGTERM");
		assert.deepEqual(await ended, [0, null]);
	});

	(HAS_MOSQUITTO ? it : it.skip)("has a bridge to MQTT, with the library that it needs", async () => {
		const broker = await Mosquitto.start(folder);
		const words = [
			"mqtt",
			broker.url,
			"--prefix",
			"pump/",
			"--cluster",
			"1=127.0.0.1:7401",
			"--cluster-id",
			CLUSTER_ID,
		];
		const bridge = new Program(join(folder, "node_modules/.bin/balsa"), words);
		try {
			await bridge.until(() => /^connected to mqtt:/m.test(bridge.output) || bridge.child.exitCode !== null);
		} finally {
			bridge.child.kill("SIGTERM");
			await bridge.ended().finally(() => broker.kill());
		}
		assert.equal(bridge.child.exitCode, 0, bridge.output);
	});

	/** Runs an example in three processes. */
	async function play(example: string, task: (boards: BoardsInProcesses) => Promise<void>): Promise<void> {
		for (const name of ["board.mjs", example]) copyFileSync(join(ROOT, "examples", name), join(folder, name));
		const boards = new BoardsInProcesses(folder, example);
		await task(boards).finally(() => boards.stop());
	}

	it("has an example in which the next board drives the LED when the first one dies, with a larger token", () =>
		play("led.mjs", async (boards) => {
			const [, first, token] = await boards.line(/^board (\d), token (\d+): LED/);
			boards.signal(Number(first), "SIGKILL");
			const [, next] = await boards.line(new RegExp(`^board [^${first}], token (\\d+)`));
			assert.ok(Number(next) > Number(token), boards.lines.join("\n"));
		}));

	it("has an example in which a board that was paused with a lock does no harm", () =>
		play("lock.mjs", async (boards) => {
			const [, paused, token] = await boards.line(/^board (\d) has the lock with token (\d+)/);
			boards.signal(Number(paused), "SIGSTOP");
			await boards.line(new RegExp(`^board [^${paused}] has written`));
			boards.signal(Number(paused), "SIGCONT");
			await boards.line(new RegExp(`^board ${paused} is too late: token ${token} is not valid`));
			// It goes on with a new token.
			await boards.line(new RegExp(`^board ${paused} has written`));
		}));

	it("has an example in which all boards know a new setting", () =>
		play("setting.mjs", async (boards) => {
			for (const id of [1, 2, 3]) await boards.line(new RegExp(`^board ${id}: the colour is not set`));
			boards.type(2, "blue\n");
			for (const id of [1, 2, 3]) await boards.line(new RegExp(`^board ${id}: the colour is blue`));
		}));

	it("has an example of a state machine of one's own, which needs nothing else to compile", async () => {
		// The other examples have left data of the key-value store.
		rmSync(join(folder, "data"), { recursive: true });
		await format();
		copyFileSync(join(ROOT, "examples/counter.ts"), join(folder, "counter.ts"));
		await compile("counter.ts");
		for (const [presses, leds] of [
			[3, "00000011"],
			[6, "00000110"],
		])
			await play("counter.mjs", async (boards) => {
				for (const id of [1, 2, 3]) await boards.line(new RegExp(`^board ${id}: LEDs`));
				boards.type(2, "\n\n\n");
				await boards.line(new RegExp(`^board 2: press ${presses} here, ${presses} in all`));
				for (const id of [1, 2, 3]) await boards.line(new RegExp(`^board ${id}: LEDs ${leds}`));
			});
	});

	it("has a short example of Raft alone, in which a leader dies and a sixth node becomes a voter", async () => {
		const source = readFileSync(join(folder, "node_modules/balsa/examples/five-nodes.mjs"), "utf8");
		assert.ok(source.split("\n").length <= 120);
		assert.deepEqual(source.match(/\b(import|require)\b.*/g), ['import * as balsa from "balsa/core";']);
		writeFileSync(join(folder, "five-nodes.mjs"), source);
		assert.match(
			(await run("node", ["five-nodes.mjs"], { cwd: folder })).stdout,
			/^node (\d) leads, .* dies\nnode (?!\1)\d leads now\nnode 6 is one of 6 voters, and has the value 42\n$/,
		);
	});

	it("tests an application on simulated boards", async () => {
		// In place of the optional dependency.
		symlinkSync(join(ROOT, "node_modules/esbuild"), join(folder, "node_modules/esbuild"));
		writeFileSync(join(folder, "pump.test.js"), PUMP_TEST);
		assert.equal((await run("node", ["pump.test.js"], { cwd: folder })).stdout, "one pump\n");
		await run("node", ["node_modules/balsa/examples/greenhouse/main.test.mjs"], { cwd: folder });
	});

	it("passes the tests of the examples with recipes and with clients, for one seed", async () => {
		const env = { ...process.env, BALSA_SEED: "1" };
		for (const name of ["chargers", "door", "sensor", "sump", "tickets", "well"])
			await run("node", [`node_modules/balsa/examples/${name}/main.test.mjs`], { cwd: folder, env });
	});

	it("fails the test of chargers that confirm their amount without measuring", async () => {
		const cwd = join(folder, "careless");
		cpSync(join(folder, "node_modules/balsa/examples/chargers"), cwd, { recursive: true });
		const edit = (name: string, from: string, to: string) =>
			writeFileSync(join(cwd, name), readFileSync(join(cwd, name), "utf8").replaceAll(from, to));
		edit("manifest.json", "../../firmware/manifests/", "../node_modules/balsa/");
		edit("main.js", "confirm(amperes)", "confirm(mine.amount)");
		await assert.rejects(run("node", ["--test-name-pattern=divides", "main.test.mjs"], { cwd }), {
			stdout: /the rule does not hold/,
		});
	});

	it("writes projects whose programs have the types of a board, in TypeScript and in JavaScript", async () => {
		const PATH = `${join(ROOT, "node_modules/.bin")}:${process.env["PATH"]}`;
		const type = (cwd: string, line: string) =>
			run("sh", ["-c", line], { cwd, env: { ...process.env, PATH } }).catch(({ stderr, stdout }) =>
				assert.fail(stdout + stderr),
			);
		// In place of `npm install`.
		symlinkSync(join(ROOT, "node_modules/@moddable"), join(folder, "node_modules/@moddable"));
		const [typed, plain, machine] = ["typed", "plain", "machine"].map((name) => join(folder, name));
		for (const project of [typed, plain, machine]) {
			mkdirSync(project);
			symlinkSync(join(folder, "node_modules"), join(project, "node_modules"));
			writeFileSync(join(project, `balsa-${VERSION}.tgz`), "");
		}
		await type(plain, "node_modules/.bin/balsa new . && tsc -p jsconfig.json --checkJs");
		cpSync(join(ROOT, "examples/counter.ts"), join(machine, "counter.ts"));
		await type(machine, "node_modules/.bin/balsa new . --machine --typescript && tsc");
		writeFileSync(join(typed, "hardware.ts"), HARDWARE);
		writeFileSync(join(typed, "limits.ts"), "export const DUTY = 9;");
		await type(typed, "node_modules/.bin/balsa new . --typescript && tsc --noUncheckedIndexedAccess");
		// The other tests of a new project are the same as for JavaScript, which test/boards/install.test.ts runs.
		const { stdout } = await type(typed, "node --test-name-pattern='loses power' main.test.mjs");
		assert.match(stdout, /pass 1\n. fail 0/);
	});

	it("has types that a strict TypeScript project checks", async () => {
		writeFileSync(join(folder, "typed.ts"), TYPED);
		await compile("--noEmit", "typed.ts");
	});
});
