/**
 * What shell scripts rely on, and no test of a release covers. Each test also runs with the first release, which shows
 * that it expects what that release did.
 */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Build, inHistory, releasedBuild, todaysBuild } from "../builds";
import { IDS, MixedCluster, until } from "../mixed-cluster";
import { RELEASES } from "../released";

/** Ends a command that would wait forever. */
const COMMAND_MS_MAX = 20_000;
/** It reports that it still runs when it is asked. If nobody asks, it ends by itself. */
const SERVER = "for i in $(seq 600); do [ -e asked ] && exec touch runs; sleep 0.05; done";

function describeScripts(load: () => Promise<Build>): void {
	let build: Build;
	let cluster: MixedCluster;

	/** @returns the exit code, or null if the command did not end */
	function lock(...words: string[]): number | null {
		const options = { cwd: cluster.folder, stdio: "ignore", timeout: COMMAND_MS_MAX, killSignal: "SIGKILL" } as const;
		return spawnSync(process.execPath, [build.path, ...cluster.words("lock job"), ...words], options).status;
	}

	before(async () => {
		build = await load();
		cluster = await MixedCluster.format(build, "M", false);
	});

	after(() => cluster?.stop());

	it("lock --timeout gives up on a cluster that is off", () => assert.equal(lock("--timeout", "500", "--", "true"), 1));

	describe("with a running cluster,", () => {
		before(async () => {
			await Promise.all(IDS.map((id) => cluster.serve(id, build)));
			await cluster.agree(build);
		});

		it("lock leaves a server running that its command has started", async () => {
			assert.equal(lock("--", "sh", "-c", `nohup sh -c '${SERVER}' &`), 0);
			writeFileSync(join(cluster.folder, "asked"), "");
			await until("the server answers", () => existsSync(join(cluster.folder, "runs")));
		});

		it("batch stores typographic quotes and invisible characters as they are", async () => {
			for (const value of ["«bonjour»", "`date`", "שלום\u200f", "Stra\u00adße"]) {
				await cluster.done(build, "batch", `put text ${value}\n`);
				assert.equal((await cluster.json(build, "get text")).value, value);
			}
		});

		it("batch takes a word that begins with # as the end of a range", async () => {
			await cluster.done(build, "batch", "put a kept\ndel a #b\n");
			assert.equal((await cluster.json(build, "get a")).value, "kept");
		});
	});
}

const [first] = RELEASES;
describe(`scripts with ${first.version}:`, () => inHistory([first], () => describeScripts(() => releasedBuild(first))));
describe("scripts with today's code:", () => describeScripts(todaysBuild));
