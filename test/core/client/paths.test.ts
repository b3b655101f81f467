/**
 * Clients behind a path with a small MTU. They ask for range pages that fit the path, and they name a datagram
 * that cannot be made shorter.
 */
import assert from "node:assert/strict";
import { LINEARIZABLE, rangeFrom } from "../../../core/client/node-calls.ts";
import { PROFILE_M } from "../../../core/limits.ts";
import { DONE, OUTCOME_UNKNOWN, TOO_LONG_FOR_PATH, UNREACHABLE } from "../../../core/reasons.ts";
import { PAGE_PAIR, PageReader } from "../../../core/wire/page.ts";
import { CALM } from "../../../sim/options/links.ts";
import { BASE_ADDRESS, World } from "../../../sim/world/world.ts";
import { ask, askNode, followerOf, started } from "../replica/asked-world.ts";
import { type SimulatedAnswer, SimulatedClient } from "./simulated-client.ts";

const KEYS = 30;
const NUMBER = 1;
const EMPTY = new Uint8Array(0);

/** A cluster with some key-value pairs, and a client. */
class Ranged {
	readonly w: World;
	readonly client: SimulatedClient;

	constructor(valueBytes: number) {
		this.w = started(new World({ seed: 3, nodes: 3, limits: PROFILE_M, flashBytes: 512 * 1024, network: CALM }));
		this.client = new SimulatedClient(this.w, NUMBER, 1);
		for (let i = 0; i < KEYS; i++) this.put(`key${String(i).padStart(2, "0")}`, "v".repeat(valueBytes));
	}

	put(key: string, value: string): SimulatedAnswer {
		return ask(this.w, (answered) => this.client.put(key, value, answered));
	}

	/** Loses datagrams longer than this between the client and all nodes. */
	narrow(bytes: number, isToNodes = true): void {
		const own = BASE_ADDRESS + 0x100 + NUMBER;
		for (const { address } of this.w.nodes) {
			this.w.links.narrowTo(address, own, bytes);
			if (isToNodes) this.w.links.narrowTo(own, address, bytes);
		}
	}

	widen(): void {
		this.narrow(2000);
	}

	/** @param member the member to ask, 0 for the leader */
	page(from: Uint8Array, member = 0): SimulatedAnswer {
		return askNode(this.w, this.client, (client, call) =>
			member === 0
				? client.range(call, 0, from, 0, from.length, EMPTY, 0, 0)
				: rangeFrom(client, call, member, LINEARIZABLE, 0, 0, from, 0, from.length, EMPTY, 0, 0),
		);
	}

	/** Reads all pairs page by page. @returns the sizes of the pages, and the total time */
	all(member = 0): { pages: number[]; keys: number; ms: number } {
		const startMs = this.w.nowMs;
		const pages: number[] = [];
		const reader = new PageReader();
		let keys = 0;
		let from = EMPTY;
		for (;;) {
			const answer = this.page(from, member);
			assert.equal(answer.reason, DONE);
			pages.push(answer.bytes.length);
			reader.begin(0, answer.bytes.length);
			while (reader.next(answer.bytes) === PAGE_PAIR) {
				keys++;
				from = new Uint8Array(reader.keyLength + 1);
				from.set(answer.bytes.subarray(reader.keyOffset, reader.keyOffset + reader.keyLength));
			}
			if (!answer.more) return { pages, keys, ms: this.w.nowMs - startMs };
		}
	}
}

describe("clients on paths with a small MTU", () => {
	for (const bytes of [1252, 600, 400])
		it(`read a range in pages of ${bytes} bytes at most`, () => {
			const ranged = new Ranged(100);
			assert.equal(ranged.all().pages.length, 3);
			ranged.narrow(bytes);
			const { keys, ms, pages } = ranged.all();
			assert.equal(keys, KEYS);
			assert.ok(Math.max(...pages) <= bytes, `${Math.max(...pages)} bytes`);
			// The client finds the size once, not for each page.
			assert.ok(ms < 3000, `${ms} ms`);
			assert.equal(ranged.all(followerOf(ranged.w).id).keys, KEYS);
		});

	it("get the requested page even when the read first waits for a revision", () => {
		const ranged = new Ranged(100);
		const { client, w } = ranged;
		ranged.narrow(600);
		let bytes = 0;
		const next = w.leader()?.replica?.member?.store.revision ?? 0;
		client.call(
			(asked, call) => rangeFrom(asked, call, followerOf(w).id, LINEARIZABLE, next + 1, 0, EMPTY, 0, 0, EMPTY, 0, 0),
			(answer) => (bytes = answer.bytes.length),
		);
		// The member waits for the revision. The client takes its silence for a lost page.
		w.run(w.nowMs + 900);
		ranged.put("key00", "new");
		w.run(w.nowMs + 200);
		assert.ok(bytes > 0 && bytes <= 340, `${bytes} bytes`);
		assert.equal(w.links.tooLong, 0);
	});

	it("get one pair at a time when a page holds no more", () => {
		const ranged = new Ranged(300);
		ranged.narrow(450);
		const { keys, pages } = ranged.all();
		assert.equal(keys, KEYS);
		assert.equal(pages.length, KEYS);
	});

	it("ask for full pages again once the path is repaired, and probe less and less often while it is not", () => {
		const ranged = new Ranged(100);
		ranged.narrow(600);
		ranged.all();
		const startMs = ranged.w.nowMs;
		for (let i = 0; i < 20; i++) ranged.all();
		const spentMs = ranged.w.nowMs - startMs;
		assert.ok(spentMs < 8000, `${spentMs} ms for 20 ranges`);
		ranged.widen();
		for (let i = 0; i < 40; i++) ranged.all();
		assert.equal(ranged.all().pages.length, 3);
	});

	it("report a value that is too long for the path, because the member still answers short datagrams", () => {
		const ranged = new Ranged(400);
		ranged.narrow(300, false);
		const found = ask(ranged.w, (answered) => ranged.client.get("key01", answered));
		assert.equal(found.reason, TOO_LONG_FOR_PATH);
		assert.equal(ask(ranged.w, (answered) => ranged.client.get("other", answered)).member > 0, true);
		assert.equal(ranged.page(EMPTY).reason, TOO_LONG_FOR_PATH);
	});

	it("report a write that is too long for the path as an unknown outcome", () => {
		const ranged = new Ranged(10);
		ranged.narrow(300);
		const answer = ranged.put("key01", "w".repeat(400));
		assert.equal(answer.reason, OUTCOME_UNKNOWN);
		assert.ok(answer.isTooLong);
		const short = ranged.put("key01", "short");
		assert.equal(short.reason, DONE);
		assert.ok(!short.isTooLong);
	});

	it("do not mistake an unreachable cluster for a narrow path", () => {
		const ranged = new Ranged(10);
		ranged.narrow(0);
		const found = ask(ranged.w, (answered) => ranged.client.get("key01", answered));
		assert.equal(found.reason, UNREACHABLE);
		assert.ok(!found.isTooLong);
	});
});
