/** A restore or a recovery gives a cluster large indexes. Five emulated boards must still run one pump. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { waitFor } from "../../host/emulator/expect.ts";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import { statePath } from "../../host/emulator/state.ts";
import { clusterIdText } from "../../platform/node/drivers/cluster-id.ts";
import { Program } from "./program.ts";
import { unpack } from "./stored-folder.ts";

const PATIENCE_MS = 120_000;
/** The first start compiles the firmware, beside other tests. */
const BUILD_MS = 420_000;

// Each test goes on with the cluster of the one before it.
for (const example of ["pump", "well"])
	describe(`the ${example} on emulated boards has one holder, and its job moves,`, () => {
		let root: string;
		let folder: string;
		let launcher: Program;

		async function start(...options: string[]): Promise<void> {
			const words = ["start", "--folder", folder, "--app", `examples/${example}/main.js`, ...options];
			launcher = new Program(process.execPath, ["host/cli/balsa.mjs", ...words]);
			const hasStarted = (output: string) => /^Ready after/m.test(output) || launcher.child.exitCode !== null;
			await waitFor("the start", BUILD_MS, () => launcher.output, hasStarted);
			assert.equal(launcher.child.exitCode, null, launcher.output);
		}

		async function balsa(...words: string[]): Promise<string> {
			const program = new Program(process.execPath, ["host/cli/balsa.mjs", ...words], {
				BALSA_STATE: statePath(folder),
			});
			assert.equal(await program.ended(), 0, program.output);
			return program.output.trim();
		}

		const ask = (...words: string[]) => balsa(...words, "--timeout", `${PATIENCE_MS}`);

		/** @returns the id of the board that pumps, or "", after checking that there never were two */
		function pumping(): string {
			const on = new Set<string>();
			for (const [, id, level] of launcher.output.matchAll(/ board (\d): pin 4 is ([01])\n/g)) {
				if (level === "1") on.add(id);
				else on.delete(id);
				assert.ok(on.size <= 1, `two boards pump:\n${launcher.output}`);
			}
			return [...on].join();
		}

		async function checkJob(): Promise<void> {
			if (example === "well") for (const id of MEMBERS) await balsa("node", "pin", `${id}`, "1", "0");
			await launcher.until(() => pumping() !== "");
			const hasAll = (waiters: string) => MEMBERS.every((id) => waiters.includes(`board ${id}`));
			await waitFor("five waiters", PATIENCE_MS, () => ask("get", "--prefix", "pump/w"), hasAll);
			const holder = await waitFor("a holder", PATIENCE_MS, pumping, Boolean);
			await balsa("node", "kill", holder);
			await launcher.until(() => !["", holder].includes(pumping()));
			assert.equal(await ask("get", "release"), "24c49dbc");
		}

		before(() => {
			root = mkdtempSync(join(tmpdir(), "br-"));
			folder = join(root, "cluster");
		});
		afterEach(async () => {
			launcher.child.kill("SIGTERM");
			await launcher.ended();
		});
		after(() => rmSync(root, { recursive: true, force: true }));

		it("after the update of a cluster that 0.6.0 has restored", async () => {
			unpack(`24c49dbc-restored-${example}`, folder);
			await start();
			await checkJob();
			await ask("backup", join(root, "cluster.balsa"));
		});

		it("after a restore", async () => {
			// The firmware stays, which saves a build.
			for (const name of ["cluster.key", "flash", "identity.json"]) rmSync(join(folder, name), { recursive: true });
			await start("--restore", join(root, "cluster.balsa"));
			await checkJob();
		});

		it("after a recovery", async () => {
			const [survivor, ...others] = MEMBERS.map(String);
			const old = clusterIdText(JSON.parse(readFileSync(join(folder, "identity.json"), "utf8")));
			await balsa("recover", join(folder, `flash/${survivor}.flash`), "--force", "--cluster-id", old);
			await start();
			for (const id of others) {
				await balsa("node", "add", id);
				await ask("member", "add", id);
			}
			await checkJob();
		});
	});
