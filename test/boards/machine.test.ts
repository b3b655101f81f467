/** Projects with a state machine of their own, on five emulated boards. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { ROOT } from "../../host/paths.ts";
import { installPackage, writeProject } from "../../scripts/build/package/projects.ts";
import { balsa, Launcher } from "./launcher.ts";

const MEMBERS = [1, 2, 3, 4, 5];
/** With `balsa/core` and the simulated hardware, its bundle has over a thousand names at the top level. */
const CROWDED = `import Digital from "embedded:io/digital";
import Serial from "embedded:io/serial";
import Cluster from "balsa";
import { Counter } from "./counter.ts";

${Array.from({ length: 800 }, (_, at) => `const pin${at} = Math.min(${at}, 4);`).join("\n")}
const pins = [${Array.from({ length: 800 }, (_, at) => `pin${at}`)}];
new Serial({ port: 1, receive: 6, transmit: 7, baud: 9600 });
new Digital({ pin: 1, mode: Digital.InputPullUp });
const counter = new Counter();
const cluster = new Cluster({ machine: counter });
const [lamp, gate] = [cluster.output(pins[799]), cluster.output(5)];
cluster.watchState(() => trace("presses ", counter.revision, "\\n"));
await cluster.ready();
await cluster.propose(Uint8Array.of(cluster.id, 1, 0), { timeoutMs: 120_000 });
`;

describe("five emulated boards", () => {
	let folder: string;
	let launcher: Launcher;

	before(() => {
		folder = mkdtempSync(join(tmpdir(), "bm-"));
		installPackage(folder);
	});
	afterEach(() => launcher.stop());
	after(() => rmSync(folder, { recursive: true, force: true }));

	async function start(project: string, main: string): Promise<void> {
		launcher = new Launcher(join(project, "c"), ["--app", join(project, main)]);
		await launcher.ready();
	}

	const allSay = (text: string) =>
		launcher.until(() => MEMBERS.every((id) => launcher.output.includes(`board ${id}: ${text}\n`)));

	it("run the project of `balsa new --machine`, and its script draws and queries from Node.js", async () => {
		const cwd = writeProject(folder, "new-machine-typescript");
		const client = async (...words: string[]) =>
			(await promisify(execFile)("node", ["client.mjs", ...words], { cwd })).stdout;
		await start(cwd, "main.ts");
		assert.equal(await client("draw"), "ticket 1\n1 drawn, 0 called\n");
		await allSay("pin 4 is 1");
		await balsa("node", "pin", 3, 5, 0);
		await launcher.until(/board 3: ticket 2\n/);
		assert.equal(await client("call"), "ticket 1\n2 drawn, 1 called\n");
	});

	it("run a program in TypeScript with `balsa/core`, however many names it has", async () => {
		const project = join(folder, "crowded");
		mkdirSync(project);
		copyFileSync(join(ROOT, "examples/counter.ts"), join(project, "counter.ts"));
		writeFileSync(join(project, "main.ts"), CROWDED);
		await start(project, "main.ts");
		await allSay("presses 5");
	});
});
