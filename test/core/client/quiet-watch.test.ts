/** Watches of keys that nobody changes, while other keys change more than the history holds. */
import assert from "node:assert/strict";
import { deleteRange, transact } from "../../../core/client/store-calls.ts";
import { TransactionBuilder } from "../../../core/client/transaction-builder.ts";
import { Watch } from "../../../core/client/watch.ts";
import { type Limits, PROFILE_A, PROFILE_F, PROFILE_F_PARTITION_BYTES, PROFILE_M } from "../../../core/limits.ts";
import { COMPACTED, DONE } from "../../../core/reasons.ts";
import { OPERATION_WATCH } from "../../../core/wire/client-messages.ts";
import { ClientEnd } from "../../../sim/world/client-end.ts";
import { type SimulatedNode, World } from "../../../sim/world/world.ts";
import { ask, askNode, cut, followerOf, leaderOf, OPTIONS, started } from "../replica/asked-world.ts";
import { bytesOf } from "../store/machine.ts";
import { SimulatedClient } from "./simulated-client.ts";

type Keys = readonly [key: string, end: string];

/** A key that exists, one that does not, and a range with one key. */
const QUIET: readonly Keys[] = [
	["light", ""],
	["missing", ""],
	["l", "m"],
];

class Site {
	readonly w: World;
	readonly client: SimulatedClient;
	#watchers = 0;

	constructor(limits: Limits, nodes: number) {
		const flashBytes = limits === PROFILE_F ? PROFILE_F_PARTITION_BYTES : OPTIONS.flashBytes;
		this.w = started(new World({ ...OPTIONS, limits, flashBytes, nodes }));
		this.client = new SimulatedClient(this.w, 1, 1);
		this.put("light");
		this.w.run(this.w.nowMs + 300);
	}

	put(key: string, value = ""): number {
		const { reason, revision } = ask(this.w, (done) => this.client.put(key, value, done));
		assert.equal(reason, DONE);
		return revision;
	}

	delete(key: string, end = ""): number {
		const [from, to] = [bytesOf(key), bytesOf(end)];
		return askNode(this.w, this.client, (client, call) =>
			deleteRange(client, call, from, 0, from.length, to, 0, to.length),
		).revision;
	}

