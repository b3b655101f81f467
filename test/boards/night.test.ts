/** A bad night of the sump on emulated boards, and what its owner reads of it in the morning. */
import assert from "node:assert/strict";
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import axe from "axe-core";
import type { Browser } from "playwright-core";
import { main } from "../../host/cli/main.ts";
import { statePath } from "../../host/emulator/state.ts";
import { BUILD } from "../../host/paths.ts";
import { launch, newPage, visit } from "../../scripts/harness/browser.ts";
import { describeInBrowser, PHONE } from "../host/page/panes.ts";
import { Program } from "./program.ts";

const PATIENCE_MS = 150_000;
const WITH_BUTTON = `import { onPress } from "balsa/recipes";
export default function withButton() {
	main();
	onPress(globalThis.balsa, "horn", () => trace("the horn is silent\\n"));
}`;

describeInBrowser("the sump on emulated boards", () => {
	let folder: string;
	let launcher: Program;
	let browser: Browser;

	async function balsa(line: string): Promise<string> {
		let text = "";
		const add = (data: string | Uint8Array) => (text += data);
		assert.equal(await main(line.split(" "), { out: add, error: add }), 0, text);
		return text;
	}

	before(async () => {
		folder = mkdtempSync(join(tmpdir(), "bn-"));
		const read = (name: string) => readFileSync(join("examples/sump", name), "utf8");
		const hasty = read("main.js").replace("ALARM_SECONDS = 150", "ALARM_SECONDS = 10");
		const entities = { ...JSON.parse(read("entities.json")), horn: { type: "button", name: "Silence the horn" } };
		writeFileSync(join(folder, "main.js"), hasty.replace("export default ", "") + WITH_BUTTON);
		writeFileSync(join(folder, "entities.json"), JSON.stringify(entities));
		copyFileSync("examples/sump/manifest.json", join(folder, "manifest.json"));
		const options = ["--folder", join(folder, "cluster"), "--app", join(folder, "main.js")];
		launcher = new Program(process.execPath, ["scripts/start/start.ts", ...options]);
		await launcher.until(() => /^Ready after/m.test(launcher.output) || launcher.child.exitCode !== null);
		assert.equal(launcher.child.exitCode, null, launcher.output);
		process.env["BALSA_STATE"] = statePath(join(folder, "cluster"));
		browser = await launch();
	});
	after(async () => {
		delete process.env["BALSA_STATE"];
		await browser?.close();
		launcher.child.kill("SIGTERM");
		await launcher.ended();
		rmSync(folder, { recursive: true, force: true });
	});

	it("tells its owner of an alarm, two dead boards and a power cut", async () => {
		const events = () => balsa(`events --entities ${join(folder, "entities.json")} --timeout ${PATIENCE_MS}`);
		const page = await newPage(browser, PHONE);
		const shown = (words: RegExp) =>
			page.getByLabel("Last events").filter({ hasText: words }).waitFor({ timeout: PATIENCE_MS });
		const shoot = (name: string) => page.screenshot({ path: join(BUILD, `board-page-${name}.png`), fullPage: true });
		await visit(page, JSON.parse(await balsa(`page --json --timeout ${PATIENCE_MS}`)).write);

		await balsa("node pin 1 1 0");
		await launcher.until(/board 1: pin 4 is 1/);
		await balsa("node pin 2 1 0");
		await shown(/pit: the water does not fall/);
		await page.getByRole("button", { name: "Press Silence the horn" }).tap();
		await shown(/Silence the horn: pressed/);
		for (const id of "15") await balsa(`node kill ${id}`);
		await shown(/does not answer.*does not answer/);
		await page.getByText("Running", { exact: true }).waitFor({ timeout: PATIENCE_MS });
		await shoot("night");
		for (const id of "34") await balsa(`node kill ${id}`);
		await page.getByLabel("Work without a majority").getByText("On", { exact: true }).waitFor({ timeout: PATIENCE_MS });
		assert.equal(await page.locator("h1").textContent(), "pit: the water does not fall");
		await shoot("alone");
		await balsa("node pin 2 1 1");
		await balsa("node kill 2");
		for (const id of "2345") await balsa(`node start ${id}`);
		await shown(/Over: pit/);
		await shoot("morning");

		const story = [
			"pit: the water does not fall",
			"Silence the horn: pressed",
			"Right pump took charge of",
			"a board does not answer .Left pump.",
			"Right pump started when its power came on",
			"Over: pit",
		];
		assert.match(await events(), new RegExp(story.map((words) => `:\\d\\d  ${words}`).join(".*"), "s"));
		await shown(/Over: pit.*The power came on .Right pump, Third board.*does not answer.*took charge.*does not fall/);
		assert.doesNotMatch(await balsa("events --json"), /Over: a board does not answer \(board 1/);
		assert.equal(launcher.output.match(/the horn is silent/g)?.length, 1);
		assert.equal(await page.evaluate("document.documentElement.scrollWidth"), PHONE.viewport.width);
		await page.evaluate(axe.source);
		assert.deepEqual((await page.evaluate<axe.AxeResults>("axe.run({ preload: false })")).violations, []);
	}).timeout(3 * PATIENCE_MS);
});
