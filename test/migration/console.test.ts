/** What an ESP32's console says about the flash of another release. */
import assert from "node:assert/strict";
import { journalOwner } from "../../firmware/board/journal-owner.ts";
import { ImageFlash } from "../../platform/node/member/image.ts";
import { golden } from "./old-clusters.ts";

describe("a board with the flash of another release", () => {
	const ownerOf = (bytes: Uint8Array) => () => journalOwner(new ImageFlash(bytes));

	it("names `balsa migrate` for that of de8e51d", () => {
		const message = /^UNKNOWN_FORMAT: .*`balsa migrate`/;
		assert.throws(ownerOf(golden("three/1.flash")), { message });
		assert.throws(ownerOf(golden("three/1.flash").fill(0, 0, 16)), { message });
	});

	it("names a newer Balsa for a newer one", () => {
		const flash = golden("three/1.flash").fill(99, 4, 5).fill(99, 4100, 4101);
		assert.throws(ownerOf(flash), { message: /^UNKNOWN_FORMAT: .*a newer Balsa$/ });
	});
});
