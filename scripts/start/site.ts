/** `npm run site`: builds the page, and on request shows it, or takes its picture. */
import { join, relative } from "node:path";
import { SITE_FOLDER } from "../../host/build/site-files.ts";
import { compressedBytes, pageFiles } from "../../host/page/server/files.ts";
import { openPage } from "../../host/page/server/open.ts";
import { ViewServer } from "../../host/page/server/server.ts";
import { ROOT } from "../../host/paths.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { buildFlashPage } from "../build/flash-page.ts";
import { launch, newPage, visit } from "../harness/browser.ts";
import { sameTrace } from "./same-trace.ts";

const PICTURE = "docs/view.png";
/** Two logs differ, and an append is on its way. */
const PICTURE_LINK = "#story=partition&at=6055";

const {
	open,
	picture,
	seeds = 0,
} = npmCommand("site", "Builds the page into build/site, for any web server; see docs/page.md.")
	.option("--open", "show it in a browser, until Ctrl-C")
	.option("--picture", `write ${PICTURE} (needs Chromium)`)
	.option("--seeds <count>", "compare the trace hashes of so many seeds in Chromium and Node.js", integer(1, 10_000))
	.parse()
	.opts<{ open?: boolean; picture?: boolean; seeds?: number }>();

console.log(
	`${relative(".", SITE_FOLDER)}: the page has ${Math.round(compressedBytes(pageFiles()) / 1000)} KB with gzip`,
);
console.log(`${relative(".", await buildFlashPage())}: flashes an ESP32`);
if (picture || seeds > 0) {
	const [browser, server] = [await launch(), await ViewServer.open()];
	for (let seed = 1; seed <= seeds; seed++) {
		const page = await newPage(browser);
		console.log(`seed ${seed}: trace hash ${await sameTrace(page, server.url, seed)} in Chromium and Node.js`);
		await page.close();
	}
	if (picture) {
		const page = await newPage(browser, { colorScheme: "dark", deviceScaleFactor: 1.5 });
		await visit(page, server.url + PICTURE_LINK);
		await page.screenshot({ path: join(ROOT, PICTURE) });
		console.log(`${PICTURE} is written`);
	}
	await browser.close();
	server.close();
}
if (open) await openPage();
