/** The page that simulated boards serve themselves, on a phone. Their time passes while the page or the test asks them. */
import assert from "node:assert/strict";
import type { Browser, Locator, Page, Route } from "playwright-core";
import { boardPage } from "../../../host/build/site-files.ts";
import { Boards } from "../../../host/testing/boards.ts";
import { askPage, tokensFor } from "../../../host/testing/page.ts";
import { newPage, visit } from "../../../scripts/harness/browser.ts";
import { button, PHONE, see } from "./panes.ts";

const FLOAT = 1;
/** The browser finds a board at this port plus its id. No request leaves the browser, because the test answers each. */
const PORT = 8000;
const PAGE = `http://127.0.0.1:${PORT + 1}/`;

export function ownPage(browserOf: () => Browser): void {
	let boards: Boards;
	let page: Page;
	let queue: Promise<unknown> = Promise.resolve();
	/** Takes the next change in place of the boards. */
	let intercept: ((route: Route) => unknown) | undefined;

	/** Only one caller at a time may let simulated time pass. */
	function inTurn<Result>(task: () => Promise<Result>): Promise<Result> {
		const result = queue.then(task);
		queue = result.catch(() => {});
		return result;
	}

	const pass = (milliseconds: number) => inTurn(() => boards.advance(milliseconds));
	const put = (key: string, value: string) => inTurn(() => boards.wait(boards.all[2].cluster.put(key, value)));
	const get = (key: string) => boards.all[2].cluster.get(key);
	const seeAt = (name: string, text: string) => see(page, `li:has(.title:text-is("${name}")) :text("${text}")`);
	const speed = () => page.getByLabel("Speed");
	const hasFocus = (control: Locator) => control.evaluate((one) => one === one.ownerDocument.activeElement);
	const nextChange = () => new Promise<Route>((resolve) => (intercept = resolve));

	function ask(route: Route) {
		const { pathname, port, searchParams } = new URL(route.request().url());
		const line = `${route.request().method()} ${pathname}`;
		return inTurn(async () => {
			await boards.advance(200);
			return askPage(boards, boards.all[Number(port) - PORT - 1], line, Object.fromEntries(searchParams));
		});
	}

	async function forward(route: Route): Promise<void> {
		const { status, text: body } = await ask(route);
		await (status ? route.fulfill({ status, body, headers: { "access-control-allow-origin": "*" } }) : route.abort());
	}

	function answer(route: Route): unknown {
		if (route.request().url() === PAGE) return route.fulfill({ contentType: "text/html", body: boardPage() });
		if (route.request().method() === "GET" || !intercept) return forward(route);
		intercept(route);
		return (intercept = undefined);
	}

	function onSite(program: string): void {
		before(async () => {
			boards = await Boards.start({ program: new URL(program, import.meta.url), wire: (one) => one.setPin(FLOAT, 0) });
			await boards.advance(20_000);
			const [, token] = await tokensFor(boards, boards.all[0]);
			page = await newPage(browserOf(), PHONE);
			await page.route("**", answer);
			await visit(page, `${PAGE}#live=${token}&ports=${boards.all.map(({ id }) => PORT + id)}`);
		});
		after(async () => {
			await page.unrouteAll({ behavior: "ignoreErrors" });
			await page.close();
			await queue;
		});
	}

	async function middleOf(control: Locator): Promise<[number, number]> {
		const { height, width, x, y } = (await control.boundingBox()) ?? assert.fail();
		return [x + width / 2, y + height / 2];
	}

	describe("of a dry well", () => {
		onSite("../../../examples/well/main.js");
		const reminder = (text: string) => `[aria-label=Reminders] li:has-text("${text}")`;

		it("leaves the switch and the button where they are after a tap on Seen", async () => {
			for (const board of boards.all) board.setPin(FLOAT, 1);
			await pass(5000);
			await button(page, "Seen").waitFor();
			// From below the headline, which has a line more while a busy machine is late with an answer.
			const places = () =>
				page.evaluate<number[]>(`[...document.querySelectorAll("button")].map((one) =>
					Math.round(one.getBoundingClientRect().y - document.querySelector("main").getBoundingClientRect().y))`);
			const before = await places();
			await button(page, "Seen").tap();
			await see(page, ".saved");
			await page.locator(".saved").waitFor({ state: "detached" });
			await page.getByRole("switch").waitFor();
			assert.deepEqual(await places(), before);
		});

		it("names the problem that is new, and marks the other with the time at which it was seen", async () => {
			const seen = page.locator(`${reminder("float's wire")} time`);
			await seen.waitFor();
			await pass(600_000);
			await see(page, `${reminder("Pump has no board that can run it")} :text-is("New")`);
			// The page's clock has not jumped with that of the boards, so the tap now lies ten minutes back.
			await page.waitForFunction(`Date.now() - Date.parse(document.querySelector("time").dateTime) > 600000`);
			assert.ok(Date.now() - Date.parse(`${await seen.getAttribute("datetime")}`) < boards.nowMs + 600_000);
			await page.screenshot({ path: "build/screenshots/own-reminders.png", fullPage: true });
			await button(page, "Seen").tap();
			await see(page, "[aria-label=Reminders] time", 2);
		});

		it("names the alarm in the owner's words", async () => {
			assert.match(await page.locator("h1").innerText(), /^No water: the well is dry/);
		});

		it("says that an address without a token is incomplete", async () => {
			await page.goto(PAGE);
			assert.equal(await page.locator("h1").innerText(), "This address is incomplete");
		});
	});

	describe("with numbers and events", () => {
		onSite("../../boards/site/main.js");

		it("ignores a tap on a control that has just taken the place of another", async () => {
			await speed().fill("41");
			await button(page, "Cancel").scrollIntoViewIfNeeded();
			const zones = await middleOf(page.getByLabel("Zones"));
			const save = await middleOf(button(page, "Save"));
			// The look follows the move within one task, so the machine's load does not matter.
			const [moved, hit] = await page.evaluate<[number, string]>(`(async () => {
				[...document.querySelectorAll("button")].find((one) => one.textContent === "Cancel").click();
				await new Promise((resolve) => setTimeout(resolve));
				const { x, y, width, height } = document.querySelector("[aria-label=Zones]").getBoundingClientRect();
				return [y + height / 2, document.elementFromPoint(x + width / 2, y + height / 2).tagName];
			})()`);
			assert.ok(moved < zones[1] && Math.abs(moved - save[1]) < 44);
			assert.notEqual(hit, "INPUT");
			await page.getByLabel("Zones").tap();
		});

		it("keeps what is typed while the number before it is saved", async () => {
			const held = nextChange();
			await speed().fill("10");
			await speed().press("Enter");
			const route = await held;
			await speed().fill("20");
			await forward(route);
			await page.locator(".saving").waitFor({ state: "detached" });
			assert.deepEqual(
				[get("speed"), await speed().inputValue(), await page.locator(".saved").count()],
				["10", "20", 0],
			);
		});

		it("keeps the keyboard's focus after Enter", async () => {
			await speed().fill("21");
			await speed().press("Enter");
			await seeAt("Speed", "Saved");
			assert.ok(await hasFocus(speed()));
			await speed().fill("22");
			await button(page, "Cancel").press("Enter");
			await button(page, "Cancel").waitFor({ state: "detached" });
			assert.ok(await hasFocus(speed()));
			await button(page, /^Press/).press("Enter");
			await seeAt("Silence the horn", "Saved");
			assert.ok(await hasFocus(button(page, /^Press/)));
		});

		it("stores a number in its usual form", async () => {
			for (const [typed, stored] of Object.entries({ ".5": "0.5", "007": "7", "+8.": "8", "00": "0", ",25": "0.25" })) {
				await speed().fill(typed);
				await button(page, "Save").tap();
				await see(page, "li:has([aria-label=Speed]) :is(.saved, [role=alert])");
				assert.equal(get("speed"), stored);
			}
		});

		it("says that the list of events is behind, until it has caught up", async () => {
			const events = "[aria-label='Last events']";
			for (let value = 50; value < 75; value++) {
				await inTurn(() => boards.usePage(boards.all[0], { speed: `${value}` }));
				await pass(8000);
			}
			await see(page, `${events} :text("The list is behind")`);
			await see(page, `${events} :text("lacks the last change of Speed")`);
			await page.screenshot({ path: "build/screenshots/own-events.png", fullPage: true });
			boards.all[0].powerOn();
			await pass(30_000);
			await inTurn(() => boards.usePage(boards.all[0], { speed: "3" }));
			await see(page, `${events}:has-text("set to 3 "):not(:has-text("The list"))`);
		});

		it("finds out that a change was saved, although its answer was lost", async () => {
			const held = nextChange();
			await page.getByRole("switch").tap();
			const route = await held;
			await ask(route);
			await route.abort();
			await see(page, "li:has([role=switch][aria-checked=false]) .saved");
			assert.equal(await page.getByRole("alert").count(), 0);
		});

		it("finds out that a change was not saved, because its board had died", async () => {
			await put("pump/mode", "off");
			const held = nextChange();
			await page.getByRole("switch", { checked: false }).tap();
			const route = await held;
			boards.all[Number(new URL(route.request().url()).port) - PORT - 1].cutPower();
			await forward(route);
			await seeAt("Pump", "Not saved");
			assert.equal(await page.getByRole("switch").isChecked(), false);
		});
	});
}
