/** Checks that the page shows the very run that `npm run sim` makes of a seed. */
import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { drawOptions } from "../../sim/options/options.ts";
import { simulate } from "../../sim/run/run.ts";
import { hashOfRuns } from "../../sim/run/trace.ts";
import { visit } from "../harness/browser.ts";

/** @returns the trace hash as the page writes it */
export async function shownHash(page: Page): Promise<string> {
	return /0x[0-9a-f]{8}/.exec((await page.textContent("footer")) ?? "")?.[0] ?? "no hash";
}

/** Node.js runs the seed without an onlooker. @returns the trace hash of both @throws AssertionError if they differ */
export async function sameTrace(page: Page, url: string, seed: number): Promise<string> {
	await visit(page, `${url}#seed=${seed}&at=4000`);
	const hash = await shownHash(page);
	assert.equal(
		Number(hash),
		hashOfRuns([simulate(drawOptions(seed)).traceHash]),
		`seed ${seed} runs differently in Chromium`,
	);
	return hash;
}
