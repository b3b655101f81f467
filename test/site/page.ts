/** What the boards' page may show, by the page's own words (browser.ts). */
import type { SitePromise } from "./judge.ts";

const SECOND = 1000;

export const TRUE_PAGE: SitePromise = {
	sentence:
		'The page never shows "All is well" while a board has been dead for 6 s, nor "Running" for such a board, or for a pin that has been off for 30 s. Beside a board of the last release, it may take 45 s to miss a dead one.',
	everyMs: SECOND / 2,
	check({ browser, health, hours, nowMs, oldBoards }, _, judge) {
		// The page may still show the last answer of a board that has just been updated.
		const isUpdated = oldBoards.length === 0 && judge.lasted("new boards") > 10 * SECOND;
		const deadMs = (isUpdated ? 6 : 45) * SECOND;
		const dead = health.dark.filter(({ boots, id }) => judge.lasted(`${id} ${boots} is dead`) >= deadMs);
		if (dead.length > 0 && browser.saysAllIsWell)
			judge.fail(`the page shows "All is well", although board ${dead[0].id} is dead`);
		const { lastBoard, lastMs, running } = hours.pump;
		const hasDied = lastBoard !== undefined && dead.includes(lastBoard);
		if (running.length === 0 && (hasDied || nowMs >= lastMs + 30 * SECOND) && browser.saysRunning)
			judge.allow(SECOND, `the page shows "Running" ${hasDied ? "for a dead board" : "without a pin that is on"}`);
	},
};
