/** What the tests of the page share. */
import type { Locator, Page } from "playwright-core";
import { CHROMIUM } from "../../../scripts/harness/browser.ts";

/** `npm test -- --all` installs Chromium, and allows no skipped test. */
export const describeInBrowser = CHROMIUM === undefined ? describe.skip : describe;

export const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true };

export function button(page: Page, name: string | RegExp): Locator {
	return page.getByRole("button", { name, exact: true });
}

/** Waits until the page has at least so many such elements. */
export function see(page: Page, selector: string, count = 1): Promise<void> {
	return page
		.locator(selector)
		.nth(count - 1)
		.waitFor({ state: "attached" });
}

/** Waits until each pane shows something of a working cluster of five nodes. */
export async function seeAllPanes(page: Page): Promise<void> {
	await see(page, ".node[data-role=leader]");
	await see(page, ".node[data-role=follower] .timer", 4);
	await see(page, ".datagrams .heartbeat");
	await see(page, ".lane:has(.committed)", 5);
	await see(page, ".lane .match", 4);
	await see(page, ".map .match", 5);
	await see(page, ".keys td");
	await see(page, "[role=log] a:has-text('leads term')");
	await see(page, ".charts path[d^=M]", 3);
	await see(page, ".lamps .holds", 3);
}
