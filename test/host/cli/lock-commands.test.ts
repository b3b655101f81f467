/** `balsa lock` and `balsa elect`: in this process against real members, and as processes that get signals. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createSocket, type RemoteInfo } from "node:dgram";
import { once } from "node:events";
import { closeSync, existsSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { livingProcesses } from "../../../host/cli/locks/process-table.ts";
import { spawnTied } from "../../../host/system/tied.ts";
import { Program } from "../../boards/program.ts";
import { useQuickTime } from "../../quick-time.ts";
import { eventually } from "../emulator/wait.ts";
import { CLUSTER_ID, HostCluster } from "./host-cluster.ts";
import { type Outcome, runCommand } from "./in-process.ts";
import { COMMAND } from "./processes.ts";

const PAGE = join(import.meta.dirname, "../../../docs/client.md");

describe("balsa lock and elect", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(1);
	let to: string[];

	before(() => {
		to = cluster.flags();
	});

	/** @param words of the subcommand; its options come before them */
	function run(command: string, ...words: string[]): Promise<Outcome> {
		return runCommand([command, ...to, ...words]);
	}

	const start = (command: string, ...words: string[]) =>
		new Program(process.execPath, [COMMAND, command, ...to, ...words]);

	async function locks(): Promise<string> {
		return (await run("get", "--prefix", "--keys-only", "job/")).out;
	}

	it("run commands one after the other, with growing tokens, and end with the command's exit code", async () => {
		const file = join(cluster.folder, "log");
		const script = (code: number) =>
			`echo in $BALSA_TOKEN $BALSA_KEY >>${file}; sleep 0.2; echo out >>${file}; exit ${code}`;
		const all = await Promise.all([0, 7, 0].map((code) => run("lock", "job", "--", "sh", "-c", script(code))));
		assert.deepEqual(
			all.map(({ code, error, out }) => [code, error, out]),
			[
				[0, "", ""],
				[7, "", ""],
				[0, "", ""],
			],
		);
		const lines = readFileSync(file, "utf8").trim().split("\n");
		assert.deepEqual(
			lines.map((line) => line.split(" ")[0]),
			["in", "out", "in", "out", "in", "out"],
		);
		const tokens = lines.filter((line) => line.startsWith("in")).map((line) => Number(line.split(" ")[1]));
		assert.ok(tokens[0] < tokens[1] && tokens[1] < tokens[2]);
		assert.match(lines[0], / job\/w[0-9a-f]{12}$/);
		assert.equal(await locks(), "");
	});

	it("say how a command ended that was killed or does not exist", async () => {
		assert.equal((await run("lock", "job", "--", "sh", "-c", "kill -9 $$")).code, 128 + 9);
		const { code, error } = await run("lock", "job", "--", "no-such-program");
		assert.deepEqual([code, error], [127, "balsa: the command does not start: spawn no-such-program ENOENT\n"]);
		assert.equal(await locks(), "");
	});

	it("let the command write only as long as the lock is held, as docs/client.md shows", async () => {
		const [, example] = /^(printf .*) \| balsa txn$/m.exec(readFileSync(PAGE, "utf8")) ?? [];
		const words = ["txn", ...to].map((word) => `'${word}'`).join(" ");
		const write = `${example} | ${process.execPath} ${COMMAND} ${words}`;
		const file = join(cluster.folder, "written");
		const script = `${write} >${file}; ${process.execPath} ${COMMAND} delete "$BALSA_KEY" ${to.join(" ")} >/dev/null; ${write} >>${file}`;
		// The holder looks for its key after a third of the time, and would then end the script that has deleted it.
		const { code, error } = await run("lock", "--ttl", "1800", "job", "--", "sh", "-c", script);
		assert.equal(code, 0, error);
		assert.match(readFileSync(file, "utf8"), /^SUCCESS\n[^F]*FAILURE\n/);
	});

	it("tell the command by SIGTERM that the lock is lost, and say so", async () => {
		const file = join(cluster.folder, "told");
		const script = `trap 'echo told >${file}; exit 0' TERM; echo $BALSA_KEY >${file}.key; while :; do sleep 0.1; done`;
		const holding = run("lock", "--ttl", "3", "job", "--", "sh", "-c", script);
		await eventually(() => existsSync(`${file}.key`));
		const [, lease] = /"lease":(\d+)/.exec((await cluster.balsa("lease", "list", "--json")).out) ?? [];
		assert.equal((await cluster.balsa("lease", "revoke", lease)).code, 0);
		const { code, error } = await holding;
		assert.equal(code, 75);
		assert.match(error, /^balsa: LOST: lock job was lost/);
		assert.equal(readFileSync(file, "utf8"), "told\n");
	});

	/** A shell whose child ignores SIGTERM. @param end what the shell does once the child has written its id into the file */
	function family(file: string, end: string, name = "job"): string[] {
		const child = `sh -c 'trap "" TERM; echo $$ >${file}.new; mv ${file}.new ${file}; exec sleep 60'`;
		const script = `${child} >/dev/null 2>&1 & until [ -e ${file} ]; do sleep 0.02; done; ${end}`;
		return ["--grace", "100", name, "--", "sh", "-c", script];
	}

	function lives(file: string): boolean {
		return livingProcesses().some(({ pid }) => pid === Number(readFileSync(file, "utf8")));
	}

	(process.platform === "linux" ? it : it.skip)("let a daemon run on, also if its setsid comes late", async () => {
		const file = join(cluster.folder, "daemon");
		const script = `(sleep 0.1; exec setsid sleep 60) >/dev/null 2>&1 & echo $! >${file}; exit 7`;
		assert.deepEqual(await once(start("lock", "job", "--", "sh", "-c", script).child, "close"), [7, null]);
		await sleep(200);
		assert.equal(lives(file), true);
		process.kill(Number(readFileSync(file, "utf8")), "SIGKILL");
	});

	for (const [end, code] of Object.entries({ "exit 0": 0, "exit 7": 7, "kill -9 $$": 128 + 9 }))
		it(`end what the command leaves behind at "${end}" before the next holder begins, and keep its exit code`, async () => {
			const file = join(cluster.folder, `left${code}`);
			const holding = run("lock", ...family(file, end));
			await eventually(() => existsSync(file));
			const next = run("lock", "job", "--", "sh", "-c", `! grep -qs ') [^Z]' /proc/$(cat ${file})/stat`);
			assert.deepEqual([(await next).code, (await holding).code, lives(file)], [0, code, false]);
		});

	it("end all processes of the command when the lock is lost", async () => {
		const file = join(cluster.folder, "lost");
		const holding = run("lock", "--ttl", "3", ...family(file, "wait"));
		await eventually(() => existsSync(file));
		await run("delete", (await locks()).trim());
		assert.deepEqual([(await holding).code, lives(file)], [75, false]);
	});

	/** @returns the options with which one command reaches the cluster, until `cut` is called */
	async function relayed(): Promise<{ options: string[]; cut: () => void }> {
		const relay = createSocket("udp4").bind(0, "127.0.0.1").unref();
		await once(relay, "listening");
		let client: RemoteInfo;
		relay.on("message", (bytes, from) => {
			if (from.port !== cluster.port(1)) client = from;
			relay.send(bytes, from === client ? cluster.port(1) : client.port, "127.0.0.1");
		});
		const options = ["--cluster", `1=127.0.0.1:${relay.address().port}`, "--cluster-id", CLUSTER_ID];
		return { options, cut: () => relay.close() };
	}

	it("end all processes of the command when they are cut off, before the next holder begins", async () => {
		const file = join(cluster.folder, "cut");
		const { cut, options } = await relayed();
		const words = ["--grace", "4000", ...family(file, "wait").slice(2)];
		const holding = runCommand(["lock", ...options, "--timeout", "1000", "--keep-trying", "--ttl", "3", ...words]);
		await eventually(() => existsSync(file));
		cut();
		const next = run("lock", "job", "--", "sh", "-c", `! grep -qs ') [^Z]' /proc/$(cat ${file})/stat`);
		assert.deepEqual([(await next).code, (await holding).code], [0, 75]);
	});

	it("end on Ctrl-C in an outage, whether they wait or hold, long before their calls time out", async () => {
		const ended: Promise<unknown[]>[] = [];
		const interrupts: (() => void)[] = [];
		for (const count of [1, 2]) {
			const { cut, options } = await relayed();
			const words = [COMMAND, "lock", ...options, "--timeout", "3600000", "--ttl", "3600", "outage"];
			const child = spawnTied(process.execPath, words, {});
			ended.push(once(child, "close"));
			if (count === 1) await once(child.stdout ?? assert.fail(), "data");
			while ((await run("get", "--prefix", "--keys-only", "outage/")).out.split("\n").length <= count) await sleep(50);
			interrupts.push(() => void [cut(), child.kill("SIGINT")]);
		}
		for (const interrupt of interrupts) interrupt();
		assert.deepEqual(await Promise.all(ended), [
			[0, null],
			[130, null],
		]);
		for (const [, lease] of (await cluster.balsa("lease", "list", "--json")).out.matchAll(/"lease":(\d+)/g))
			await cluster.balsa("lease", "revoke", lease);
	});

	it("refuse a line on which an option follows the command, and run nothing", async () => {
		const file = join(cluster.folder, "words");
		for (const start of [
			["lock", "job"],
			["elect", "job", "me"],
		])
			for (const rest of ["--timeout 60000 barn", "--end-all", "-- barn", "-c", "--help"]) {
				const { code, error } = await run(start[0], ...start.slice(1), "touch", file, ...rest.split(" "));
				assert.match(`${code} ${error}`, /^2 balsa: .*an option follows touch/, rest);
			}
		assert.equal(existsSync(file), false);
		const script = ["sh", "-c", `echo "$@" >${file}`, "sh", "--timeout", "60000", "--", "barn"];
		assert.equal((await run("lock", "job", "--ttl", "20", "--", ...script)).code, 0);
		assert.equal(readFileSync(file, "utf8"), "--timeout 60000 -- barn\n");
		assert.equal((await run("lock", "job", "--ttl", "20", "rm", file)).code, 0);
	});

	it("keep their keys from each command that deletes a range", async () => {
		const stop = join(cluster.folder, "stop");
		const holding = run("lock", "job", "--", "sh", "-c", `until [ -e ${stop} ]; do sleep 0.05; done`);
		while ((await locks()) === "") await sleep(20);
		const script = join(cluster.folder, "script");
		writeFileSync(script, "\ndel --prefix job/\n");
		for (const words of [
			["delete", "--prefix", "job/"],
			["delete", "--from-key", "a"],
			["txn", script],
			["batch", script],
		])
			assert.match((await cluster.balsa(...words)).error, /^balsa: KEY_HELD: the range has the key of a job/);
		writeFileSync(stop, "");
		assert.equal((await holding).code, 0);
	});

	it("end all processes of the command on SIGTERM, before the next holder begins", async () => {
		const file = join(cluster.folder, "ended");
		const { child: holder } = start("lock", ...family(file, "wait"));
		const ended = once(holder, "close");
		await eventually(() => existsSync(file));
		const next = run("lock", "job", "--", "sh", "-c", `! grep -qs ') [^Z]' /proc/$(cat ${file})/stat`);
		holder.kill("SIGTERM");
		assert.deepEqual([(await next).code, lives(file), await ended], [0, false, [128 + 15, null]]);
	});

	it("take the command's group along when they are killed without a terminal", async () => {
		const file = join(cluster.folder, "killed");
		const words = [COMMAND, "lock", ...to, ...family(file, "wait", "other")];
		const holder = spawn(process.execPath, words, { stdio: "ignore", detached: true });
		await eventually(() => existsSync(file));
		holder.kill("SIGKILL");
		await eventually(() => !lives(file));
	});

	// The `script` of macOS has other options.
	(process.platform === "linux" ? it : it.skip)("leave the terminal and Ctrl-C to the command", async () => {
		const file = join(cluster.folder, "typed");
		const end = `trap 'exit 9' INT; read word </dev/tty; echo got $word; while :; do sleep 0.05; done`;
		const words = [process.execPath, COMMAND, "lock", ...to, ...family(file, end)];
		const line = words.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(" ");
		const terminal = spawn("script", ["-qec", `exec ${line}`, "/dev/null"]);
		let text = "";
		terminal.stdout.on("data", (data) => (text += data));
		const ended = once(terminal, "close");
		await eventually(() => existsSync(file));
		terminal.stdin.write("secret\n");
		await eventually(() => text.includes("got secret"));
		terminal.stdin.write("\x03");
		assert.deepEqual([await ended, lives(file), await locks()], [[9, null], false, ""]);
	});

	(existsSync("/dev/full") ? it : it.skip)("hold on when their lines are lost", async () => {
		const full = openSync("/dev/full", "w");
		const holder = spawn(process.execPath, [COMMAND, "elect", ...to, "job", "me"], { stdio: ["ignore", full, full] });
		closeSync(full);
		const ended = once(holder, "close");
		while (holder.exitCode === null && (await locks()) === "") await sleep(50);
		assert.equal((await run("lock", "--wait", "300", "job", "--", "true")).code, 1);
		holder.kill("SIGTERM");
		// On a slow machine the signal may find it before it knows that it leads.
		assert.ok([0, 128 + 15].includes((await ended)[0]));
	});

	it("give up after --timeout if the cluster is off", async () => {
		const off = ["--cluster", `1=${cluster.address(1)}`, "--cluster-id", "0ba15a00000000ff", "--timeout", "200"];
		const commands = ["lock job", "lock --shared job", "lock --wait 3600000 job", "elect job me"];
		const all = Promise.all(commands.map((words) => runCommand([...words.split(" "), ...off, "--", "true"])));
		const outcomes = await Promise.race([all, sleep(20_000, undefined, { ref: false })]);
		assert.ok(outcomes !== undefined, "they still wait");
		for (const { code, error } of outcomes) assert.match(`${code} ${error}`, /^1 balsa: UNREACHABLE/);
	});

	it("wait for a cluster that is off on request, and say why", async () => {
		cluster.crash(1);
		const impatient = await run("lock", "--keep-trying", "--timeout", "200", "--wait", "600", "job", "--", "true");
		assert.match(`${impatient.code} ${impatient.error}`, /^1 balsa: UNREACHABLE/);
		const waiting = start("lock", "--keep-trying", "--timeout", "200", "job", "--", "echo", "done");
		const ended = once(waiting.child, "close");
		await eventually(() => waiting.output !== "");
		await cluster.boot(1);
		assert.deepEqual(await ended, [0, null]);
		assert.equal(waiting.output, "balsa: note: UNREACHABLE; still trying for lock job (--wait limits that)\ndone\n");
	});

	it("wait no longer than they are told, and leave the line on Ctrl-C", async () => {
		const leader = start("elect", "job", "kitchen");
		await eventually(() => leader.output.includes("\n"));
		assert.match(leader.output, /^leadership of job: token \d+, key job\/w[0-9a-f]{12}\n$/);
		const token = / token (\d+)/.exec(leader.output)?.[1];
		assert.equal((await run("elect", "job")).out, `kitchen\t${token}\n`);
		const late = await run("elect", "--wait", "300", "job", "hall", "--", "true");
		assert.equal(late.code, 1);
		assert.match(late.error, /^balsa: TAKEN: another program has leadership of job;/);
		const waiting = start("lock", "job");
		for (let look = 0; look < 1200 && (await locks()).split("\n").length < 3; look++) await sleep(50);
		const ended = once(waiting.child, "close");
		waiting.child.kill("SIGINT");
		assert.deepEqual([await ended, waiting.output], [[130, null], ""]);
		assert.equal((await locks()).split("\n").length, 2);
		const resigned = once(leader.child, "close");
		leader.child.kill("SIGTERM");
		assert.deepEqual(await resigned, [0, null]);
		const nobody = await run("elect", "job");
		assert.deepEqual([nobody.code, nobody.out], [1, ""]);
		assert.match(nobody.error, /^balsa: NOBODY: no program leads job;/);
	});
});
