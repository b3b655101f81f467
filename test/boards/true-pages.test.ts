/** The boards' own page and that of `balsa view`, side by side on a phone, while the boards and the phone's link fail. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { waitFor } from "../../host/emulator/expect.ts";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import { statePath } from "../../host/emulator/state.ts";
import type { Links } from "../../host/page/server/board-links.ts";
import { BUILD } from "../../host/paths.ts";
import { launch, newPage, visit } from "../../scripts/harness/browser.ts";
import { runCommand } from "../host/cli/in-process.ts";
import { button, describeInBrowser, PHONE, see } from "../host/page/panes.ts";
import { Program } from "./program.ts";

const PATIENCE_MS = 120_000;
const ENTITIES = JSON.stringify({
	mode: { type: "switch", name: "Pump", default: "on", job: "pump" },
	"pump/record": { type: "output", name: "Motor" },
	speed: { type: "number", name: "Speed", min: 0, max: 100, default: 40 },
});
/** The lease outlasts the time in which a page must notice its holder's death. */
const PROGRAM = `
import Cluster from "balsa";
import { servePage } from "balsa/page";
import { alarm, keepEvents, outputRecord } from "balsa/recipes";

const cluster = new Cluster();
servePage(cluster, "well", ${ENTITIES});
keepEvents(cluster);
cluster.lead("pump", { seconds: 12 }).output(4, { record: outputRecord(cluster, "pump/record") }).write(1);
cluster.watch("dry", (_, text) => cluster.id === 2 && alarm(cluster, "dry", text, { site: true }));
`;

/** What a page shows at one moment. */
interface Sight {
	readonly title: string;
	readonly motor: string;
	readonly boards: readonly string[];
}

const SIGHT = `({
	title: document.querySelector("h1").textContent,
	motor: [...document.querySelectorAll("li:has(.title)")].find((row) => row.textContent.startsWith("Motor"))?.lastChild.textContent,
	boards: [...document.querySelectorAll("[aria-label=Boards] :is(.well, .unwell, .unknown)")].map((one) => one.textContent),
})`;

