/** The page as the owner of a site uses it: on a phone, with the entities of the manual and a link that lasts. */
import assert from "node:assert/strict";
import { readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import axe from "axe-core";
import jsQR from "jsqr";
import type { Browser, Page } from "playwright-core";
import { DONE } from "../../../core/reasons.ts";
import { PROGRAM_CRASHED, PROGRAM_ENDED, PROGRAM_LEFT_OUT } from "../../../core/wire/records.ts";
import { waitFor } from "../../../host/emulator/expect.ts";
import { BUILD, ROOT } from "../../../host/paths.ts";
import type { BalsaClient } from "../../../platform/node/client/client.ts";
import { launch, newPage, visit } from "../../../scripts/harness/browser.ts";
import { freePort } from "../../../scripts/harness/ports.ts";
import { Program } from "../../boards/program.ts";
import { commandsIn } from "../../docs/commands.ts";
import { CLUSTER_ID, HostCluster } from "../cli/host-cluster.ts";
import { report, withProgram } from "../entities/failed-program.ts";
import { putRecord, putWaiter } from "../entities/waiter.ts";
import { button, describeInBrowser, PHONE, see } from "./panes.ts";

const WAIT_MS = 60_000;
const IDS = [1, 2, 3];
const MARKUP = "<img src=x>";
const [, ENTITIES] = /```json\n(.*?)```/s.exec(readFileSync(join(ROOT, "docs/page.md"), "utf8")) ?? [];

const OLD = `data: ${JSON.stringify([
	{ type: "begin", ms: 0, strikesUntilMs: 0, note: "" },
	{ type: "checks", ms: 3_600_000, counts: {} },
])}\n\n`;

/** @returns what a camera reads in the block characters of a terminal */
function scanned(output: string): string | undefined {
	const lines = output.match(/^[█▀▄ ]+$/gm) ?? [];
	const rows = lines.flatMap((line) => ["█▀", "█▄"].map((lit) => [...line].map((block) => lit.includes(block))));
	const scale = 4;
	const [width, height] = [rows[0].length * scale, rows.length * scale];
	const isLit = (pixel: number) => rows[Math.floor(pixel / width / scale)][Math.floor((pixel % width) / scale)];
	const rgba = Uint8ClampedArray.from({ length: 4 * width * height }, (_, byte) => (isLit(byte >> 2) ? 255 : 0));
	return jsQR(rgba, width, height)?.data;
}

describeInBrowser("the owner's page", () => {
	let cluster: HostCluster;
	let client: BalsaClient;
	let browser: Browser;
	let page: Page;
	let view: Program;
	let port: number;
	const file = (name: string) => join(cluster.folder, name);
	const links = () => view.output.match(/http\S+/g) ?? assert.fail(view.output);
	const put = async (key: string, value: string) => assert.equal((await client.put(key, value, WAIT_MS)).reason, DONE);
	const get = async (key: string) => Buffer.from((await client.get(key, WAIT_MS)).value).toString();
	const seeTitle = (title: string) => see(page, `h1:text-is("${title}")`);
	const seeAt = (name: string, text: string) => see(page, `li:has(.title:text-is("${name}")) :text-is("${text}")`);

	async function start(...more: string[]): Promise<void> {
		const members = IDS.map((id) => `${id}=${cluster.address(id)}`).join();
		const words = ["--cluster", members, "--cluster-id", CLUSTER_ID, "--listen", `127.0.0.1:${port}`, ...more];
		const files = ["--entities", file("entities.json"), "--share", file("links.json")];
		view = new Program(process.execPath, ["host/cli/balsa.mjs", "view", ...words, ...files]);
		await view.until(/A phone cannot reach this address/);
	}

	async function end(): Promise<void> {
		view.child.kill("SIGKILL");
		await view.ended();
	}

	function ask(link: string, path: string, fields: object = {}, init: RequestInit = {}): Promise<Response> {
		return fetch(new URL(`${path}?${new URLSearchParams({ token: link.split("live=")[1], ...fields })}`, link), init);
	}

	async function control(link: string, fields: object = {}, headers = {}): Promise<number> {
		return (await ask(link, "control", { key: "pump/mode", value: "off", ...fields }, { method: "POST", headers }))
			.status;
	}

	async function look(name: string): Promise<void> {
		await page.screenshot({ path: join(BUILD, "screenshots", `owner-${name}.png`), fullPage: true });
		assert.ok(await page.evaluate("document.documentElement.scrollWidth <= innerWidth"));
		await page.evaluate(axe.source);
		const { violations }: axe.AxeResults = await page.evaluate("axe.run({ preload: false })");
		assert.deepEqual(
			violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`),
			[],
		);
	}

	async function seeNothingAsCurrent(title: string): Promise<void> {
		await seeTitle(title);
		assert.equal(await page.locator(".well, .value, [role=switch], :text('Running')").count(), 0);
	}

	/** Waits until no board has been "Unknown" for two rounds of questions, which are as slow as on a poor Wi-Fi. */
	async function seeSteadyBoards(): Promise<void> {
		await page.route(/boards\?/, (route) => sleep(400).then(() => route.continue()));
		for (let round = 0; round < 2; round++) await page.waitForResponse(/boards\?/);
		await page.evaluate(`{
			const card = document.querySelector("[aria-label=Boards]");
			window.unknownMs = performance.now();
			window.look = () => card.querySelector(".unknown") && (unknownMs = performance.now());
			new MutationObserver(look).observe(card, { subtree: true, attributes: true });
		}`);
		const isSteady = () => page.evaluate("!look() && performance.now() > unknownMs + 7000");
		await waitFor("steady boards", 2 * WAIT_MS, isSteady, Boolean);
		await page.unrouteAll({ behavior: "wait" });
	}

	before(async () => {
		[cluster, browser, port] = await Promise.all([HostCluster.start(3), launch(), freePort()]);
		client = await cluster.client();
		page = await newPage(browser, PHONE);
		const odd = { type: "sensor", name: MARKUP, unit: MARKUP, default: 1 };
		const smoke = { type: "binary_sensor", name: "Pump house", device_class: "smoke", default: "off" };
		const well = { type: "output", name: "Well" };
		const boards = { 3: "Cellar" };
		writeFileSync(
			file("entities.json"),
			JSON.stringify({ ...JSON.parse(ENTITIES), odd, smoke, boards, "well/record": well, reset: { type: "button" } }),
		);
		await put("pump/pressure", "2.4");
		await put("pump/leak", "0");
		await start("--allow-writes");
		await visit(page, scanned(view.output) ?? assert.fail(view.output));
	});
	after(async () => {
		await Promise.all([browser.close(), end()]);
		client.destroy();
		cluster.stop();
	});

	it("takes each press of a button once, and shows the last events as text", async () => {
		const sent = page.waitForRequest(/control/);
		await page.getByRole("button", { name: "Press reset" }).tap();
		await seeAt("reset", "No board has taken the last press");
		await put("reset", "TAKEN");
		assert.equal((await fetch((await sent).url(), { method: "POST" })).status, 409);
		assert.equal(await get("reset"), "TAKEN");
		await put("balsa/alerts/events/0", `1\t3\t1.0\t2.0\tpit\t${MARKUP}\n`);
		await see(page, `[aria-label="Last events"] :text-is("pit: ${MARKUP} (Cellar)")`);
		await client.delete("balsa/alerts/events/0");
	});

	it("says that the pump has stopped until a board has its job, and shows names and units as text", async () => {
		await seeTitle("Pump has stopped");
		await putWaiter(client, "pump", "board 1");
		await seeTitle("All is well");
		await seeAt("Pump", "Controlled by board 1");
		await seeAt("Pressure", "2.4 bar");
		await seeAt("Floor", "Dry");
		await seeAt(MARKUP, `1 ${MARKUP}`);
		assert.equal(await page.locator("img").count(), 0);
		await look("healthy");
	});

	it("shows the state of an output only while its holder has the job", async () => {
		await seeAt("Well", "No record");
		const { lease } = await putRecord(client, "well", "resting");
		await seeAt("Well", "Resting");
		await putRecord(client, "well", "on", lease);
		await seeAt("Well", "Running");
		await seeAt("Well", "1.50 hours, 12 starts");
		await look("output");
		await client.revoke(lease, WAIT_MS);
		await seeAt("Well", "Unknown");
	});

	it("sets keys that do not exist yet, and says whether each change was saved", async () => {
		await page.getByRole("switch").tap();
		await seeAt("Pump", "Saved");
		assert.equal(await page.getByRole("switch").isChecked(), false);
		await page.getByRole("combobox").selectOption("tank");
		await seeAt("Source", "Saved");
		await page.getByRole("textbox").fill("101");
		await button(page, "Save").tap();
		await see(page, "[role=alert]:has-text('Not saved'):has-text('from 0 to 100')");
		await look("refused");
		await page.getByRole("textbox").tap();
		await page.keyboard.type("7,5\n");
		await seeAt("Speed", "Saved");
		assert.deepEqual(
			[await get("pump/mode"), await get("pump/source"), await get("pump/speed")],
			["off", "tank", "7.5"],
		);
	});

	it("does not take an unexpected value for off", async () => {
		await put("pump/mode", "on");
		await seeTitle("Pump has an unexpected value");
		await page.emulateMedia({ colorScheme: "dark" });
		await look("unexpected");
		await page.emulateMedia({ colorScheme: "light" });
		await button(page, "Turn on").tap();
		await seeTitle("All is well");
	});

	it("puts a sensor that reports trouble first", async () => {
		await put("smoke", "on");
		await seeTitle("Pump house: Smoke detected");
		await see(page, "[aria-label=Controls] li:first-child .unwell:text-is('Smoke detected')");
		await look("smoke");
		await put("smoke", "off");
		await seeTitle("All is well");
	});

	it("puts an alarm first, and keeps its text as text", async () => {
		report(cluster, 3, { code: "ALARM", name: "Tank", text: `too warm\n${MARKUP} {{ '41' }}` });
		await seeTitle(`Tank: too warm ${MARKUP} {{ '41' }}`);
		assert.equal(await page.locator("img").count(), 0);
		await look("alarm");
	});

	it("does not say that a job runs while it keeps failing to start", async () => {
		for (const id of IDS) report(cluster, id, { code: "JOB_FAILS", name: "pump", text: "Error: no pressure" });
		await seeTitle("Pump keeps failing to start");
		await see(page, "[aria-label=Boards] p:text-is('pump: Error: no pressure')", 3);
		await seeAt("Pump", "Keeps failing to start");
		await look("job-fails");
		for (const id of IDS) report(cluster, id);
		await seeTitle("All is well");
	});

	it("keeps the raw keys one tap away, and finds its entities behind 200 other keys", async () => {
		for (let key = 0; key < 200; key++) await put(`a${key}`, "");
		assert.equal(await button(page, "Add a key").count(), 0);
		await page.getByText("Keys and details").tap();
		await see(page, ":text('These are the first 200 keys')");
		await seeAt("Pump", "Controlled by board 1");
		await seeAt("Pressure", "2.4 bar");
		await client.deleteRange("a", "b", WAIT_MS);
		await page.locator(":text-is('a0')").waitFor({ state: "detached" });
		assert.equal(await button(page, "Add a key").count(), 1);
		await page.getByText("Keys and details").tap();
	});

	it("changes nothing without the credential or the option, for another page, or for a request that comes late", async () => {
		const { revision } = await client.get("pump/mode", WAIT_MS);
		const [writing, showing] = links();
		assert.equal(await control(showing), 403);
		assert.equal(await control(writing, { token: "" }), 403);
		assert.equal(await control(writing, {}, { origin: "http://127.0.0.1:1" }), 403);
		for (const fields of [
			{ value: "on" },
			{ key: "pump/leak", value: "1" },
			{ key: "b" },
			{ seen: Date.now() - 13_000 },
		])
			assert.equal(await control(writing, fields), 409);
		await end();
		await start();
		assert.deepEqual([...links()], [showing]);
		assert.deepEqual([await control(writing), await control(showing)], [403, 403]);
		assert.equal((await client.get("pump/mode", WAIT_MS)).revision, revision);
	});

	it("shows nothing as current while the command has ended or hangs, and goes on with the same link", async () => {
		await end();
		await seeNothingAsCurrent("No connection");
		await look("no-connection");
		await start("--allow-writes");
		await seeTitle("All is well");
		view.child.kill("SIGSTOP");
		// The word of the boards expires a second before the keys do.
		await see(page, ":text('The last known values are from')");
		await seeNothingAsCurrent("Waiting for an answer…").finally(() => view.child.kill("SIGCONT"));
		await seeTitle("All is well");
	});

	it("says so in the picture of Raft while the command hangs", async () => {
		const raft = await newPage(browser, PHONE);
		const notice = raft.locator(".notice");
		await visit(raft, links()[0].replace("#", "index.html#"));
		await see(raft, ".node[data-role=leader]");
		view.child.kill("SIGSTOP");
		await notice.waitFor().finally(() => view.child.kill("SIGCONT"));
		await notice.waitFor({ state: "detached" });
		await raft.close();
	});

	it("shows the stream of a restarted command at once, although the one before it was an hour old", async () => {
		const raft = await newPage(browser, PHONE);
		await raft.route(/events/, (route) => route.fulfill({ contentType: "text/event-stream", body: OLD }));
		await visit(raft, links()[0].replace("#", "index.html#"));
		await see(raft, "[role=timer]:text-matches('^3[56]')");
		await raft.unrouteAll();
		await see(raft, ".node[data-role=leader]");
		await raft.close();
	});

	it("revokes its links and their streams when their file is deleted", async () => {
		const [old] = links();
		const stream = await ask(old, "events");
		assert.equal(statSync(file("links.json")).mode & 0o777, 0o600);
		view.output = "";
		rmSync(file("links.json"));
		await assert.rejects(stream.text());
		await seeNothingAsCurrent("This link no longer works");
		assert.equal(await control(old), 403);
		await view.until(/revoke/);
		await visit(page, links()[0]);
		await seeTitle("All is well");
	});

	it("names the board whose program has failed, and shows its error as text", async () => {
		const fail = await withProgram(cluster, 2);
		const kinds = {
			"has crashed": PROGRAM_CRASHED,
			"has failed": PROGRAM_ENDED,
			"does not run": PROGRAM_LEFT_OUT,
		};
		for (const [words, kind] of Object.entries(kinds)) {
			fail(kind, `TypeError: ${MARKUP} at main.js:${kind}`);
			await seeTitle(`The program ${words} on board 2`);
			await see(page, `li:has-text("Board 2") p:text-is("TypeError: ${MARKUP} at main.js:${kind}")`);
		}
		await look("failed-program");
		fail();
	});

	it("says what has stopped as one board after the other dies", async () => {
		cluster.crash(3);
		await seeTitle("No answer from Cellar");
		await seeAt("Pump", "Controlled by board 1");
		await look("one-dead");
		await seeSteadyBoards();
		cluster.crash(2);
		await see(page, ".unwell:text-is('waits for the others')");
		await seeNothingAsCurrent("Pump has probably stopped");
		await look("no-majority");
		cluster.crash(1);
		await seeNothingAsCurrent("No board answers");
		await seeAt("Pump", "Last known: On");
	});

	it("opens while the cluster cannot be found, which ends a command without --share", async () => {
		const [link] = links();
		const withoutCluster = (...words: string[]) =>
			new Program(process.execPath, ["host/cli/balsa.mjs", "view", ...words], { BALSA_STATE: file("none") });
		await end();
		assert.equal(await withoutCluster().ended(), 2);
		const [[, ...share]] = commandsIn("docs/page.md", "--share", { "links.json": file("links.json") });
		view = withoutCluster(...share, "--listen", `127.0.0.1:${port}`);
		await view.until(/revoke/);
		await visit(page, link);
		await seeTitle("No board answers");
	});
});
