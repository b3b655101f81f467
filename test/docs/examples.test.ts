/** Runs every `@example` in the docstrings of the modules for boards, and of balsa/testing. */
import assert from "node:assert/strict";
import { copyFileSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { readEntities } from "../../host/entities/entities-file.ts";
import { Boards } from "../../host/exports/testing.ts";
import { partsOf } from "../../scripts/build/reference/docstring.ts";
import { suiteFolder } from "../folders.ts";
import { blocksOf, page, ROOT } from "./references.ts";

const END = "the example has ended";

/** What the reference says that an example may assume. */
const ON_A_BOARD = 'import OwnCluster from "balsa"; const cluster = new OwnCluster(); await cluster.ready();';
/** What the guide's recipes leave to the reader. */
const AROUND_RECIPES = `import { fairShare, readings, settings } from "balsa/recipes"; import Timer from "timer";
const say = (name) => (value) => trace(name, " ", value, "\\n");
const [setPilot, setHeater, heater, measuredAmperes] = [say("pilot"), say("heater"), { follow: (level) => say("heating")(level()) }, () => 0];`;
/** Sends a thermometer's reading to a modem, and prints the answer. */
const WITH_DEVICES = `import I2C from "embedded:io/i2c"; import Serial from "embedded:io/serial";
function onReadable() { trace("echo ", new Uint8Array(this.read()).join(), "\\n"); }
const modem = new Serial({ port: 1, receive: 4, transmit: 5, baud: 115_200, format: "buffer", onReadable });
modem.write(new I2C({ data: 6, clock: 7, hz: 100_000, address: 0x48 }).read(2));`;
const IN_A_TEST = `
import { Boards as OwnBoards } from "balsa/testing";
const boards = await OwnBoards.start({ program: new URL("./main.js", import.meta.url), key: false });
await boards.until(() => boards.high(4).length === 1);`;

/** @returns the examples in the sources of a folder, each named by its file and the declaration below it */
function examplesIn(folder: string): { title: string; code: string }[] {
	return globSync("**/*.ts", { cwd: join(ROOT, folder) }).flatMap((name) => {
		const docstrings = readFileSync(join(ROOT, folder, name), "utf8").matchAll(/\/\*(\*.*?)\*\/\s*([\w ]*)/gs);
		return [...docstrings].flatMap(([, docstring, declaration]) =>
			partsOf(docstring.replace(/^[ \t]*\* ?/gm, ""))
				.tags.filter((tag) => tag.name === "example")
				.map(({ text }) => ({ title: `${name}: ${declaration.trim()}`, code: text })),
		);
	});
}

describe("the examples in docstrings", () => {
	const [programs, tests] = ["application", "host/testing"].map(examplesIn);
	programs.push(...examplesIn("host/exports").filter(({ title }) => /^(alerts|page)\.ts/.test(title)));
	programs.push(...examplesIn("core").filter(({ title }) => title.startsWith("define-machine.ts")));
	const folder = suiteFolder();
	let files = 0;

	function write(text: string): string {
		const path = join(folder, `example-${++files}.mjs`);
		writeFileSync(path, text);
		return path;
	}

	async function runTest(text: string): Promise<void> {
		const testing = pathToFileURL(join(ROOT, "host/exports/testing.ts")).href;
		await import(pathToFileURL(write(text.replaceAll("balsa/testing", testing))).href);
	}

	before(() => {
		// The guide is written for a new project. test/host/cli/quick/new.test.ts checks that this is its manifest.
		const [, shown] = /```json\n(.*?)```/s.exec(page("application.md")) ?? assert.fail();
		writeFileSync(join(folder, "manifest.json"), shown);
		copyFileSync(join(ROOT, "examples/pump/main.js"), join(folder, "main.js"));
		copyFileSync(join(ROOT, "examples/tickets/tickets.js"), join(folder, "tickets.js"));
		const counter = readFileSync(join(ROOT, "examples/counter.ts"), "utf8");
		writeFileSync(join(folder, "counter.ts"), counter.replace("balsa/core", join(ROOT, "host/exports/core.ts")));
	});

	it("are found", () => assert.ok(programs.length >= 20 && tests.length >= 10));

	for (const { code, title } of programs)
		it(`run on a board, and print what their comments say: ${title}`, async () => {
			const program = write(`${code.includes("new Cluster(") ? "" : ON_A_BOARD}\n${code}\ntrace("${END}\\n");`);
			const isClient = code.includes("cluster.sleep(");
			const options = isClient ? { program: write(ON_A_BOARD), clients: { program } } : { program, key: false };
			const boards = await Boards.start({ ...options, boards: 1 });
			const [board] = isClient ? boards.clients : boards.all;
			const expected = [...Array.from(code.matchAll(/trace\(.*; \/\/ (.*)/g), ([, line]) => line), END];
			const missing = () => expected.filter((line) => !board.lines.includes(line));
			await boards.until(() => missing().length === 0 || boards.nowMs > 30_000);
			assert.deepEqual(missing(), [], board.lines.join("\n"));
			if (isClient) await boards.until(() => board.isAsleep);
		});

	it("run on a board, also the recipes of the guide that only a member can run", async () => {
		const [share, withoutMeter, limits] = blocksOf("docs/load-management.md", /confirm\(/);
		const house = `const [celsius, thermometer] = [4, { celsius: 4 }];
			const entities = { "house/heat": { type: "switch", default: "on" }, "house/target": { type: "number", min: 5, max: 30, default: 20 } };
			${blocksOf("docs/recipes.md", /settings\(|readings\(/).join("")}`;
		const [alarms] = blocksOf("docs/alerts.md", /faultContact\(/);
		const program = write(
			`${ON_A_BOARD} ${AROUND_RECIPES} ${share} ${withoutMeter} onAmount(6); ${limits} { ${house} } ${alarms}`,
		);
		const boards = await Boards.start({ program, boards: 1, strict: true });
		const missing = () =>
			["pilot 16", "pilot 20", "heater 6", "heating true", "heating false", "1 problems"].filter(
				(line) => !boards.all[0].lines.includes(line),
			);
		await boards.until(() => missing().length === 0 || boards.nowMs > 30_000);
		await boards.advance(2000);
		assert.deepEqual(missing(), []);
	});

	it("keep an alarm through a power cut and show it to a test, as docs/alerts.md and docs/testing.md say", async () => {
		const [lasting] = blocksOf("docs/alerts.md", /air\/leak/);
		const [printing] = blocksOf("docs/testing.md", /problems\(/);
		const program = write(`${ON_A_BOARD} ${lasting} ${printing}`);
		const boards = await Boards.start({ program, boards: 1, strict: true });
		const [board] = boards.all;
		const prints = (line: string) => boards.until(() => board.lines.splice(0).some((each) => each.trim() === line));
		await prints("problems:");
		await boards.wait(board.cluster.put("air/leak", "no pressure"));
		await prints("problems: leak");
		board.cutPower();
		board.powerOn();
		await prints("problems: leak");
		await boards.wait(board.cluster.delete("air/leak"));
		await boards.advance(10_000);
		board.powerOn();
		await prints("problems:");
	});

	it("run to their end on a board, also the other programs of the guide", async () => {
		const around = `import { share } from "balsa/recipes";
			const [onStart, onStop] = [() => {}, () => {}];`;
		copyFileSync(join(ROOT, "examples/pump/entities.json"), join(folder, "entities.json"));
		const blocks = ["alerts", "application", "debugging", "page"].flatMap((name) => blocksOf(`docs/${name}.md`));
		blocks.push(...blocksOf("docs/recipes.md", /outputRecord\(/));
		blocks.push(...blocksOf("docs/load-management.md", /share\(/));
		for (const code of blocks) {
			const start = code.includes("new Cluster(") ? 'import Cluster from "balsa";' : ON_A_BOARD;
			const program = write(`${around} ${code.includes(start) ? "" : start}\n${code}\ntrace("${END}\\n");`);
			const boards = await Boards.start({ program, boards: 1, strict: true });
			await boards.until(() => boards.all[0].lines.includes(END));
			await boards.advance(3000);
		}
	});

	for (const [name, draw] of Object.entries({ "README.md": "1", "docs/state-machine.md": "DRAW, 1" }))
		it(`draw a ticket on a board, with the state machine of ${name}`, async () => {
			const [[machine], [board]] = [blocksOf(name, /defineMachine/), blocksOf("docs/state-machine.md", /watchState/)];
			const program = write(
				`import Cluster from "balsa"; ${machine} ${board} await cluster.submit(Uint8Array.of(${draw}));`,
			);
			const boards = await Boards.start({ program, boards: 1, strict: true });
			await boards.until(() => boards.all[0].lines.includes("1 tickets"));
		});

	it("put a client board to sleep, as docs/sensors.md says", async () => {
		for (const code of blocksOf("docs/sensors.md", /new Cluster\(/)) {
			const clients = { program: write(`import Cluster from "balsa"; const reading = "12.5"; ${code}`) };
			const boards = await Boards.start({ program: write(ON_A_BOARD), boards: 1, clients });
			await boards.until(() => boards.clients[0].isAsleep);
		}
	});

	it("pass the test of docs/sensors.md, with fewer sensors", async () => {
		const [code] = blocksOf("docs/sensors.md", /Boards\.start/);
		const sensor = JSON.stringify(join(ROOT, "examples/sensor/main.js"));
		await runTest(`import { Boards } from "balsa/testing";
			const [program, sensor] = [new URL("./main.js", import.meta.url), ${sensor}];
			${code.replace("boards: 30", "boards: 2")}`);
	});

	it("pass the tests of docs/testing.md, with one seed", async () => {
		const [code] = blocksOf("docs/testing.md", /node:test/);
		const collected = code.replace(/.*"node:test";/, "const tests = []; const it = (_, test) => tests.push(test);");
		await runTest(`${collected.replace("seeds: 20", "seeds: 1")} for (const test of tests) await test();`);
	});

	it("shut the door of docs/application.md when its board is cut off", async () => {
		const program = write(`${ON_A_BOARD} ${blocksOf("docs/application.md", /cluster\.output\(6/)}`);
		const boards = await Boards.start({ program, boards: 3, strict: true });
		const [door, other] = boards.all;
		await boards.wait(other.cluster.put("door", "open"));
		await boards.until(() => door.pin(6) === 1);
		assert.ok(!(await boards.pass(() => door.pin(6) === 0, 30_000)));
		boards.split(door);
		await boards.until(() => door.pin(6) === 0, 11_000);
	});

	it("talk to the simulated devices of docs/testing.md", async () => {
		const program = join(folder, "wired.js");
		writeFileSync(join(folder, "wired.devices.js"), blocksOf("docs/testing.md", /attachI2C/)[0]);
		writeFileSync(program, ON_A_BOARD + WITH_DEVICES);
		const boards = await Boards.start({ program, boards: 1, strict: true });
		boards.all[0].setAnalog(1, 2.1);
		await boards.until(() => boards.all[0].lines.includes("echo 21,0"));
		// What the test attaches comes first, also at a later boot.
		const wired = await Boards.start({
			program,
			boards: 1,
			wire: (one) => one.attachI2C(0x48, { read: () => [7, 7] }),
		});
		await wired.until(() => wired.all[0].lines.includes("echo 7,7"), 10_000);
		wired.all[0].attachSerial(1, { write: () => wired.all[0].sendSerial(1, [9]) });
		wired.all[0].powerOn();
		await wired.until(() => wired.all[0].lines.includes("echo 9"), 10_000);
	});

	it("are good files of entities, those of docs/page.md and docs/recipes.md", () => {
		const blocks = [...(page("page.md") + page("recipes.md")).matchAll(/^```jsonc?\n(.*?)^```/gms)];
		assert.ok(blocks.length >= 3);
		for (const [, json] of blocks) assert.notDeepEqual(readEntities(write(json), "", assert.fail), []);
	});

	it("overflow the tank of docs/testing.md with a pump that ignores the float switch", async () => {
		const { model, rule } = new Function(`${blocksOf("docs/testing.md", /function model/)} return { model, rule };`)();
		const program = write(`${ON_A_BOARD} cluster.lead("pump").output(4).write(1);`);
		const boards = await Boards.start({ program, boards: 1, model, rule });
		await assert.rejects(boards.advance(120_000), /the rule does not hold/);
	});

	for (const { code, title } of tests)
		it(`pass as a test: ${title}`, () =>
			runTest(`import assert from "node:assert/strict";${code.includes("import ") ? "" : IN_A_TEST}\n${code}`));
});
