/** Random commands, which reach the gateway as a real etcd gets them from `npm run oracle`. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { Gateway } from "../../../host/gateway/gateway";
import { PROFILES } from "../../../platform/node/member/profile";
import { EtcdSubject } from "../../../scripts/verify/oracle/etcd-subject";
import type { Command } from "../../../sim/store/commands";
import { StoreModel } from "../../../sim/store/model";
import { RandomCommands } from "../../../sim/store/random-commands";
import { HostCluster } from "../cli/host-cluster";
import { TranslatedClient } from "./translated-client";

const COMMANDS = 500;
const SEED = 1;
/** A multiple of the operations of a transaction. */
const DELETIONS = 1024;
/** Comparisons and operations of a transaction in each profile. */
const OPERATIONS_MAX = 16;

/** @returns false for a transaction that only etcd has room for */
function fits(command: Command): boolean {
	if (command.kind !== "transaction") return true;
	return command.comparisons.length + command.thens.length + command.elses.length <= OPERATIONS_MAX;
}

describe("the gateway", () => {
	let cluster: HostCluster;
	let gateway: Gateway;
	let client: TranslatedClient;

	before(async () => {
		// The history of profile L reaches back as far as the commands do.
		cluster = await HostCluster.start(1, 0, [PROFILES[1]]);
		const members = [{ id: 1, address: "127.0.0.1", port: cluster.port(1) }];
		const target = { clusterHigh: 0x0ba15a00, clusterLow: 0x11223344, members };
		gateway = await Gateway.open({ cluster: target, listen: "127.0.0.1:0" });
		client = new TranslatedClient(`127.0.0.1:${gateway.port}`);
	});
	after(async () => {
		client.close();
		await gateway.close();
		cluster.stop();
	});

	it(`answers ${COMMANDS} random commands as the model of the store does`, async () => {
		const subject = new EtcdSubject(client);
		const model = new StoreModel("balsa");
		// The first transaction has two more revisions (Backend.leaveFirstRevision), and the model begins after them.
		const { header } = await client.call<{ header: { revision: number } }>("KV.Txn", {});
		model.revision = header.revision;
		await client.call("KV.Compact", { revision: header.revision });
		model.compacted = header.revision;
		const source = new RandomCommands(SEED, model);
		const last: string[] = [];
		for (let number = 1; number <= COMMANDS; number++) {
			const command = source.next();
			if (!fits(command)) continue;
			last.push(JSON.stringify(command));
			const expected = model.answer(command);
			assert.deepEqual(await subject.answer(command), expected, `command ${number}:\n${last.slice(-5).join("\n")}`);
		}
		subject.close();
	});

	it("sends a thousand deletions of one revision in parts, if the client wants that", async () => {
		for (let first = 0; first < DELETIONS; first += OPERATIONS_MAX) {
			const puts = Array.from({ length: OPERATIONS_MAX }, (_, at) => {
				return { request_put: { key: Buffer.from(`part ${first + at}`), value: Buffer.from("x") } };
			});
			await client.call("KV.Txn", { success: puts });
		}
		const range = { key: Buffer.from("part "), range_end: Buffer.from("part!") };
		const parts: { readonly fragment: boolean; readonly events: readonly object[] }[] = [];
		const stream = client.stream("Watch.Watch");
		stream.on("data", (response: (typeof parts)[number]) => parts.push(response));
		stream.on("error", () => undefined);
		stream.write({ create_request: { ...range, fragment: true } });
		while (parts.length === 0) await sleep(10);
		await client.call("KV.DeleteRange", range);
		while (parts.length < 3) await sleep(10);
		stream.cancel();
		assert.deepEqual(
			parts.slice(1).map(({ events, fragment }) => [events.length, fragment]),
			[
				[1000, true],
				[DELETIONS - 1000, false],
			],
		);
	});
});
