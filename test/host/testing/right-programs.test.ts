/** What runs on a chip runs in a test, and a test begins as its project and its options say. */
import assert from "node:assert/strict";
import { Boards, type BoardsOptions } from "../../../host/exports/testing.ts";
import { tryQuietly } from "../../../host/testing/faults/try-faults.ts";
import { SAY, startOne, untilStarted } from "./one-board.ts";
import { projects } from "./project.ts";

const START = `import { fairShare, lastKnown, share } from "balsa/recipes"; ${SAY} const cluster = new Cluster();`;
const including = (...names: string[]) => ({
	include: names.map((name) => `./node_modules/balsa/manifest-${name}.json`),
});

describe("a simulated board", () => {
	const project = projects();

	async function start(code: string, options: Partial<BoardsOptions> = {}, manifest?: object) {
		const one = await startOne(project(code, manifest), options);
		await untilStarted(one.boards);
		return { ...one, said: (milliseconds: number) => one.boards.advance(milliseconds).then(one.said) };
	}

	/** Each makes options from fields, and from a callback that says "called". */
	const FORMS: Record<string, (fields: [string, number][], callbacks: string[]) => string> = {
		frozen: (fields, callbacks) =>
			`Object.freeze({ ${[...fields.map((pair) => pair.join(": ")), ...callbacks.map((name) => `${name}() { say("called"); }`)]} })`,
		sealed: (fields, callbacks) => FORMS["frozen"](fields, callbacks).replace("freeze", "seal"),
		"an instance with getters and private fields": (fields, callbacks) => `new (class {
			#word = "called";
			${fields.map(([name, value]) => `#${name} = ${value}; get ${name}() { return this.#${name}; }`).join(" ")}
			${callbacks.map((name) => `${name}() { say(${name === "onWritable" ? '"called"' : "this.#word"}); }`).join(" ")}
		})()`,
	};
	for (const [form, make] of Object.entries(FORMS))
		for (const [call, fields, callbacks] of [
			['cluster.lead("a", OPTIONS)', { seconds: 6 }, ["onStart", "onStop"]],
			['share(cluster, "a", OPTIONS)', { total: 2 }, ["onStart", "onStop"]],
			['fairShare(cluster, "a", OPTIONS)', { total: 2 }, ["onAmount"]],
			['lastKnown(cluster, "a", OPTIONS); cluster.put("a", "1")', { seconds: 60 }, ["onChange"]],
			["new device.io.Serial(OPTIONS)", { port: 1, transmit: 4, baud: 9600 }, ["onWritable"]],
		] as const)
			it(`takes options that are ${form} in ${call}`, async () => {
				const { said } = await start(START + call.replace("OPTIONS", make(Object.entries(fields), [...callbacks])));
				assert.equal((await said(20_000))[0], "called");
			});

	it("still refuses a misspelled option", () =>
		assert.rejects(start(`${START} cluster.lead("a", Object.freeze({ second: 6 }));`), /there is no option second/));

	it("lists the keys of each board in profile F, however the test iterates", async () => {
		const { boards } = await start(START, { boards: 3, profile: "F" });
		const keys = Array.from({ length: 400 }, (_, at) => `in/${1000 + at}`);
		await boards.advance(3000);
		for (const key of keys) await boards.wait(boards.all[0].cluster.put(key, "x".repeat(200)));
		await boards.advance(3000);
		const lists = boards.all.map(({ cluster }) => cluster.list("in/"));
		const iterators = boards.all.map(({ cluster }) => cluster.list("in/")[Symbol.iterator]());
		for (const list of lists) assert.deepEqual(Object.keys(Object.fromEntries(list)), keys);
		for (const key of keys) for (const iterator of iterators) assert.equal(iterator.next().value[0], key);
	});

	it("lacks the global System, as a chip does, and says what to use", async () => {
		for (const code of ["System.setTimeout(say, 100)", "System.restart()"])
			await assert.rejects(
				start(`${SAY} ${code};`).then(({ said }) => said(1000)),
				/System is not defined: .*use the module "timer", or device.system.restart/,
			);
	});

	describe("has device.system,", () => {
		for (const [where, code] of [
			["a timer", "Timer.set(restart, 4000)"],
			["an async function", "cluster.ready().then(restart)"],
			["the main function", "export default async () => { await cluster.ready(); restart(); }"],
			["onStart", 'cluster.lead("a", { onStart: restart, onStop() {} })'],
		])
			it(`whose restart ends the program at once in ${where}`, async () => {
				const restart = 'function restart() { say("before"); device.system.restart(); say("after"); }';
				const { board, boards, said } = await start(`${START} ${restart} ${code}`);
				await boards.until(() => board.boots === 2);
				assert.deepEqual(await said(100), ["before"]);
				assert.match(board.lines.join(), /started by software/);
			});
	});

	it("has the profile of its manifest, unless the test gives one", async () => {
		const sizeOf = async (options: Partial<BoardsOptions>, manifest?: object) =>
			(await start(START, options, manifest)).board.chip.flash.size;
		const [ofA, ofF] = [await sizeOf({}), await sizeOf({ profile: "F" })];
		assert.notEqual(ofA, ofF);
		assert.equal(await sizeOf({}, including("application-f")), ofF);
		assert.equal(await sizeOf({ profile: "A" }, including("application-f")), ofA);
	});

	describe("with the option keys", () => {
		const keys = { "pump/mode": "off", bytes: Uint8Array.of(65) };
		const READER = `${SAY} new Cluster().read("pump/mode").then(say);`;

		for (const profile of ["A", "F"] as const)
			it(`has them before its program runs, in profile ${profile}`, async () => {
				const code = `${START} cluster.ready().then(() => say(cluster.get("pump/mode"), cluster.get("bytes")));`;
				const { board, boards, said } = await startOne(project(code), { boards: 3, keys, profile });
				assert.deepEqual([boards.nowMs, board.boots], [0, 1]);
				await boards.advance(10_000);
				assert.deepEqual(said(), ["off,A"]);
				assert.equal(await boards.wait(board.cluster.delete("bytes")), true);
			});

		it("has them for a client board", async () => {
			const { boards } = await start(START, { key: true, keys, clients: { program: project(READER) } });
			await boards.until(() => boards.clients[0].lines.includes("said off"));
		});

		it("has them in each run of tryFaults", async () => {
			const program = project(`${START} const pump = cluster.lead("pump").output(4);
				Timer.repeat(() => cluster.isReady && pump.write(cluster.get("pump/mode") !== "off"), 100);`);
			const rule = (boards: Boards) => boards.high(4).length === 0;
			const options = { program, key: false, seeds: 2, extraMs: 0, rule, strict: false, thorough: false };
			await tryQuietly({ ...options, keys });
			await assert.rejects(tryQuietly(options, false), /the rule does not hold/);
		});

		for (const [bad, message] of [
			[{ a: 1 }, /the value of "a" must be a string/],
			[new Map([["a", "1"]]), /must be a plain object/],
			["a=1", /the option keys must be of type object/],
			[{ "": "1" }, /the option keys has "", which the store refuses/],
			[{ a: "x".repeat(9000) }, /the option keys has "a", .*VALUE_TOO_LARGE/],
		] as const)
			it(`is refused with ${message}`, () =>
				assert.rejects(Boards.start({ program: project(START), boards: 1, key: false, keys: bad as never }), message));

		it("refuses a state machine", async () => {
			const program = new URL("./machine.program.js", import.meta.url);
			await assert.rejects(
				(await Boards.start({ program, boards: 1, keys })).advance(5000),
				/leave out the option keys/,
			);
		});
	});
});
