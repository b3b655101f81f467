/** Members whose flash is kept as a golden image, and what such a member serves to a client. */
import assert from "node:assert/strict";
import type { Call } from "../../../core/client/call.ts";
import type { Client } from "../../../core/client/client.ts";
import { timeToLive } from "../../../core/client/leases.ts";
import { grant, revoke } from "../../../core/client/store-calls.ts";
import { PROFILE_F, PROFILE_F_PARTITION_BYTES, PROFILE_L, PROFILE_M } from "../../../core/limits.ts";
import { PRESENT } from "../../../core/lsm/runs.ts";
import { BUILD, type Build } from "../../../core/raft/data/levels.ts";
import { DONE, reasonName } from "../../../core/reasons.ts";
import type { Member } from "../../../core/replica/member.ts";
import { treeEngineOf } from "../../../core/store/lsm/engine.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { PARTITION_BYTES } from "../../../platform/node/drivers/flash.ts";
import { type Answer, answerOf } from "../../../sim/history/history.ts";
import { CALM } from "../../../sim/options/links.ts";
import { ClientEnd } from "../../../sim/world/client-end.ts";
import { World } from "../../../sim/world/world.ts";

export const KINDS = Object.freeze({
	m: { limits: PROFILE_M, flashBytes: PARTITION_BYTES },
	"m-keyed": { limits: PROFILE_M, flashBytes: PARTITION_BYTES, cipher: NODE_CIPHER },
	l: { limits: PROFILE_L, flashBytes: 16 * PARTITION_BYTES },
	f: { limits: PROFILE_F, flashBytes: PROFILE_F_PARTITION_BYTES },
	// From level 2 on, the snapshot slots move, which is version 4 of the journal.
	"m-level-2": { limits: PROFILE_M, flashBytes: PARTITION_BYTES, level: 2 },
	"m-level-3": { limits: PROFILE_M, flashBytes: PARTITION_BYTES, level: 3, cipher: NODE_CIPHER },
	"f-level-3": { limits: PROFILE_F, flashBytes: PROFILE_F_PARTITION_BYTES, level: 3 },
	"f-level-8": { limits: PROFILE_F, flashBytes: PROFILE_F_PARTITION_BYTES, level: 8 },
});
export type Kind = keyof typeof KINDS;

const NOTHING = new Uint8Array(0);
/** Longer than any test, so that no lease ends in it. */
const LEASE_SECONDS = 7200;

export interface Content {
	readonly revision: number;
	/** Key, value, revisions of creation and of the last change, version, and lease. */
	readonly keys: [string, string, number, number, number, number][];
	/** Id and seconds. */
	readonly leases: [number, number][];
}

/** A cluster of one member, and a client. */
export class Served {
	private readonly world: World;
	private readonly end: ClientEnd;
	private calls = 0;
	private onAnswer: (call: Call) => void = () => undefined;

	/**
	 * @param image the member's flash; a new one by default
	 * @param build by default one that leaves the cluster at its level
	 */
	constructor(kind: Kind, image?: Uint8Array, build: Build = { ...BUILD, base: BUILD.lowest }) {
		const world = new World({ ...KINDS[kind], seed: image === undefined ? 1 : 2, nodes: 1, network: CALM });
		this.world = world;
		if (image !== undefined) this.flash.set(image);
		world.nodes[0].build = build;
		world.boot(world.nodes[0]);
		assert.ok(
			world.runUntil(() => world.leader() !== undefined, 60_000),
			"the member does not lead",
		);
		this.end = new ClientEnd(world, 0, (call) => this.onAnswer(call), { requestBytes: 1024 });
	}

	get flash(): Uint8Array {
		return this.world.nodes[0].flash.bytes;
	}

	get member(): Member {
		return this.world.nodes[0].replica?.member ?? assert.fail("the member does not run");
	}

