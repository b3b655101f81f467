import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { closeSync, constants, openSync } from "node:fs";
import { readUpTo } from "../../../platform/node/files/limited-file.ts";
import { Scratch } from "../../stored/golden.ts";

describe("the reader with a limit", () => {
	const scratch = new Scratch();

	/** Reads a pipe that does not block, and that is empty at first. */
	function lengthOf(written: number, bytesMax: number): number | undefined {
		const path = scratch.path(`pipe-${written}`);
		spawnSync("mkfifo", [path]);
		const [reading, writing] = [openSync(path, constants.O_RDONLY | constants.O_NONBLOCK), openSync(path, "w")];
		spawn("sh", ["-c", `sleep 0.05; head -c ${written} /dev/zero`], { stdio: ["ignore", writing, "ignore"] });
		closeSync(writing);
		try {
			return readUpTo(reading, bytesMax)?.length;
		} finally {
			closeSync(reading);
		}
	}

	it("waits for a pipe, and takes it up to the limit", () => {
		assert.deepEqual([lengthOf(100_000, 100_000), lengthOf(100_001, 100_000)], [100_000, undefined]);
	});
});
