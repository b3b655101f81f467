import assert from "node:assert/strict";
import { decode as decodeWithCbor2, encode as encodeWithCbor2 } from "cbor2";
import * as fc from "fast-check";
import { NO_ROOM } from "../../../core/bytes.ts";
import { ENTRY_HEADER_BYTES } from "../../../core/entry.ts";
import { APPEND_OVERHEAD_BYTES, DATAGRAM_BYTES, PROFILE_M, PROFILE_S } from "../../../core/limits.ts";
import { APPEND_REQUEST, Message, SNAPSHOT_REQUEST } from "../../../core/raft/data/messages.ts";
import { ClientMessage, isPeerMessage, REQUEST, RESPONSE } from "../../../core/wire/client-messages.ts";
import { Codec } from "../../../core/wire/codec.ts";
import { DROP_CBOR, DROP_KIND, DROP_RANGE } from "../../../core/wire/drops.ts";
import { BODY_LIMIT, BODY_OFFSET, FRAME_BYTES } from "../../../core/wire/frame.ts";
import { PAIR_OVERHEAD_BYTES } from "../../../core/wire/page.ts";
import { COLUMNS_MAX, LAYOUTS } from "../../../core/wire/schema.ts";
import { cases } from "../../cases.ts";
import { decode as decodeWithCborX, encode as encodeWithCborX } from "../cbor-x.ts";
import { arbitraryMessage } from "./arbitrary.ts";
import { readBody } from "./reader.ts";
import { bodyOf, isRequest, SAMPLES, type Sample } from "./samples.ts";

const codec = new Codec();
const DETERMINISTIC = { cde: true, collapseBigInts: true } as const;

/** The message as both libraries see it: one plain array. */
function plain(message: Sample): unknown[] {
	return [...message.integers, ...message.strings];
}

function sameMessage(actual: Sample | number, expected: Sample): void {
	assert.ok(typeof actual !== "number", `dropped: ${actual}`);
	assert.deepEqual(actual.integers, expected.integers);
	assert.deepEqual(actual.strings, expected.strings);
}

function messageOf(sample: Sample): ClientMessage {
	const message = new ClientMessage();
	message.fields.set(sample.integers);
	return message;
}

/** The string in the middle of other bytes, at its own offset. */
function placed(bytes: Uint8Array): Uint8Array {
	return Uint8Array.from([0xee, 0xee, ...bytes, 0xee]);
}

function encodeRequest(target: Uint8Array, sample: Sample, first: Uint8Array, second: Uint8Array): number {
	const message = messageOf(sample);
	return codec.encodeRequest(target, message, placed(first), 2, first.length, placed(second), 2, second.length);
}

