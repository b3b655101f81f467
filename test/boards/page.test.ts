/** Emulated boards serve their page through the chip's driver and lwIP. `npm run check -- page` floods them for longer. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Browser, chromium, type Page } from "playwright-core";
import { SerialPort } from "../../host/cli/boards/adopt/serial-port.ts";
import { main } from "../../host/cli/main.ts";
import { pause, waitFor } from "../../host/emulator/expect.ts";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import { statePath } from "../../host/emulator/state.ts";
import { consolePath } from "../../host/emulator/terminal.ts";
import type { Links } from "../../host/page/server/board-links.ts";
import { BUILD, ROOT } from "../../host/paths.ts";
import { CHROMIUM, newPage, visit } from "../../scripts/harness/browser.ts";
import { describeInBrowser, PHONE, see } from "../host/page/panes.ts";
import { Program } from "./program.ts";

const FLOOD_MS = 1000 * Number(process.env["BALSA_FLOOD_SECONDS"] ?? 10);
const PATIENCE_MS = 60_000;
const MARKUP = "<script>document.title = 1</script> 💧";

describeInBrowser("the page of five emulated boards", () => {
	let folder: string;
	let launcher: Program;
	let browser: Browser;
	let page: Page;
	let links: Links;
	const tokenOf = (link: string) => /live=(\w+)/.exec(link)?.[1];
	const seeTitle = (title: string) => see(page, `h1:text-matches("${title}")`);
	const shoot = (name: string) => page.screenshot({ path: join(BUILD, `board-page-${name}.png`), fullPage: true });
	const tapPump = () => page.getByRole("switch", { name: "Pump" }).tap();

	async function balsa(...words: (string | number)[]): Promise<string> {
		let text = "";
		const add = (data: string | Uint8Array) => (text += data);
		assert.equal(await main(words.map(String), { out: add, error: add }), 0, text);
		return text;
	}

	async function newLinks(...more: string[]): Promise<Links> {
		return JSON.parse(await balsa("page", "--json", "--timeout", PATIENCE_MS, ...more));
	}

	/** @returns the board whose pump runs, or 0 */
	function pumping(): number {
		const [, id, level] = [...launcher.output.matchAll(/ board (\d): pin 4 is ([01])\n/g)].at(-1) ?? [];
		return level === "1" ? Number(id) : 0;
	}

	/** @returns all that the board answers, once it has ended the connection */
	function exchange(id: number, request: string): Promise<string> {
		const socket = connect(Number(links.addresses[id - 1].split(":")[1]), "127.0.0.1");
		let reply = "";
		socket.on("data", (data) => (reply += data)).on("error", () => {});
		socket.write(request);
		return new Promise((resolve) => socket.on("close", () => resolve(reply)));
	}

	/** @returns the bytes of XS that are in use after a garbage collection, from the board's console */
	async function usedBytes(id: number): Promise<number> {
		const port = new SerialPort(consolePath(folder, id));
		let text = "";
		port.write(Buffer.from("show\r"));
		const figure = () => /memory +(\d+) of/.exec((text += port.read()))?.[1];
		return Number(await waitFor("the answer to show", PATIENCE_MS, figure, Boolean).finally(() => port.close()));
	}

	before(async () => {
		folder = mkdtempSync(join(tmpdir(), "bp-"));
		const program = join(ROOT, "test/firmware/application/page/main.js");
		const words = ["scripts/start/start.ts", "--folder", folder, "--app", program];
		launcher = new Program(process.execPath, [...words]);
		await launcher.until(() => pumping() > 0 || launcher.child.exitCode !== null);
		assert.equal(launcher.child.exitCode, null, launcher.output);
		process.env["BALSA_STATE"] = statePath(folder);
		links = await newLinks();
		// The browser finds the boards under their own addresses and under two names, as on a site. It reaches nothing else.
		const hosts = [...MEMBERS.map((id) => [`10.77.0.${id}`, id]), ["pump.local", 1], ["rebound.test", 2]] as const;
		const rules = hosts.map(([host, id]) => `MAP ${host}:80 ${links.addresses[Number(id) - 1]}`);
		const args = [
			"--disable-gpu",
			"--no-proxy-server",
			`--host-resolver-rules=${rules},MAP * ~NOTFOUND,EXCLUDE 127.0.0.1`,
		];
		browser = await chromium.launch({ executablePath: CHROMIUM as string, args });
		page = await newPage(browser, PHONE);
	});
	after(async () => {
		delete process.env["BALSA_STATE"];
		await browser?.close();
		launcher.child.kill("SIGTERM");
		await launcher.ended();
		rmSync(folder, { recursive: true, force: true });
	});

	it("refuses odd requests, and takes large cookies", async () => {
		const state = `GET /state?token=${tokenOf(links.read)} HTTP/1.1\r\n`;
		assert.match(await exchange(1, `${state}Cookie: ${"a=b; ".repeat(3000)}\r\n\r\n`), /^HTTP\/1.1 200 .*]}$/s);
		assert.match(await exchange(1, "GET /".padEnd(5000, "a")), /^HTTP\/1.1 414/);
		assert.match(await exchange(1, "\x16\x03\x01"), /^HTTP\/1.1 400/);
		assert.match(await exchange(1, "GET /keys HTTP/1.1\r\n"), /^HTTP\/1.1 404/);
		const slow = await Promise.all([exchange(1, ""), exchange(1, "GET / HT"), exchange(1, "G".repeat(1_000_000))]);
		assert.deepEqual(slow.slice(0, 2), ["", ""]);
	});

	it("keeps its job, its leader and its memory while twenty clients send requests", async () => {
		const id = pumping();
		const requests = [
			`GET /state?token=${tokenOf(links.read)}`,
			"GET /state?token=wrong",
			"GET /",
			"POST /control",
			"?",
		];
		async function flood(milliseconds: number): Promise<number> {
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
		const term = () => Math.max(...Array.from(launcher.output.matchAll(/term (\d+)/g), ([, each]) => Number(each)));
		const [from, firstTerm] = [launcher.output.length, term()];
		await flood(1000);
		const before = await usedBytes(id);
		const answered = await flood(FLOOD_MS);
		const after = await usedBytes(id);
		console.log(`      ${answered} requests in ${FLOOD_MS / 1000} s; ${before} bytes were in use, and now ${after}`);
		assert.ok(answered > 20 && after <= before + 256);
		assert.doesNotMatch(launcher.output.slice(from), /pin 4 is|exception/);
		assert.equal(term(), firstTerm);
	}).timeout(FLOOD_MS + 3 * PATIENCE_MS);

	it("stops the pump with one tap on a phone, and shows markup as text", async () => {
		await visit(page, links.write);
		await seeTitle("All is well");
		await see(page, `:text-is("<b>Roof</b>")`);
		await shoot("well");
		await tapPump();
		await launcher.until(() => pumping() === 0);
		await see(page, ':text-is("Switched off")');
		await balsa("put", "pump/note", MARKUP);
		await balsa("put", "alarm", MARKUP);
		await see(page, `.value:text-is("${MARKUP}")`);
		await seeTitle("^<i>cellar</i>: <script>");
		assert.equal(await page.locator("img, b, i, #page script").count(), 0);
		assert.equal(await page.evaluate("document.documentElement.scrollWidth"), PHONE.viewport.width);
		await shoot("alarm");
		await balsa("delete", "alarm");
	});

	it("gives other pages nothing, also under a name that leads to a board", async () => {
		const foreign = createServer((_, response) => response.end("<p>")).listen(0, "127.0.0.1");
		await once(foreign, "listening");
		const tries = (origin: string) =>
			`Promise.all([["GET", "state"], ["POST", "control?key=pump/mode&value=auto&seen=0"]].map(([method, path]) =>
				fetch("${origin}/" + path, { method }).then((response) => response.status)))`;
		await page.goto(`http://127.0.0.1:${(foreign.address() as AddressInfo).port}`);
		foreign.close();
		assert.deepEqual(await page.evaluate(tries(`http://${links.addresses[0]}`)), [403, 403]);
		await page.goto("http://rebound.test/nothing");
		assert.deepEqual(await page.evaluate(tries("")), [403, 403]);
		assert.match(await exchange(1, "GET / HTTP/1.1\r\n"), /x-frame-options: DENY/);
		assert.equal(await balsa("get", "pump/mode"), "off\n");
	});

	it("ends an open page when its link is revoked", async () => {
		assert.deepEqual((await newLinks()).read.split("#")[1], links.read.split("#")[1]);
		await visit(page, links.read);
		await see(page, ':text-is("This link cannot change anything.")');
		links = await newLinks("--revoke");
		await seeTitle("This link no longer works");
	});

	it("goes on with another board when its board dies, and says when there is no majority", async () => {
		await visit(page, `http://pump.local/#live=${tokenOf(links.write)}`);
		await see(page, "[role=switch][aria-checked=false]");
		await balsa("node", "kill", 1);
		const startMs = performance.now();
		await balsa("put", "pump/note", "later", "--timeout", PATIENCE_MS);
		await see(page, '.value:text-is("later")');
		await tapPump();
		await see(page, "[role=switch][aria-checked=true]");
		console.log(`      the page has taken a tap ${Math.round(performance.now() - startMs)} ms after the power cut`);
		await launcher.until(() => pumping() > 1);
		for (const id of [2, 3]) await balsa("node", "kill", id);
		await seeTitle("The boards have no majority");
		assert.equal(await page.getByRole("switch").count(), 0);
		await shoot("no-majority");
	});
});
