import assert from "node:assert/strict";
import { judgeImage } from "../../../../host/build/moddable/image.ts";
import { builtFiles } from "./esp-idf-files.ts";

describe("the judgement of an ESP32's image", () => {
	const built = builtFiles();

	it("has its size, its static RAM and the heap above it", () => {
		const [image, ram, heap] = judgeImage("esp32c6", built);
		assert.match(image, / 1000 of 4096 bytes, 3096 left,/);
		assert.match(ram, / 90000 bytes: code 60000, data 9000, bss 21000$/);
		assert.match(heap, / 400000 bytes/);
	});

	it("refuses an image that is cut, of another chip, of another link, or too large", () => {
		for (const length of [0, 999])
			assert.throws(() => judgeImage("esp32c6", { ...built, image: built.image.subarray(0, length) }), /incomplete/);
		assert.throws(() => judgeImage("esp32c3", built), /not for an esp32c3/);
		assert.throws(() => judgeImage("esp32c6", { ...built, elf: built.elf.subarray(1) }), /not made of the ELF/);
		assert.throws(() => judgeImage("esp32c6", builtFiles(999)), /its partition only 999. Take 1 bytes .*--flash 8/);
	});
});