describe("core/wire/codec", () => {
	it("writes what cbor-x and cbor2 read, in the form that both call deterministic", async () => {
		await fc.assert(
			fc.property(arbitraryMessage(), (message) => {
				const body = bodyOf(message);
				assert.deepEqual(decodeWithCborX(body), plain(message));
				assert.deepEqual(encodeWithCborX(plain(message)), Uint8Array.from(body));
				assert.deepEqual(decodeWithCbor2(body, { ...DETERMINISTIC, rejectStreaming: true }), plain(message));
			}),
			{ numRuns: cases(2000) },
		);
	});

	it("accepts what cbor-x and cbor2 write deterministically", async () => {
		await fc.assert(
			fc.property(arbitraryMessage(), (message) => {
				sameMessage(readBody(encodeWithCborX(plain(message))), message);
				sameMessage(readBody(encodeWithCbor2(plain(message), DETERMINISTIC)), message);
			}),
			{ numRuns: cases(2000) },
		);
	});

	it("rejects every longer head of every item of every message", () => {
		for (const message of SAMPLES) {
			let variants = 0;
			for (const body of longerForms(bodyOf(message))) {
				variants++;
				assert.deepEqual(decodeWithCborX(body), plain(message), "a malformed variant would prove nothing");
				const result = readBody(body);
				assert.ok(result === DROP_CBOR || result === DROP_KIND, `${message.name}: ${JSON.stringify(result)}`);
			}
			assert.ok(variants > message.integers.length);
		}
	});

	it("rejects indefinite lengths, other types, other sizes and trailing bytes", () => {
		for (const message of SAMPLES) {
			const body = bodyOf(message);
			const array = plain(message);
			const indefinite = Uint8Array.from([0x9f, ...body.slice(1), 0xff]);
			assert.deepEqual(decodeWithCborX(indefinite), array);
			const foreign: Uint8Array[] = [indefinite, Uint8Array.from([...body, 0]), Uint8Array.from([0xc1, ...body])];
			for (let cut = 0; cut < body.length; cut++) foreign.push(body.slice(0, cut));
			for (let slot = 1; slot < array.length; slot++)
				for (const other of [
					-1,
					1.5,
					"text",
					null,
					true,
					[],
					{},
					array[slot] instanceof Uint8Array ? 1 : new Uint8Array(1),
				])
					foreign.push(encodeWithCborX(array.map((item, i) => (i === slot ? other : item))));
			foreign.push(encodeWithCborX([...array, 0]), encodeWithCborX(array.slice(0, -1)));
			for (const bytes of foreign) {
				const result = readBody(bytes);
				assert.ok(result === DROP_CBOR || result === DROP_KIND, `${message.name}: ${JSON.stringify(result)}`);
			}
		}
	});

	it("rejects exactly the integers that are too large for their field", () => {
		for (const message of SAMPLES) {
			const { bits } = LAYOUTS[message.integers[0]];
			for (let column = 1; column < bits.length; column++) {
				const put = (integer: number): Sample | number =>
					readBody(encodeWithCborX(plain(message).map((item, i) => (i === column ? integer : item))));
				assert.ok(typeof put(2 ** bits[column] - 1) !== "number");
				assert.equal(put(2 ** bits[column]), DROP_RANGE);
				assert.equal(put(Number.MAX_SAFE_INTEGER), DROP_RANGE);
			}
		}
	});

	it("rejects unknown kinds, and kinds from the wrong sender", () => {
		for (const kind of [0, 24, 200])
			assert.equal(readBody(encodeWithCborX([kind, 1, 2, 3])), DROP_KIND, `kind ${kind}`);
		const bytes = new Uint8Array(200);
		for (const { integers, strings } of SAMPLES) {
			const body = encodeWithCborX([...integers, ...strings]);
			bytes.set(body, BODY_OFFSET);
			const end = BODY_OFFSET + body.length;
			const kind = integers[0];
			assert.equal(codec.decodeMember(new Message(bytes), end) === kind, isPeerMessage(kind));
			assert.equal(codec.decodeRequest(bytes, end, new ClientMessage()) === kind, isRequest(kind));
			assert.equal(
				codec.decodeResponse(bytes, end, new ClientMessage()) === kind,
				!isPeerMessage(kind) && !isRequest(kind),
			);
		}
	});

	it("needs no more bytes around an entry, a chunk, a command or a value than the limits allow", () => {
		const target = new Uint8Array(DATAGRAM_BYTES);
		const row = new DataView(new ArrayBuffer(8 * COLUMNS_MAX));
		const widest = (kind: number, length: number): number => {
			const { bits } = LAYOUTS[kind];
			for (let column = 0; column < bits.length; column++)
				row.setFloat64(8 * column, column === 0 ? kind : 2 ** bits[column] - 1, true);
			return codec.encode(target, kind, row, 0, length) + FRAME_BYTES - BODY_OFFSET;
		};
		for (const limits of [PROFILE_S, PROFILE_M]) {
			assert.ok(widest(APPEND_REQUEST, ENTRY_HEADER_BYTES + limits.commandBytes) <= APPEND_OVERHEAD_BYTES);
			assert.ok(widest(SNAPSHOT_REQUEST, limits.snapshotChunkBytes) <= APPEND_OVERHEAD_BYTES);
			assert.ok(widest(REQUEST, limits.commandBytes) + limits.commandBytes + 1 <= DATAGRAM_BYTES);
			const pair = PAIR_OVERHEAD_BYTES + limits.keyBytes + limits.valueBytes;
			assert.ok(widest(RESPONSE, pair) + pair <= DATAGRAM_BYTES);
		}
	});

	it("fills a datagram to the last byte", () => {
		const target = new Uint8Array(1472);
		const row = new DataView(new ArrayBuffer(8 * COLUMNS_MAX));
		row.setFloat64(0, 5, true);
		const room = BODY_LIMIT - BODY_OFFSET - 10;
		assert.equal(codec.encode(target, 5, row, 0, room), BODY_LIMIT - room);
		assert.equal(codec.encode(target, 5, row, 0, room + 1), NO_ROOM);
	});

	for (const sample of SAMPLES.filter(({ integers }) => !isPeerMessage(integers[0])))
		it(`writes the strings of ${sample.name} as the schema has them`, () => {
			const target = new Uint8Array(1472);
			const [first, second] = sample.strings;
			const end = isRequest(sample.integers[0])
				? encodeRequest(target, sample, first, second)
				: codec.encodeResponse(target, messageOf(sample), placed(first), 2, first.length);
			assert.deepEqual(target.slice(BODY_OFFSET, end), bodyOf(sample));
		});

	it("moves the string of a response that was written into the datagram's own buffer", () => {
		const sample = SAMPLES.find(({ name }) => name === "read-response get")!;
		const target = new Uint8Array(1472);
		const value = sample.strings[0];
		target.set(value, 60);
		const end = codec.encodeResponse(target, messageOf(sample), target, 60, value.length);
		assert.deepEqual(target.slice(BODY_OFFSET, end), bodyOf(sample));
	});

	it("writes no request or response that is longer than a datagram", () => {
		const sample = SAMPLES.find(({ name }) => name === "request write")!;
		const target = new Uint8Array(1472);
		const overhead = bodyOf(sample).length - sample.strings[0].length + 2;
		const room = BODY_LIMIT - BODY_OFFSET - overhead;
		const nothing = new Uint8Array(0);
		assert.equal(encodeRequest(target, sample, new Uint8Array(room), nothing), BODY_LIMIT);
		assert.equal(encodeRequest(target, sample, new Uint8Array(room + 1), nothing), NO_ROOM);
		assert.equal(encodeRequest(target, sample, new Uint8Array(room), new Uint8Array(1)), NO_ROOM);
		assert.equal(encodeRequest(target, sample, new Uint8Array(2000), nothing), NO_ROOM);
		const answer = SAMPLES.find(({ name }) => name === "read-response get")!;
		assert.equal(codec.encodeResponse(target, messageOf(answer), new Uint8Array(1460), 0, 1460), NO_ROOM);
		assert.ok(target.slice(BODY_LIMIT).every((byte) => byte === 0));
	});
});

/** Writes one head after the other longer than needed: the body is well-formed but not deterministic. */
function* longerForms(body: Uint8Array): Generator<Uint8Array> {
	for (let at = 0; at < body.length;) {
		const low = body[at] & 31;
		const size = low < 24 ? 0 : 1 << (low - 24);
		const argument = size === 0 ? [low] : [...body.slice(at + 1, at + 1 + size)];
		for (let wide = size === 0 ? 1 : size * 2; wide <= 8; wide *= 2) {
			const head = [
				(body[at] & 0xe0) + 24 + Math.log2(wide),
				...new Array(wide - argument.length).fill(0),
				...argument,
			];
			yield Uint8Array.from([...body.slice(0, at), ...head, ...body.slice(at + 1 + size)]);
		}
		const isString = body[at] >>> 5 === 2;
		at += 1 + size + (isString ? argument.reduce((value, byte) => value * 256 + byte, 0) : 0);
	}
}
