/** `balsa adopt` makes a cluster of blank emulated boards over their consoles, as it does of chips. */
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SerialPort } from "../../host/cli/boards/adopt/serial-port.ts";
import { pause } from "../../host/emulator/expect.ts";
import { readState, statePath } from "../../host/emulator/state.ts";
import { consolePath } from "../../host/emulator/terminal.ts";
import { commandsIn } from "../docs/commands.ts";
import { membersIn, Program } from "./program.ts";

const GUARDED = { NODE_OPTIONS: `--import=${new URL("loopback-only.mjs", import.meta.url)}` };
const LEAK = /would leave the computer/;
const FIRST = [1, 2, 3];
/** Twice the pump's lease. */
const OUTAGE_MS = 10_000;

/** @returns the inodes of a process's sockets */
function socketsOf(pid: number): string[] {
	const files = readdirSync(`/proc/${pid}/fd`).map((name) => readlinkSync(`/proc/${pid}/fd/${name}`));
	return files.flatMap((file) => /^socket:\[(\d+)/.exec(file)?.[1] ?? []);
}

describe("balsa adopt on blank emulated boards", () => {
	let folder: string;
	let launcher: Program;

	function start(...words: string[]): Program {
		const options = ["--folder", folder, "--app", "examples/pump/main.js", ...words];
		return new Program(process.execPath, ["scripts/start/start.ts", ...options], GUARDED);
	}

	async function stop(): Promise<void> {
		launcher.child.kill("SIGTERM");
		await launcher.ended();
	}

	async function balsa(words: string[], code = 0, environment: NodeJS.ProcessEnv = { BALSA_STATE: statePath(folder) }) {
		const program = new Program(process.execPath, ["host/cli/balsa.mjs", ...words], { ...GUARDED, ...environment });
		assert.equal(await program.ended(), code, program.output);
		assert.doesNotMatch(program.output, LEAK);
		return program.output;
	}

	const secrets = () => ["--password", "not in any log", "--secret-file", join(folder, "own.key")];

	/** The consoles' paths alone lead it to their launcher. */
	function adopt(ids: number[], words: string[], code = 0): Promise<string> {
		const network = ["--ssid", "barn", "--spare-channel", "6"];
		const ports = ids.map((id) => consolePath(folder, id));
		return balsa(["adopt", ...ports, ...network, ...secrets(), ...words], code, {});
	}

	/** Types a line as a person does, again and again until the answer comes. */
	async function ask(id: number, line: string, answer: RegExp): Promise<string> {
		const port = new SerialPort(consolePath(folder, id));
		let [text, polls] = ["", 0];
		await launcher.until(() => {
			if (polls++ % 40 === 0) port.write(Buffer.from(`${line}\r`));
			text += port.read();
			return answer.test(text);
		});
		port.close();
		return text;
	}

	const logOf = (id: number) => readFileSync(join(folder, "log", `${id}.log`), "utf8");
	const count = (id: number, line: RegExp) => logOf(id).split(line).length - 1;
	const pumpEvents = () => launcher.output.match(/board \d: pin 4 is [01]/g) ?? [];
	const pumpRuns = () => launcher.until(() => pumpEvents().at(-1)?.endsWith("1") === true);

	before(async () => {
		folder = mkdtempSync(join(tmpdir(), "ba-"));
		const [[, ...options]] = commandsIn("docs/esp32.md", "--blank", { rehearsal: folder, 3: "4" });
		launcher = start(...options);
		await launcher.until(() => /The boards are blank/.test(launcher.output) || launcher.child.exitCode !== null);
		assert.equal(launcher.child.exitCode, null, launcher.output);
	});
	after(async () => {
		await stop();
		rmSync(folder, { recursive: true, force: true });
	});

	it("finds boards that have neither a network nor a journal", async () => {
		assert.match(await ask(1, "show", /spare path off/), /show\r\n.*network +none.*journal +blank/s);
		assert.match(await balsa(["status"], 2), /boards are blank/);
	});

	it("formats no board as another member than its number", async () => {
		assert.match(await adopt([2, 1, 3], [], 2), /board 2 can be only member 2/);
		assert.match(await adopt([1, 2, 9], [], 2), /9 is not the console of a running board/);
		assert.match(await adopt([4], ["--add", "4"], 2), /no cluster yet/);
	});

	it("forms a cluster of three, which the usual commands reach without an address of the switch's network", async () => {
		const consoles = { "rehearsal/console/*": FIRST.map((id) => consolePath(folder, id)) };
		const [rehearse] = commandsIn("docs/esp32.md", "rehearsal.env", consoles);
		const printed = await balsa([...rehearse, ...secrets()], 0, {});
		assert.ok(printed.includes(`export BALSA_STATE='${statePath(folder)}'`), printed);
		assert.doesNotMatch(printed, /10\.77\./);
		await launcher.until(/^Ready after/m);
		await balsa(["put", "hello", "world", "--timeout", "60000"]);
		await pumpRuns();
		const { members } = JSON.parse((await adopt(FIRST, ["--json"])).split("\n").find((line) => line[0] === "{") ?? "");
		const known = readState(folder)?.members.slice(0, FIRST.length) ?? [];
		assert.deepEqual(
			members.map(({ address, port }: { address: string; port: number }) => `${address}:${port}`),
			known.map(({ port }) => `127.0.0.1:${port}`),
		);
		for (const id of FIRST) assert.doesNotMatch(logOf(id), /not in any log/);
	});

	it("keeps the pump running while the router is off", async () => {
		for (const id of FIRST) await ask(id, "show", /spare path reaches \d \d;/);
		await pumpRuns();
		const before = pumpEvents();
		const joins = FIRST.map((id) => count(id, /^joined the network/m));
		const [off, on] = commandsIn("docs/network.md", "net router");
		await balsa(off);
		await launcher.until(() => FIRST.every((id) => count(id, /^left the network/m) > 0));
		await pause(OUTAGE_MS);
		assert.deepEqual(pumpEvents(), before);
		await balsa(["get", "hello", "--timeout", "500"], 1);
		await balsa(on);
		await launcher.until(() => FIRST.every((id, at) => count(id, /^joined the network/m) > joins[at]));
		assert.equal(await balsa(["get", "hello", "--timeout", "60000"]), "world\n");
		assert.deepEqual(pumpEvents(), before);
	});

	it("moves to a router that `balsa wifi` has announced, and then back", async () => {
		const farm = ["--ssid", "farm", "--password", "not in any log!", "--channel", "6"];
		const move = async (from: string[], to: string[]) => {
			const joins = FIRST.map((id) => count(id, /^joined the network/m));
			await balsa(["net", "router", "on", ...to]);
			await balsa(["net", "router", "off", ...from]);
			await launcher.until(() => FIRST.every((id, at) => count(id, /^joined the network/m) > joins[at]));
		};
		const own = { "new network": "farm", "/dev/ttyUSB0": consolePath(folder, 2) };
		await balsa([...commandsIn("docs/network.md", "--cable", own)[0], ...farm.slice(2, 4)]);
		await move([], farm);
		assert.match(await balsa(["wifi", "list"]), /^(member \d: uses "farm", and also has "barn"\n){3}$/);
		await move(farm, []);
		assert.match(await balsa(["wifi", "remove", "farm"]), /^(member \d: uses "barn"\n){3}$/);
		for (const id of FIRST) assert.doesNotMatch(logOf(id), /not in any log/);
	});

	it("goes on, and keeps its log, while a terminal is open and reads nothing", async () => {
		const port = new SerialPort(consolePath(folder, 1));
		// The answers are more than the system and the board can keep.
		for (let typed = 10; typed <= 150; typed += 10) {
			port.write(Buffer.from("help\r".repeat(10)));
			await launcher.until(() => count(1, /^wipe MAC/m) === typed);
		}
		port.close();
		await ask(1, "show", /console +[1-9]\d* lines lost/);
	});

	it("adds the fourth board", async () => {
		await adopt([4], ["--add", "4"]);
		assert.match(await balsa(["member", "list", "--timeout", "60000"]), /^ *4\b.*voter/m);
	});

	it("lets boards without a leader ask for each other by mDNS, and answer", async () => {
		for (const id of ["2", "4"]) await balsa(["node", "kill", id]);
		const recording = join(folder, "frames.pcap");
		await balsa(["net", "record", recording]);
		// Only a response has this text, and these boards have long ended their announcements.
		await launcher.until(() => readFileSync(recording).includes("txtvers=1"));
		await balsa(["net", "stop-recording"]);
	});

	it("has sent nothing to the computer's network, for which the emulators have no socket", () => {
		assert.doesNotMatch(launcher.output, LEAK);
		const table = readFileSync("/proc/net/unix", "utf8");
		const sockets = membersIn(folder).flatMap(socketsOf);
		assert.ok(sockets.length > 0);
		for (const inode of sockets) assert.match(table, new RegExp(` ${inode}( |$)`, "m"));
	});

	it("gives a board its console back with its power", async () => {
		assert.equal(existsSync(consolePath(folder, 2)), false);
		await balsa(["node", "start", "2"]);
		await ask(2, "show", /network +barn, connection 500, address 10\.77\.0\.2/);
	});

	it("does not write the cluster's identity again when a board restarts, because that holds up the switch", async () => {
		const writtenMs = () => statSync(join(folder, "identity.json")).mtimeMs;
		const [before, runs] = [writtenMs(), count(4, /^node running.*\n/m)];
		await balsa(["node", "start", "4"]);
		await launcher.until(() => count(4, /^node running.*\n/m) > runs);
		// The launcher answers only after it has handled that line.
		await balsa(["node", "kill", "4"]);
		assert.equal(writtenMs(), before);
	});

	it("starts as the same cluster the next time", async () => {
		await stop();
		assert.equal(existsSync(join(folder, "console")), false);
		const other = start("--blank", "3");
		assert.equal(await other.ended(), 1);
		assert.match(other.output, /CLUSTER_THERE/);
		launcher = start();
		await launcher.until(/^Each board has a serial console: screen .*console\/1$/m);
		assert.equal(await balsa(["get", "hello", "--timeout", "60000"]), "world\n");
	});
});
