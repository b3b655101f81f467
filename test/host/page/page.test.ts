/** The page in Chromium, with seeds and stories. test/boards/view.test.ts has it with boards. */
import assert from "node:assert/strict";
import axe from "axe-core";
import type { Browser, Locator, Page } from "playwright-core";
import { compressedBytes, pageFiles } from "../../../host/page/server/files.ts";
import { ViewServer } from "../../../host/page/server/server.ts";
import { drawn, launch, newPage, visit } from "../../../scripts/harness/browser.ts";
import { sameTrace, shownHash } from "../../../scripts/start/same-trace.ts";
import { PALETTE } from "../../../sim/options/palette.ts";
import { linkText, PLAYGROUND } from "../../../sim/stream/link.ts";
import type { Story } from "../../../sim/stream/titles.ts";
import { Program } from "../../boards/program.ts";
import { recorded } from "../../sim/recorded.ts";
import { ownPage } from "./own-page.ts";
import { button, describeInBrowser, PHONE, see, seeAllPanes } from "./panes.ts";

const CALM = linkText({
	source: { ...PLAYGROUND, overrides: { ...PLAYGROUND.overrides, durationMs: 12_000 } },
	atMs: 5000,
});
const TABS_MAX = 100;

describeInBrowser("the page", () => {
	let server: ViewServer;
	let browser: Browser;
	let page: Page;
	const problems: string[] = [];

	before(async () => {
		server = await ViewServer.open();
		browser = await launch();
		page = await newPage(browser, { permissions: ["clipboard-read", "clipboard-write"] });
		page.on("pageerror", (error) => problems.push(error.message));
		page.on(
			"request",
			(request) => /^(data:|http:\/\/127\.0\.0\.1:)/.test(request.url()) || problems.push(request.url()),
		);
	});
	afterEach(() => assert.deepEqual(problems.splice(0), []));
	after(async () => {
		server.close();
		await browser.close();
	});

	const open = (hash: string) => visit(page, server.url + hash);
	const moment = () => drawn(page).then(async () => Number(await page.getByLabel("Moment").inputValue()));
	const openStep = (story: Story, step: number) =>
		open(linkText({ source: { story }, atMs: recorded({ story }).all("step")[step - 1].ms }));

	async function tabTo(control: Locator): Promise<void> {
		// 0 if it has the focus; 2 is set if the focus is before it.
		const where = () =>
			control.evaluate((element) => element.compareDocumentPosition(element.ownerDocument.activeElement));
		for (let tabs = 0; tabs < TABS_MAX; tabs++) {
			const position = await where();
			if (position === 0) return;
			await page.keyboard.press(position & 2 ? "Tab" : "Shift+Tab");
		}
		assert.fail(`the keyboard does not reach ${control}`);
	}

	it("names no node when the whole network is healed", async () => {
		await open(CALM.replace("&at=5000", "&strikes=4000:heal:2&at=4001"));
		assert.match(await page.locator("[role=log] .fault span").innerText(), /^All nodes have a sound network/);
	});

	it("says nothing about the leader while a story loads", async () => {
		await page.route(/worker\.js/, () => {});
		await page.goto("about:blank");
		await page.goto(`${server.url}#story=pump`);
		const caption = await page.locator(".caption p").innerText();
		await page.unrouteAll();
		assert.equal(caption, "Loading…");
	});

	it("says that it computes while a seed runs", async () => {
		await open(CALM);
		assert.doesNotMatch(await page.locator(".caption p").innerText(), /Computing/);
		await page.route(/worker\.js/, () => {});
		await page.keyboard.press("k");
		await see(page, "main[aria-busy=true]");
		const caption = await page.locator(".caption p").innerText();
		await page.unrouteAll();
		assert.match(caption, /Computing/);
	});

	it("has less than 400 KB with gzip", () => assert.ok(compressedBytes(pageFiles()) < 400_000));

	it("runs seeds to the trace hashes that Node.js gets", async () => {
		for (const seed of [1, 2, 3]) await sameTrace(page, server.url, seed);
	});

	it("opens a link at its moment, and draws each pane", async () => {
		await open(CALM);
		await seeAllPanes(page);
		await see(page, ".lamps .holds", 6);
		assert.equal(await moment(), 5000);
	});

	it("shows the next leader after a kill, and copies a command that repeats the run", async () => {
		await open(CALM);
		const id = await page.getAttribute(".node[data-role=leader]", "data-id");
		await page.keyboard.press("k");
		await see(page, `.node[data-id="${id}"][data-role=off]`);
		await drawn(page);
		await page.getByLabel("Moment").fill("11000");
		await see(page, `.node[data-role=leader]:not([data-id="${id}"])`);
		await see(page, ".datagrams .lost");
		await button(page, "Copy command").click();
		await see(page, ".notice:has-text('Copied')");
		const program = new Program("sh", ["-c", `${await page.evaluate("navigator.clipboard.readText()")} --json`]);
		assert.equal(await program.ended(), 0);
		assert.match(program.output, new RegExp(`"traceHash":"${await shownHash(page)}"`));
	});

	for (const device of ["mouse", "keyboard"]) {
		const use = async (control: Locator, key = "Enter") => {
			await (device === "mouse" ? control.click() : tabTo(control).then(() => page.keyboard.press(key)));
			await drawn(page);
		};

		it(`moves in time by ${device}`, async () => {
			await open(CALM);
			await use(button(page, "Step forward"));
			assert.ok((await moment()) > 5000);
			await use(button(page, "Step back"));
			assert.ok((await moment()) <= 5000);
			await use(page.getByLabel("Moment"), "PageUp");
			const scrubbed = await moment();
			assert.ok(scrubbed > 5500);
			// The list of a select is the browser's own window, which a test cannot click.
			await (device === "mouse" ? page.getByLabel("Speed").selectOption("0.1") : use(page.getByLabel("Speed"), "Home"));
			await use(button(page, "Play"));
			await use(button(page, "Pause"));
			assert.equal(await page.getByLabel("Speed").inputValue(), "0.1");
			assert.ok((await moment()) > scrubbed);
			const line = page.locator("[role=log] a").first();
			const link = await line.getAttribute("href");
			await use(line);
			assert.ok(link?.endsWith(`&at=${await moment()}`));
		});

		it(`causes each fault by ${device}`, async () => {
			await open(CALM);
			await use(button(page, "2"));
			for (const { key, label } of Object.values(PALETTE))
				await (device === "mouse" ? button(page, new RegExp(`^${label}`)).click() : page.keyboard.press(key));
			await drawn(page);
			await use(page.getByLabel("Shortcuts"), "Space");
			await page.keyboard.press("k");
			assert.ok(page.url().includes(`strikes=${Object.keys(PALETTE).map((fault) => `5000:${fault}:2`)}&`), page.url());
			await see(page, "[role=log] .fault", 10);
		});

		it(`copies a link, and chooses theme, story, step and seed by ${device}`, async () => {
			await open(CALM);
			await use(button(page, "Copy link"));
			await see(page, ".notice:has-text('Copied')");
			assert.match(await page.evaluate("navigator.clipboard.readText()"), /#seed=\d+&.*&commit=\w+&at=5000$/);
			await use(button(page, "Theme"));
			assert.equal(await page.evaluate("getComputedStyle(document.body).colorScheme"), "dark");
			await use(page.getByRole("link", { name: "Figure 7" }));
			await use(button(page, "Step 3"));
			await see(page, ".caption:has-text('These are the logs of figure 7')");
			await use(page.getByLabel("Seed"), "Home");
			await page.keyboard.type("3");
			await use(button(page, "Run"));
			await page.waitForURL(/#seed=3$/);
		});
	}

	it("opens on the pump, says what Balsa is, and has keys that people can read", async () => {
		await open("#at=0");
		await see(page, "header p:has-text('Balsa lets')");
		await see(page, "nav [aria-current=true]:text-is('The pump')");
		for (const cell of ["pump/mode", "auto", "pump, place 1", "pump, place 5"])
			await see(page, `td:text-is('${cell}')`);
		const driver = () => page.locator(".outputs:has-text('pump on')").getAttribute("data-id");
		const first = await driver();
		await button(page, "Step 4").click();
		await see(page, `.node[data-id="${first}"][data-role=off]`);
		assert.equal(await page.locator(".outputs").count(), 0);
		await button(page, "Step 5").click();
		await see(page, `.node[data-id="${first}"][data-role=off]`);
		assert.notEqual(await driver(), first);
		await see(page, "[role=log] .own:has-text('the pump is on')");
	});

	it("steps through a story one caption at a time", async () => {
		await openStep("partition", 1);
		for (const [name, step] of [
			["Step forward", "2"],
			["Step forward", "3"],
			["Step back", "2"],
		]) {
			await button(page, name).click();
			await drawn(page);
			assert.equal(await page.locator(".caption [aria-current=true]").innerText(), step);
		}
	});

	it("keeps the caption on a phone's screen, above the pane that it describes", async () => {
		const phone = await newPage(browser, PHONE);
		await visit(phone, `${server.url}#story=partition&at=6055`);
		for (const pane of [".pane.ring", ".pane.logs"]) {
			await phone.locator(pane).evaluate((one) => one.scrollIntoView({ block: "end" }));
			const [caption, time, box] = await Promise.all(
				[".caption", ".time", pane].map(async (one) => (await phone.locator(one).boundingBox()) ?? assert.fail()),
			);
			assert.ok(caption.y >= 0 && time.y + time.height <= box.y, pane);
		}
		await phone.screenshot({ path: "build/screenshots/story-phone.png" });
		await phone.close();
	});

	it("words a boot and a single deleted entry in plain English", async () => {
		await open("#story=figure-7&at=0");
		const lines = recorded({ story: "figure-7" }).all("words");
		for (const words of [/^boots \(boot number 2\)/, /^deletes entry \d+, which was/]) {
			const { ms, text } = lines.findLast((line) => words.test(line.text)) ?? assert.fail(`${words}`);
			await page.getByLabel("Moment").fill(`${ms}`);
			await page.getByTitle(text).first().waitFor();
		}
	});

	it("plays a story to its end by itself", async () => {
		await open("#story=lost-append");
		await page.getByLabel("Speed").selectOption("100");
		await button(page, "Play").waitFor();
		assert.match(String(await page.textContent(".caption")), /never noticed/);
	});

	it("marks a torn sector, a rotten entry, and the holder of a lock", async () => {
		await openStep("power-cut", 2);
		await see(page, ".map .torn");
		await openStep("rot", 2);
		await see(page, ".lane .faulty");
		await openStep("lock", 3);
		assert.match(
			String(await page.textContent(".keys")),
			/Ada.*holds the lock with fencing token 1; lease ends in \d.*Ben.*waits/s,
		);
	});

	it("tells roles apart by shape and by word", async () => {
		const shapes = new Set();
		for (const [index, role] of ["follower", "candidate", "leader"].entries()) {
			await openStep("election", [1, 3, 4][index]);
			assert.equal(await page.textContent(".node .role"), role);
			shapes.add(await page.getAttribute(".node path", "d"));
		}
		assert.equal(shapes.size, 3);
	});

	it("says so if a link is wrong, or of another commit", async () => {
		await open("#story=rot&commit=0000&at=0");
		await see(page, "[role=status]:has-text('The run may differ')");
		await page.goto(`${server.url}#seed=x`);
		await see(page, "[role=status]:has-text('wrong value')");
	});

	for (const colorScheme of ["light", "dark"] as const)
		it(`passes axe's rules for WCAG AA, and each of its colours has the contrast for text: ${colorScheme}`, async () => {
			await page.emulateMedia({ colorScheme });
			await open(CALM);
			await page.evaluate(axe.source);
			// axe does not judge drawings, so it gets their colours as text.
			await page.evaluate(`for (const name of ["blue", "gold", "teal", "violet", "pink", "orange", "red"]) {
				const word = document.querySelector("footer").appendChild(document.createElement("p"));
				word.textContent = name;
				word.style.cssText = "background: var(--pane); color: var(--" + name + ")";
			}`);
			const { violations }: axe.AxeResults = await page.evaluate("axe.run({ preload: false })");
			assert.deepEqual(
				violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`),
				[],
			);
		});

	it("with reduced motion waits for Play, and moves no datagram", async () => {
		await page.emulateMedia({ reducedMotion: "reduce" });
		await open("#story=partition");
		await see(page, ".datagrams path");
		await button(page, "Play").click();
		await button(page, "Pause").waitFor();
		assert.equal(await page.locator(".datagrams path").count(), 0);
	});

	it("is served by npm run sim -- --open", async () => {
		const program = new Program(process.execPath, ["scripts/verify/sim.ts", "--seed", "4", "--open"], {
			BROWSER: "true",
		});
		try {
			await program.until(/Ctrl-C/);
			await visit(page, `${/http\S+/.exec(program.output)}`);
			assert.equal(await page.getByLabel("Seed").inputValue(), "4");
		} finally {
			program.child.kill();
		}
	});

	describe("that the boards serve", () => ownPage(() => browser));
});