	private ask(verb: (client: Client, call: number) => number, as: "get" | "range" | "put" = "put") {
		let found: (Answer & { lease: number }) | undefined;
		this.onAnswer = (call) => {
			assert.equal(reasonName(call.reason), reasonName(DONE));
			found = { ...answerOf(as, call), lease: call.lease };
		};
		const call = ++this.calls;
		assert.ok(this.end.begin(call, (client) => verb(client, call)));
		this.world.runUntil(() => found !== undefined, this.world.nowMs + 60_000);
		return found ?? assert.fail("a call has no answer");
	}

	put(name: string, text: string, lease = 0): void {
		const [key, value] = [Buffer.from(name), Buffer.from(text)];
		this.ask((client, call) => client.put(call, key, 0, key.length, value, 0, value.length, lease));
	}

	delete(name: string): void {
		this.ask((client, call) => client.delete(call, Buffer.from(name), 0, name.length));
	}

	grant(seconds: number): number {
		return this.ask((client, call) => grant(client, call, seconds)).lease;
	}

	revoke(lease: number): void {
		this.ask((client, call) => revoke(client, call, lease));
	}

	/** Lists all keys page by page, and gets each one by itself. */
	content(): Content {
		const keys: Content["keys"] = [];
		for (let from = Buffer.of(0); ;) {
			const page = this.ask((client, call) => client.range(call, 0, from, 0, from.length, NOTHING, 0, 0), "range");
			for (const pair of page.pairs) {
				const key = Buffer.from(pair.key, "hex");
				const got = this.ask((client, call) => client.get(call, key, 0, key.length), "get");
				assert.deepEqual([got.value, got.modRevision], [pair.value, pair.modRevision]);
				const value = Buffer.from(pair.value, "hex").toString();
				keys.push([key.toString(), value, got.createRevision, got.modRevision, got.version, got.lease]);
				from = Buffer.concat([key, Buffer.of(0)]);
			}
			if (!page.more) return { revision: page.revision, keys, leases: this.leases() };
		}
	}

	private leases(): Content["leases"] {
		const ids = [...this.member.store.leases.ids].filter((id) => id !== 0).sort((one, other) => one - other);
		const secondsOf = (id: number) => this.ask((client, call) => timeToLive(client, call, id, NOTHING, 0, 0));
		return ids.map((id) => [id, secondsOf(id).createRevision]);
	}

	/** @returns the tombstones that a pass over the member's tree meets; 0 for an arena */
	tombstones(): number {
		const tree = treeEngineOf(this.member.store)?.tree;
		if (tree === undefined) return 0;
		let count = 0;
		for (let isMore = tree.seek(PRESENT, NOTHING, 0, 0); isMore; isMore = tree.merge.next())
			if (tree.merge.top.isTombstone) count++;
		return count;
	}
}

/** @returns a member with leases and with changes of each kind after its snapshot. M has a wrapped ring, F tombstones */
export function livedMember(kind: Kind): Served {
	const served = new Served(kind);
	const name = (number: number) => `key/${String(number).padStart(4, "0")}`;
	const leases = [0, 1, 2].map((number) => served.grant(LEASE_SECONDS + number));
	const keys = { l: 600, f: 1500 }[kind[0]] ?? 200;
	for (let key = 0; key < keys; key++) served.put(name((key * 7) % keys), `first ${key}`, leases[key % 40] ?? 0);
	const { journal, snapshots } = served.member;
	const { ring } = journal.log;
	const isYoung = () => ("level" in KINDS[kind] ? journal.hardState.moves < 3 : ring.headSequence < ring.sectors + 10);
	// Long values that compress well keep the image small.
	for (let put = 0; kind.startsWith("m") && isYoung(); put++) served.put(`long/${put % 8}`, `${put}`.padEnd(500, "."));
	for (let key = 0; key < keys / 3; key++) served.delete(name(key));
	snapshots.take();
	for (let put = 0, { taken } = snapshots; snapshots.taken === taken; put++) served.put("count", `${put}`);
	const last = served.grant(LEASE_SECONDS + 3);
	for (let key = 0; key < 20; key++) {
		served.delete(name(keys - 1 - key));
		served.put(name(keys / 2 + key), `second ${key}`, key % 4 === 0 ? last : 0);
	}
	served.revoke(leases[0]);
	return served;
}
