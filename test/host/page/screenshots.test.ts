/**
 * Compares the page with pictures that a person has looked at. BALSA_SCREENSHOTS=write makes them again.
 *
 * The stream is a recorded one, so that a change of the protocol changes no picture. The page brings its own font.
 * Machines still smooth edges differently, so the comparison is of the mean colours of small squares.
 */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { PNG } from "pngjs";
import { ViewServer } from "../../../host/page/server/server.ts";
import { ROOT } from "../../../host/paths.ts";
import { launch, newPage, visit } from "../../../scripts/harness/browser.ts";
import { record } from "../../../sim/stories/record.ts";
import type { StreamEvent } from "../../../sim/stream/stream.ts";
import { describeInBrowser, see } from "./panes.ts";

const FOLDER = join(import.meta.dirname, "screenshots");
const STREAM = join(FOLDER, "stream.json.gz");
const WRITES = process.env["BALSA_SCREENSHOTS"] === "write";
/** An edge that moves by one pixel changes the mean of a square by at most 16. */
const SQUARE_PIXELS = 16;
const TOLERANCE = 28;
const SQUARES_MAX = 10;
const LOOKS: { readonly [name: string]: BrowserContextOptions } = {
	light: { colorScheme: "light" },
	dark: { colorScheme: "dark" },
	phone: { viewport: { width: 390, height: 2500 } },
};

/** @returns the number of squares whose mean differs in a channel */
function differences(name: string, picture: Buffer): number {
	const [was, now] = [readFileSync(join(FOLDER, `${name}.png`)), picture].map((bytes) => PNG.sync.read(bytes));
	assert.deepEqual([now.width, now.height], [was.width, was.height]);
	const columns = Math.ceil(was.width / SQUARE_PIXELS);
	const sums: number[][] = [];
	for (let pixel = 0; pixel < was.width * was.height; pixel++) {
		const square =
			Math.floor(pixel / was.width / SQUARE_PIXELS) * columns + Math.floor((pixel % was.width) / SQUARE_PIXELS);
		sums[square] ??= [0, 0, 0];
		for (let channel = 0; channel < 3; channel++)
			sums[square][channel] += now.data[4 * pixel + channel] - was.data[4 * pixel + channel];
	}
	return sums.filter((channels) => channels.some((sum) => Math.abs(sum) > TOLERANCE * SQUARE_PIXELS ** 2)).length;
}

describeInBrowser("the picture of the page", () => {
	let server: ViewServer;
	let browser: Browser;

	before(async () => {
		server = await ViewServer.open();
		browser = await launch();
		if (!WRITES) return;
		const events: StreamEvent[] = [];
		record({ story: "partition" }, (event) => events.push(event));
		writeFileSync(STREAM, gzipSync(JSON.stringify(events)));
	});
	after(async () => {
		server.close();
		await browser.close();
	});

	async function show(look: string, ...more: StreamEvent[]): Promise<Page> {
		const page = await newPage(browser, LOOKS[look]);
		const events = JSON.stringify([...JSON.parse(gunzipSync(readFileSync(STREAM)).toString()), ...more]);
		await page.route("**/worker.js", (route) =>
			route.fulfill({ contentType: "text/javascript", body: `postMessage(${JSON.stringify(events)})` }),
		);
		await visit(page, `${server.url}#story=partition&at=6055`);
		// Each version of a browser draws its own controls differently.
		await page.evaluate(
			`for (const control of document.querySelectorAll(".time input, select")) control.style.opacity = 0`,
		);
		return page;
	}

	for (const look of Object.keys(LOOKS))
		it(`is as it was, and no wider than the window: ${look}`, async () => {
			const page = await show(look);
			const path = join(WRITES ? FOLDER : join(ROOT, "build", "screenshots"), `${look}.png`);
			const squares = differences(look, await page.screenshot({ path }));
			assert.ok(squares <= SQUARES_MAX, `${squares} squares differ: look at ${path}`);
			assert.ok(await page.evaluate("document.documentElement.scrollWidth <= innerWidth"));
		});

	it("passes if everything moves by a pixel, and fails if a lane is missing", async () => {
		const page = await show("light");
		await page.evaluate(`document.body.style.translate = "1px 0.5px"`);
		assert.ok(differences("light", await page.screenshot()) <= SQUARES_MAX);
		await page.evaluate(`document.querySelectorAll(".lane")[2].remove()`);
		assert.ok(differences("light", await page.screenshot()) > SQUARES_MAX);
	});

	it("has an alert and a broken lamp after a violation", async () => {
		const page = await show("light", { type: "violation", ms: 6000, lamp: "Log matching", message: "two entries" });
		await see(page, "[role=alert]:has-text('two entries')");
		await see(page, ".lamps .broken:has-text('Log matching')");
		await see(page, ".lamps .unknown:has-text('not judged')");
	});
});