	/** Begins a watch at a node. @returns it, and the keys that it is told */
	watch([key, end]: Keys, node: SimulatedNode): { watch: Watch; told: string[] } {
		const client = new ClientEnd(this.w, 0x80 + this.#watchers++, () => undefined);
		const watch = new Watch(client.client, 7, bytesOf(key), bytesOf(end), 0, 0);
		const { event } = Object.assign(watch, { memberIndex: node.id - 1 } as object);
		const told: string[] = [];
		client.onEvents = () => {
			while (watch.next())
				told.push(Buffer.from(watch.answer.slice(event.keyOffset, event.keyOffset + event.keyLength)).toString());
		};
		client.beginWatch(watch);
		this.w.run(this.w.nowMs + 100);
		return { watch, told };
	}

	/** Changes the key "other" so many times a second, without waiting for the answers. */
	load(perSecond: number, ms: number, withDeletions = false): void {
		const { client, w } = this;
		const key = bytesOf("other");
		for (let write = 0; write < (perSecond * ms) / 1000; write++) {
			if (withDeletions && write % 2 === 1)
				client.call(
					(core, call) => core.delete(call, key, 0, key.length),
					() => {},
				);
			else client.put("other", "x", () => {});
			w.run(w.nowMs + 1000 / perSecond);
		}
	}

	/** @returns the reason for a watch that goes on from a revision, as after a change of its member */
	resume([key, end]: Keys, revision: number, waitMs = 1): number {
		const [from, to] = [bytesOf(key), bytesOf(end)];
		return askNode(this.w, this.client, (client, call) =>
			client.read(call, OPERATION_WATCH, 0, 0, from, 0, from.length, to, 0, to.length, waitMs, revision),
		).reason;
	}

	/** Asserts that the watches of QUIET go on, and get their next events. */
	assertGoOn(watches: readonly { watch: Watch; told: string[] }[]): void {
		this.w.run(this.w.nowMs + 3000);
		for (const key of ["light", "missing"]) this.put(key);
		this.w.run(this.w.nowMs + 3000);
		assert.deepEqual(
			watches.map(({ told, watch }) => [watch.reason, ...told]),
			["light", "missing", "light"].map((key) => [DONE, key]),
		);
	}
}

for (const [name, limits] of Object.entries({ M: PROFILE_M, F: PROFILE_F, A: PROFILE_A }))
	describe(`a watch of untouched keys, in profile ${name}`, () => {
		const long = "v".repeat(limits.valueBytes);
		const many = (count: number) => Array.from({ length: count }, (_, at) => `big/${100 + at}`);
		const longKeys = many(limits.historyBytes / limits.valueBytes);
		const overwrite = (site: Site) => {
			const builder = new TransactionBuilder(600);
			for (const key of longKeys.map((text) => bytesOf(text))) builder.put(0, key, 0, key.length, key, 0, 0);
			assert.equal(askNode(site.w, site.client, (client, call) => transact(client, call, builder)).reason, DONE);
		};
		const revisions = {
			"deletes more bytes": [longKeys, long, (site: Site) => site.delete("big/", "big0")],
			"deletes more keys": [many(limits.historyEvents + 2), "", (site: Site) => site.delete("big/", "big0")],
			"replaces more bytes": [longKeys, long, overwrite],
		} as const;

		for (const [what, [keys, value, change]] of Object.entries(revisions))
			it(`goes on after a revision that ${what} than the history holds, and a watch of its keys ends`, () => {
				const site = new Site(limits, 1);
				const [node] = site.w.nodes;
				const touched: Keys[] = [
					[keys[0], ""],
					[keys[keys.length - 1], ""],
					["big/", "big0"],
				];
				for (const watched of [QUIET, touched]) {
					for (const key of keys) site.put(key, value);
					const watches = watched.map((range) => site.watch(range, node));
					change(site);
					site.w.run(site.w.nowMs + 500);
					if (watched === touched)
						for (const { told, watch } of watches) assert.deepEqual([watch.reason, told], [COMPACTED, []]);
					else site.assertGoOn(watches);
					for (const { watch } of watches) watch.stop();
					site.w.run(site.w.nowMs + 3000);
				}
			});

		for (const [role, victimOf] of Object.entries({ follower: followerOf, leader: leaderOf }))
			it(`outlives its ${role} while another key is put 100 times a second`, () => {
				const site = new Site(limits, 3);
				const victim = victimOf(site.w);
				const watches = QUIET.map((range) => site.watch(range, victim));
				site.load(100, 1500);
				site.w.crash(victim);
				site.load(100, 4000);
				site.assertGoOn(watches);
			});

		it("goes on from a forgotten revision only if the keys prove that nothing was missed", () => {
			const site = new Site(limits, 1);
			const forget = () => many(limits.historyEvents + 1).map(() => site.put("other"));
			const reasons = (revision: number, waitMs = 1) => QUIET.map((range) => site.resume(range, revision, waitMs));
			forget();
			assert.deepEqual(reasons(2), [DONE, DONE, DONE]);
			assert.deepEqual(reasons(2, 0), [COMPACTED, COMPACTED, COMPACTED], "the first request of a watch");
			assert.deepEqual(reasons(1), [COMPACTED, DONE, COMPACTED]);
			for (const key of ["missing", "lamp"]) {
				site.put(key);
				site.delete(key);
			}
			forget();
			assert.deepEqual(reasons(2), [DONE, COMPACTED, COMPACTED]);
		});
	});

describe("a watch of untouched keys", () => {
	it("outlives its member while another key is put and deleted 80 times a second", () => {
		const site = new Site(PROFILE_M, 3);
		const victim = followerOf(site.w);
		const watches = QUIET.map((range) => site.watch(range, victim));
		site.load(80, 3500, true);
		site.w.crash(victim);
		site.load(80, 3000, true);
		site.assertGoOn(watches);
	});

	it("ends if its node skips a deletion by a snapshot", () => {
		const site = new Site({ ...PROFILE_A, snapshotEvery: PROFILE_A.logEntries }, 3);
		const behind = followerOf(site.w);
		const { watch } = site.watch(QUIET[1], behind);
		watch.waitMs = 60_000;
		site.w.run(site.w.nowMs + 2500);
		cut(site.w, behind, true);
		site.put("missing");
		site.delete("missing");
		const logStart = () => leaderOf(site.w).replica?.member?.journal.snapshotIndex ?? 0;
		for (let write = 0; write < 40 || logStart() < 20; write++) site.put("other");
		cut(site.w, behind, false);
		site.w.run(site.w.nowMs + 5000);
		assert.equal(watch.reason, COMPACTED);
	});
});
