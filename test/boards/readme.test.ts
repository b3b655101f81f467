/** The commands of README.md and docs/install.md, as a newcomer types them, with the boards of `npm start`. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { statePath } from "../../host/emulator/state.ts";
import { ROOT } from "../../host/paths.ts";
import { blocksOf, pumpsIn } from "./blocks.ts";
import { membersIn, Program } from "./program.ts";

const inReadme = blocksOf("README.md");
const inInstall = blocksOf("docs/install.md");
const [START, STOP] = inReadme("npm start -- --app");

describe("README.md and docs/install.md", () => {
	const folder = mkdtempSync(join(tmpdir(), "bs-"));
	const programs: Program[] = [];
	let start: Program;

	function type(line: string): Program {
		const program = new Program("bash", ["-c", line], { BALSA_STATE: statePath(folder) });
		programs.push(program);
		return program;
	}

	/** Types a line that must succeed. People look at the status again while an election is under way. */
	async function carryOut(line: string): Promise<void> {
		let program: Program;
		do program = type(line);
		while ((await program.ended()) !== 0 && program.output.includes("NO_LEADER"));
		assert.equal(await program.ended(), 0, `${line}: ${program.output}`);
	}

	before(async () => {
		const words = ["scripts/start/start.ts", "--folder", folder, ...START.split(/ +/).slice(3, 5)];
		start = new Program(process.execPath, [...words]);
		programs.push(start);
		await start.until(/^Ready after/m);
	});
	after(async () => {
		for (const { child } of programs.reverse()) child.kill("SIGTERM");
		for (const program of programs) await program.ended();
		assert.deepEqual(membersIn(folder), []);
		rmSync(folder, { recursive: true, force: true });
	});

	it("begins with the pump, which runs until its second command", async () => {
		assert.equal(
			`${inReadme("new Cluster()").join("\n")}\n`,
			readFileSync(join(ROOT, "examples/pump/main.js"), "utf8"),
		);
		await start.until(() => pumpsIn(start.output).length === 1);
		await carryOut(STOP);
		await start.until(() => pumpsIn(start.output).length === 0);
	});

	it("shows a watch, a lock of two programs, and a board that loses its power meanwhile", async () => {
		const terminals = inInstall("# Terminal 1")
			.join("\n")
			.split(/^# Terminal.*\n/m)
			.slice(1)
			.map((text) => text.trim().split("\n"));
		const [[watch], [lock], [other], orders] = terminals;
		const watching = type(`exec ${watch}`);
		await watching.until(/^watching from revision/m);
		const owner = type(lock);
		await owner.until(/^revision/m);
		const waiting = type(other);
		for (const order of orders) await carryOut(order);
		assert.equal(waiting.output, "");
		for (const program of [owner, waiting]) assert.equal(await program.ended(), 0, program.output);
		const expected = inInstall("\tput\tlight");
		await watching.until(() => watching.output.split("\n").length > expected.length);
		// Revisions depend on what was written before.
		const withoutRevisions = (text: string) => text.trim().replace(/\d+/g, "N");
		assert.equal(withoutRevisions(watching.output), withoutRevisions(expected.join("\n")));
		watching.child.kill("SIGINT");
	});

	it("has commands that work in their order", async () => {
		for (const line of inInstall("./balsa --help")) {
			// These run until Ctrl-C.
			const first = line.includes(" watch ") ? /^watching from revision/m : /^etcd's API at port/m;
			if (!/ (watch|gateway)\b/.test(line)) {
				await carryOut(line);
				continue;
			}
			const program = type(`exec ${line}`);
			await program.until(first);
			program.child.kill("SIGINT");
			assert.equal(await program.ended(), 0, program.output);
		}
	});
});
