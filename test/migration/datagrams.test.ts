/** A member counts the datagrams of commit de8e51d under their own name, and `balsa status` says so. */
import assert from "node:assert/strict";
import { createSocket } from "node:dgram";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DROP_OLD_RELEASE } from "../../core/wire/drops";
import { CLIENT_ID, isFromOldRelease, SENDER_AT } from "../../core/wire/frame";
import { dropsOf } from "../../host/admin/drops";
import { waitFor } from "../../host/emulator/expect";
import { makeSecretFile } from "../../platform/node/files/secret-file";
import { BalsaMember } from "../../platform/node/member/member";
import { freePorts } from "../../scripts/harness/ports";
import { runCommand } from "../host/cli/in-process";
import { OLD_DATAGRAMS, oldReceiver } from "./old-datagrams";

describe("datagrams of de8e51d", () => {
	const endings: (() => void)[] = [];
	afterEach(() => {
		for (const end of endings.splice(0).reverse()) end();
	});

	it("are recognized only if they are whole, and of this cluster", () => {
		const frame = oldReceiver();
		for (const bytes of OLD_DATAGRAMS) {
			assert.ok(isFromOldRelease(bytes, bytes.length, frame.seed));
			assert.ok(!isFromOldRelease(bytes, bytes.length, frame.seed + 1));
			assert.ok(!isFromOldRelease(bytes, bytes.length - 1, frame.seed));
			if (bytes[SENDER_AT] !== CLIENT_ID) assert.equal(frame.check(bytes, bytes.length), DROP_OLD_RELEASE);
		}
	});

	it("count as none at a member that is too old to count them", () => {
		const status = { datagramsDropped: 3, droppedTag: 1 };
		assert.deepEqual(dropsOf(status).slice(-2), [
			["oldrelease", 0],
			["throttled", 2],
		]);
	});

	for (const hasKey of [false, true])
		it(`are counted by a member ${hasKey ? "with" : "without"} a key`, async () => {
			const data = mkdtempSync(join(tmpdir(), "balsa-old-"));
			endings.push(() => rmSync(data, { recursive: true }));
			const [port] = await freePorts(1);
			const shared = ["--cluster-id", "8f0c9a3b5d17e642", ...(hasKey ? ["--secret-file", join(data, "key")] : [])];
			makeSecretFile(join(data, "key"), 1);
			await runCommand(["format", "--id", "3", "--data", data, "--peers", `3=127.0.0.1:${port}`, ...shared]);
			const member = await BalsaMember.open({ id: 3, data, peers: [{ id: 3, address: "127.0.0.1", port }] });
			const socket = createSocket("udp4");
			endings.push(
				() => member.close(),
				() => socket.close(),
			);
			const status = async (...more: string[]) =>
				(await runCommand(["status", "--cluster", `3=127.0.0.1:${port}`, ...shared, ...more])).out;
			assert.doesNotMatch(await status(), /OLD_RELEASE/);
			for (const bytes of OLD_DATAGRAMS) socket.send(bytes, port, "127.0.0.1");
			const { length } = OLD_DATAGRAMS;
			const ask = async () => JSON.parse(await status("--json"))[0];
			const found = await waitFor("the drops", 30_000, ask, (one) => one.datagramsDropped >= length, JSON.stringify);
			assert.deepEqual([found.datagramsDropped, found.droppedOldRelease], [length, length]);
			assert.ok(found.problems.includes("OLD_RELEASE"));
			assert.match(await status(), /^OLD_RELEASE: datagrams of commit de8e51d were dropped .*\(member 3: 6\)/m);
		});
});
