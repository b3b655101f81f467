/** Debian's etcdctl and five real boards, with two gateways between them. */

import assert from "node:assert/strict";
import { join } from "node:path";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import type { Gateway } from "../../host/gateway/gateway.ts";
import { Boards, ELECTION_TIMEOUT_MS } from "../../scripts/harness/boards/boards.ts";
import { balsa } from "../../scripts/harness/boards/command.ts";
import { openGateway } from "../../scripts/harness/boards/gateway.ts";
import { describeEtcdctl, etcdctl } from "../host/gateway/etcdctl.ts";
import { Running } from "../host/gateway/running.ts";

const LEADER_MS = 10 * ELECTION_TIMEOUT_MS;

describeEtcdctl("etcdctl and five boards", () => {
	let boards: Boards;
	let gateways: Gateway[];
	const running: Running[] = [];

	before(async () => {
		boards = await Boards.start("gateway");
		await boards.leader(MEMBERS);
		gateways = await Promise.all([openGateway(boards), openGateway(boards)]);
	});
	after(async () => {
		await Promise.all(running.map((each) => each.stop()));
		await Promise.all(gateways.map((gateway) => gateway.close()));
		await boards.remove();
	});

	const endpoints = () => gateways.map(({ port }) => `127.0.0.1:${port}`).join();
	const ask = (words: string, input?: string) => etcdctl(endpoints(), words.split(" "), input);
	const start = (...words: string[]) => {
		const program = new Running(endpoints(), words);
		running.push(program);
		return program;
	};

	it("put, read, compare, lease, delete and compact", async () => {
		assert.equal(await ask("put colour blue"), "OK\n");
		assert.equal(await ask("put colour green --prev-kv"), "OK\ncolour\nblue\n");
		assert.equal(await ask("get --prefix col"), "colour\ngreen\n");
		const swap = 'value("colour") = "green"\n\nget colour\nput colour red\n\nget colour\n\n';
		assert.match(await ask("txn", swap), /SUCCESS\n\ncolour\ngreen\n\nOK\n$/);
		const [, lease] = /^lease (\w+) granted with TTL\(60s\)/.exec(await ask("lease grant 60")) ?? [];
		assert.equal(await ask(`put owner me --lease=${lease}`), "OK\n");
		assert.equal(await ask(`lease keep-alive ${lease} --once`), `lease ${lease} keepalived with TTL(60)\n`);
		assert.equal(await ask(`lease revoke ${lease}`), `lease ${lease} revoked\n`);
		assert.equal(await ask("get owner"), "");
		assert.equal(await ask("del colour"), "1\n");
		assert.match(await ask("compaction 4"), /^compacted revision 4/);
		assert.match(await ask("get colour --rev 3"), /required revision has been compacted/);
	});

	it("watch and hold a lock while a board, the leader and a gateway die", async () => {
		const watch = start("watch", "count", "--rev", "5");
		const lock = start("lock", "job", "--ttl=60");
		await lock.until("job/");
		const next = start("lock", "job", "--ttl=60", "echo", "next");
		let count = 0;
		const write = async () => {
			for (let i = 0; i < 3; i++) assert.equal(await ask(`put count ${++count}`), "OK\n");
			await watch.until(`count\n${count}\n`, LEADER_MS);
		};
		await write();
		const { id: leader } = await boards.elected();
		const follower = MEMBERS.find((id) => id !== leader) as number;
		for (const id of [follower, leader]) {
			await boards.cluster.request({ command: "node", action: "kill", id });
			await write();
		}
		await gateways[0].close();
		await write();
		assert.deepEqual(
			watch.output.match(/^\d+$/gm)?.map(Number),
			Array.from({ length: count }, (_, at) => at + 1),
		);
		assert.equal(next.output, "");
		await lock.stop();
		await next.until("next\n", LEADER_MS);
		for (const id of [follower, leader]) await boards.cluster.request({ command: "node", action: "start", id });
		await boards.settle(MEMBERS);
	});

	it("show the members and move the leader", async () => {
		const { id: leader } = await boards.elected();
		const next = (leader % MEMBERS.length) + 1;
		assert.equal((await ask("member list")).trim().split("\n").length, MEMBERS.length);
		const endpoint = `127.0.0.1:${gateways[1].port}`;
		assert.match(
			await etcdctl(endpoint, ["move-leader", `${next}`]),
			new RegExp(`^Leadership transferred from ${leader} to ${next}\\n`),
		);
		assert.match(await etcdctl(endpoint, ["endpoint", "health"]), /is healthy/);
		assert.match(
			await etcdctl(endpoint, ["endpoint", "status"]),
			new RegExp(`^${endpoint}, ${next}, .*, true, false, `),
		);
	});

	it("add, promote and remove a board, and save a snapshot", async () => {
		await boards.cluster.request({ command: "node", action: "add", id: 6 });
		assert.match(await ask("member add six --learner --peer-urls http://6@10.77.0.6:7000"), /^Member +6 added/);
		boards.client.learn(boards.cluster.member(6).record);
		await boards.settle();
		assert.match(await ask("member promote 6"), /^Member +6 promoted/);
		assert.match(await ask("member remove 6"), /^Member +6 removed/);
		const path = join(boards.folder, "snapshot.db");
		assert.match(await etcdctl(`127.0.0.1:${gateways[1].port}`, ["snapshot", "save", path]), /Snapshot saved/);
		await balsa(boards, "backup", "verify", path);
	});
});
