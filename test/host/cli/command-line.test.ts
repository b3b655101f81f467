import assert from "node:assert/strict";
import { closeSync, openSync, writeSync } from "node:fs";
import { PROFILE_M } from "../../../core/limits.ts";
import { Replica } from "../../../core/replica/replica.ts";
import { NodeClock } from "../../../platform/node/drivers/clock.ts";
import { NodeEntropy } from "../../../platform/node/drivers/entropy.ts";
import { NodeFlash, SECTOR_BYTES } from "../../../platform/node/drivers/flash.ts";
import { NodeGauges } from "../../../platform/node/drivers/gauges.ts";
import { NodeNetwork } from "../../../platform/node/drivers/network.ts";
import { useQuickTime } from "../../quick-time.ts";
import { withVariables } from "../connect/variables.ts";
import { FakeInput } from "./fake-input.ts";
import { HostCluster } from "./host-cluster.ts";
import { type Outcome, runCommand } from "./in-process.ts";

const run = (words: readonly string[], input = new FakeInput([])): Promise<Outcome> =>
	runCommand(words, "latin1", input);

/** A node whose journal does not open, and which answers status requests as a board does. */
async function dormant(path: string, port: number): Promise<{ end(): void }> {
	const network = await NodeNetwork.open("127.0.0.1", port);
	const flash = new NodeFlash(path);
	const trace = { event: () => undefined };
	const ports = { network, flash, clock: new NodeClock(), entropy: new NodeEntropy(), trace, gauges: new NodeGauges() };
	const replica = new Replica(ports, PROFILE_M);
	assert.equal(replica.member, null);
	network.onReadable = () => void replica.turn();
	return {
		end: () => {
			network.close();
			flash.close();
		},
	};
}

