/** Measures the page with a long run of seven busy nodes: `npm run site -- --measure`. */
import { readFileSync } from "node:fs";
import { loadavg } from "node:os";
import type { Browser, Page } from "playwright-core";
import { newPage, visit } from "../harness/browser.ts";

const LINK = "#seed=5162&nodes=7&clients=6&durationMs=75000&only=loss,duplicate&at=0";
const FRAMES = 600;
const SCRUB = `moment.value = moment.max * times.length / ${FRAMES}; moment.dispatchEvent(new Event("input"));`;

/** Prints the times from frame to frame. @param action JavaScript that the page runs in each */
async function printFrames(page: Page, title: string, action: string): Promise<void> {
	const session = await page.context().newCDPSession(page);
	await session.send("Performance.enable", { timeDomain: "threadTicks" });
	const times: number[] = await page.evaluate(`(async () => {
		const [moment, times] = [document.querySelector("[type=range]"), []];
		while (times.length <= ${FRAMES}) {
			${action}
			await new Promise(requestAnimationFrame);
			times.push(performance.now());
		}
		return times;
	})()`);
	const frames = times
		.slice(1)
		.map((time, at) => time - times[at])
		.sort((a, b) => a - b);
	const [median, high, longest] = [0.5, 0.99, 1].map((part) => frames[Math.floor(part * (FRAMES - 1))].toFixed(1));
	const rate = Math.round((1000 * FRAMES) / (times[FRAMES] - times[0]));
	console.log(`${title}: ${rate} frames a second; median ${median} ms, 99 % ${high} ms, longest ${longest} ms`);
	// Other programs on the machine change this figure much less than those above.
	const work = (await session.send("Performance.getMetrics")).metrics.find(({ name }) => name === "TaskDuration");
	console.log(
		`  processor time of the page's thread: ${((1000 * Number(work?.value)) / FRAMES).toFixed(1)} ms a frame`,
	);
	await session.detach();
}

export async function measurePage(browser: Browser, url: string): Promise<void> {
	console.log(`Chromium ${browser.version()} without a GPU; the machine's load is ${loadavg()[0]}`);
	const page = await newPage(browser);
	await visit(page, url + LINK);
	console.log(await page.locator("footer p").textContent());
	await printFrames(page, "scrubbing from end to end", SCRUB);
	await page.getByLabel("Moment").fill("20000");
	await page.getByLabel("Play", { exact: true }).click();
	await printFrames(page, "playing", "");
	const { processInfo } = await (await browser.newBrowserCDPSession()).send("SystemInfo.getProcessInfo");
	const renderers = processInfo
		.filter(({ type }) => type === "renderer")
		.map(({ id }) => readFileSync(`/proc/${id}/status`, "utf8"));
	const megabytes = (field: string) =>
		Math.round(
			(Math.max(...renderers.map((status) => Number.parseInt(status.split(`${field}:`)[1], 10))) * 1024) / 1e6,
		);
	console.log(
		`the page's process with its worker: at most ${megabytes("VmHWM")} MB resident, ${megabytes("RssFile")} MB of it Chromium's own files`,
	);
	await page.close();
}
