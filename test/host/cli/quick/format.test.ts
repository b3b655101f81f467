import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { HIGHEST_LEVEL } from "../../../../core/level.ts";
import { NodeFlash } from "../../../../platform/node/drivers/flash.ts";
import { makeSecretFile } from "../../../../platform/node/files/secret-file.ts";
import { Scratch } from "../../../stored/golden.ts";
import { type Outcome, runCommand } from "../in-process.ts";

describe("balsa format", () => {
	const scratch = new Scratch();

	const run = (...more: string[]): Promise<Outcome> =>
		runCommand(["format", "--id", "1", "--data", scratch.folder, ...more]);
	const format = (peers: string, ...more: string[]) => run("--no-key", "--peers", peers, ...more);

	it("makes a member without a key only when it is told so", async () => {
		const key = scratch.path("cluster.key");
		makeSecretFile(key, 3);
		for (const kind of [["--peers=1=10.0.0.1:7000"], ["--join", "--cluster-id=8f0c9a3b5d17e642"]]) {
			const { code, error } = await run(...kind);
			assert.match(error, /^balsa: NO_KEY: .*--secret-file.*--no-key/);
			assert.deepEqual([code, readdirSync(scratch.folder)], [1, ["cluster.key"]]);
			assert.equal((await run(...kind, "--no-key", "--secret-file", key)).code, 2);
			assert.match((await run(...kind, "--no-key")).out, /, no key,/);
			assert.match((await run(...kind, "--secret-file", key, "--force")).out, /, key 3,/);
			rmSync(scratch.path("1.flash"));
		}
	});

	const refusals: [string, string, RegExp][] = [
		["no machine", "1=0.0.0.0:7000,2=10.0.0.2:7000", /BAD_ADDRESS: member 1: 0\.0\.0\.0 names no machine/],
		["a broadcast", "1=10.0.0.1:7000,2=255.255.255.255:7001", /BAD_ADDRESS: member 2: .* broadcast/],
		["a multicast", "1=10.0.0.1:7000,3=224.0.0.1:9", /BAD_ADDRESS: member 3: .* multicast/],
		["port 0", "1=10.0.0.1:0", /is not HOST:PORT/],
		["one address under two names", "1=localhost:7000,2=127.0.0.1:7000", /ADDRESS_TAKEN: members 1 and 2/],
		[
			"more members than a node holds",
			[1, 2, 3, 4, 5, 6, 7, 8].map((id) => `${id}=10.0.0.${id}:7000`).join(","),
			/MEMBER_LIMIT: 8 members are more than the 7/,
		],
	];
	for (const [what, peers, message] of refusals)
		it(`refuses ${what} by name, and writes nothing`, async () => {
			const { code, error } = await format(peers);
			assert.equal(code, 2, error);
			assert.match(error, message);
			assert.equal(existsSync(scratch.path("1.flash")), false);
		});

	it("warns if only some members are at a loopback address", async () => {
		const { code, error } = await format("1=127.0.1.1:18301,2=192.168.1.2:7000");
		assert.equal(code, 0);
		assert.match(error, /warning: member 1 is at 127\.0\.1\.1, .*\/etc\/hosts/);
		assert.equal((await format("1=127.0.0.1:1,2=127.0.0.1:2", "--force")).error, "");
	});

	it("refuses a later incarnation among the first members, because the other boards would list its first one", async () => {
		const { code, error } = await format("1=10.0.0.1:7000,2=10.0.0.2:7000", "--incarnation", "2");
		assert.equal(code, 2, error);
		assert.match(error, /--incarnation needs --join/);
		assert.equal(existsSync(scratch.path("1.flash")), false);
	});

	it("gives the timeouts of hosts only where no board can be a first member", async () => {
		const fingerprint = async (peers: string, ...more: string[]) =>
			(await format(peers, "--force", ...more)).out.match(/fingerprint (\w+)/)?.[1];
		const defaults = [
			["hosts", "1=127.0.0.1:1,2=127.0.0.1:2"],
			["hosts", "1=10.0.0.1:1", "--profile", "L"],
			["boards", "1=10.0.0.1:1"],
		];
		for (const [kind, peers, ...more] of defaults)
			assert.equal(await fingerprint(peers, ...more), await fingerprint(peers, ...more, "--timeouts", kind), peers);
		assert.notEqual(await fingerprint("1=10.0.0.1:1"), await fingerprint("1=10.0.0.1:1", "--timeouts", "hosts"));
	});

	it("gives the highest level by default", async () => {
		const fingerprint = async (...more: string[]) =>
			/fingerprint (\w+): it and the cluster id must be the same on all\n$/.exec(
				(await format("1=127.0.0.1:1", "--force", ...more)).out,
			)![1];
		assert.equal(await fingerprint(), await fingerprint("--level", `${HIGHEST_LEVEL}`));
		assert.notEqual(await fingerprint(), await fingerprint("--level", "3"));
	});

	it("accepts a host name with an underscore", async () => {
		assert.match((await format("1=no_such_host.invalid:7000")).error, /the host name "no_such_host.invalid"/);
	});

	it("never replaces a flash that a node uses, even with --force", async () => {
		assert.equal((await format("1=127.0.0.1:7000")).code, 0);
		const path = scratch.path("1.flash");
		const before = readFileSync(path);
		assert.match((await format("1=127.0.0.1:7000")).error, /^balsa: FORMATTED: .*--force/);
		const flash = new NodeFlash(path);
		const { code, error } = await format("1=127.0.0.1:7000", "--force");
		assert.equal(code, 1);
		assert.match(error, /^balsa: LOCKED: .*1\.flash is in use by a process.*: stop it first/);
		flash.close();
		assert.ok(before.equals(readFileSync(path)));
		assert.equal((await format("1=127.0.0.1:7000", "--force")).code, 0);
	});
});
