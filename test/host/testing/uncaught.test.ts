/** `tryFaults` fails a program in which a failed call ends a function, and the harness allows for the restarts of the rules. */
import assert from "node:assert/strict";
import { Boards, type FaultOptions } from "../../../host/exports/testing.ts";
import { Stage } from "../../../host/testing/faults/stage.ts";
import { tryQuietly } from "../../../host/testing/faults/try-faults.ts";
import { projects } from "./project.ts";

const START = `import { add, fairShare, onPress, pulseCounter, Queue, timeOfDay, update } from "balsa/recipes";
	const cluster = new Cluster(), queue = new Queue(cluster, "q"), pump = cluster.lead("pump").output(4); pump.write(1);
`;
const READ = `await cluster.read("a")`;
/** Each with the code of its error. */
const CALLS = [
	[`cluster.read("a")`, "NO_LEADER"],
	[`cluster.ready({ timeoutMs: 5000 })`, "TIMEOUT"],
	[`add(cluster, "n")`, "NO_SPACE"],
	[`update(cluster, "n", () => "1")`, "NO_SPACE"],
	[`queue.push("a")`, "NO_SPACE"],
	[`pulseCounter(cluster, "p").flush()`, "NO_SPACE"],
	[`timeOfDay(cluster).ready({ timeoutMs: 60_000 })`, "TIMEOUT"],
	[`cluster.delete("a")`, "NO_LEADER"],
];

describe("a call that fails in tryFaults", () => {
	const project = projects();
	/** One board without a key and without other faults runs fastest. The code begins on line 3. */
	const tried = (code: string, options: Partial<FaultOptions> = {}) =>
		tryQuietly({ program: project(START + code), boards: 1, key: false, seeds: 1, faults: 0, extraMs: 0, ...options });
	const ends = (line: number, code = "\\w+") =>
		new RegExp(`has ended, .* the ${code} of the call at main.js:${line}\\.`);

	for (const [call, code] of CALLS)
		it(`fails the test if an async timer awaits ${call}`, () =>
			assert.rejects(tried(`Timer.set(async () => {\n await ${call}; }, 1000);`), ends(4, code)));

	for (const [what, code, line] of [
		["the top level", `${READ};`, 3],
		["a chain without catch", `cluster.read("a").then(() => {});`, 3],
		["the callback of a watch", `cluster.watch("b", async () => ${READ}); cluster.put("b", "");`, 3],
		["onStop", `const job = cluster.lead("b", { onStart: () => job.close(), onStop: async () => ${READ} });`, 3],
		[
			"a function that wraps the error",
			`cluster.read("a").catch((cause) => { throw new Error("no", { cause }); });`,
			3,
		],
		[
			"a function that only expects outages",
			`cluster.put("a", "").catch((error) => { if (!error.isPassing) throw error; });`,
			3,
		],
		["a function after an earlier call", `try { ${READ}; } catch { await new Promise(() => {}); }\n ${READ};`, 4],
		["a function that waits for an item", `queue.push("a");\n await queue.take({ timeoutMs: 60_000 });`, 4],
		[
			"the handler of a lost answer",
			`cluster.put("a", "").catch(async (error) =>\n error.mayHaveHappened && ${READ});`,
			4,
		],
		["a daily timer", `Timer.repeat(async () => ${READ}, 86_400_000);`, 3],
	] as const)
		it(`fails the test if it ends ${what}`, () => assert.rejects(tried(code), ends(line)));

	it("fails the test if a main function awaits a read before it leads its job", async () => {
		const program = project(`export default async function main() {
			const cluster = new Cluster();
			const mode = await cluster.read("pump/mode");
			cluster.lead("pump").output(4).write(mode !== "off");
		}`);
		await assert.rejects(tryQuietly({ program, goal: (boards) => boards.high(4).length === 1 }), ends(3));
	});

	it("passes if nobody awaits the call, if its error is caught, or if the call only waits", async () => {
		const calls = CALLS.map(([call]) => `${call}; try { await ${call}; } catch {}`).join("\n");
		const { notes, warnings } = await tried(`${calls} await cluster.ready(); await (await queue.take()).finish();`);
		assert.deepEqual([notes, warnings], [[], []]);
	});

	it("passes if the error has a rule of its own", () =>
		tried(`cluster.lead("b", { onStart: async () => ${READ}, onStop() {} });
			fairShare(cluster, "c", { total: 2, most: 2, onAmount: async () => ${READ} });
			queue.work(async () => ${READ}); queue.push("a");`));

	it("passes if a client board sleeps in a finally", () => {
		const client = project(`const cluster = new Cluster(); ${READ}.finally(() => cluster.sleep(60_000));`);
		return tried("", { key: true, clients: { program: client } });
	});
});

