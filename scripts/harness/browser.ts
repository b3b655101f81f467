/** Chromium without a window, for the page's tests, measurements and picture. */
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { type Browser, type BrowserContextOptions, chromium, type Page } from "playwright-core";

export const CHROMIUM = (process.env["PATH"] ?? "")
	.split(delimiter)
	.map((folder) => join(folder, "chromium"))
	.find(existsSync);
const DESKTOP = Object.freeze({ width: 1280, height: 990 });
/** Only a failure waits so long, or a very busy machine. */
const WAIT_MS = 120_000;

export function launch(): Promise<Browser> {
	if (CHROMIUM === undefined) throw new Error("chromium is not on the PATH: run `npm run setup -- --browser`");
	// Hinting differs from machine to machine, and changes the widths of words.
	return chromium.launch({ executablePath: CHROMIUM, args: ["--disable-gpu", "--font-render-hinting=none"] });
}

export async function newPage(browser: Browser, options: BrowserContextOptions = {}): Promise<Page> {
	const page = await browser.newPage({ viewport: DESKTOP, ...options });
	page.setDefaultTimeout(WAIT_MS);
	return page;
}

/** Waits until the page shows the result of what was done to it, and the simulator has run to its end. */
export async function drawn(page: Page): Promise<void> {
	await page.evaluate(
		"document.fonts.ready.then(() => new Promise(requestAnimationFrame)).then(() => new Promise(requestAnimationFrame))",
	);
	await page.locator("main[aria-busy=false]").waitFor();
}

/** Loads the page from its start, also if only the part after "#" is new. */
export async function visit(page: Page, link: string): Promise<void> {
	await page.goto("about:blank");
	await page.goto(link);
	await drawn(page);
}
