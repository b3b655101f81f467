import { strict as assert } from "node:assert";
import { WINDOW } from "../../../../core/command.ts";
import { BUSY, DONE, NOT_LEADER, OUTCOME_UNKNOWN, UNREACHABLE } from "../../../../core/reasons.ts";
import {
	OPERATION_GET,
	OPERATION_MEMBERS,
	OPERATION_RANGE,
	OPERATION_WRITE,
} from "../../../../core/wire/client-messages.ts";
import { BalsaClient } from "../../../../platform/node/client/client.ts";
import { CLUSTER_HIGH, CLUSTER_LOW, SILENT } from "../../../core/client/fake-cluster.ts";
import { useQuickTime } from "../../../quick-time.ts";
import { UdpCluster } from "../udp-cluster.ts";

describe("host client", () => {
	useQuickTime();
	let udp: UdpCluster;
	let client: BalsaClient;

	beforeEach(async () => {
		udp = await UdpCluster.start(3);
		const members = udp.ports.map((port, i) => ({ id: i + 1, address: "127.0.0.1", port }));
		client = await BalsaClient.open({ clusterHigh: CLUSTER_HIGH, clusterLow: CLUSTER_LOW, members });
	});

	afterEach(() => {
		client.destroy();
		udp.stop();
	});

	it("answers many parallel calls, with its writes in order", async () => {
		const puts = Array.from({ length: 100 }, (_, i) => client.put(`key${i % 7}`, `value${i}`));
		const answers = await Promise.all(puts);
		assert.deepEqual(
			answers.map((answer) => answer.revision),
			Array.from({ length: 100 }, (_, i) => i + 1),
		);
		const gets = await Promise.all(Array.from({ length: 7 }, (_, i) => client.get(`key${i}`)));
		assert.deepEqual(
			gets.map((answer) => Buffer.from(answer.value).toString()),
			["value98", "value99", "value93", "value94", "value95", "value96", "value97"],
		);
	});

	it("keeps a write that follows an answer back for its burst, so that a read overtakes it", async () => {
		assert.equal((await client.put("k", "first")).reason, DONE);
		const arrived: string[] = [];
		udp.cluster.override = (_, { command }) => {
			arrived.push(command?.value ?? "read");
			return command?.value === "slow" && !arrived.includes("read") ? SILENT : undefined;
		};
		const fast = client.put("k", "fast");
		const slow = client.put("k", "slow");
		await fast;
		await Promise.all([client.put("k", "next"), client.get("k"), slow]);
		assert.ok(arrived.indexOf("read") < arrived.indexOf("next"), arrived.join());
	});

	it("learns a new member, however many came and went before it", async () => {
		const members = [{ id: 1, address: "127.0.0.1", port: udp.ports[0] }];
		const old = await BalsaClient.open({ clusterHigh: CLUSTER_HIGH, clusterLow: CLUSTER_LOW, members });
		for (let id = 100; id < 140; id++) old.learn({ id, address: "127.0.0.1", port: udp.ports[2] });
		old.learn({ id: 2, address: "127.0.0.1", port: udp.ports[1] });
		const asked = new Set<number>();
		udp.cluster.override = (member) => void asked.add(member);
		await Promise.all([old.status(1), old.status(2)]).finally(() => old.destroy());
		assert.deepEqual([...asked].sort(), [1, 2]);
	});

	it("refuses calls above its queue size, and answers the others", async () => {
		const answers = await Promise.all(Array.from({ length: 300 }, () => client.put("k", "v")));
		assert.equal(answers.filter((answer) => answer.reason === DONE).length, 256);
		assert.equal(answers.filter((answer) => answer.reason === BUSY).length, 44);
		assert.equal(udp.cluster.store.revision, 256);
	});

	it("gives each call its own time limit", async () => {
		udp.cluster.override = (_, request) => (request.operation === OPERATION_GET ? SILENT : undefined);
		const [quick, put] = await Promise.all([client.get("k", 100), client.put("k", "v")]);
		assert.equal(quick.reason, UNREACHABLE);
		assert.equal(put.reason, DONE);
	});

	it("answers waiting calls when it is destroyed, and none afterwards", async () => {
		assert.equal((await client.register()).reason, DONE);
		udp.cluster.override = () => SILENT;
		// The last write has no place in the window, so it was never sent.
		const calls = [...Array.from({ length: WINDOW + 1 }, () => client.put("k", "v")), client.get("k")];
		client.destroy();
		const answers = await Promise.all(calls);
		assert.deepEqual(
			answers.map((answer) => answer.reason),
			[...Array(WINDOW).fill(OUTCOME_UNKNOWN), UNREACHABLE, UNREACHABLE],
		);
		await assert.rejects(client.get("k"), /closed/);
		client.destroy();
	});

	it("keeps its session for many writes, until it closes it", async () => {
		for (let i = 0; i < 5; i++) await client.put("k", "v");
		assert.equal(udp.cluster.sessions.size, 1);
		assert.equal((await client.closeSession()).reason, DONE);
		assert.equal(udp.cluster.sessions.size, 0);
	});

	it("refuses a damaged page instead of showing a part of it", async () => {
		udp.cluster.override = (_, request) =>
			request.operation === OPERATION_RANGE ? { reason: DONE, bytes: Uint8Array.of(1, 1, 1, 0x41) } : undefined;
		await assert.rejects(client.range("", ""), /page/);
	});

	it("survives a damaged members page while it looks for an unknown leader", async () => {
		let asked = 0;
		const rejections: unknown[] = [];
		const note = (reason: unknown) => rejections.push(reason);
		process.on("unhandledRejection", note);
		udp.cluster.override = (_, request) => {
			if (request.operation === OPERATION_MEMBERS) {
				asked++;
				return { reason: DONE, bytes: Uint8Array.of(1, 2, 3) };
			}
			return { reason: NOT_LEADER, leader: 9 };
		};
		const { reason } = await client.get("k", 500);
		assert.notEqual(reason, DONE);
		assert.ok(asked > 0);
		udp.cluster.override = () => undefined;
		assert.equal((await client.put("k", "v")).reason, DONE);
		process.off("unhandledRejection", note);
		assert.deepEqual(rejections, [], "each unhandled rejection would end the process");
	});

	it("reads a status as named fields, from one member or from all", async () => {
		const one = await client.status(2);
		assert.equal(one.status?.id, 2);
		assert.equal(one.status?.leader, 1);
		assert.deepEqual(
			(await client.statuses()).map((answer) => answer.status?.id),
			[1, 2, 3],
		);
	});

	it("continues after a leader goes silent", async () => {
		await client.put("k", "v");
		udp.cluster.override = (member) => (member === 1 ? SILENT : undefined);
		udp.cluster.leader = 3;
		udp.cluster.term = 2;
		assert.equal((await client.put("k", "w")).reason, DONE);
		assert.equal(udp.cluster.requests.filter(({ request }) => request.operation === OPERATION_WRITE).at(-1)?.member, 3);
	});
});
