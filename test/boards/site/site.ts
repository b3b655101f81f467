/** The boards of main.js, and the phone of their owner. The parts of site.test.ts share them. */
import { join } from "node:path";
import { type Browser, chromium, type Page } from "playwright-core";
import { waitFor } from "../../../host/emulator/expect.ts";
import { MEMBERS } from "../../../host/emulator/local-cluster.ts";
import type { Links } from "../../../host/page/server/board-links.ts";
import { CHROMIUM, newPage } from "../../../scripts/harness/browser.ts";
import { PHONE } from "../../host/page/panes.ts";
import { balsa, type Launcher, PATIENCE_MS, PATIENTLY } from "../launcher.ts";

export const ENTITIES = join(import.meta.dirname, "entities.json");

export interface Site {
	/** Has the cluster's folder, and room for other files. */
	folder: string;
	launcher: Launcher;
	links: Links;
	browser: Browser;
	phone: Page;
}

/** What a page shows at one moment. */
interface Sight {
	readonly title: string;
	readonly motor: string;
	readonly boards: readonly string[];
}

const SIGHT = `({
	title: document.querySelector("h1").textContent,
	motor: [...document.querySelectorAll("li:has(.title)")].find((row) => row.textContent.startsWith("Motor"))?.lastChild.textContent,
	boards: [...document.querySelectorAll("[aria-label=Boards] :is(.well, .unwell, .unknown)")].map((one) => one.textContent),
})`;

export const sightOf = (page: Page, isWanted: (sight: Sight) => boolean) =>
	waitFor("the page", PATIENCE_MS, () => page.evaluate<Sight>(SIGHT), isWanted, JSON.stringify);

export const tokenOf = (link: string) => /live=(\w+)/.exec(link)?.[1];

export async function linksOfPage(...more: string[]): Promise<Links> {
	return JSON.parse(await balsa("page", "--json", ...PATIENTLY, ...more));
}

/** The browser finds the boards under their own addresses and under two names, as on a site. It reaches nothing else. */
export function browserFor({ addresses }: Links): Promise<Browser> {
	const hosts = [
		...MEMBERS.map((id) => [`10.77.0.${id}`, id] as const),
		["pump.local", 1],
		["rebound.test", 2],
	] as const;
	const rules = hosts.map(([host, id]) => `MAP ${host}:80 ${addresses[id - 1]}`);
	const resolver = `--host-resolver-rules=${rules},MAP * ~NOTFOUND,EXCLUDE 127.0.0.1`;
	return chromium.launch({
		executablePath: CHROMIUM as string,
		args: ["--disable-gpu", "--no-proxy-server", resolver],
	});
}

export async function oldPhone(browser: Browser): Promise<Page> {
	const page = await newPage(browser, PHONE);
	await page.addInitScript("delete AbortSignal.timeout; delete Array.prototype.toSorted;");
	return page;
}
