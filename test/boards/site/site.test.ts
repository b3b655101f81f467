/** A user's program with its page, its alerts and a client board, on one cluster of emulated boards. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { commandsIn } from "../../docs/commands.ts";
import { describeInBrowser } from "../../host/page/panes.ts";
import { balsa, Launcher, PATIENTLY, refused } from "../launcher.ts";
import { alerts } from "./alerts.ts";
import { failures } from "./failures.ts";
import { page } from "./page.ts";
import { browserFor, linksOfPage, oldPhone, type Site } from "./site.ts";

const HOUR_MS = 3_600_000;
const [[, ...WITH_CLIENT], SET_INPUT, GET_READING] = commandsIn("docs/sensors.md", "start --client", {
	"main.js": join(import.meta.dirname, "client/main.js"),
});

function clientBoard(site: Site): void {
	after(() => balsa("node", "kill", 99));

	it("wakes from its sleep as from a reset, and has the time of day", async () => {
		await site.launcher.until(/board 99: boot 2\n/);
		const lines = Array.from(site.launcher.output.matchAll(/board 99: (.*)/g), ([, text]) => text);
		const waking = ["starts as client 1", "pin 4 is 1"];
		const expected = [...waking, "boot 1", "pin 4 is 0", "sleeps for 3000 ms", ...waking, "boot 2"];
		assert.deepEqual(lines.filter((text, at) => at > 2 || text !== "pin 4 is 0").slice(0, expected.length), expected);

		const [utcMs, ...local] = (await balsa("get", "awake", ...PATIENTLY)).split(",").map(Number);
		const india = new Date(utcMs + 5.5 * HOUR_MS);
		assert.deepEqual(local, [india.getUTCHours(), india.getUTCMinutes()]);
		assert.ok(Math.abs(Date.now() - utcMs) < HOUR_MS / 12);
	});

	it("tries again after an exception, and reads its analog input", async () => {
		assert.equal(await balsa(...GET_READING), "0");
		await balsa(...SET_INPUT);
		await balsa("put", "throw", "once");
		await site.launcher.until(/no sensor.*board 99: sleeps for 1000 ms.*board 99: boot \d/s);
		assert.ok(Number(await balsa(...GET_READING)) > 0);
		assert.match(await refused("node", "renew", 99), /NO_SUCH_MEMBER/);
	});
}

describeInBrowser("a site of five emulated boards", () => {
	const site = {} as Site;

	before(async () => {
		site.folder = mkdtempSync(join(tmpdir(), "bs-"));
		const program = join(import.meta.dirname, "main.js");
		site.launcher = new Launcher(join(site.folder, "cluster"), ["--app", program, ...WITH_CLIENT]);
		await site.launcher.ready();
		site.links = await linksOfPage();
		site.browser = await browserFor(site.links);
		site.phone = await oldPhone(site.browser);
	});
	after(async () => {
		await site.browser?.close();
		await site.launcher.stop();
		rmSync(site.folder, { recursive: true });
	});

	describe("has a client board that", () => clientBoard(site));
	describe("has alerts that", () => alerts(site));
	describe("has a page that", () => page(site));
	// A site remembers crashes and power cuts for an hour, so these come last.
	describe("tells its owner of failures:", () => failures(site));
});
