/** Which local cluster a command means. test/boards/install.test.ts starts that of a project. */
import assert from "node:assert/strict";
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { currentFolder, noteElsewhere, projectAround } from "../../../host/emulator/project.ts";
import { CLUSTER_FOLDER } from "../../../host/emulator/state.ts";
import { ROOT } from "../../../host/paths.ts";
import { until } from "./wait.ts";

describe("a project", () => {
	const before = process.cwd();
	let root: string;
	beforeEach(() => {
		root = realpathSync(mkdtempSync(join(tmpdir(), "balsa-project-")));
	});
	afterEach(() => {
		process.chdir(before);
		rmSync(root, { recursive: true });
	});

	function write(file: string, text: string): void {
		mkdirSync(dirname(join(root, file)), { recursive: true });
		writeFileSync(join(root, file), text);
	}

	it("has the profile of the manifest that it includes, also through another one or with a mistake in its JSON", () => {
		write("parts/base.json", '{ "include": ["../manifest.json", "$(BALSA)/manifest-application-f.json"] }');
		for (const [text, profile] of [
			['{ "include": ["./node_modules/balsa/manifest-application.json"] }', "A"],
			['\ufeff{ "include": "./node_modules/balsa/manifest-application-m.json", }', "M"],
			['{ "include": ["./missing.json", "./parts/base.json"] }', "F"],
		]) {
			write("manifest.json", text);
			assert.deepEqual(projectAround(root), { folder: join(root, "build/cluster"), profile });
		}
	});

	it("does not take emulated boards for the real ones of its cluster.env", () => {
		write("manifest.json", '{ "include": ["./node_modules/balsa/manifest-application.json"] }');
		write("build/cluster/identity.json", "{}");
		write("parts/main.js", "");
		const put = (cwd: string, BALSA_STATE = "") =>
			spawnSync(process.execPath, [join(ROOT, "host/cli/balsa.mjs"), "put", "pump/mode", "off"], {
				cwd: join(root, cwd),
				env: { ...process.env, BALSA_STATE },
				encoding: "utf8",
			}).stderr;
		write("cluster.env", "unset BALSA_CLUSTER BALSA_CLUSTER_ID\nexport BALSA_STATE=rehearsal/state.json\n");
		assert.match(put("."), /no cluster runs here/);
		write("cluster.env", "# node 1\nexport BALSA_CLUSTER=1=127.0.0.1:9\n");
		assert.match(
			put("."),
			/`source 'cluster.env'` for the real ones, or `export BALSA_STATE=.*build.cluster.state.json/,
		);
		assert.match(put("parts"), /`source '..\/cluster.env'`/);
		assert.match(put(".", "build/cluster/state.json"), /no cluster runs here/);
	});

	it("is neither Balsa's checkout nor a folder with another kind of manifest", () => {
		write("manifest.json", '{ "name": "a web page" }');
		mkdirSync(join(root, "odd/manifest.json"), { recursive: true });
		for (const folder of [ROOT, root, join(root, "odd")]) assert.equal(projectAround(folder), undefined);
	});

	it("gets the commands in its folder and below it, once it has a cluster", () => {
		write("pump/manifest.json", '{ "include": ["../manifest-application.json"] }');
		write("pump/page/manifest.json", "{}");
		process.chdir(join(root, "pump/page"));
		assert.equal(currentFolder(), CLUSTER_FOLDER);
		write("pump/build/cluster/identity.json", "{}");
		assert.equal(currentFolder(), join(root, "pump/build/cluster"));
		process.chdir(root);
		assert.equal(currentFolder(), CLUSTER_FOLDER);
	});

	it("prefers its own running cluster to one in another folder, and never takes that of another launcher", () => {
		write("manifest.json", '{ "include": ["./manifest-application.json"] }');
		write("build/cluster/identity.json", "{}");
		process.chdir(root);
		noteElsewhere(projectAround(root) ?? assert.fail(), "old");
		for (const [running, pid, expected] of [
			["old", process.ppid, "build/cluster"],
			["old", process.pid, "old"],
			["build/cluster", process.ppid, "build/cluster"],
		] as const) {
			write(`${running}/state.json`, JSON.stringify({ pid }));
			assert.equal(currentFolder(), join(root, expected));
		}
	});

	it("has commands that find the cluster of `balsa start --folder`, after it has had its own", async () => {
		write("manifest.json", '{ "include": ["./manifest-application.json"] }');
		write("build/cluster/identity.json", "{}");
		const balsa = join(ROOT, "host/cli/balsa.mjs");
		const options = { cwd: root, env: { ...process.env, BALSA_STATE: undefined } };
		const words = ["start", "--processes", "--timeouts", "boards", "--folder", "old"];
		const launcher = spawn(process.execPath, [balsa, ...words], options);
		const closed = once(launcher, "close");
		let output = "";
		for (const stream of [launcher.stdout, launcher.stderr]) stream.on("data", (data) => (output += data));
		try {
			await until("the cluster is ready", () => /^(Ready after|balsa)/m.test(output));
			assert.equal(`${execFileSync(process.execPath, [balsa, "put", "a", "1"], options)}`, "revision 1\n");
		} finally {
			launcher.kill();
			await closed;
		}
	});
});
