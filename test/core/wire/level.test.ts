/**
 * Old and new versions of a message in one cluster, with their bytes. A later level has message kinds of its own. Here
 * it has one kind, with the layout of a quiet-response and one more integer. The layouts in messages.cddl never change.
 */
import assert from "node:assert/strict";
import { FETCH_REQUEST, Message } from "../../../core/raft/data/messages.ts";
import { isPeerMessage } from "../../../core/wire/client-messages.ts";
import { Codec } from "../../../core/wire/codec.ts";
import { DROP_CBOR, DROP_KIND } from "../../../core/wire/drops.ts";
import { BODY_LIMIT, BODY_OFFSET } from "../../../core/wire/frame.ts";
import { LAYOUTS } from "../../../core/wire/schema.ts";
import { SAMPLES, writeBody } from "./samples.ts";

/** The build of level 1 does not have this kind. */
const NEW_KIND = FETCH_REQUEST;
const { [NEW_KIND]: _, ...OLD_LAYOUTS } = LAYOUTS;
const first = new Codec(OLD_LAYOUTS);
const second = new Codec({ ...OLD_LAYOUTS, [NEW_KIND]: { bits: [8, 32, 32, 48], strings: 0 } });

function decode(codec: Codec, body: readonly number[]): number {
	const bytes = new Uint8Array(BODY_LIMIT);
	bytes.set(body, BODY_OFFSET);
	return codec.decodeMember(new Message(bytes), BODY_OFFSET + body.length);
}

describe("messages of two levels", () => {
	it("of level 1 are understood by a build of level 2, byte for byte", () => {
		for (const sample of SAMPLES.filter(({ integers: [kind] }) => isPeerMessage(kind) && kind !== NEW_KIND)) {
			const target = new Uint8Array(1472);
			const body = [...target.slice(BODY_OFFSET, writeBody(target, sample))];
			assert.equal(decode(first, body), sample.integers[0], sample.name);
			assert.equal(decode(second, body), sample.integers[0], sample.name);
		}
	});

	it("of level 2 are dropped by a build of level 1, because of their kind", () => {
		const target = new Uint8Array(1472);
		const row = new DataView(new ArrayBuffer(32));
		for (const [column, integer] of [NEW_KIND, 8, 45, 2 ** 33].entries()) row.setFloat64(column * 8, integer, true);
		const end = second.encode(target, NEW_KIND, row, 0, 0);
		const body = [...target.slice(BODY_OFFSET, end)];
		assert.equal(Buffer.from(body).toString("hex"), "840a08182d1b0000000200000000");
		assert.equal(decode(second, body), NEW_KIND);
		assert.equal(decode(first, body), DROP_KIND);
		// The kind takes two bytes: kind 24, as a later level may write it.
		assert.equal(decode(first, [0x83, 0x18, 24, 8, 1]), DROP_KIND);
	});

	it("never get longer: with one field more or fewer a message is invalid at every level", () => {
		// quiet-response [22, 8, 45]
		for (const codec of [first, second]) {
			assert.equal(decode(codec, [0x83, 22, 8, 0x18, 45]), 22);
			assert.equal(decode(codec, [0x84, 22, 8, 0x18, 45, 1]), DROP_CBOR);
			assert.equal(decode(codec, [0x82, 22, 8]), DROP_CBOR);
		}
	});
});
