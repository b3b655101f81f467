/** The boards serve their page through the chip's driver and lwIP. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import axe from "axe-core";
import { SerialPort } from "../../../host/cli/boards/adopt/serial-port.ts";
import { pause, waitFor } from "../../../host/emulator/expect.ts";
import { consolePath } from "../../../host/emulator/terminal.ts";
import { visit } from "../../../scripts/harness/browser.ts";
import { button, PHONE, see } from "../../host/page/panes.ts";
import { balsa, PATIENCE_MS } from "../launcher.ts";
import { ENTITIES, linksOfPage, type Site, tokenOf } from "./site.ts";

const FLOOD_MS = 10_000;
const MARKUP = "<script>document.title = 1</script> 💧";

export function page(site: Site): void {
	const seeTitle = (title: string) => see(site.phone, `h1:text-matches("${title}")`);
	const events = (text: string) => site.phone.locator(`[aria-label="Last events"] li:has-text("${text}")`);

	/** @returns all that the board answers, once it has ended the connection */
	function exchange(id: number, request: string): Promise<string> {
		const socket = connect(Number(site.links.addresses[id - 1].split(":")[1]), "127.0.0.1");
		let reply = "";
		socket.on("data", (data) => (reply += data)).on("error", () => {});
		socket.write(request);
		return new Promise((resolve) => socket.on("close", () => resolve(reply)));
	}

	/** Twenty clients send good and bad requests. @returns how many got an answer */
	async function flood(id: number, milliseconds: number): Promise<number> {
		const tokens = [tokenOf(site.links.read), "wrong"];
		const requests = [...tokens.map((token) => `GET /state?token=${token}`), "GET /", "POST /control", "?"];
		const endMs = performance.now() + milliseconds;
		let answered = 0;
		const client = async (at: number) => {
			while (performance.now() < endMs)
				if (await exchange(id, `${requests[at++ % requests.length]} HTTP/1.1\r\n\r\n`)) answered++;
		};
		await Promise.all(Array.from({ length: 20 }, (_, at) => client(at)));
		await pause(1000);
		return answered;
	}

	/** @returns the bytes of XS that are in use after a garbage collection, from the board's console */
	async function usedBytes(id: number): Promise<number> {
		const port = new SerialPort(consolePath(site.launcher.folder, id));
		let text = "";
		port.write(Buffer.from("show\r"));
		const figure = () => /memory +(\d+) of/.exec((text += port.read()))?.[1];
		return Number(await waitFor("the answer to show", PATIENCE_MS, figure, Boolean).finally(() => port.close()));
	}

	before(() => site.phone.goto("about:blank"));

	it("refuses odd requests, and takes large cookies", async () => {
		const state = `GET /state?token=${tokenOf(site.links.read)} HTTP/1.1\r\n`;
		assert.match(await exchange(1, `${state}Cookie: ${"a=b; ".repeat(3000)}\r\n\r\n`), /^HTTP\/1.1 200 .*]}$/s);
		assert.match(await exchange(1, "GET /".padEnd(5000, "a")), /^HTTP\/1.1 414/);
		assert.match(await exchange(1, "\x16\x03\x01"), /^HTTP\/1.1 400/);
		assert.match(await exchange(1, "GET /keys HTTP/1.1\r\n"), /^HTTP\/1.1 404/);
		const slow = await Promise.all([exchange(1, ""), exchange(1, "GET / HT"), exchange(1, "G".repeat(1_000_000))]);
		assert.deepEqual(slow.slice(0, 2), ["", ""]);
	});

	it("comes whole each time while three clients load it without a pause", async () => {
		const client = async () => {
			for (let count = 0; count < 15; count++)
				assert.match(await (await fetch(`http://${site.links.addresses[0]}/`)).text(), /<\/html>/);
		};
		await Promise.all([client(), client(), client()]);
	});

	it("leaves the board its job, its leader and its memory while twenty clients send requests", async () => {
		const { launcher } = site;
		const id = await launcher.nextDriver();
		const term = () => Math.max(...Array.from(launcher.output.matchAll(/term (\d+)/g), ([, each]) => Number(each)));
		const [from, firstTerm] = [launcher.output.length, term()];
		await flood(id, 1000);
		const before = await usedBytes(id);
		const answered = await flood(id, FLOOD_MS);
		const after = await usedBytes(id);
		assert.ok(answered > 20 && after <= before + 256, `${answered} requests; ${before} bytes in use, then ${after}`);
		assert.doesNotMatch(launcher.output.slice(from), /board \d: pin 4 is|exception/);
		assert.equal(term(), firstTerm);
	});

	it("stops the pump with a double tap on a phone, and lists one event for it", async () => {
		const { launcher, links, phone } = site;
		await visit(phone, links.write);
		await seeTitle("All is well");
		await phone.getByRole("switch").evaluate((element: { click(): void }) => [element.click(), element.click()]);
		await launcher.until(() => launcher.driver() === 0);
		await see(phone, ':text-is("Switched off")');
		// A later event shows that no more of the switch's will come.
		await button(phone, "Press Silence the horn").tap();
		await events("Silence the horn: pressed").waitFor();
		assert.equal(await events("Pump").filter({ hasText: "from the page" }).count(), 1);
		assert.match(await balsa("events", "--entities", ENTITIES), /:\d\d {2}Silence the horn: pressed/);
		await launcher.until(/the horn is silent/);
		assert.equal(launcher.output.match(/the horn is silent/g)?.length, 1);
	});

	it("shows markup as text, fits the phone, and passes axe", async () => {
		const { phone } = site;
		await see(phone, ':text-is("<b>Roof</b>")');
		for (const key of ["pump/note", "alarm"]) await balsa("put", key, MARKUP);
		await see(phone, `.value:text-is("${MARKUP}")`);
		await seeTitle("^<i>attic</i>: <script>").finally(() => balsa("delete", "alarm"));
		assert.equal(await phone.locator("img, b, i, #page script").count(), 0);
		assert.equal(await phone.evaluate("document.documentElement.scrollWidth"), PHONE.viewport.width);
		await phone.evaluate(axe.source);
		assert.deepEqual((await phone.evaluate<axe.AxeResults>("axe.run({ preload: false })")).violations, []);
	});

	it("keeps a typed number while a poll fails, and forgets its refusal after Cancel", async () => {
		const { phone } = site;
		await phone.getByLabel("Speed").fill("101");
		await phone.route(/state/, (route) => route.abort());
		await seeTitle("No connection").finally(() => phone.unrouteAll());
		await see(phone, "h1:not(:text-is('No connection'))");
		assert.equal(await phone.getByLabel("Speed").inputValue(), "101");
		await button(phone, "Save").tap();
		await see(phone, "[role=alert]:has-text('Not saved')");
		await button(phone, "Cancel").tap();
		await button(phone, "Cancel").waitFor({ state: "detached" });
		assert.equal(await phone.getByRole("alert").count(), 0);
	});

	it("gives other pages nothing, also under a name that leads to a board", async () => {
		const { links, phone } = site;
		const foreign = createServer((_, response) => response.end("<p>")).listen(0, "127.0.0.1");
		await once(foreign, "listening");
		const tries = (origin: string) =>
			`Promise.all([["GET", "state"], ["POST", "control?key=pump/mode&value=auto&seen=0"]].map(([method, path]) =>
				fetch("${origin}/" + path, { method }).then((response) => response.status)))`;
		await phone.goto(`http://127.0.0.1:${(foreign.address() as AddressInfo).port}`);
		foreign.close();
		assert.deepEqual(await phone.evaluate(tries(`http://${links.addresses[0]}`)), [403, 403]);
		await phone.goto("http://rebound.test/nothing");
		assert.deepEqual(await phone.evaluate(tries("")), [403, 403]);
		assert.match(await exchange(1, "GET / HTTP/1.1\r\n"), /x-frame-options: DENY/);
		assert.equal(await balsa("get", "pump/mode"), "off");
	});

	it("ends when its link is revoked", async () => {
		assert.equal(tokenOf((await linksOfPage()).read), tokenOf(site.links.read));
		await visit(site.phone, site.links.read);
		await see(site.phone, ':text-is("This link cannot change anything.")');
		site.links = await linksOfPage("--revoke");
		await seeTitle("This link no longer works");
	});
}
