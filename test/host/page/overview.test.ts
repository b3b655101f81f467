/** The overview of `balsa view` in Chromium at the width of a phone, with members on Node.js. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import axe from "axe-core";
import type { Browser, Page, Route } from "playwright-core";
import { DONE } from "../../../core/reasons.ts";
import { BUILD } from "../../../host/paths.ts";
import type { BalsaClient, Data } from "../../../platform/node/client/client.ts";
import { drawn, launch, newPage, visit } from "../../../scripts/harness/browser.ts";
import { Program } from "../../boards/program.ts";
import { CLUSTER_ID, HostCluster } from "../cli/host-cluster.ts";
import { putWaiter } from "../entities/waiter.ts";
import { button, describeInBrowser, see } from "./panes.ts";

const WAIT_MS = 60_000;
const MARKUP = "<img src=x onerror=alert(1)>";

describeInBrowser("the overview", () => {
	let cluster: HostCluster;
	let client: BalsaClient;
	let browser: Browser;
	let page: Page;
	/** The links of a command with --allow-writes, and that of a command without. */
	let [writing, showing, plain] = ["", "", ""];
	let waiter = "";
	const programs: Program[] = [];

	async function view(...more: string[]): Promise<string[]> {
		const members = [1, 2, 3].map((id) => `${id}=${cluster.address(id)}`).join();
		const words = ["view", "--cluster", members, "--cluster-id", CLUSTER_ID, "--timeout", `${WAIT_MS}`, ...more];
		const program = new Program(process.execPath, ["host/cli/balsa.mjs", ...words]);
		programs.push(program);
		await program.until(/\n$/);
		return program.output.match(/http\S+/g) ?? assert.fail(program.output);
	}

	async function put(key: Data, value: Data, lease = 0): Promise<void> {
		assert.equal((await client.put(key, value, WAIT_MS, lease)).reason, DONE);
	}

	const get = async (key: string) => Buffer.from((await client.get(key, WAIT_MS)).value).toString();
	const seeValue = (key: string, value: string) => see(page, `li:has(:text-is("${key}")):has(:text-is("${value}"))`);

	/** @returns the address that sets a key to "changed", with the token of a link */
	async function change(link: string, key: string, token = link.split("live=")[1]): Promise<string> {
		const revision = `${(await client.get(key, WAIT_MS)).modRevision}`;
		const fields = { token, key: Buffer.from(key).toString("hex"), value: "changed", revision };
		return new URL(`value?${new URLSearchParams(fields)}`, link).href;
	}

	const post = async (url: string) => (await fetch(url, { method: "POST" })).status;

	before(async () => {
		[cluster, browser] = await Promise.all([HostCluster.start(3), launch()]);
		client = await cluster.client();
		page = await newPage(browser, { viewport: { width: 360, height: 740 }, hasTouch: true });
		[[writing, showing], [plain]] = await Promise.all([view("--allow-writes", "--prefix", "pump/"), view()]);
		await put("safe/code", "swordfish");
		await put("pump/mode", "auto");
		await put(`pump/${MARKUP}`, MARKUP + "W".repeat(40));
		await put("pump/receipt/c7", "0a1b2c3d4e");
		await put("pump/r202612291200", "17");
		await put("pump/raw", Uint8Array.of(0xff, 0x0a));
		await put("pump/alive", "1", (await client.grant(300, WAIT_MS)).lease);
	});
	after(async () => {
		await browser.close();
		for (const { child } of programs) child.kill();
		await Promise.all(programs.map((program) => program.ended()));
		client.destroy();
		cluster.stop();
	});

	it("opens once there is a job, and is one click from the picture of Raft", async () => {
		assert.equal((await fetch(plain)).redirected, false);
		waiter = (await putWaiter(client, "pump", "board 2")).key;
		await putWaiter(client, "pump", "board 1");
		await visit(page, plain);
		assert.deepEqual(await page.locator("[aria-label=Jobs] li > *").allTextContents(), [
			"pump",
			"board 2",
			"1 waiting",
		]);
		await see(page, ".well", 3);
		assert.equal(await page.getByRole("button").count(), 0);
		await page.getByRole("link", { name: "Raft at work" }).click();
		await see(page, ".node[data-role=leader]");
		await page.getByRole("link", { name: "Overview" }).click();
		await seeValue("pump/mode", "auto");
	});

	it("shows keys as text, fits a phone, and passes axe", async () => {
		await visit(page, writing);
		const names = ["pump/<img src=x onerror=alert(1)>", "pump/alive", "pump/mode", "pump/r202612291200", "pump/raw"];
		assert.deepEqual(await page.locator("[aria-label=Keys] .name").allTextContents(), names);
		assert.equal(await page.locator("img").count(), 0);
		assert.equal(await page.locator("[aria-label=Keys] .value").last().textContent(), "\\xff\\n");
		assert.equal(await button(page, /^Change/).count(), 3);
		await button(page, "Change pump/mode").tap();
		await drawn(page);
		await page.screenshot({ path: join(BUILD, "screenshots", "overview.png"), fullPage: true });
		assert.ok(await page.evaluate("document.documentElement.scrollWidth <= innerWidth"));
		await page.evaluate(axe.source);
		const { violations }: axe.AxeResults = await page.evaluate("axe.run({ preload: false })");
		assert.deepEqual(
			violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`),
			[],
		);
	});

	it("changes a value, but warns first if another has changed it meanwhile", async () => {
		await page.getByLabel("New value").fill("off & ü?");
		await put("pump/mode", "eco");
		await seeValue("pump/mode", "eco");
		await button(page, "Save").tap();
		await see(page, "[role=alert]:has-text('CONFLICT')");
		assert.equal(await get("pump/mode"), "eco");
		await button(page, "Save").tap();
		await seeValue("pump/mode", "off & ü?");
		assert.equal(await get("pump/mode"), "off & ü?");
	});

	it("replaces the old value with what is typed, and says that it is saved", async () => {
		await button(page, "Change pump/mode").tap();
		await page.keyboard.type("off\n");
		await see(page, "li:has(:text-is('off')) .saved");
		assert.equal(await get("pump/mode"), "off");
	});

	it("keeps what is typed while the value before it is saved, and then the keyboard's focus", async () => {
		const held = Promise.withResolvers<Route>();
		await page.route(/value\?/, held.resolve, { times: 1 });
		await button(page, "Change pump/mode").tap();
		await page.keyboard.type("eco\n");
		const route = await held.promise;
		await page.getByLabel("New value").fill("off");
		await route.continue();
		await see(page, "li:has(:text-is('eco')) .saved");
		assert.deepEqual(await page.locator("[name=value]").evaluateAll((all) => all.map((one) => one.value)), ["off"]);
		await page.keyboard.press("Enter");
		await see(page, "li:has(:text-is('off')) [aria-label='Change pump/mode']:focus");
	});

	it("shows a blank that is typed or stored, and lets a person take it away", async () => {
		for (const [typed, shown] of [
			["off ", "off␣"],
			["\u00a0off", "\\u{a0}off"],
			["off\t", "off\\t"],
		]) {
			await button(page, "Change pump/mode").tap();
			await page.getByLabel("New value").fill(typed);
			await page.getByText(`“${shown}” has a blank`).waitFor();
			await button(page, "Save").tap();
			await page.locator(".value").getByText(shown, { exact: true }).waitFor();
			assert.equal(await get("pump/mode"), typed);
		}
		await put("pump/mode", "off");
		await put("pump/mode ", "off");
		await seeValue("pump/mode␣", "off");
	});

	it("adds a key", async () => {
		await button(page, "Add a key").tap();
		await page.keyboard.type("größe");
		await page.getByLabel("New value").fill("40");
		await page.keyboard.press("Enter");
		await seeValue("pump/größe", "40");
		assert.equal(await get("pump/größe"), "40");
	});

	it("changes nothing without the option or the credential, outside its prefix, or for another page", async () => {
		const { revision } = await client.get("pump/mode", WAIT_MS);
		assert.equal(await post(await change(plain, "pump/mode")), 403);
		assert.equal(await post(await change(showing, "pump/mode")), 403);
		for (const token of ["", "0".repeat(32)]) assert.equal(await post(await change(writing, "pump/mode", token)), 403);
		for (const key of ["safe/code", "pump/alive", waiter])
			assert.equal(await post(await change(writing, key)), 409, key);
		for (const path of ["keys", "boards"]) assert.equal((await fetch(new URL(path, writing))).status, 403);
		const url = await change(writing, "pump/mode");
		assert.equal((await fetch(url)).status, 404);
		assert.equal(await post(url.replace("key=", "key=x")), 400);
		assert.equal(await post(url.replace("value?", "input?")), 403);
		assert.equal((await fetch(writing)).headers.get("x-frame-options"), "DENY");

		const other = createServer((_, response) => response.end("another page")).listen(0, "127.0.0.1");
		await once(other, "listening");
		await page.goto(`http://127.0.0.1:${(other.address() as AddressInfo).port}/`).finally(() => other.close());
		await page.evaluate(`fetch(${JSON.stringify(url)}, { method: "POST", mode: "no-cors" }).then(() => {})`);
		assert.equal((await client.get("pump/mode", WAIT_MS)).revision, revision);
		assert.equal(await post(url), 200);
	});

	it("tells of a board that is silent, and of a command that has ended", async () => {
		cluster.crash(((await client.get("pump/mode", WAIT_MS)).leader % 3) + 1);
		await visit(page, showing);
		await see(page, ".unwell:text-is('no answer')");
		await see(page, "li:has-text('NO_ANSWER: check the power')");
		assert.equal(await page.getByRole("button").count(), 0);
		programs[0].child.kill("SIGKILL");
		await see(page, "h1:text-is('No connection')");
		assert.equal(await page.locator(".well, .value").count(), 0);
	});
});