describe("values on stdin, pages, and the age of local answers", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(2);
	let to: string[];
	before(async () => {
		to = cluster.flags();
		for (let look = 0; look < 500 && (await run(["put", "ready", "1", ...to])).code !== 0; look++);
	});

	const every = Uint8Array.from({ length: 256 }, (_, byte) => byte);

	it("stores the bytes of stdin unchanged, without a value argument and with a dash", async () => {
		for (const words of [
			["put", "raw"],
			["put", "raw", "-"],
			["cas", "raw2", "0"],
			["cas", "raw3", "0", "-"],
		]) {
			const put = await run([...words, ...to], new FakeInput([every.subarray(0, 100), every.subarray(100)]));
			assert.equal(put.code, 0, put.error);
			const got = await run(
				["get", words[1], "--hex", ...to].map((word) => (word === words[1] ? Buffer.from(word).toString("hex") : word)),
			);
			assert.equal(got.out, `${Buffer.from(every).toString("hex")}\n`);
		}
		await run(["put", "dash", ...to], new FakeInput([Buffer.from("-")]));
		assert.equal((await run(["get", "dash", ...to])).out, "-\n");
		await run(["put", "--hex", "aa", ...to], new FakeInput([Buffer.from("00 ff\n10\n")]));
		assert.equal((await run(["get", "--hex", "aa", ...to])).out, "00ff10\n");
	});

	it("names the limit of a value on stdin, and does not wait for a terminal unless asked to", async () => {
		const large = await run(["put", "large", ...to], new FakeInput([new Uint8Array(513)]));
		assert.equal(large.code, 1);
		assert.match(large.error, /VALUE_TOO_LARGE: .*512 bytes/);
		const huge = await run(["put", "large", ...to], new FakeInput([new Uint8Array(70_000)]));
		assert.match(huge.error, /(VALUE|REQUEST)_TOO_LARGE: /);
		const terminal = await run(["put", "key", ...to], new FakeInput([], true));
		assert.equal(terminal.code, 2);
		assert.match(terminal.error, /no value: give one, pipe one in/);
	});

	it("prints each pair as one line that can be read back", async () => {
		await run(["put", "range a\tb", ...to], new FakeInput([Buffer.from("one\ntwo\\\r\u0001é")]));
		await run(["put", "range b", ...to], new FakeInput([Uint8Array.of(0x41, 0xff, 0x09)]));
		const { out } = await run(["range", "range a", "range z", ...to]);
		assert.equal(Buffer.from(out, "latin1").toString(), "range a\\tb\tone\\ntwo\\\\\\r\\x01é\nrange b\tA\\xff\\t\n");
	});

	it("prints that a limit left out some pairs, and how to continue", async () => {
		for (const key of ["more1", "more2", "more3"]) await run(["put", key, "x", ...to]);
		const cut = await run(["range", "more", "morf", "--limit", "2", ...to]);
		assert.equal(cut.out, "more1\tx\nmore2\tx\n");
		assert.match(cut.error, /there is more: `balsa range --hex 6d6f72653200` goes on/);
		assert.equal((await run(["range", "--hex", "6d6f72653200", "6d6f7266", ...to])).out.split("\n").length, 2);
		const json = (await run(["range", "more", "morf", "--limit", "2", "--json", ...to])).out.trimEnd().split("\n");
		assert.deepEqual(JSON.parse(json[2]), { more: true, nextHex: "6d6f72653200" });
		const whole = await run(["range", "more", "morf", "--limit", "3", ...to]);
		assert.equal(whole.error, "");
	});

	it("prints the age of a local answer, also for a missing key", async () => {
		const age = /^member 2: revision \d+, index \d+, leader heard \d+ ms ago\n/;
		const found = await run(["get", "ready", "--local", "--from", "2", ...to]);
		assert.equal(found.out, "1\n");
		assert.match(found.error, age);
		const none = await run(["get", "nothing", "--local", "--from", "2", ...to]);
		assert.equal(none.code, 1);
		assert.match(none.error, new RegExp(`${age.source}balsa: KEY_NOT_FOUND: `));
		const json = await run(["get", "nothing", "--local", "--from", "2", "--json", ...to]);
		assert.equal(json.code, 1);
		const { found: isFound, index, key, leaderAgeMs } = JSON.parse(json.out);
		assert.deepEqual([key, isFound], ["nothing", false]);
		assert.ok(index > 0 && leaderAgeMs >= 0);
	});

	it("treats an empty environment variable as not set", async () => {
		const empty = { BALSA_CLUSTER: "", BALSA_CLUSTER_ID: "", BALSA_STATE: "" };
		assert.equal((await withVariables(empty, () => run(["get", "ready", ...to]))).out, "1\n");
		const { error } = await withVariables({ ...empty, BALSA_STATE: "/nowhere/state.json" }, () =>
			run(["get", "ready"]),
		);
		assert.match(error, /no cluster runs here/);
	});

	it("status: a member with damaged flash reports its own reason, and there is no leader without it", async () => {
		cluster.crash(1);
		const path = `${cluster.folder}/1.flash`;
		const file = openSync(path, "r+");
		for (const copy of [0, 1]) writeSync(file, new Uint8Array(64), 0, 64, copy * SECTOR_BYTES);
		closeSync(file);
		const board = await dormant(path, cluster.port(1));
		try {
			let status = await run(["status", "--timeout", "3000", ...to]);
			assert.match(status.out, /^1 +SUPERBLOCK_DAMAGED/m);
			assert.match(status.out, /^SUPERBLOCK_DAMAGED: member 1 does not run: the flash does not say whose it is/m);
			// Member 2 may still lead, or follow its old leader, for an election timeout.
			while (status.code === 0) status = await run(["status", "--timeout", "3000", ...to]);
			assert.match(status.error, /^balsa: NO_LEADER: /);
			const json = JSON.parse((await run(["status", "--json", "--timeout", "3000", ...to])).out);
			assert.equal(json[0].journalStatus, "SUPERBLOCK_DAMAGED");
			assert.deepEqual(json[1].problems, ["NO_LEADER"]);
		} finally {
			board.end();
		}
	});
});
