/** What the boards' page may show, by the page's own words (browser.ts). */
import type { SitePromise } from "./judge.ts";

const SECOND = 1000;

export const TRUE_PAGE: SitePromise = {
	sentence:
		'The page never shows "All is well" while a board has been dead for 6 s, nor "Running" for such a board, or for a pin that has been off for 30 s.',
	everyMs: SECOND / 2,
	check({ browser, health, hours, nowMs }, _, judge) {
		const dead = health.dark.filter(({ boots, id }) => judge.lasted(`${id} ${boots} is dead`) >= 6 * SECOND);
		if (dead.length > 0 && browser.saysAllIsWell)
			judge.fail(`the page shows "All is well", although board ${dead[0].id} is dead`);
		const { lastBoard, lastMs, running } = hours.pump;
		const hasDied = lastBoard !== undefined && dead.includes(lastBoard);
		if (running.length === 0 && (hasDied || nowMs >= lastMs + 30 * SECOND) && browser.saysRunning)
			judge.allow(SECOND, `the page shows "Running" ${hasDied ? "for a dead board" : "without a pin that is on"}`);
	},
};
