/** Which image the emulated board boots. `boot 1` starts factory image 1, and prints the edition that then runs. */
import assert from "node:assert/strict";
import { describeXs } from "../../xs-tools.ts";
import { cProgram } from "../c-program.ts";

describeXs("the two slots of the emulated board", () => {
	const program = cProgram(["test/platform/qemu/slots-test.c"]);
	const play = (...lines: string[]) =>
		program(["boot 1", ...lines])
			.slice(1)
			.join(" ");

	it("keep the old image after a power cut at any byte of an update, until the new one is confirmed", () => {
		// Three erases, the image, and the five words of its record.
		const bytes = 3 * 4096 + 4212 + 5 * 4;
		assert.equal(play("cuts 1", "boot 1", "update 2", "cuts 3", "boot 1"), `${bytes} 1 ${bytes} 3`);
	});

	it("take an image that is longer than a slot", () =>
		assert.equal(play("longest 1", "longest 2", "longest 3"), "whole whole whole"));

	it("try an image once", () => assert.equal(play("update 1", "install 2", "boot 1", "boot 1"), "installed 2 1"));

	it("refuse a damaged image", () => assert.equal(play("update 1", "damaged 2", "boot 1"), "refused 1"));

	it("fall back to an earlier image if a bit rots in the magic word, a length or the code", () => {
		for (const at of [0, 7, 11, 100])
			assert.equal(play("update 1", "update 2", `rot ${at}`, "boot 1", `rot ${at}`, "boot 1"), "1 0");
	});

	it("revert to the image before, unless another one has overwritten it", () => {
		const back = ["revert 0", "boot 1"];
		assert.equal(play("update 1", ...back, ...back), "reverted 0 refused 0");
		assert.equal(play("update 1", "update 2", "update 3", ...back, ...back), "reverted 2 refused 2");
		assert.equal(play("update 1", "update 2", "damaged 3", ...back), "refused refused 2");
	});

	it("give way to another factory image", () => assert.equal(play("update 1", "update 2", "boot 2", "boot 1"), "0 0"));
});
