/** The client for Espruino with a cluster: on Node.js, and on Espruino's Linux build if $ESPRUINO is its path. */
import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "acorn";
import { Lock } from "../../core/client/recipes/lock.ts";
import { DONE } from "../../core/reasons.ts";
import { pause, waitFor } from "../../host/emulator/expect.ts";
import { spawnTied } from "../../host/system/tied.ts";
import type { BalsaClient } from "../../platform/node/client/client.ts";
import { espruinoModule } from "../../scripts/build/espruino.ts";
import { CLUSTER_ID, HostCluster } from "../host/cli/host-cluster.ts";

const { ESPRUINO } = process.env;
const ENGINES = {
	"Node.js": [process.execPath, "--require", join(import.meta.dirname, "espruino-on-node.cjs")],
	...(ESPRUINO ? { Espruino: ["stdbuf", "-oL", ESPRUINO] } : {}),
};
const LIMIT_MS = 30_000;

for (const [engine, command] of Object.entries(ENGINES))
	describe(`the client for Espruino, on ${engine}`, () => {
		const cluster = HostCluster.ofSuite(3);
		let client: BalsaClient;
		let child: ChildProcess | undefined;
		let code = "";
		let output = "";
		before(async () => {
			code = await espruinoModule();
			mkdirSync(join(cluster.folder, "node_modules"));
			writeFileSync(join(cluster.folder, "node_modules/balsa.js"), code);
			await cluster.settle();
			client = await cluster.client();
		});
		afterEach(() => void child?.kill("SIGKILL"));

		function start(program: string): void {
			const members = cluster.ports.map((port, at) => ({ id: at + 1, address: "127.0.0.1", port }));
			const connect = `var balsa = require("balsa").connect(${JSON.stringify({ cluster: CLUSTER_ID, members })});`;
			writeFileSync(join(cluster.folder, "main.js"), `${connect}\n${program}`);
			child = spawnTied(command[0], [...command.slice(1), "main.js"], { cwd: cluster.folder });
			output = "";
			for (const stream of [child.stdout, child.stderr]) stream?.on("data", (data) => (output += data));
		}

		const printed = (text: string) =>
			waitFor(
				text,
				LIMIT_MS,
				() => output,
				(seen) => seen.includes(text),
			);

		it("is ES5", () => void parse(code, { ecmaVersion: 5 }));

		it("runs the calls of its README", async () => {
			const readme = readFileSync(join(import.meta.dirname, "../../examples/espruino/README.md"), "utf8");
			start(`${readme.split(/```(?:js)?\n/).find((block) => block.startsWith("balsa.put"))}
				if (process.memory) console.log(process.memory().usage + " variables of " + process.memory().blocksize + " bytes");`);
			await printed("the door is open");
			await printed("has the pump");
			await client.put("door", "shut");
			await printed("now it is shut");
			for (const line of output.match(/\d+ variables.*/) ?? []) console.log(`      ${line}`);
		});

		it("does not lose its first write after a restart, although hwRand repeats itself", async () => {
			for (const value of ["first", "second"]) {
				start(`balsa.put("boot", "${value}", function (error) { console.log("put", error); });`);
				await printed("put null");
				child?.kill("SIGKILL");
				assert.equal(Buffer.from((await client.get("boot")).value).toString(), value);
			}
		});

		it("writes and reads the longest value with every byte, and names refusals", async () => {
			start(`var value = "";
				for (var at = 0; at < 512; at++) value += String.fromCharCode(at % 256);
				balsa.put("bytes", value, function () {
					balsa.get("bytes", function (error, read) { console.log("same", error, read === value); });
				});
				balsa.get("none", function (error, read) { console.log(error, read); });
				balsa.put("long", value + value, function (error) { console.log(error); });`);
			for (const line of ["same null true", "KEY_NOT_FOUND undefined", "REQUEST_TOO_LARGE"]) await printed(line);
			assert.deepEqual(
				[...(await client.get("bytes")).value],
				Array.from({ length: 512 }, (_, at) => at % 256),
			);
		});

		it("shares a lock with other clients, and learns when its lease was ended", async () => {
			const lock = new Lock(client.driver, "valve");
			const held = await lock.acquire();
			start(
				`var lock = balsa.lock("valve", function (error) { console.log("told", error, lock.isHeld(), lock.token); });`,
			);
			const line = async () => (await client.range("valve/", "valve0")).pairs;
			const [, own] = await waitFor("a second place", LIMIT_MS, line, (pairs) => pairs.length === 2);
			await pause(500);
			assert.doesNotMatch(output, /told/);
			await held?.release();
			await printed(`told null true ${own.createRevision}`);
			assert.equal(await lock.acquire({ waitMs: 0 }), undefined);
			await client.revoke(own.lease);
			await printed("told LEASE_NOT_FOUND false");
		});

		it("waits for etcd's clients, in both spellings of their lease", async () => {
			const { lease } = await client.grant(600);
			const keys = [10, 16].map((radix) => `oven/${lease.toString(radix)}`);
			for (const key of keys) await client.put(key, "", undefined, lease);
			start(`var lock = balsa.lock("oven", function (error) { console.log("told", error, lock.isHeld()); });`);
			const line = async () => (await client.range("oven/w", "oven/x")).pairs;
			await waitFor("its place", LIMIT_MS, line, (pairs) => pairs.length === 1);
			for (const key of new Set(keys)) {
				await pause(500);
				assert.doesNotMatch(output, /told/);
				await client.delete(key);
			}
			await printed("told null true");
		});

		it("waits for a free lease, ignores a setting as long as a place, and learns that its key is gone", async () => {
			await client.put("gate/water-level-1", "");
			const leases: number[] = [];
			for (let answer = await client.grant(600); answer.reason === DONE; answer = await client.grant(600))
				leases.push(answer.lease);
			const lastIndex = async () => (await client.members()).membership?.lastIndex ?? 0;
			const before = await lastIndex();
			start(`var lock = balsa.lock("gate", function (error) { console.log("told", error, lock.isHeld()); });`);
			// Its session and its refused lease are an entry each.
			await waitFor("a refusal", LIMIT_MS, lastIndex, (index) => index >= before + 2);
			for (const lease of leases) await client.revoke(lease);
			await printed("told null true");
			await client.delete((await client.range("gate/w0", "gate/w1")).pairs[0].key);
			await printed("told LEASE_NOT_FOUND false");
		});

		it("tells each change once and in order, and writes on, when the leader dies", async () => {
			const { leader, revision } = await client.put("light", "on");
			start(`balsa.watch("light", ${revision}, function (error, value) {
				console.log("[" + value + "]");
				if (value === undefined) balsa.put("light", "mine", function () {});
			});`);
			await printed("[on]");
			cluster.crash(leader);
			await client.put("light", "", LIMIT_MS);
			await client.delete("light", LIMIT_MS);
			await printed("[mine]");
			assert.deepEqual(output.match(/\[\w*\]/g), ["[on]", "[]", "[undefined]", "[mine]"]);
		});
	});
