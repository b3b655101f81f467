import assert from "node:assert/strict";
import { compact, deleteRange, grant, prefixEnd, revoke, transact } from "../../../core/client/store-calls.ts";
import { TransactionBuilder } from "../../../core/client/transaction-builder.ts";
import { EQUAL, TARGET_VERSION } from "../../../core/program.ts";
import { COMPACTED, DONE, KEY_NOT_FOUND, LEASE_NOT_FOUND } from "../../../core/reasons.ts";
import type { Answer } from "./answer.ts";
import { bytes, World } from "./world.ts";

describe("client: calls of the store", () => {
	let world: World;

	function ask(verb: Parameters<World["call"]>[0]): Answer {
		const call = world.call(verb);
		world.run(1000);
		return world.answerOf(call);
	}

	function get(key: string, revision = 0): Answer {
		const name = bytes(key);
		return ask((client, call) => client.get(call, name, 0, name.length, revision));
	}

	function put(key: string, lease = 0): Answer {
		const name = bytes(key);
		return ask((client, call) => client.put(call, name, 0, name.length, name, 0, name.length, lease));
	}

	beforeEach(() => {
		world = new World();
	});

	it("deletes a range in one revision, and counts its keys", () => {
		for (const key of ["a", "ab", "b"]) assert.equal(put(key).reason, DONE);
		const [from, to] = [bytes("a"), new Uint8Array(1)];
		const end = prefixEnd(to, from, 0, 1);
		const deleted = ask((client, call) => deleteRange(client, call, from, 0, 1, to, 0, end));
		assert.deepEqual([deleted.reason, deleted.count, deleted.revision], [DONE, 2, 4]);
		assert.deepEqual([get("a").reason, get("b").reason], [KEY_NOT_FOUND, DONE]);
		assert.equal(get("ab", 3).value, "ab");
	});

	it("applies one list of a transaction or the other, and tells which", () => {
		const builder = new TransactionBuilder(300);
		const [key, first, second] = [bytes("key"), bytes("first"), bytes("second")];
		builder.compare(TARGET_VERSION, EQUAL, 0, key, 0, 3);
		builder.put(0, key, 0, 3, first, 0, first.length);
		builder.otherwise();
		builder.put(0, key, 0, 3, second, 0, second.length);
		const answers = [0, 1].map(() => ask((client, call) => transact(client, call, builder)));
		assert.deepEqual(
			answers.map(({ holds, revision }) => [holds, revision]),
			[
				[true, 1],
				[false, 2],
			],
		);
		assert.deepEqual([get("key", 1).value, get("key", 2).value], ["first", "second"]);
	});

	it("compacts, and then refuses to read what was before", () => {
		for (let i = 0; i < 3; i++) put("key");
		assert.equal(ask((client, call) => compact(client, call, 2)).reason, DONE);
		assert.equal(get("key", 2).reason, DONE);
		const early = get("key", 1);
		assert.deepEqual([early.reason, early.revision], [COMPACTED, 2]);
	});

	it("grants a lease, attaches keys to it, and revokes it with them", () => {
		const { lease } = ask((client, call) => grant(client, call, 60));
		assert.ok(lease > 0);
		for (const key of ["a", "b"]) assert.equal(put(key, lease).reason, DONE);
		put("b");
		assert.deepEqual([get("a").lease, get("b").lease], [lease, 0]);
		const revoked = ask((client, call) => revoke(client, call, lease));
		assert.deepEqual([revoked.reason, revoked.count, revoked.lease], [DONE, 1, 0]);
		assert.deepEqual([get("a").reason, get("b").reason], [KEY_NOT_FOUND, DONE]);
		assert.equal(put("a", lease).reason, LEASE_NOT_FOUND);
	});
});

describe("the end of a prefix", () => {
	for (const [prefix, end] of Object.entries({
		a: "b",
		"a\xff": "b",
		"a\xff\xff": "b",
		"\xff": "\0",
		"": "\0",
		"\0": "\x01",
	}))
		it(`${JSON.stringify(prefix)} ends at ${JSON.stringify(end)}`, () => {
			const target = new Uint8Array(3);
			const length = prefixEnd(target, Buffer.from(`xx${prefix}`, "latin1"), 2, prefix.length);
			assert.equal(Buffer.from(target.subarray(0, length)).toString("latin1"), end);
		});
});
