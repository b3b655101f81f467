/** The commands of README.md and docs/install.md, as a newcomer types them, with the pump of `npm start`. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { ROOT } from "../../host/paths.ts";
import { launch, newPage, visit } from "../../scripts/harness/browser.ts";
import { button, describeInBrowser, PHONE, see } from "../host/page/panes.ts";
import { blocksOf } from "./blocks.ts";
import { balsa, Launcher, PATIENCE_MS } from "./launcher.ts";
import { membersIn, Program } from "./program.ts";

const inReadme = blocksOf("README.md");
const inInstall = blocksOf("docs/install.md");
const PUMP = readFileSync(join(ROOT, "examples/pump/main.js"), "utf8");
const [START, STOP] = inReadme("npm start -- --app");

describe("README.md and docs/install.md", () => {
	let folder: string;
	const programs: Program[] = [];
	let start: Launcher;
	let browser: Browser | undefined;

	function type(line: string): Program {
		const program = new Program("bash", ["-c", line]);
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
		folder = mkdtempSync(join(tmpdir(), "bs-"));
		start = new Launcher(folder, START.split(/ +/).slice(3, 5));
		await start.ready();
	});
	after(async () => {
		await browser?.close();
		for (const { child } of programs.reverse()) child.kill("SIGTERM");
		for (const program of programs) await program.ended();
		await start.stop();
		assert.deepEqual(membersIn(folder), []);
		rmSync(folder, { recursive: true, force: true });
	});

	it("begins with the pump, which runs until its second command", async () => {
		assert.equal(`${inReadme("new Cluster()").join("\n")}\n`, PUMP);
		await start.nextDriver();
		await carryOut(STOP);
		await start.until(() => start.driver() === 0);
		await balsa("delete", "pump/mode");
		await start.nextDriver();
	});

	describeInBrowser("balsa view", () => {
		async function view(cwd: string, options: string): Promise<Page> {
			browser ??= await launch();
			const page = await newPage(browser, PHONE);
			const program = type(`cd ${cwd} && exec ${ROOT}/balsa view ${options} --timeout ${PATIENCE_MS}`);
			await program.until(/Open \S+\n/);
			await visit(page, `${/http\S+/.exec(program.output)}`);
			return page;
		}

		it("shows the pump, and sets the inputs of a board", async () => {
			// No job has this prefix, so only the launcher tells of the application.
			const page = await view(ROOT, "--prefix pump/mode");
			await see(page, "[aria-label=Boards] li:has-text('pin 4 is on')");
			const post = async (path: string) => (await fetch(new URL(path, page.url()), { method: "POST" })).status;
			assert.equal(await post("input?node=3&pin=9&level=1"), 403);
			assert.equal(await post(`input?node=3&pin=64&level=1&token=${page.url().split("live=")[1]}`), 409);
			await page.locator("select").selectOption("3");
			await page.getByLabel("Pin").fill("9");
			await page.getByLabel("Volts").fill("1.25");
			for (const [name, answer] of Object.entries({ analog: "has 1.25 V", low: "is 0", high: "is 1" })) {
				await button(page, `Set ${name}`).click();
				// These are the launcher's words, as `balsa node pin` prints them.
				await see(page, `[role=status]:text-is('input 9 of board 3 ${answer}')`);
			}
		});

		it("stops the pump at one tap in a new project", async () => {
			const project = join(folder, "project");
			// A project that has Balsa already saves the time to pack it.
			mkdirSync(join(project, "node_modules/balsa"), { recursive: true });
			writeFileSync(join(project, "package.json"), "{}");
			await balsa("new", project);
			assert.ok(readFileSync(join(project, "main.js"), "utf8").startsWith(PUMP));
			const page = await view(project, "--allow-writes");
			await see(page, "body:has([data-tone=well]):has-text('Controlled by board'):has-text('pin 4 is on')");
			await page.getByRole("switch", { name: "Pump" }).tap();
			await see(page, "li:has(.saved):has-text('Switched off')");
			await start.until(() => start.driver() === 0);
		});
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
