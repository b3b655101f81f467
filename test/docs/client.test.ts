/** Runs the examples of `connect`, from its pages and from its docstrings, against members on loopback. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { EventEmitter } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import Cluster from "../../host/exports/application.ts";
import * as recipes from "../../host/exports/application-recipes.ts";
import * as client from "../../host/exports/client.ts";
import { CLUSTER_ID, HostCluster, SECRET } from "../host/cli/host-cluster.ts";
import { withVariables } from "../host/connect/variables.ts";
import { useQuickTime } from "../quick-time.ts";
import { blocksOf, ROOT } from "./references.ts";
import { ticketsOf } from "./tickets.ts";

const AsyncFunction = (async () => {}).constructor as FunctionConstructor;

/** examples.test.ts runs the examples of these calls on a board. */
const ONLY_ON_BOARDS = /\.output\(|lastKnown\(|confirm\(|ageOf\(|alarm\(|settings\(|readings\(/;

function examplesOf(source: string): string[] {
	const examples = readFileSync(join(ROOT, source), "utf8").matchAll(/@example\s(.*?)\*\//gs);
	return Array.from(examples, ([, code]) => code.replace(/^\s*\* /gm, ""));
}

/** Makes an example with addresses of a site use the members of the test. */
function localized(code: string, members: HostCluster): string {
	const local = code
		.replace("10.0.0.5,10.0.0.6", members.address(1))
		.replace('"10.0.0.5", port: 7000', `"127.0.0.1", port: ${members.port(1)}`)
		.replace("8f0c9a3b5d17e642", CLUSTER_ID)
		.replace("0x8f0c9a3b", `0x${CLUSTER_ID.slice(0, 8)}`)
		.replace("0x5d17e642", `0x${CLUSTER_ID.slice(8)}`)
		.replace('"cluster.key"', JSON.stringify(members.keyFile));
	assert.doesNotMatch(local, /10\.0\./);
	return local;
}

function variablesOf(members: HostCluster): Record<string, string> {
	return { BALSA_CLUSTER: `1=${members.address(1)}`, BALSA_CLUSTER_ID: CLUSTER_ID, BALSA_SECRET_FILE: "" };
}

/** Runs an example, which may use a connected `cluster`. @returns the lines that it has printed */
function run(code: string, members: HostCluster, options: client.ConnectOptions = {}): Promise<string[]> {
	return withVariables(variablesOf(members), async () => {
		const lines: string[] = [];
		const cluster = await client.connect({ ...options, warn: assert.fail });
		const console = { log: (...words: unknown[]) => lines.push(words.join(" ")) };
		const scope = { ...client, ...recipes, cluster, console, process: { once() {} }, dose() {}, water() {} };
		const body = localized(code, members).replace(/^import (\{.*\}) from "balsa\/(\w+)";/gm, "const $1 = modules.$2;");
		const example = new AsyncFunction("modules", ...Object.keys(scope), `{${body}}`);
		await example({ client, recipes }, ...Object.values(scope)).finally(() => cluster.close());
		return lines;
	});
}

describe("the examples of connect", () => {
	useQuickTime();

	it("run, in the pages and in the docstrings", async () => {
		using members = await HostCluster.start(1);
		const pages = ["client", "load-management", "recipes"].flatMap((name) => blocksOf(`docs/${name}.md`));
		const docstrings = ["host/connect/connect.ts", "platform/node/client/remote-cluster.ts"].flatMap(examplesOf);
		assert.equal(docstrings.length, 5);
		const lines: string[] = [];
		for (const code of [...pages, ...docstrings])
			if (!/keyFile|member: /.test(code) && !ONLY_ON_BOARDS.test(code)) lines.push(...(await run(code, members)));
		assert.match(lines.join("\n"), /^auto\nsensors\/cellar is 12\.5\n.*written at revision \d+/s);
		assert.doesNotMatch(lines.join("\n"), /nothing has changed|read the key/);
	});

	it("run with a key file", async () => {
		using members = await HostCluster.start(1, 0, undefined, [SECRET]);
		const { keyFile } = members;
		await run(blocksOf("docs/client.md").find((code) => code.includes("keyFile")) ?? assert.fail(), members, {
			keyFile,
		});
	});

	it("run with a state machine of one's own", async () => {
		using members = await HostCluster.start(1);
		members.crash(1);
		await members.boot(1, ticketsOf("docs/state-machine.md"));
		const [code] = blocksOf("docs/state-machine.md", /connect/);
		assert.deepEqual(await run(`${code}console.log(last);`, members, { machine: true }), ["2"]);
	});

	it("run as a member, which stops its job at SIGTERM", async () => {
		using members = await HostCluster.start(1);
		members.crash(1);
		const code = blocksOf("docs/client.md", /member: /)[0]
			.replace('import Cluster from "balsa";', "")
			.replaceAll("id: 4", "id: 1")
			.replace('"data"', JSON.stringify(members.folder))
			.replace('"192.168.1.2", port: 7000', `"127.0.0.1", port: ${members.port(1)}`);
		assert.doesNotMatch(code, /192\.168\./);
		const lines: string[] = [];
		const process = new EventEmitter();
		await new Promise((started) => {
			const console = { log: (line: string) => started(lines.push(line)) };
			new Function("Cluster", "console", "process", code)(Cluster, console, process);
		});
		await process.listeners("SIGTERM")[0]();
		assert.deepEqual(lines, ["on", "off"]);
	});

	it("let the process end after `close`, also with a watch and a job", async () => {
		using members = await HostCluster.start(1);
		const script = join(members.folder, "script.mjs");
		const lasting = `cluster.watch("", () => {});
			await new Promise((onStart) => cluster.lead("job", { seconds: 300, onStart, onStop() {} }));`;
		const code = blocksOf("docs/client.md")[0]
			.replace("balsa/client", join(ROOT, "host/exports/client.ts"))
			.replace("await cluster.close();", `${lasting}$&`);
		writeFileSync(script, code);
		const options = { cwd: ROOT, env: { ...process.env, ...variablesOf(members) }, timeout: 45_000 };
		const output = await promisify(execFile)(process.execPath, [script], options);
		assert.deepEqual(output, { stdout: "auto\n", stderr: "" });
	});
});
