import assert from "node:assert/strict";
import { closeSync, openSync, writeSync } from "node:fs";
import { planLayout } from "../../../core/journal/medium/layout.ts";
import { PROFILE_M } from "../../../core/limits.ts";
import { ImageFlash } from "../../../platform/node/member/image.ts";
import { BalsaMember, flashPath, type MemberOptions } from "../../../platform/node/member/member.ts";
import { freePort } from "../../../scripts/harness/ports.ts";
import { suiteFolder } from "../../folders.ts";
import { CLUSTER_ID } from "../../host/cli/host-cluster.ts";
import { runCommand } from "../../host/cli/in-process.ts";
import { useQuickTime } from "../../quick-time.ts";

/** Damages both copies of the hard state. */
function damage(path: string): void {
	const flash = new ImageFlash();
	const { hardStateA, log } = planLayout(flash, PROFILE_M);
	const blank = new Uint8Array((log - hardStateA) * flash.sectorSize).fill(0xff);
	const file = openSync(path, "r+");
	writeSync(file, blank, 0, blank.length, hardStateA * flash.sectorSize);
	closeSync(file);
}

describe("a member on Node.js that may have forgotten a promise", () => {
	useQuickTime();
	const opened: BalsaMember[] = [];
	const folder = suiteFolder();
	after(() => {
		for (const member of opened) member.close();
	});

	it("is refused by name, or returns by itself if the caller waits for that", async () => {
		const ports = [await freePort(), await freePort(), await freePort()];
		const peers = ports.map((port, at) => ({ id: at + 1, address: "127.0.0.1", port }));
		const list = peers.map(({ id, port }) => `${id}=127.0.0.1:${port}`).join(",");
		const open = async (id: number, more: Partial<MemberOptions> = {}) => {
			const member = await BalsaMember.open({ id, peers, data: folder, ...more });
			opened.push(member);
			return member;
		};
		for (const { id } of peers) {
			const words = ["--id", `${id}`, "--data", folder, "--cluster-id", CLUSTER_ID, "--peers", list];
			assert.equal((await runCommand(["format", "--no-key", ...words, "--timeouts", "boards"])).code, 0);
		}
		damage(flashPath(folder, 3));
		await open(1);
		await open(2);
		await assert.rejects(open(3), { code: "HARD_STATE_DAMAGED" });
		await assert.rejects(open(3, { waitsToReturn: () => false }), { code: "HARD_STATE_DAMAGED" });
		const member = await open(3, { waitsToReturn: () => true });
		assert.equal(member.running.journal.incarnation, 2);
	});
});
