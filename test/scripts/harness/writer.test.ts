/** The check of a key's value must find lost writes and writes that were applied twice. */
import assert from "node:assert/strict";
import { DONE, KEY_NOT_FOUND } from "../../../core/reasons.ts";
import { compare, type KeyRecord } from "../../../scripts/harness/boards/writer.ts";

const record = (acknowledged: number, last: string, ...unknown: string[]): KeyRecord => ({
	acknowledged,
	last,
	unknown,
});
const holds = (version: number, value: string) => ({ reason: DONE, version, value: Buffer.from(value) });
const NOTHING = { reason: KEY_NOT_FOUND, version: 0, value: new Uint8Array(0) };

function unmet(seen: RegExp, written: KeyRecord, answer: Parameters<typeof compare>[2]): void {
	assert.throws(() => compare("k", written, answer), { name: "Unmet", message: seen });
}

describe("story: the value of a key", () => {
	it("accepts the acknowledged value", () => compare("k", record(3, "c"), holds(3, "c")));
	it("accepts an unknown write, whether it happened or not", () => {
		compare("k", record(3, "c", "d"), holds(4, "d"));
		compare("k", record(3, "c", "d"), holds(3, "c"));
		compare("k", record(0, "", "a"), NOTHING);
	});
	it("finds a lost write", () => unmet(/lost/, record(3, "c"), holds(2, "b")));
	it("finds a lost key", () => unmet(/lost/, record(1, "a"), NOTHING));
	it("finds a write that was applied twice", () => unmet(/twice/, record(3, "c"), holds(4, "c")));
	it("finds more writes than the unknown ones explain", () => unmet(/twice/, record(3, "c", "d"), holds(5, "d")));
	it("finds an old value instead of the last one", () => unmet(/seen: b$/, record(3, "c"), holds(3, "b")));
});
