import assert from "node:assert/strict";
import { buildBoard } from "../../host/build/emulated/build.ts";
import { EmulatedBoard } from "../../host/build/emulated/emulator.ts";

describe("the watchdog of the emulated board", () => {
	it("lets a node erase its whole flash, which takes twice its time", async () => {
		const { path } = await buildBoard({ entry: "test/platform/qemu/erase.firmware.ts", name: "erase" });
		const board = new EmulatedBoard({ elf: path, deterministic: true, exitOnReset: true });
		await board.wait(60_000);
		assert.match(board.output, /^erased/m);
	});
});
