import { strict as assert } from "node:assert";
import { spawn, spawnSync } from "node:child_process";
import { closeSync, openSync, writeFileSync } from "node:fs";
import { OPERATION_WRITE } from "../../../../core/wire/client-messages.ts";
import { placesOf } from "../../../../host/cli/completion.ts";
import { program } from "../../../../host/cli/main.ts";
import { PROCESS_INPUT } from "../../../../host/terminal/input.ts";
import { PROCESS_OUTPUT } from "../../../../host/terminal/output.ts";
import { SILENT } from "../../../core/client/fake-cluster.ts";
import { CLUSTER_ID, UdpCluster } from "../../../platform/node/udp-cluster.ts";
import { useQuickTime } from "../../../quick-time.ts";
import { Scratch } from "../../../stored/golden.ts";
import { type Outcome, runCommand } from "../in-process.ts";
import { COMMAND, balsa as child } from "../processes.ts";

const balsa = (...words: string[]): Promise<Outcome> => runCommand(words, "latin1");

/** Runs the command with an output that accepts nothing. macOS has no /dev/full, so it is a file that is only readable. */
function withoutOutput(words: string[]): Promise<{ code: number | null; error: string }> {
	const output = openSync(COMMAND, "r");
	const process_ = spawn(process.execPath, [COMMAND, ...words], { stdio: ["ignore", output, "pipe"] });
	closeSync(output);
	let error = "";
	process_.stderr?.on("data", (data) => (error += data));
	return new Promise((resolve) => process_.on("close", (code) => resolve({ code, error })));
}

