import assert from "node:assert/strict";
import { imageOf } from "../../../host/admin/update/image.ts";
import { esp32Image } from "./esp32-image.ts";

describe("a firmware file", () => {
	it("of an ESP32 is sent as it is, and the hash of its ELF file names it", () =>
		assert.deepEqual(imageOf(esp32Image(300)), { id: 0x1234abcd, bytes: esp32Image(300) }));

	it("is refused if it is empty, cut off, or an ESP32's boot loader", () => {
		const files = [Buffer.alloc(0), Buffer.from("\x7fELF"), esp32Image(300).subarray(0, 100), Buffer.alloc(300, 0xe9)];
		for (const file of files) assert.equal(imageOf(file), undefined);
	});
});
