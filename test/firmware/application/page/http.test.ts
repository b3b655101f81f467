import assert from "node:assert/strict";
import { hkdfSync } from "node:crypto";
import { LINE_BYTES, parseRequest, Refusal } from "../../../../application/page/http.ts";
import { tokensOf } from "../../../../application/page/protocol.ts";
import { NODE_CIPHER } from "../../../../platform/node/drivers/cipher.ts";
import { Random } from "../../../../sim/random.ts";

const LINE = "POST /control?token=ab&key=pump%2Fmode&value=rain+%26+%F0%9F%92%A7&seen=7 HTTP/1.1\r\n";

/** The buffer has the bytes of an earlier request behind those of this one. */
function parsed(text: string | Uint8Array) {
	const buffer = Buffer.alloc(LINE_BYTES, "x\n");
	return parseRequest(buffer, Buffer.from(text).copy(buffer));
}

describe("the requests of the boards' page", () => {
	it("reads the route and the four fields, and no other", () => {
		const fields = { token: "ab", key: "pump/mode", value: "rain & 💧", seen: "7" };
		assert.deepEqual(parsed(`${LINE}Cookie: a=b`), { route: "POST /control", fields });
		assert.deepEqual(parsed("GET /?fbclid=%&__proto__=1 HTTP/1.0\n"), { route: "GET /", fields: {} });
	});

	it("keeps a question mark and an equals sign in a value", () => {
		assert.deepEqual(parsed("GET /?value=a?b=c HTTP/1.0\n"), { route: "GET /", fields: { value: "a?b=c" } });
	});

	it("waits for the end of the first line", () => {
		for (let length = 0; length < LINE.length; length++) assert.equal(parsed(LINE.slice(0, length)), undefined);
	});

	it("refuses TLS at its first byte, and what is malformed or too long", () => {
		const texts = ["\x16", "GET /\r\n", "GET /é HTTP/1.1\r\n", "GET /?key=%ff HTTP/1.1\r\n", "GET /".padEnd(5000, "a")];
		assert.deepEqual(
			texts.map((text) => (parsed(text) as Refusal).status),
			[400, 400, 400, 400, 414],
		);
	});

	it("throws for none of 20,000 damaged requests", () => {
		const random = new Random(77);
		const seen = new Set<string>();
		for (let round = 0; round < 20_000; round++) {
			const bytes = [...Buffer.from(LINE)];
			for (let edits = random.between(1, 6); edits > 0; edits--) {
				const byte = random.chance(500) ? random.below(256) : "%&=? \n".charCodeAt(random.below(6));
				const added = new Array(random.chance(20) ? random.below(2000) : random.below(2)).fill(byte);
				bytes.splice(random.below(bytes.length), random.below(4), ...added);
			}
			const request = parsed(Uint8Array.from(bytes));
			seen.add(request instanceof Refusal ? `${request.status}` : typeof request);
		}
		assert.deepEqual([...seen].sort(), ["400", "414", "object", "undefined"]);
	});

	it("derives the tokens as links in use have them", () => {
		const key = Buffer.alloc(32, 7);
		const digits = Buffer.from(hkdfSync("sha256", key, "salt", "balsa/page", 32)).toString("hex");
		assert.deepEqual(tokensOf(NODE_CIPHER, key, Buffer.from("salt")), [digits.slice(0, 32), digits.slice(32)]);
	});
});
