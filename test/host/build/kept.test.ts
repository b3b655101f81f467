import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync, truncateSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KEPT_MAX, kept } from "../../../host/build/toolchain/kept.ts";

describe("a kept result", () => {
	let folder = "";
	let made = 0;
	const make = (inputs: unknown, where = folder) => kept(inputs, () => ({ number: ++made }), where);
	const paths = () => readdirSync(folder).map((name) => join(folder, name));
	beforeEach(() => {
		folder = mkdtempSync(join(tmpdir(), "balsa-kept-"));
		made = 0;
	});
	afterEach(() => rmSync(folder, { recursive: true }));

	it("is made once for the same inputs", async () =>
		assert.deepEqual(
			[await make("a"), await make("b"), await make("a")],
			[{ number: 1 }, { number: 2 }, { number: 1 }],
		));

	it("is made again if its file is torn", async () => {
		await make("a");
		truncateSync(paths()[0], 5);
		assert.deepEqual([await make("a"), await make("a")], [{ number: 2 }, { number: 2 }]);
	});

	it("is still made where nothing can be kept", async () => {
		writeFileSync(join(folder, "file"), "");
		assert.deepEqual(await make("a", join(folder, "file/kept")), { number: 1 });
	});

	it("outlasts others that were used longer ago, and the folder has a bound", async () => {
		for (let inputs = 0; inputs < KEPT_MAX; inputs++) await make(inputs);
		for (const path of paths()) utimesSync(path, 1, 1);
		await make(0);
		for (let inputs = 1; inputs < KEPT_MAX; inputs++) await make(-inputs);
		assert.deepEqual([await make(0), paths().length], [{ number: 1 }, KEPT_MAX]);
	});
});
