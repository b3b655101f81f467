/** One name has one holder: beside etcd's clients, and whatever range is deleted. */
import assert from "node:assert/strict";
import { Request } from "../../../application/access/call-queue.ts";
import { share } from "../../../application/recipes/all.ts";
import type { Call } from "../../../core/client/call.ts";
import type { Client } from "../../../core/client/client.ts";
import { EXCLUDING, waiterKey } from "../../../core/client/keys.ts";
import type { Verb } from "../../../core/client/recipes/driver.ts";
import { bytesOf } from "../../../core/client/recipes/names.ts";
import { deleteRange, grant, transact } from "../../../core/client/store-calls.ts";
import { TransactionBuilder } from "../../../core/client/transaction-builder.ts";
import { PROFILE_F, PROFILE_F_PARTITION_BYTES, PROFILE_M } from "../../../core/limits.ts";
import { DONE, reasonName } from "../../../core/reasons.ts";
import { World } from "../../../sim/world/world.ts";
import { SimulatedClient } from "../../core/client/simulated-client.ts";
import { askNode, cut, leaderOf, OPTIONS, started } from "../../core/replica/asked-world.ts";
import { elected } from "../plant.ts";

const put =
	(key: Uint8Array, lease: number): Verb =>
	(client, call) =>
		client.put(call, key, 0, key.length, key, 0, 0, lease);

function remove(from: Uint8Array, to: Uint8Array): Verb {
	return (client, call) => deleteRange(client, call, from, 0, from.length, to, 0, to.length);
}

const SPELLINGS = {
	"a job": (lease: number) => waiterKey("pump", EXCLUDING, lease),
	"etcd's lock": (lease: number) => bytesOf(`pump/${lease.toString(16)}`),
	"etcd3's election": (lease: number) => bytesOf(`pump/${lease}`),
};
const [FROM, TO] = [bytesOf("pump/"), bytesOf("pump0")];

for (const [profile, limits] of Object.entries({ M: PROFILE_M, F: PROFILE_F }))
	describe(`the deletion of a range in profile ${profile}`, () => {
		function leased() {
			const flashBytes = limits === PROFILE_F ? PROFILE_F_PARTITION_BYTES : OPTIONS.flashBytes;
			const w = started(new World({ ...OPTIONS, nodes: 3, limits, flashBytes }));
			const client = new SimulatedClient(w, 1, 1);
			const ask = (verb: Verb) => reasonName(askNode(w, client, verb).reason);
			for (let key = 0; key < 20; key++) ask(put(bytesOf(`pump/k${key}`), 0));
			const { lease } = askNode(w, client, (one, call) => grant(one, call, 600));
			return { w, client, ask, lease, store: leaderOf(w).replica?.member?.store ?? assert.fail() };
		}

		for (const [kind, spell] of Object.entries(SPELLINGS))
			it(`is refused while it has the key of ${kind}, unless it names that key`, () => {
				const { ask, lease, store } = leased();
				const key = spell(lease);
				for (const one of [key, bytesOf(`pump/x${lease}`), bytesOf(`pump/${lease + 1}`)]) ask(put(one, lease));
				const { revision } = store;
				const builder = new TransactionBuilder(100);
				builder.delete(FROM, 0, FROM.length, TO, 0, TO.length);
				const all = Uint8Array.of(0);
				for (const verb of [
					remove(FROM, TO),
					remove(all, all),
					remove(key, TO),
					(one: Client, call: number) => transact(one, call, builder),
				])
					assert.equal(ask(verb), "KEY_HELD");
				assert.deepEqual([ask(remove(TO, all)), store.revision], ["DONE", revision]);
				assert.deepEqual([ask(remove(key, Uint8Array.of(...key, 0))), store.keys.count], ["DONE", 22]);
				assert.deepEqual([ask(remove(FROM, TO)), store.keys.count], ["DONE", 0]);
			});

		it("is refused for a waiter whose key is only in the log yet", () => {
			const { client, lease, store, w } = leased();
			const other = new SimulatedClient(w, 2, 1);
			askNode(w, other, put(bytesOf("mode"), 0));
			const { raft } = leaderOf(w).replica?.member ?? assert.fail();
			for (const node of w.nodes) if (node !== leaderOf(w)) cut(w, node, true);
			client.call(put(SPELLINGS["a job"](lease), lease), () => {});
			assert.ok(w.runUntil(() => raft.log.lastIndex > raft.appliedIndex, w.nowMs + 100));
			let reason: number | undefined;
			other.call(remove(FROM, TO), (answer) => (reason = answer.reason));
			w.run(w.nowMs + 50);
			for (const node of w.nodes) cut(w, node, false);
			assert.ok(w.runUntil(() => reason !== undefined, w.nowMs + 10_000));
			assert.deepEqual([reasonName(reason ?? DONE), store.keys.count], ["KEY_HELD", 22]);
		});
	});

describe("a job beside etcd's clients", () => {
	/** Makes a call as a client without a program would. */
	class Raw extends Request {
		reason: number | undefined;
		lease = 0;
		readonly begin: Verb;

		constructor(verb: Verb) {
			super();
			this.begin = verb;
		}

		end(reason: number, call: Call | null): void {
			this.reason = reason;
			this.lease = call?.lease ?? 0;
		}
	}

	for (const radix of [10, 16])
		it(`waits for an earlier one that spells its lease in base ${radix}, and for no other key`, async () => {
			const { leader, plant, second, third } = await elected();
			const ask = async (verb: Verb) => {
				const request = new Raw(verb);
				leader.runtime.calls.add(request, plant.nowMs + 5000);
				await plant.until(() => request.reason === DONE);
				return request.lease;
			};
			const [early, late] = [
				await ask((one, call) => grant(one, call, 600)),
				await ask((one, call) => grant(one, call, 600)),
			];
			const [held, behind] = [early, late].map((id) => `pump/${id.toString(radix)}`);
			await ask(put(bytesOf(held), early));
			await ask(put(bytesOf(`pump/tray/${late.toString(radix)}`), late));
			const job = second.cluster.lead("pump");
			await plant.advance(1000);
			const part = share(third.cluster, "pump", { amount: 1, total: 2 });
			await plant.advance(1000);
			await ask(put(bytesOf(behind), late));
			await plant.advance(3000);
			assert.deepEqual([job.token, part.token], [0, 0]);
			job.close();
			await plant.advance(1000);
			const next = second.cluster.lead("pump");
			assert.equal(part.token, 0);
			await plant.wait(leader.cluster.delete(held));
			await plant.until(() => part.token > 0);
			part.close();
			await plant.advance(1000);
			assert.equal(next.token, 0);
			// Without its lease, the key is a program's.
			await plant.wait(leader.cluster.put(behind, ""));
			await plant.until(() => next.token > 0);
		});
});
