/** Members whose host names vanish or move. The test is the name service, and all addresses are of this machine. */
import assert from "node:assert/strict";
import dns from "node:dns/promises";
import { syncBuiltinESMExports } from "node:module";
import { mock } from "node:test";
import { DONE } from "../../../core/reasons.ts";
import { connect } from "../../../host/connect/connect.ts";
import { BalsaClient } from "../../../platform/node/client/client.ts";
import { Names, resolveAll } from "../../../platform/node/drivers/names.ts";
import { BalsaMember } from "../../../platform/node/member/member.ts";
import { CLUSTER_ID, HostCluster, ID } from "../../host/cli/host-cluster.ts";
import { runCommand } from "../../host/cli/in-process.ts";
import { useQuickTime } from "../../quick-time.ts";

const GONE = /NO_ADDRESS: the host name "m3.test" has no IPv4 address/;

describe("host names of members", () => {
	useQuickTime();
	const addresses = new Map<string, string | Promise<string>>();
	let questions = 0;
	let warnings: string[];
	const warn = (text: string) => void warnings.push(text);

	before(() => {
		mock.method(dns, "lookup", async (host: string) => {
			questions++;
			return { address: (await addresses.get(host)) ?? assert.fail("no such name") };
		});
		syncBuiltinESMExports();
	});
	beforeEach(() => {
		addresses.clear();
		warnings = [];
	});
	after(() => {
		mock.restoreAll();
		syncBuiltinESMExports();
	});

	it("do not wait for a name service that never answers, once one member has its address", async () => {
		addresses.set("m1.test", "127.0.0.1").set("m3.test", new Promise(() => undefined));
		const found = await resolveAll(
			[1, 3].map((id) => ({ id, address: `m${id}.test`, port: 1 })),
			warn,
		);
		assert.deepEqual(
			found.map(({ address }) => address),
			["127.0.0.1", "m3.test"],
		);
		assert.match(warnings.join(), GONE);
	});

	it("keep their last address while they are gone, with one warning and one question at a time", async () => {
		const names = new Names(() => assert.fail("it has not moved"), warn);
		names.set({ id: 3, address: "127.0.0.1", port: 1, host: "m3.test" });
		questions = 0;
		for (let round = 0; round < 3; round++) {
			for (let twice = 0; twice < 2; twice++) names.doubt(3, 0);
			await new Promise(setImmediate);
		}
		assert.deepEqual([questions, warnings.length, names.members[0].address], [3, 1, "127.0.0.1"]);
	});

	describe("in a cluster whose third member is dead, and its name gone", () => {
		const cluster = HostCluster.ofSuite(3);
		const members = () => [1, 2, 3].map((id) => ({ id, address: `m${id}.test`, port: cluster.port(id) }));
		const boot = async (id: number) =>
			void cluster.members.set(id, await BalsaMember.open({ id, peers: members(), data: cluster.folder, warn }));
		const balsa = (...words: string[]) => {
			const list = members().map(({ address, id, port }) => `${id}=${address}:${port}`);
			return runCommand([...words, "--cluster", list.join(), "--cluster-id", CLUSTER_ID]);
		};
		const name = (address: string) => addresses.set("m1.test", address).set("m2.test", address);

		before(() => cluster.crash(3));

		it("are waited for by a client or a command that has a timeout", async () => {
			const list = members().map(({ address, id, port }) => `${id}=${address}:${port}`);
			questions = 0;
			const outcomes = Promise.all([
				connect({ members: list.join(), clusterId: CLUSTER_ID, timeoutMs: 20_000, warn }).then((one) => one.close()),
				BalsaClient.open({ ...ID, members: members(), timeoutMs: 20_000, warn }).then((one) => one.destroy()),
				balsa("put", "late", "1", "--timeout", "20000").then(({ code, error }) => assert.equal(code, 0, error)),
			]);
			// Each of the three asks for three names.
			while (questions < 9) await Promise.race([outcomes, new Promise(setImmediate)]);
			name("127.0.0.1");
			await outcomes;
			addresses.clear();
			await assert.rejects(BalsaClient.open({ ...ID, members: members(), timeoutMs: 1 }), /has no IPv4 address/);
		});

		it("let the commands go on with one warning, unless no name is left", async () => {
			const refused = await balsa("get", "k");
			assert.deepEqual([refused.code, refused.error], [2, 'balsa: the host name "m1.test" has no IPv4 address\n']);
			await assert.rejects(BalsaClient.open({ ...ID, members: members() }), /among members: the host name "m1.test"/);
			name("127.0.0.1");
			for (const words of [
				["put", "k", "v", "--timeout", "60000"],
				// Member 1 may not have applied the put yet, so it is asked for what it must wait for.
				["get", "k", "--follower", "--from", "1"],
			]) {
				const { code, error } = await balsa(...words);
				assert.equal(code, 0, error);
				assert.equal(
					error.split("\n").filter((line) => line.startsWith("balsa: warning") && GONE.test(line)).length,
					1,
				);
			}
			assert.equal((await balsa("member", "add", "3.2")).code, 2);
		});

		// Only Linux has all of 127.0.0.0/8 without a set-up.
		(process.platform === "linux" ? it : it.skip)(
			"are looked up again by clients and members when all move",
			async () => {
				name("127.0.0.1");
				const [client, watcher] = await Promise.all(
					[0, 1].map(() => BalsaClient.open({ ...ID, members: members(), warn })),
				);
				try {
					assert.deepEqual(
						warnings.map((text) => GONE.test(text)),
						[true, true],
					);
					const { revision } = await client.put("light", "on", 60_000);
					const changes = watcher.watch("light", undefined, { revision });
					await changes.next();
					const next = changes.next();
					for (const id of [1, 2]) cluster.crash(id);
					// Neither member knows the other's new address when it starts.
					for (const id of [1, 2]) {
						addresses.clear();
						addresses.set(`m${id}.test`, "127.0.0.2");
						await boot(id);
					}
					assert.match(warnings.join(), /"m2.test".*"m1.test"|"m1.test".*"m2.test"/);
					name("127.0.0.2");
					const put = await client.put("light", "off", 120_000);
					assert.equal(put.reason, DONE);
					assert.equal((await next).value?.revision, put.revision);
				} finally {
					client.destroy();
					watcher.destroy();
				}
			},
		);
	});
});
