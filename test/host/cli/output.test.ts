/** What commands print to a terminal, and to an output that takes nothing. */
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { promisify } from "node:util";
import { escaped, inert } from "../../../host/terminal/terminal-text.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster } from "./host-cluster.ts";
import { COMMAND } from "./processes.ts";

const ACTING = "ä\x1b[2J\x7f\x9b\u202e\r👩‍🔧\t";

describe("text of other people", () => {
	useQuickTime();
	it("has no controls in a line of `range`", () => {
		assert.equal(escaped(Buffer.from(`${ACTING}\\\n`)), String.raw`ä\x1b[2J\x7f\xc2\x9b\xe2\x80\xae\r👩‍🔧\t\\\n`);
		assert.equal(escaped(Uint8Array.of(0x9b, 0x1b, 0x41)), String.raw`\x9b\x1bA`);
	});

	it("keeps only tabs and line ends for a terminal, and JSON keeps its meaning", () => {
		assert.equal(inert(`${ACTING}\r\n`), "ä\\x1b[2J\\u007f\\u009b\\u202e\\r👩‍🔧\t\r\n");
		assert.equal(inert(Uint8Array.of(0x9b, 0x1b, 0x0a)), "\\x9b\\x1b\n");
		assert.equal(JSON.parse(inert(JSON.stringify(ACTING))), ACTING);
	});
});

// macOS has no /dev/full, and its `script` has other options.
(process.platform === "linux" ? describe : describe.skip)("the output of a process", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(1);
	before(() => cluster.balsa("put", "key", ACTING));

	it("has the exact bytes of a value in a pipe, and escapes at a terminal", async () => {
		const get = `'${process.execPath}' '${COMMAND}' get key --cluster 1=${cluster.address(1)} --cluster-id ${CLUSTER_ID}`;
		const { stdout } = await promisify(execFile)("script", ["-qec", `${get}; ${get} | cat`, "/dev/null"]);
		assert.equal(stdout, `${inert(ACTING)}\r\n${ACTING}\r\n`);
	});

	it("is lost on a full disk, and the member serves on", async () => {
		cluster.crash(1);
		const full = openSync("/dev/full", "w");
		const words = ["serve", "--id", "1", "--data", cluster.folder, "--peers", `1=${cluster.address(1)}`];
		const member = spawn(process.execPath, [COMMAND, ...words], { stdio: ["ignore", full, full] });
		closeSync(full);
		const ended = once(member, "close");
		const { code } = await cluster.balsa("put", "key", "served", "--timeout", "60000");
		member.kill("SIGTERM");
		assert.deepEqual([code, await ended], [0, [0, null]]);
	});
});
