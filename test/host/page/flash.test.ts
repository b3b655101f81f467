/** The page that flashes an ESP32, in Chromium. Its serial port leads to the firmware on a simulated chip, which has no ROM loader. */
import assert from "node:assert/strict";
import { pathToFileURL } from "node:url";
import type { Browser, Page } from "playwright-core";
import { VERSION as version } from "../../../host/paths.ts";
import { buildFlashPage } from "../../../scripts/build/flash-page.ts";
import { launch, newPage } from "../../../scripts/harness/browser.ts";
import { Bench } from "../../firmware/board/bench.ts";
import { describeInBrowser } from "./panes.ts";

/** ESP Web Tools gives a board little more than a second, and a busy machine may need more. So its long timers are longer. */
const SERIAL_PORT = `{
	const later = setTimeout;
	window.setTimeout = (callback, delayMs) => later(callback, delayMs >= 1000 ? 100 * delayMs : delayMs);
	let input;
	navigator.serial.requestPort = async () => Object.assign(new EventTarget(), {
		open() {},
		getInfo: () => ({}),
		readable: new ReadableStream({ start: (stream) => (input = stream) }),
		writable: new WritableStream({ write(bytes) { exchange([...bytes]).then((answer) => input.enqueue(Uint8Array.from(answer))); } }),
	});
}`;
const MANIFEST = `fetch(document.querySelector("[manifest]").getAttribute("manifest")).then((answer) => answer.json())`;
const OFFERED = `(async () => {
	const { builds } = await ${MANIFEST};
	const part = async ({ offset, path }) => offset.toString(16) + ":" + (await (await fetch(path)).blob()).size;
	return (await Promise.all(builds.flatMap(({ chipFamily, parts }) => [chipFamily, ...parts.map(part)]))).join(" ");
})()`;

describeInBrowser("the page that flashes an ESP32", () => {
	let browser: Browser;
	let page: Page;
	before(async () => {
		browser = await launch();
		page = await newPage(browser, { offline: true });
		await page.goto(pathToFileURL(await buildFlashPage()).href);
	});
	after(() => browser.close());

	it("offers the chosen files at the offsets of their chip, and nothing if one is missing or foreign", async () => {
		const choose = async (chip: number, from: number, message: string) => {
			const files = ["bootloader.bin", "partition-table.bin", "xs_esp32.bin"].map((name, at) => ({
				name,
				mimeType: "application/octet-stream",
				buffer: Buffer.alloc(21 + at, chip).fill(0xe9, 0, 1),
			}));
			await page.locator("#files").setInputFiles(files.slice(from));
			await page.getByText(message).waitFor();
			return page.evaluate(OFFERED);
		};
		assert.equal(await choose(0, 0, "is for an ESP32."), "ESP32 1000:21 8000:22 10000:23 d000:8192");
		assert.equal(await choose(13, 0, "is for an ESP32-C6."), "ESP32-C6 0:21 8000:22 10000:23 d000:8192");
		assert.equal(await choose(13, 1, "bootloader.bin is missing"), "");
		assert.equal(await choose(2, 0, "is not an image"), "");
		assert.equal(await page.evaluate(`${MANIFEST}.then(({ version }) => version)`), version);
	});

	it("gives a board its network", async () => {
		const bench = new Bench(1);
		const [chip] = bench.chips;
		await page.exposeFunction("exchange", (bytes: number[]) => [
			...Buffer.from(bench.type(chip, String.fromCharCode(...bytes), 3000), "latin1"),
		]);
		await page.evaluate(`${SERIAL_PORT}; 0`);
		await page.getByText("Choose the serial port").click();
		await page.getByText("Connect to Wi-Fi").dispatchEvent("click");
		// The dialog moves the focus by a timer, so typed keys could go to the wrong field.
		for (const [name, text] of [
			["ssid", "barn"],
			["password", "correct horse"],
		])
			await page
				.locator(`ew-filled-text-field[name=${name}]`)
				.evaluate((field, value) => Reflect.set(field, "value", value), text);
		await page.getByRole("button", { name: "Connect", exact: true }).dispatchEvent("click");
		await page.locator('[label="Device connected to the network!"]').waitFor();
		assert.deepEqual([chip.nvs.get("ssid"), chip.nvs.get("password")], ["barn", "correct horse"]);
	});
});