describe("simulated boards under the three rules", () => {
	const project = projects();
	const start = (code: string, options: Partial<FaultOptions> = {}) =>
		Boards.start({ program: project(`const cluster = new Cluster();\n${code}`), key: false, strict: true, ...options });
	const isReady = ({ all }: Boards) => all.every(({ cluster }) => cluster.isReady);

	it("run the program once the test has seen its board ready", async () => {
		const boards = await start("Digital.write(4, 1);");
		await boards.wait(boards.all[0].cluster.ready());
		assert.equal(boards.all[0].pin(4), 1);
	});

	it("restart neither for a read nor for a failed call of the test", async () => {
		const boards = await start("");
		const [{ cluster }] = boards.all;
		assert.deepEqual([cluster.get("a"), [...cluster.list("")]], [undefined, []]);
		await boards.until(isReady);
		boards.setWifi(false);
		void cluster.put("a", "").then(() => assert.fail());
		await boards.advance(15_000);
		assert.equal(boards.all[0].boots, 1);
	});

	/** Board 1 boots without the others, and starts its program without a copy of the store. */
	async function bootAlone(code: string, options: Partial<FaultOptions>): Promise<Stage> {
		const boards = await start(code, { expectedErrors: /has ended/ });
		await boards.until(isReady);
		boards.split(boards.all[0]);
		boards.all[0].powerOn();
		await boards.advance(20_000);
		const stage = new Stage(boards, { program: "", ...options });
		stage.repair();
		return stage;
	}

	it("show the restart for an early read in the timeline, and count the time for the goal from it", async () => {
		const goal = ({ all }: Boards) => all[0].boots === 3 && all[0].pin(4) === 1;
		const stage = await bootAlone(`cluster.get("a"); Timer.set(() => Digital.write(4, 1), 11_000);`, {
			goal,
			goalMs: 12_200,
		});
		await stage.pass(30_000);
		assert.match(`${stage.timeline.lines}`, /board 1: restarts, because its program has read the store without a copy/);
	});

	it("show a crash in the timeline", async () => {
		const stage = await bootAlone(`Timer.set(async () => {\n ${READ}; }, 20_000);`, {});
		stage.boards.split(stage.boards.all[0]);
		await stage.pass(30_000);
		assert.match(`${stage.timeline.lines}`, /board 1: restarts, because nobody has caught \w+ at main.js:3/);
	});

	it("show the cause of a crash that has waited for the end of an outage", async () => {
		const sump = `cluster.lead("sump", { allowManyHoldersAfterMs: 0 }); Timer.set(async () => ${READ}, 20_000);`;
		const stage = await bootAlone(sump, {});
		stage.boards.split(stage.boards.all[0]);
		await stage.pass(30_000);
		stage.repair();
		await stage.pass(10_000);
		assert.match(`${stage.timeline.lines}`, /are back.*board 1: restarts, because nobody has caught \w+ at main.js:2/);
	});

	it("warn of an output that the start of its job has left off", async () => {
		const boards = await start(`cluster.lead("fan", { onStart() {}, onStop() {} }).output(4).write(1);`, { boards: 1 });
		const { timeline } = new Stage(boards, { program: "" });
		await assert.rejects(boards.advance(70_000), /fan has onStart, so pin 4 is off .* use follow/);
		assert.match(`${timeline.lines}`, /pin 4 stays off until a write, because fan has onStart/);
	});

	it("count follow as a write", async () => {
		const notes: string[] = [];
		const boards = await start(
			`const job = cluster.lead("fan"), fan = job.output(4); job.close(); fan.follow(() => 1);`,
		);
		boards.usage.note = (text) => void notes.push(text);
		await boards.until(isReady);
		assert.match(`${notes}`, /pin 4 stays off, because its job fan is closed/);
	});
});
