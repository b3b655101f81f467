import assert from "node:assert/strict";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildBoard } from "../../../host/build/emulated/build.ts";
import { EmulatedBoard } from "../../../host/build/emulated/emulator.ts";
import { mend } from "../../../host/build/toolchain/mended.ts";
import { writeFlash } from "../../../host/emulator/flash-file.ts";
import { CASES, TOO_DEEP } from "./cases.js";
import { stressed } from "./stressed.ts";

/** A small pool makes a collection cheap, and a small stack shows a leak soon. */
const MEMORY = { slots: 4096, chunkBytes: 65_536, stackSlots: 256, names: 64 };
const LIMIT_MS = 120_000;

describe("the engine of an emulated board, with a collection at each allocation,", () => {
	let output = "";
	const resultOf = (title: string) => output.split(`case ${title}\n`)[1]?.split("\n")[0];

	before(async () => {
		using folder = mkdtempDisposableSync(join(tmpdir(), "balsa-engine-"));
		const { path: elf } = await buildBoard({
			entry: join(import.meta.dirname, "cases.firmware.ts"),
			name: "cases",
			folder: folder.path,
			memory: MEMORY,
			isInterpreted: true,
			processor: stressed(1),
		});
		const flash = join(folder.path, "flash");
		writeFlash(flash, new Uint8Array(4096).fill(0xff));
		const board = new EmulatedBoard({ elf, flash });
		await board.wait(LIMIT_MS);
		output = board.output.replaceAll("\r", "");
	});

	for (const [title, run] of Object.entries(CASES))
		it(title, async () => assert.equal(resultOf(title), JSON.stringify(await run())));

	for (const title of Object.keys(TOO_DEEP))
		it(`stops in time at ${title}`, () => assert.equal(resultOf(title), "engine: stack overflow"));
});

describe("a correction of the engine", () => {
	const source = "void one(void);\nvoid other(void)\n{\n\ta; b;\n}\nvoid one(void)\n{\n\ta; c; c;\n}\n";
	const mended = (inFunction: string, text: string) => mend(source, { inFunction, text, becomes: "x; $&" });

	it("changes only its function", () => assert.equal(mended("one", "a;"), source.replace("a; c;", "x; a; c;")));

	it("stops the build if its place is missing or ambiguous", () => {
		for (const [name, text] of [
			["one", "b;"],
			["one", "c;"],
			["third", "a;"],
		])
			assert.throws(() => mended(name, text), /no longer applies/);
	});
});
