/** `balsa view` and Chromium, with five boards that have a key. */
import assert from "node:assert/strict";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { DONE } from "../../core/reasons.ts";
import { waitFor } from "../../host/emulator/expect.ts";
import { statePath } from "../../host/emulator/state.ts";
import type { BalsaClient } from "../../platform/node/client/client.ts";
import { Boards } from "../../scripts/harness/boards/boards.ts";
import { drawn, launch, newPage, visit } from "../../scripts/harness/browser.ts";
import { freePort } from "../../scripts/harness/ports.ts";
import { temporaryFolder } from "../folders.ts";
import { button, describeInBrowser, see, seeAllPanes } from "../host/page/panes.ts";
import { Program } from "./program.ts";

const WAIT_MS = 60_000;

describeInBrowser("balsa view with five boards", () => {
	let boards: Boards;
	let client: BalsaClient;
	let browser: Browser;
	let page: Page;
	const programs: Program[] = [];

	function balsa(...words: string[]): Program {
		programs.unshift(
			new Program(process.execPath, ["host/cli/balsa.mjs", ...words], { BALSA_STATE: statePath(boards.folder) }),
		);
		return programs[0];
	}

	async function view(...words: string[]): Promise<void> {
		const program = balsa("view", ...words);
		await program.until(/\n/);
		assert.match(program.output, /^Open http:\/\/127\.0\.0\.1:\d+\/#live=\w{32}\n$/);
		await visit(page, program.output.slice("Open ".length));
	}

	const put = async (key: string, value: string) => assert.equal((await client.put(key, value, WAIT_MS)).reason, DONE);
	const leader = async () => (await boards.leader(boards.alive, 1, WAIT_MS)).id;
	const seeRole = (id: number, role: string) => see(page, `.node[data-id="${id}"][data-role=${role}]`);
	const statusOf = async (method: string, path: string) => (await fetch(new URL(path, page.url()), { method })).status;
	const token = () => page.url().split("live=")[1];

	before(async () => {
		browser = await launch();
		page = await newPage(browser);
		boards = await Boards.start("view", true);
		client = await boards.open();
		await put("safe/code", "swordfish");
		await put("door/state", "<b>open</b>");
		await view();
	});
	after(async () => {
		await browser.close();
		for (const { child } of programs) child.kill();
		await Promise.all(programs.map((program) => program.ended()));
		await boards.remove();
	});

	it("draws each pane", async () => {
		const writer = setInterval(() => void client.put("tick", "1"), 500);
		await seeAllPanes(page).finally(() => clearInterval(writer));
		await see(page, "td:text-is('swordfish')");
		await see(page, "td:text-is('<b>open</b>')");
	});

	it("kills the leader, shows the next one, and goes back in time", async () => {
		const id = await leader();
		await page.click(`.node[data-id="${id}"] .id`);
		const before = await page.getByLabel("Moment").inputValue();
		await button(page, /^Kill/).click();
		await seeRole(id, "off");
		await see(page, `.node[data-role=leader]:not([data-id="${id}"])`);
		await see(page, ".lamps .holds:has-text('Leader completeness')");
		await page.getByLabel("Moment").fill(before);
		await drawn(page);
		assert.equal(await page.locator(".node[data-role=off]").count(), 0);
		await button(page, "Now").click();
		await seeRole(id, "off");
		await page.keyboard.press("r");
		await see(page, ".node:is([data-role=follower], [data-role=leader])", 5);
	});

	it("causes the other faults by their keys", async () => {
		const id = ((await leader()) % 5) + 1;
		const other = (id % 5) + 1;
		const { cluster } = boards;
		const press = async (key: string, isDone: () => boolean) => {
			const response = page.waitForResponse(/strike/);
			await Promise.all([waitFor(`the fault of ${key}`, WAIT_MS, isDone, Boolean), page.keyboard.press(key)]);
			assert.equal((await response).status(), 200, key);
		};
		const faults = (from: number, to: number) => cluster.ethernet.faults(from, to);
		await page.keyboard.press(`${id}`);
		await press("f", () => true);
		await see(page, `[role=log] a:has-text("Node ${id} has repaired its log")`);
		await press("o", () => faults(id, other).cut && !faults(other, id).cut);
		await press("x", () => faults(other, id).cut);
		await see(page, ".cut[d^=M]");
		await see(page, ".datagrams .lost");
		await press("l", () => faults(id, other).lossPercent > 0);
		await press("h", () => !faults(id, other).cut);
		assert.match(await page.locator("[role=log] span:has-text('sound network')").innerText(), /^All nodes have/);
		await press("c", () => cluster.member(id).state === "frozen");
		await press("p", () => cluster.member(id).state === "paused");
		await press("t", () => true);
		await put("tick", "2");
		await seeRole(id, "off");
		await see(page, ".map .torn");
		assert.deepEqual(await page.getByRole("alert").allTextContents(), []);
	});

	it("gives neither stream nor palette to a request without the token", async () => {
		assert.equal(await statusOf("GET", "/events"), 403);
		assert.equal(await statusOf("POST", `/strike?fault=kill&node=1&token=${"0".repeat(32)}`), 403);
		assert.equal(await statusOf("GET", `/strike?fault=kill&node=1&token=${token()}`), 404);
		assert.equal(await statusOf("GET", "/..%2f..%2fpackage.json"), 404);
	});

	it("lets no link that cannot change anything cause a fault or set an input", async () => {
		const shared = ["--share", join(boards.folder, "links.json"), "--listen", `127.0.0.1:${await freePort()}`];
		for (const words of [["--allow-writes"], shared]) {
			const program = balsa("view", ...words);
			await program.until(/This one cannot.*\n|revoke/);
			const links = (program.output.match(/http\S+/g) ?? []).map((link) => link.replace("#", "index.html#"));
			for (const link of links) {
				const mayStrike = link !== links.at(-1);
				await visit(page, link);
				await see(page, ".node[data-role=leader]");
				assert.equal(await button(page, /^Kill/).count(), Number(mayStrike));
				assert.equal(await statusOf("POST", `/strike?fault=heal&node=1&token=${token()}`), mayStrike ? 200 : 403);
				assert.equal((await statusOf("POST", `/input?node=1&pin=1&level=0&token=${token()}`)) === 403, !mayStrike);
			}
			program.child.kill();
		}
	});

	it("shows a user only the keys of its prefix, and has no palette with --cluster", async () => {
		const key = join(boards.folder, "door.key");
		const { members, secretFile = "" } = boards.cluster.state();
		const add = balsa(
			"user",
			"add",
			"door",
			key,
			"--rights",
			"read",
			"--prefix",
			"door/",
			"--secret-file",
			secretFile,
			"--timeout",
			`${WAIT_MS}`,
		);
		assert.equal(await add.ended(), 0, add.output);
		const words = [
			"--secret-file",
			key,
			"--cluster",
			members.map(({ address, id, port }) => `${id}=${address}:${port}`).join(),
		];
		await view(...words);
		await see(page, ".keys:has-text('FORBIDDEN')");
		assert.doesNotMatch(await page.content(), /swordfish/);
		await view(...words, "--prefix", "door/");
		await see(page, "td:text-is('door/state')");
		await see(page, "[role=log] a:has-text('leads term')");
		assert.doesNotMatch(await page.content(), /swordfish/);
		assert.equal(await page.locator(".palette button").count(), 0);
		assert.equal(await statusOf("POST", `/strike?fault=kill&node=1&token=${token()}`), 403);
	});

	it("with --share outlasts its cluster, and shows the next one under the same link", async () => {
		using folder = temporaryFolder();
		const program = balsa(
			"view",
			"--share",
			join(folder.path, "links.json"),
			"--listen",
			`127.0.0.1:${await freePort()}`,
		);
		await program.until(/revoke/);
		await visit(page, `${/http\S+/.exec(program.output)}`.replace("#", "index.html#"));
		await see(page, "td:text-is('swordfish')");
		await boards.stop();
		await program.until(() => program.child.exitCode !== null || program.output.includes("Waiting for the cluster"));
		assert.equal(program.child.exitCode, null, program.output);
		await see(page, ".notice");
		boards = await Boards.start("view", true);
		client = await boards.open();
		await put("door/state", "new");
		await see(page, "main:not(:has(.notice)) td:text-is('new')");
		await page.getByRole("link", { name: "Overview" }).click();
		await see(page, ".value:text-is('new')");
		program.child.kill();
		await program.ended();
	});
});
