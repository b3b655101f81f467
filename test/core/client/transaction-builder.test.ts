import assert from "node:assert/strict";
import { TransactionBuilder } from "../../../core/client/transaction-builder.ts";
import {
	EQUAL,
	GREATER,
	TARGET_VALUE,
	TARGET_VERSION,
	TRANSACTION_DELETE,
	TRANSACTION_PUT,
} from "../../../core/program.ts";
import { BAD_REQUEST, DONE, REQUEST_TOO_LARGE, TOO_MANY_OPERATIONS } from "../../../core/reasons.ts";
import { program } from "../store/program.ts";

const bytesOf = (text: string): Uint8Array => Uint8Array.from(Buffer.from(text));
const [a, b, long] = [bytesOf("a"), bytesOf("b"), new Uint8Array(300).fill(7)];

function programOf(builder: TransactionBuilder): Uint8Array {
	builder.finish();
	return builder.bytes.slice(builder.offset, builder.offset + builder.length);
}

describe("TransactionBuilder", () => {
	it("writes what a CBOR library writes, in any order of its calls", () => {
		const builder = new TransactionBuilder(1000);
		for (let round = 0; round < 2; round++) {
			builder.begin();
			assert.equal(builder.put(7, a, 0, 1, long, 0, 300), DONE);
			assert.equal(builder.compare(TARGET_VERSION, EQUAL, 3, a, 0, 1), DONE);
			builder.otherwise();
			assert.equal(builder.delete(a, 0, 1, b, 0, 1), DONE);
			assert.equal(builder.compare(TARGET_VALUE, GREATER, 0, a, 0, 1, b, 0, 1, long, 0, 30), DONE);
			const comparisons = [
				{ target: TARGET_VERSION, relation: EQUAL, number: 3, key: a },
				{ target: TARGET_VALUE, relation: GREATER, key: a, end: b, value: long.slice(0, 30) },
			];
			const thens = [{ kind: TRANSACTION_PUT, number: 7, key: a, second: long }];
			const elses = [{ kind: TRANSACTION_DELETE, number: 0, key: a, second: b }];
			assert.deepEqual(programOf(builder), Uint8Array.from(program(comparisons, thens, elses)));
		}
	});

	it("counts more than 23 items, and refuses more than 255 in a list", () => {
		const builder = new TransactionBuilder(5000);
		const thens = [];
		for (let number = 0; number < 255; number++) {
			assert.equal(builder.put(number, a, 0, 1, b, 0, 1), DONE);
			thens.push({ kind: TRANSACTION_PUT, number, key: a, second: b });
		}
		assert.equal(builder.put(0, a, 0, 1, b, 0, 1), TOO_MANY_OPERATIONS);
		assert.deepEqual(programOf(builder), Uint8Array.from(program([], thens)));
	});

	it("keeps a comparison once", () => {
		const builder = new TransactionBuilder(100);
		for (const key of [a, b, a, b]) assert.equal(builder.compare(TARGET_VERSION, EQUAL, 3, key, 0, 1), DONE);
		const comparisons = [a, b].map((key) => ({ target: TARGET_VERSION, relation: EQUAL, number: 3, key }));
		assert.deepEqual(programOf(builder), Uint8Array.from(program(comparisons, [])));
	});

	it("is as before after it refused something", () => {
		const builder = new TransactionBuilder(60);
		builder.put(0, a, 0, 1, b, 0, 1);
		builder.compare(TARGET_VERSION, EQUAL, 3, a, 0, 1);
		const before = programOf(builder);
		for (let length = 34; length <= 300; length++) {
			assert.equal(builder.put(0, a, 0, 1, long, 0, length), REQUEST_TOO_LARGE, `${length}`);
			assert.equal(builder.compare(TARGET_VALUE, EQUAL, 0, long, 0, length), REQUEST_TOO_LARGE);
		}
		assert.equal(builder.put(0, a, 0, 1, new Uint8Array(70_000), 0, 70_000), REQUEST_TOO_LARGE);
		assert.equal(builder.put(-1, a, 0, 1, b, 0, 1), BAD_REQUEST);
		assert.equal(builder.compare(TARGET_VERSION, EQUAL, 0.5, a, 0, 1), BAD_REQUEST);
		assert.equal(builder.delete(a, 0, 0), BAD_REQUEST);
		assert.deepEqual(programOf(builder), before);
	});
});
