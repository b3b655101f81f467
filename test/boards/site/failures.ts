/** The boards' own page and that of `balsa view`, side by side on a phone, while the boards fail. */
import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { MEMBERS } from "../../../host/emulator/local-cluster.ts";
import { newPage, visit } from "../../../scripts/harness/browser.ts";
import { PHONE, see } from "../../host/page/panes.ts";
import { balsa, PATIENTLY } from "../launcher.ts";
import { Program } from "../program.ts";
import { ENTITIES, type Site, sightOf, tokenOf } from "./site.ts";

const statesWith = (ids: readonly number[], state: string, others = "healthy") =>
	MEMBERS.map((id) => (ids.includes(id) ? state : others));

export function failures(site: Site): void {
	let view: Program;
	let viewPage: Page;
	/** Board 1, the holder of the pump, and one or two more. */
	let dead: number[];

	const onBoth = <Result>(task: (page: Page) => Promise<Result>) => Promise.all([task(site.phone), task(viewPage)]);
	const seeAllWell = () =>
		onBoth((page) => sightOf(page, ({ motor, title }) => title === "All is well" && motor === "Running"));
	const visitAt = (host: string) => visit(site.phone, `http://${host}/#live=${tokenOf(site.links.write)}`);

	before(async () => {
		view = new Program(process.execPath, ["host/cli/balsa.mjs", "view", "--entities", ENTITIES]);
		await balsa("put", "pump/mode", "auto", ...PATIENTLY);
		await view.until(/Open \S+\n/);
		viewPage = await newPage(site.browser, PHONE);
		await Promise.all([visitAt("pump.local"), visit(viewPage, `${/http\S+/.exec(view.output)}`)]);
		await seeAllWell();
	});
	after(async () => {
		view.child.kill("SIGTERM");
		await view.ended();
	});

	it("an alarm of the site blames no board", async () => {
		await balsa("put", "dry", "no water");
		const sights = await onBoth((page) =>
			sightOf(page, ({ boards, title }) => title === "dry: no water" && !boards.includes("Unknown")),
		);
		await balsa("delete", "dry");
		for (const { boards } of sights) assert.deepEqual(boards, statesWith([], ""));
	});

	it("a board that is cut off is silent, also if the page comes from that board", async () => {
		await seeAllWell();
		const id = (await site.launcher.nextDriver()) === 5 ? 4 : 5;
		for (const other of MEMBERS.filter((each) => each !== id)) await balsa("net", "cut", id, other);
		try {
			await onBoth((page) => see(page, `h1:text-is("No answer from board ${id}")`));
			await visitAt(`10.77.0.${id}`);
			await see(site.phone, ':text-is("Zones")');
		} finally {
			await balsa("net", "heal");
		}
	});

	it("a dead holder is silent, and its output unknown, before its lease has ended", async () => {
		await visitAt("pump.local");
		await seeAllWell();
		dead = [await site.launcher.nextDriver()];
		await balsa("node", "kill", dead[0]);
		const sights = await onBoth((page) => sightOf(page, ({ boards }) => boards[dead[0] - 1] === "no answer"));
		for (const { motor, title } of sights) assert.deepEqual([title, motor], ["Pump has probably stopped", "Unknown"]);
	});

	it("the page goes on with another board when its own board dies", async () => {
		dead.push(dead[0] === 1 ? 2 : 1);
		await balsa("node", "kill", dead[1]);
		await balsa("put", "pump/note", "later", ...PATIENTLY);
		await see(site.phone, '.value:text-is("later")');
		await site.phone.getByLabel("Speed").fill("41");
		await site.phone.keyboard.press("Enter");
		await see(site.phone, '[aria-label="Last events"] li:has-text("Speed"):has-text("from the page")');
	});

	it("without a majority it shows who answers and what still runs, and can be loaded again", async () => {
		await balsa("put", "warm", "yes", ...PATIENTLY);
		await site.launcher.until(/board \d: pin 5 is 1/);
		dead.push(dead.includes(3) ? 2 : 3);
		await balsa("node", "kill", dead[2]);
		await see(site.phone, "h1:text-is('The boards have no majority')");
		assert.equal(await site.phone.getByRole("switch").count(), 0);
		const expected = statesWith(dead, "no answer", "waits for the others");
		await onBoth((page) => sightOf(page, ({ boards }) => `${boards}` === `${expected}`));
		await visit(site.phone, site.links.write);
		await see(site.phone, ".unwell:text-is('no answer')", dead.length);
		await see(site.phone, '[aria-label="Work without a majority"] :text-is("On")');
	});

	it("two dead boards never look as if they worked when the third returns", async () => {
		await balsa("node", "start", dead.pop() ?? 0);
		await onBoth((page) =>
			sightOf(page, ({ boards, motor, title }) => {
				assert.ok(title !== "All is well" && dead.every((id) => boards[id - 1] !== "healthy"), `${title}: ${boards}`);
				return `${boards}` === `${statesWith(dead, "no answer")}` && motor === "Running";
			}),
		);
	});

	it("the owner reads the error that a value has caused, sets it back, and has the pump within a minute", async () => {
		const { launcher, phone } = site;
		const setZones = async (value: string) => {
			await phone.getByLabel("Zones").first().fill(value);
			await phone.keyboard.press("Enter");
		};
		await viewPage.close();
		await setZones("0");
		await see(phone, ':text-is("program does not run")', MEMBERS.length - dead.length);
		await see(phone, ':text("RangeError")');
		assert.equal(await phone.evaluate("document.documentElement.scrollWidth"), PHONE.viewport.width);
		const startMs = performance.now();
		await setZones("2");
		await launcher.nextDriver();
		assert.ok(performance.now() - startMs < 60_000);
		for (const id of dead) await balsa("node", "start", id);
		await see(phone, 'h1:text-is("All is well")');
	});
}
