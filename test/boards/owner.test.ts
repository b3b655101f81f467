/** The owner of emulated boards, with an old phone and a real ntfy server on loopback. */
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Browser, chromium, type Page } from "playwright-core";
import { main } from "../../host/cli/main.ts";
import { waitFor } from "../../host/emulator/expect.ts";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import { statePath } from "../../host/emulator/state.ts";
import type { Links } from "../../host/page/server/board-links.ts";
import { BUILD } from "../../host/paths.ts";
import { CHROMIUM, newPage, visit } from "../../scripts/harness/browser.ts";
import { freePort } from "../../scripts/harness/ports.ts";
import { runCommand } from "../host/cli/in-process.ts";
import { describeInBrowser, PHONE, see } from "../host/page/panes.ts";
import { Program } from "./program.ts";

const NTFY = join(BUILD, "ntfy/bin/ntfy");
const PATIENCE_MS = 150_000;
const PROGRAM = `
import Cluster from "balsa";
import { sendAlerts } from "balsa/alerts";
import { servePage } from "balsa/page";
import { alarm } from "balsa/recipes";
import Timer from "timer";

const cluster = new Cluster();
sendAlerts(cluster, { site: "Well", remindMinutes: 1 });
servePage(cluster, "well", { zones: { type: "number", name: "Zones", min: 0, max: 9, default: 2, job: "pump" } });
cluster.lead("pump").output(4).write(1);
Timer.repeat(() => {
	alarm(cluster, "cellar", cluster.get("cellar"), { site: true });
	new Array(Number(cluster.get("zones") ?? 2) - 1);
}, 1000);
`;

describeInBrowser("the owner of emulated boards", () => {
	let folder: string;
	let launcher: Program;
	let ntfy: Program | undefined;
	let browser: Browser;
	let page: Page;
	let links: Links;
	const seeTitle = (title: string) => page.waitForSelector(`h1:text-matches("${title}")`, { timeout: PATIENCE_MS });
	const shoot = (name: string) => page.screenshot({ path: join(BUILD, `board-page-${name}.png`), fullPage: true });

	async function balsa(...words: string[]): Promise<string> {
		let text = "";
		const add = (data: string | Uint8Array) => (text += data);
		assert.equal(await main(words, { out: add, error: add }), 0, text);
		return text;
	}

	async function setZones(value: string): Promise<void> {
		await page.getByLabel("Zones").first().fill(value);
		await page.keyboard.press("Enter");
	}

	before(async () => {
		folder = mkdtempSync(join(tmpdir(), "bo-"));
		writeFileSync(join(folder, "main.js"), PROGRAM);
		const options = ["--folder", join(folder, "cluster"), "--app", join(folder, "main.js")];
		launcher = new Program(process.execPath, ["scripts/start/start.ts", ...options]);
		await launcher.until(() => /^Ready after/m.test(launcher.output) || launcher.child.exitCode !== null);
		assert.equal(launcher.child.exitCode, null, launcher.output);
		process.env["BALSA_STATE"] = statePath(join(folder, "cluster"));
		links = JSON.parse(await balsa("page", "--json", "--timeout", `${PATIENCE_MS}`));
		const rules = MEMBERS.map((id) => `MAP 10.77.0.${id}:80 ${links.addresses[id - 1]}`);
		const args = [
			"--disable-gpu",
			"--no-proxy-server",
			`--host-resolver-rules=${rules},MAP * ~NOTFOUND,EXCLUDE 127.0.0.1`,
		];
		browser = await chromium.launch({ executablePath: CHROMIUM as string, args });
		page = await newPage(browser, PHONE);
		await page.addInitScript("delete AbortSignal.timeout; delete Array.prototype.toSorted;");
	});
	after(async () => {
		delete process.env["BALSA_STATE"];
		await browser?.close();
		for (const program of [launcher, ntfy]) {
			program?.child.kill("SIGTERM");
			await program?.ended();
		}
		rmSync(folder, { recursive: true, force: true });
	});

	it("gets each page while three clients load it without a pause", async () => {
		const client = async () => {
			for (let count = 0; count < 15; count++)
				assert.match(await (await fetch(`http://${links.addresses[0]}/`)).text(), /<\/html>/);
		};
		await Promise.all([client(), client(), client()]);
	});

	it("sees the site although the name has led to a board that is cut off", async () => {
		for (const other of "1234") await balsa("net", "cut", "5", other);
		try {
			await visit(page, `http://10.77.0.5/#${/live=\w+/.exec(links.write)}`);
			await see(page, ':text-is("Zones")');
		} finally {
			await balsa("net", "heal");
		}
	});

	if (!existsSync(NTFY)) console.log("  The test with ntfy is skipped: `npm run setup` fetches it with micromamba.");
	else
		it("gets an alarm, its reminder and its end from ntfy", async () => {
			const address = `127.0.0.1:${await freePort()}`;
			writeFileSync(join(folder, "ntfy.yml"), `listen-http: "${address}"\nvisitor-request-limit-burst: 100000\n`);
			ntfy = new Program(NTFY, ["serve", "--config", join(folder, "ntfy.yml")]);
			await ntfy.until(/Listening on/);
			const shown = async (): Promise<string[]> => {
				const lines = (await (await fetch(`http://${address}/well/json?poll=1`)).text()).match(/.*cellar.*/g) ?? [];
				return lines.map((line) => JSON.parse(line).message);
			};
			const messages = (count: number) => waitFor("a message", PATIENCE_MS, shown, ({ length }) => length >= count);
			await balsa("alerts", "--url", `http://${address}/well`);
			await balsa("put", "cellar", "41 °C");
			await messages(2);
			await visit(page, links.write);
			await see(page, 'button:text-is("Seen")');
			await shoot("reminder");
			await page.getByRole("button", { name: "Seen" }).tap();
			await see(page, ':text-is("Saved")');
			assert.match(await balsa("get", "balsa/alerts/posted"), /^=0 ALARM cellar$/m);
			assert.match(await balsa("status"), /^ALARM: cellar: 41 °C/m);
			await seeTitle("cellar: 41 °C");
			await balsa("delete", "cellar");
			assert.deepEqual(await messages(3), ["Well: cellar: 41 °C", "Well: Still: cellar: 41 °C", "Well: Over: cellar"]);
		}).timeout(3 * PATIENCE_MS);

	it("reads the error that a value has caused, sets the value back, and has the pump within a minute", async () => {
		await visit(page, links.write);
		await setZones("0");
		await page
			.locator(':text-is("program does not run")')
			.nth(MEMBERS.length - 1)
			.waitFor({ timeout: PATIENCE_MS });
		await see(page, ':text("RangeError")');
		assert.equal(await page.evaluate("document.documentElement.scrollWidth"), PHONE.viewport.width);
		await shoot("left-out");
		const [from, startMs] = [launcher.output.length, performance.now()];
		await setZones("2");
		await launcher.until(() => launcher.output.includes("pin 4 is 1", from));
		const seconds = Math.round((performance.now() - startMs) / 1000);
		console.log(`      the pump runs ${seconds} s after the change`);
		assert.ok(seconds < 60);
		await seeTitle("All is well");
		await shoot("recovered");
	}).timeout(3 * PATIENCE_MS);

	it("learns from `balsa page` that the old key gives no link after a rotation", async () => {
		const newKey = join(folder, "new.key");
		await balsa("secret", "rotate", newKey);
		await balsa("page", "--secret-file", newKey, "--timeout", `${PATIENCE_MS}`);
		assert.match((await runCommand(["page"])).error, /NO_PAGE: the boards serve the page, but not for this key/);
	});
});
