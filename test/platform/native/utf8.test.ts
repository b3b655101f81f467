import assert from "node:assert/strict";
import { describeXs } from "../../xs-tools.ts";
import { cProgram } from "../c-program.ts";

describeXs("the strings of a chip's engine", () => {
	const run = cProgram(["test/platform/native/utf8-test.c"]);

	it("convert from UTF-8 and back for each number of 21 bits", () => {
		assert.deepEqual(run([]), [String(2 ** 21)]);
	});
});