describeInBrowser("both pages of emulated boards", () => {
	let folder: string;
	let launcher: Program;
	let view: Program;
	let browser: Browser;
	let links: Links;
	let own: Page;
	let pages: Record<"own" | "view", Page>;

	async function balsa(...words: (string | number)[]): Promise<string> {
		const { code, error, out } = await runCommand(words.map(String));
		assert.equal(code, 0, error);
		return out;
	}

	const holder = () => Number([...launcher.output.matchAll(/ board (\d): pin 4 is 1\n/g)].at(-1)?.[1]);
	const onBoth = <Result>(task: (page: Page, name: string) => Promise<Result>) =>
		Promise.all(Object.entries(pages).map(([name, page]) => task(page, name)));
	const shoot = (what: string) =>
		onBoth((page, name) => page.screenshot({ path: join(BUILD, `true-page-${what}-${name}.png`), fullPage: true }));
	const sightOf = (page: Page, isWanted: (sight: Sight) => boolean) =>
		waitFor("the page", PATIENCE_MS, () => page.evaluate<Sight>(SIGHT), isWanted, JSON.stringify);
	const seeAllWell = () =>
		onBoth((page) => sightOf(page, ({ motor, title }) => title === "All is well" && motor === "Running"));
	const statesWith = (ids: readonly number[], state: string, others = "healthy") =>
		MEMBERS.map((id) => (ids.includes(id) ? state : others));

	before(async () => {
		folder = mkdtempSync(join(tmpdir(), "bt-"));
		const [program, entities, cluster] = ["main.js", "entities.json", "cluster"].map((name) => join(folder, name));
		writeFileSync(program, PROGRAM);
		writeFileSync(entities, ENTITIES);
		const options = ["--folder", cluster, "--app", program];
		launcher = new Program(process.execPath, ["scripts/start/start.ts", ...options]);
		await launcher.until(
			() => (/^Ready after/m.test(launcher.output) && holder() > 0) || launcher.child.exitCode !== null,
		);
		assert.equal(launcher.child.exitCode, null, launcher.output);
		process.env["BALSA_STATE"] = statePath(cluster);
		view = new Program(process.execPath, ["host/cli/balsa.mjs", "view", "--entities", entities]);
		links = JSON.parse(await balsa("page", "--json", "--timeout", PATIENCE_MS));
		await view.until(/Open \S+\n/);
		browser = await launch();
		own = await newPage(browser, PHONE);
		pages = { own, view: await newPage(browser, PHONE) };
		await Promise.all([visit(own, links.write), visit(pages.view, `${/http\S+/.exec(view.output)}`)]);
		await seeAllWell();
	});
	after(async () => {
		delete process.env["BALSA_STATE"];
		await browser?.close();
		for (const each of [view, launcher]) {
			each?.child.kill("SIGTERM");
			await each?.ended();
		}
		rmSync(folder, { recursive: true, force: true });
	});

	it("keeps a typed number while a poll fails", async () => {
		await own.getByLabel("Speed").fill("55");
		await own.route(/state/, (route) => route.abort());
		await see(own, "h1:text-is('No connection')").finally(() => own.unrouteAll());
		await seeAllWell();
		assert.equal(await own.getByLabel("Speed").inputValue(), "55");
	});

	it("no longer says that a number was not saved after Cancel", async () => {
		await own.getByLabel("Speed").fill("101");
		await button(own, "Save").tap();
		await see(own, "[role=alert]:has-text('Not saved')");
		await button(own, "Cancel").tap();
		await button(own, "Cancel").waitFor({ state: "detached" });
		assert.equal(await own.getByRole("alert").count(), 0);
	});

	it("lists one event for a double tap", async () => {
		const events = (name: string) =>
			own.locator(`[aria-label="Last events"] li:has-text("${name}"):has-text("from the page")`);
		await own.getByRole("switch").evaluate((element: { click(): void }) => [element.click(), element.click()]);
		await see(own, "[role=switch][aria-checked=false]");
		// A later event shows that no more of the switch's will come.
		await own.getByLabel("Speed").fill("41");
		await own.keyboard.press("Enter");
		await events("Speed").waitFor();
		assert.equal(await events("Pump").count(), 1);
	});

	it("blames no board for an alarm of the site", async () => {
		await balsa("put", "dry", "no water");
		const sights = await onBoth((page) =>
			sightOf(page, ({ boards, title }) => title === "dry: no water" && !boards.includes("Unknown")),
		);
		await shoot("alarm");
		await balsa("delete", "dry");
		for (const { boards } of sights) assert.deepEqual(boards, statesWith([], ""));
	});

	it("shows a dead holder as silent, and its output as unknown, before its lease has ended", async () => {
		await seeAllWell();
		const id = holder();
		await balsa("node", "kill", id);
		const startMs = performance.now();
		const sights = await onBoth(async (page, name) => {
			const sight = await sightOf(page, ({ boards }) => boards[id - 1] === "no answer");
			console.log(`      ${name}: ${Math.round(performance.now() - startMs)} ms after the power cut`);
			return sight;
		});
		await shoot("dead-holder");
		await balsa("node", "start", id);
		for (const { motor, title } of sights) assert.deepEqual([title, motor], ["Pump has probably stopped", "Unknown"]);
	});

	it("shows a board that only the other boards cannot reach as silent", async () => {
		await seeAllWell();
		const id = holder() === 5 ? 4 : 5;
		for (const other of MEMBERS.filter((each) => each !== id)) await balsa("net", "cut", id, other);
		await onBoth((page) => see(page, `h1:text-is("No answer from board ${id}")`)).finally(() => balsa("net", "heal"));
	});

	describe("after the death of three boards, among them the holder and board 1", () => {
		let dead: number[];

		before(async () => {
			await seeAllWell();
			dead = [...new Set([1, holder(), 2, 3])].slice(0, 3);
			for (const id of dead) await balsa("node", "kill", id);
			await see(own, "h1:text-is('The boards have no majority')");
		});

		it("says which boards answer", async () => {
			const expected = statesWith(dead, "no answer", "waits for the others");
			await onBoth((page) => sightOf(page, ({ boards }) => `${boards}` === `${expected}`));
			await shoot("no-majority");
		});

		it("can be loaded again", async () => {
			const other = await newPage(browser, PHONE);
			await other.goto(links.write);
			await see(other, ".unwell:text-is('no answer')", dead.length);
			await other.close();
		});

		it("never shows the other two as working when one of them returns", async () => {
			const rest = dead.slice(0, 2);
			await balsa("node", "start", dead[2]);
			await onBoth((page) =>
				sightOf(page, ({ boards, motor, title }) => {
					assert.ok(title !== "All is well" && rest.every((id) => boards[id - 1] !== "healthy"), `${title}: ${boards}`);
					return `${boards}` === `${statesWith(rest, "no answer")}` && motor === "Running";
				}),
			);
			await shoot("two-dead");
		});
	});
});