describe("balsa: the command", () => {
	useQuickTime();
	let udp: UdpCluster;
	const scratch = new Scratch();
	let to: string[];
	const inherited = process.env.BALSA_STATE;

	beforeEach(async () => {
		udp = await UdpCluster.start(5);
		process.env.BALSA_STATE = scratch.path("state.json");
		to = ["--cluster", udp.addresses, "--cluster-id", CLUSTER_ID];
	});

	afterEach(() => {
		udp.stop();
		if (inherited === undefined) delete process.env.BALSA_STATE;
		else process.env.BALSA_STATE = inherited;
	});

	it("puts, gets, compares, deletes and ranges as a process, with exit codes", async () => {
		assert.deepEqual(await child(["put", "colour", "blue", ...to]), { code: 0, out: "revision 1\n", error: "" });
		assert.deepEqual(await child(["get", "colour", ...to]), { code: 0, out: "blue\n", error: "" });
		const conflict = await child(["cas", "colour", "7", "green", ...to]);
		assert.deepEqual(conflict, {
			code: 1,
			out: "",
			error: "balsa: CONFLICT: the key is at revision 1; read it again, then compare with that\n",
		});
		const usage = await child(["put"]);
		assert.equal(usage.code, 2);
		assert.match(usage.error, /^balsa: missing required argument 'key'\n/);
		udp.cluster.override = (_, request) => (request.operation === OPERATION_WRITE ? SILENT : undefined);
		const unknown = await child(["put", "colour", "red", "--timeout", "3000", ...to]);
		assert.equal(unknown.code, 3);
		assert.match(unknown.error, /^balsa: OUTCOME_UNKNOWN: /);
	});

	it("ends without an error when its reader stops early", async () => {
		for (let i = 0; i < 300; i++) {
			udp.cluster.put(`key${i}`, Buffer.alloc(500, 120));
		}
		const command = spawn(process.execPath, [COMMAND, "range", ...to]);
		let error = "";
		command.stderr.on("data", (data) => (error += data));
		command.stdout.once("data", () => command.stdout.destroy());
		const code = await new Promise((resolve) => command.on("close", resolve));
		assert.deepEqual({ code, error }, { code: 0, error: "" });
	});

	it("uses the cluster of the state file if no cluster is given", async () => {
		writeFileSync(process.env.BALSA_STATE!, JSON.stringify(udp.state()));
		assert.equal((await child(["put", "a", "1"])).code, 0);
		assert.equal((await balsa("get", "a")).out, "1\n");
		assert.equal((await balsa("get", "a", "--cluster", udp.addresses)).out, "1\n");
	});

	it("closes the session of each write", async () => {
		for (let i = 0; i < 20; i++) assert.equal((await balsa("put", "key", String(i), ...to)).code, 0);
		assert.equal((await balsa("delete", "key", ...to)).code, 0);
		assert.equal(udp.cluster.nonces.size, 21);
		assert.equal(udp.cluster.sessions.size, 0);
	});

	it("closes the session of a refused write too", async () => {
		assert.match((await balsa("delete", "none", ...to)).error, /^balsa: KEY_NOT_FOUND: there is no such key; .*\n$/);
		assert.equal(udp.cluster.sessions.size, 0);
	});

	it("keeps bytes that are not text", async () => {
		await balsa("put", "--hex", "00ff", "fe0a", ...to);
		assert.equal((await balsa("get", "--hex", "00ff", ...to)).out, "fe0a\n");
		assert.equal((await balsa("range", "--hex", ...to)).out, "00ff\tfe0a\n");
		const pair = JSON.parse((await balsa("range", "--json", ...to)).out);
		assert.deepEqual(pair, { keyHex: "00ff", valueHex: "fe0a", createRevision: 1, modRevision: 1, version: 1 });
		await balsa("put", "raw", "--hex", "", ...to).then((outcome) => assert.equal(outcome.code, 2));
	});

	it("prints a value unchanged, even an empty one, and its fields as JSON", async () => {
		await balsa("put", "empty", "", ...to);
		assert.equal((await balsa("get", "empty", ...to)).out, "\n");
		await balsa("put", "blå", "grön\n", ...to);
		assert.equal(Buffer.from((await balsa("get", "blå", ...to)).out, "latin1").toString(), "grön\n\n");
		const fields = JSON.parse(Buffer.from((await balsa("get", "blå", "--json", ...to)).out, "latin1").toString());
		assert.deepEqual(fields, {
			key: "blå",
			value: "grön\n",
			revision: 2,
			createRevision: 2,
			modRevision: 2,
			version: 1,
		});
	});

	it("accepts a key or value that begins with a dash after --", async () => {
		assert.equal((await balsa("put", ...to, "--", "-key", "--value")).code, 0);
		assert.equal((await balsa("get", ...to, "--", "-key")).out, "--value\n");
	});

	it("ranges over any number of pages, in order, with an end and a limit", async () => {
		const value = "v".repeat(300);
		for (let i = 10; i < 40; i++) await balsa("put", `key${i}`, value, ...to);
		const keys = async (...words: string[]) =>
			(await balsa("range", ...words, ...to)).out
				.split("\n")
				.slice(0, -1)
				.map((line) => line.split("\t")[0]);
		assert.deepEqual(
			await keys(),
			Array.from({ length: 30 }, (_, i) => `key${i + 10}`),
		);
		assert.deepEqual(await keys("key12", "key14"), ["key12", "key13"]);
		assert.deepEqual(await keys("key35"), ["key35", "key36", "key37", "key38", "key39"]);
		assert.equal((await keys("--limit", "7")).length, 7);
		assert.deepEqual(await keys("x"), []);
	});

	it("prints one line for each member, and marks members that did not answer", async () => {
		udp.cluster.override = (member) => (member === 3 ? SILENT : undefined);
		const words = ["status", "--timeout", "2000", ...to];
		const [{ code, out }, json] = await Promise.all([balsa(...words), balsa(...words, "--json")]);
		assert.equal(code, 0);
		const lines = out.trimEnd().split("\n");
		assert.equal(lines.length, 7);
		assert.match(lines[0], /^node +role +term +commit +applied +leader +heap +packets +programs/);
		assert.match(lines[1], /^1 +leader +1 /);
		assert.match(lines[2], /^2 +follower +1 /);
		assert.match(lines[3], /^3 +no answer$/);
		assert.match(lines[6], /^NO_ANSWER: .* member 3 \(docs\/operate\.md\)$/);
		const members = JSON.parse(json.out);
		assert.equal(members[0].role, "leader");
		assert.equal(members[1].leader, 1);
		assert.deepEqual([members[2].error, members[2].problems], ["UNREACHABLE", ["NO_ANSWER"]]);
	});

	it("reports by name that no member answers, or that there is no leader", async () => {
		udp.cluster.leader = 0;
		const leaderless = await balsa("put", "a", "1", "--timeout", "3000", ...to);
		assert.equal(leaderless.code, 1);
		assert.match(leaderless.error, /^balsa: NO_LEADER: /);
		udp.cluster.override = () => SILENT;
		for (const words of [["get", "a"], ["put", "a", "1"], ["range"], ["status"]]) {
			const silent = await balsa(...words, "--timeout", "300", ...to);
			assert.equal(silent.code, 1, words.join(" "));
			assert.match(silent.error, /^balsa: UNREACHABLE: no member answers; .*\n$/);
		}
	});

	it("finds the leader through other members' hints", async () => {
		udp.cluster.leader = 5;
		const only = `1=127.0.0.1:${udp.ports[0]},5=127.0.0.1:${udp.ports[4]}`;
		assert.equal((await balsa("put", "a", "1", "--cluster", only, "--cluster-id", CLUSTER_ID)).code, 0);
	});

	for (const words of [
		[],
		["frobnicate"],
		["get"],
		["get", "a", "b"],
		["put", "a", "b", "--frob"],
		["put", "", "b"],
		["cas", "a", "x", "b"],
		["cas", "a", "-1", "b"],
		["cas", "a", "281474976710656", "b"],
		["get", "--hex", "0"],
		["get", "a", "--timeout", "0"],
		["get", "a", "--cluster", "nowhere"],
		["get", "a", "--cluster", "127.0.0.1:1"],
		["get", "a", "--cluster", "127.0.0.1:1", "--cluster-id", "12"],
		["get", "a", "--cluster-id", CLUSTER_ID],
		["get", "a"],
		["status"],
		["range", "--limit", "0"],
		["node"],
		["node", "kill"],
		["node", "kill", "0"],
		["node", "explode", "1"],
		["net", "cut", "1"],
		["net", "cut", "1", "1"],
		["net", "loss", "5", "--from", "2", "--to", "2"],
		["net", "loss", "101"],
		["net", "delay", "-5"],
		["net", "mtu", "3", "1501"],
		["net", "swap", "3"],
		["serve", "--id", "4"],
		["serve", "--id", "4", "--peers", "1=a:1", "--data", "."],
		["serve", "--id", "4", "--peers", "a:1", "--data", "."],
		["format", "--id", "300", "--peers", "1=a:1", "--data", "."],
		["format", "--id", "1", "--peers", "1=a:1", "--data", ".", "--cluster-id", "xyz"],
		["format", "--id", "1", "--peers", "1=a:1", "--data", ".", "--incarnation", "0"],
		["format", "--id", "1", "--peers", "1=a:1,2=a:1", "--data", "."],
		["format", "--id", "1", "--data", "."],
		["format", "--id", "1", "--data", ".", "--join"],
		["format", "--id", "1", "--data", ".", "--peers", "1=a:1", "--witness"],
		["format", "--id", "1", "--data", ".", "--join", "--peers", "1=a:1", "--cluster-id", "8f0c9a3b5d17e642"],
		["format", "--id", "1", "--peers", "1=a:1,2=a:2,3=a:3,4=a:4,5=a:5,6=a:6,7=a:7,8=a:8", "--data", "."],
	])
		it(`refuses \`balsa ${words.join(" ")}\` with a clear message`, async () => {
			const { code, out, error } = await balsa(...words);
			assert.equal(code, 2, error);
			assert.equal(out, "");
			assert.match(error, /^(balsa: .|Usage: )/);
			assert.doesNotMatch(error, /\n {4}at /);
		});

	it("refuses a damaged state file", async () => {
		writeFileSync(process.env.BALSA_STATE!, '{"clusterHigh":1');
		const { code, error } = await balsa("get", "a");
		assert.equal(code, 1);
		assert.match(error, /does not describe a cluster/);
	});

	it("reports at once that no cluster runs if its launcher was killed", async () => {
		const { pid } = spawnSync("true");
		writeFileSync(process.env.BALSA_STATE!, JSON.stringify(udp.state("nowhere", pid)));
		for (const words of [["get", "a"], ["status"], ["node", "kill", "1"]]) {
			const { code, out, error } = await balsa(...words);
			assert.deepEqual([code, out], [2, ""]);
			assert.match(error, /no cluster runs here/);
		}
	});

	it("reports that its output was lost, not that the command was refused", async () => {
		const { code, error } = await withoutOutput(["put", "a", "b", ...to]);
		assert.deepEqual([code, error], [3, "balsa: the output cannot be written (EBADF)\n"]);
	});

	it("has help for every command, and an example for all but a few", async () => {
		const [{ commands }, ...below] = placesOf(program(PROCESS_OUTPUT, PROCESS_INPUT));
		const { code, out } = await balsa("--help");
		assert.equal(code, 0);
		for (const { text } of commands) assert.ok(out.includes(`\n  ${text} `), text);
		for (const { name } of below) {
			const help = await balsa(...name.trim().split(" "), "--help");
			assert.equal(help.code, 0);
			if (!/^ (wifi|secret|user( list| remove| rotate)?)$/.test(name))
				assert.match(help.out, /Example:\n {2}balsa /, name);
		}
	});
});
