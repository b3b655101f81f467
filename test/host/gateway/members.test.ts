import assert from "node:assert/strict";
import { useQuickTime } from "../../quick-time.ts";
import { describeEtcdctl, etcdctl } from "./etcdctl.ts";
import { ServedCluster } from "./served-cluster.ts";

describeEtcdctl("etcdctl at the gateway", () => {
	useQuickTime();
	let served: ServedCluster;
	let address: string;
	beforeEach(async () => {
		served = await ServedCluster.start(1);
		address = `127.0.0.1:${(await served.open()).port}`;
	});
	afterEach(() => served.stop());

	const ask = (...words: string[]) => etcdctl(address, words);
	const urlOf = (id: number) => `http://${id}@${served.cluster.address(id)}`;
	const rowOf = (id: number, isLearner = false) =>
		`${id}, started, ${id}.1, ${urlOf(id)}, http://${address}, ${isLearner}`;

	it("lists, adds, promotes and removes members", async () => {
		assert.equal(await ask("member", "list"), `${[1, 2, 3].map((id) => rowOf(id)).join("\n")}\n`);
		await served.cluster.join(4, 1);
		const voter = await ask("member", "add", "four", "--peer-urls", urlOf(4));
		assert.match(voter, /LEARNER_FIRST/);
		const added = await ask("member", "add", "four", "--learner", "--peer-urls", urlOf(4));
		assert.match(added, /^Member +4 added to cluster +ba15a0011223344\n/);
		assert.match(
			await ask("member", "add", "x", "--learner", "--peer-urls", "http://10.0.0.9:7000"),
			/http:\/\/ID@HOST/,
		);
		assert.match(await ask("member", "list"), new RegExp(`^${rowOf(4, true).replaceAll(".", "\\.")}$`, "m"));
		assert.match(await ask("member", "promote", "4"), /^Member +4 promoted in cluster/);
		assert.match(await ask("member", "promote", "4"), /etcdserver: can only promote a learner member/);
		assert.match(await ask("member", "remove", "4"), /^Member +4 removed from cluster/);
		assert.match(await ask("member", "remove", "4"), /etcdserver: member not found/);
		assert.equal(await ask("member", "list"), `${[1, 2, 3].map((id) => rowOf(id)).join("\n")}\n`);
	});

	it("shows status, health and hashes, and moves the leader", async () => {
		await ask("put", "a", "1");
		const leader = await served.leader();
		const [, id, version, , isLeader, isLearner, term] = (await ask("endpoint", "status")).split(", ");
		assert.deepEqual([id, version, isLeader, isLearner, term], [`${leader}`, "3.4.0+balsa", "true", "false", "1"]);
		assert.match(await ask("endpoint", "health"), /is healthy/);
		assert.match(await ask("endpoint", "health", "--cluster"), /is healthy/);
		assert.equal(await ask("alarm", "list"), "");
		const hash = async () => (await ask("endpoint", "hashkv")).split(", ")[1];
		const before = await hash();
		assert.equal(await hash(), before);
		await ask("put", "a", "1");
		assert.notEqual(await hash(), before);
		const next = (leader % 3) + 1;
		assert.equal(await ask("move-leader", `${next}`), `Leadership transferred from ${leader} to ${next}\n`);
		assert.equal(await served.leader(), next);
	});
});
