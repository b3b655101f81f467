import assert from "node:assert/strict";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { buildApplication } from "../../../host/build/application-firmware.ts";
import { VERSION } from "../../../host/paths.ts";
import { type Boards, withBoards } from "../../../scripts/harness/boards/boards.ts";
import { runCommand } from "../../host/cli/in-process.ts";
import { stressed } from "./stressed.ts";

const CHANGES = Number(process.env["BALSA_LEADER_CHANGES"] ?? 10);
const ALLOCATIONS_PER_COLLECTION = 50;
/** The boards report to a new leader within this time. */
const TERM_MS = 1000;
const PATIENCE_MS = 60_000;

async function changeLeader(boards: Boards): Promise<void> {
	const { id } = await boards.leader(boards.alive, 1, PATIENCE_MS);
	await setTimeout(TERM_MS);
	await boards.client.transfer((id % boards.alive.length) + 1);
}

describe("the site of `balsa new --site`, with frequent collections and a pattern in all free memory,", () => {
	it(`crashes no board in ${CHANGES} changes of the leader`, async () => {
		using folder = mkdtempDisposableSync(join(tmpdir(), "balsa-engine-"));
		const [program, image] = [join(folder.path, "main.js"), join(folder.path, "site.elf")];
		// This spares the command the packing of Balsa.
		writeFileSync(join(folder.path, `balsa-${VERSION}.tgz`), "");
		await runCommand(["new", folder.path, "--site"]);
		const processor = stressed(ALLOCATIONS_PER_COLLECTION);
		await buildApplication(image, { program, profile: "A", processor }, () => {});
		const work = async (boards: Boards) => {
			while (boards.consoles.elections <= CHANGES) {
				await changeLeader(boards);
				assert.deepEqual(boards.consoles.crashes, []);
			}
			await boards.settle();
			assert.deepEqual(boards.consoles.crashes, []);
		};
		await withBoards("engine", work, true, "A", image);
	});
});
