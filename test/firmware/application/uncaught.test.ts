/** An error that nobody catches is a crash, wherever it happens. outages.test.ts has the errors of outages and a full store. */
import assert from "node:assert/strict";
import { type Board, Boards } from "../../../host/exports/testing.ts";
import { projects } from "../../host/testing/project.ts";

const PUMP = 4;
const PLAIN = 5;
/** The programs fail once this input is high. */
const TRIGGER = 1;
const expectedErrors = /planted|ClusterError|is full|has ended|could not/;
const PRELUDE = `
	import { lastKnown, onPress, problems, alarm } from "balsa/recipes";
	const sleep = (ms) => new Promise((resolve) => Timer.set(resolve, ms));
	const check = () => { if (new Digital(${TRIGGER}, Digital.InputPullDown).read()) throw new RangeError("planted"); };
`;

const hasLine = (board: Board, pattern: RegExp) => board.lines.some((line) => pattern.test(line));
const bootsOf = (boards: Boards) => boards.all.map(({ boots }) => boots);

describe("an error that nobody catches", () => {
	const project = projects();
	/** Each board prints the list of problems. */
	const program = (code: string, options = "{}") =>
		project(`${PRELUDE}
			export default async function main() {
				const cluster = new Cluster();
				problems(cluster, (list) => list.forEach(({ code, text }) => trace(code, ": ", text, "\\n")));
				const job = cluster.lead("pump", ${options});
				const pump = job.output(${PUMP});
				pump.write(1);
				${code}
			}`);
	const LOOP = "for (;;) { check(); await sleep(100); }";
	const poke = (boards: Boards, value = "1") => boards.wait(boards.all[0].cluster.put("poke", value));

	const MISTAKES: Record<string, [code: string, provoke?: (boards: Boards) => Promise<unknown>]> = {
		"a loop in main": [LOOP],
		"a loop that nobody awaits": [`(async () => { ${LOOP} })();`],
		"a loop whose promise stays in a variable": [`globalThis.loop = (async () => { ${LOOP} })();`],
		"an async timer": ["Timer.repeat(async () => check(), 100);"],
		"a watch": [`cluster.watch("poke", check);`, poke],
		"an async watch": [`cluster.watch("poke", async () => check());`, poke],
		"onChange of lastKnown": [`lastKnown(cluster, "poke", { onChange: check });`, poke],
		"the callback of problems": [
			`problems(cluster, check); cluster.watch("poke", () => alarm(cluster, "tank", "is empty"));`,
			poke,
		],
	};
	for (const [name, [code, provoke]] of Object.entries(MISTAKES))
		it(`is a crash in ${name}: a standby takes over, and the owner is told`, async () => {
			const boards = await Boards.start({ program: program(code), key: false, expectedErrors });
			await boards.until(() => boards.high(PUMP).length === 1);
			await boards.advance(3000);
			const [holder] = boards.high(PUMP);
			holder.setPin(TRIGGER, 1);
			await provoke?.(boards);
			await boards.until(() => holder.boots === 2, name.endsWith("problems") ? 10_000 : 1000);
			holder.setPin(TRIGGER, 0);
			await boards.until(() => boards.high(PUMP).some((board) => board !== holder), 12_200);
			await boards.until(() => hasLine(boards.high(PUMP)[0], /PROGRAM_CRASHED: RangeError: planted/));
		});

	it("is a crash in the callback of onPress", async () => {
		const code = `onPress(cluster, "poke", check);`;
		const boards = await Boards.start({ program: program(code), boards: 1, key: false, expectedErrors });
		await boards.advance(10_000);
		boards.all[0].setPin(TRIGGER, 1);
		await poke(boards, "PRESS");
		await boards.until(() => boards.all[0].boots === 2, 2000);
	});

	it("is a crash in onStop, whose pin then never stays on beside the next holder", async () => {
		const plain = `new Digital(${PLAIN}, Digital.Output)`;
		const options = `{ onStart: () => ${plain}.write(1), onStop() { throw new Error("planted"); } }`;
		const code = `cluster.watch("poke", (_, id) => id == cluster.id && job.close());`;
		const rule = (boards: Boards) => boards.high(PLAIN).length <= 1;
		const boards = await Boards.start({ program: program(code, options), key: false, expectedErrors, rule });
		await boards.until(() => boards.high(PLAIN).length === 1);
		const [holder] = boards.high(PLAIN);
		await poke(boards, `${holder.id}`);
		await boards.until(() => boards.high(PLAIN).some((board) => board !== holder), 12_200);
		assert.equal(holder.boots, 2);
	});

	it("is no crash in onStart, which has a backoff instead", async () => {
		const options = `{ onStart() { throw new Error("planted"); }, onStop() {} }`;
		const boards = await Boards.start({ program: program("", options), boards: 1, key: false, expectedErrors });
		await boards.until(() => hasLine(boards.all[0], /JOB_FAILS/));
		assert.deepEqual(bootsOf(boards), [1]);
	});

	it("starts a job without a majority again, if the outage has ended the loop of its onStart", async () => {
		const code = `const cluster = new Cluster();
			async function onStart() { trace("starts\\n"); for (;;) { await sleep(100); pump.write(1); await cluster.put("k", "v"); } }
			const pump = cluster.lead("sump", { allowManyHoldersAfterMs: 5000, onStart, onStop() {} }).output(${PUMP});`;
		const boards = await Boards.start({ program: project(PRELUDE + code), key: false, expectedErrors });
		const [board, ...others] = boards.all;
		for (const other of others) other.cutPower();
		for (const level of [1, 0, 1]) await boards.until(() => board.pin(PUMP) === level, 25_000);
		assert.deepEqual([board.boots, board.lines.filter((line) => line === "starts").length], [1, 2]);
	});

	/** Runs one board of three in an outage, where a put fails after 10 s. @returns its count of crashes */
	async function crashesAfter(handler: string): Promise<number> {
		const code = `cluster.put("k", "v").catch((error) => { ${handler} });`;
		const boards = await Boards.start({ program: program(code), key: false, expectedErrors: /./ });
		const [board, ...others] = boards.all;
		for (const other of others) other.cutPower();
		await boards.until(() => board.boots === 2, 28_000);
		await boards.advance(100);
		return Number(board.chip.nvs.get("crashes") ?? 0);
	}

	for (const handler of [
		"throw error;",
		'throw new Error("could not save", { cause: new Error("inner", { cause: error }) });',
		"return Promise.any([Promise.reject(error)]);",
		"Timer.set(() => { throw error; });",
	])
		it(`is not counted if an outage has caused it: ${handler}`, async () =>
			assert.equal(await crashesAfter(handler), 0));

	for (const handler of [
		'throw new Error("the sensor says TIMEOUT");',
		'throw new Error("could not save: " + error.message);',
		"throw String(error);",
		"throw undefined;",
		"error.code === NO_LEADER;",
		'return cluster.put("k".repeat(500), "NO_LEADER");',
		'const own = new Error("cycle"); own.cause = own; throw own;',
		'Timer.set(() => { throw new Error("the state machine is BUSY"); });',
	])
		it(`is counted in an outage too: ${handler}`, async () => assert.equal(await crashesAfter(handler), 1));

	const client = (code: string) => ({
		program: project("new Cluster();"),
		clients: { program: project(PRELUDE + code), prefix: "sensors/" },
		boards: 1,
		expectedErrors,
	});

	it("is a crash on a client board, although a timer still runs", async () => {
		const boards = await Boards.start(client(`new Cluster(); Timer.repeat(async () => check(), 100);`));
		const [board] = boards.clients;
		await boards.advance(5000);
		const { boots } = board;
		board.setPin(TRIGGER, 1);
		await boards.until(() => board.boots > boots, 1000);
	});

	it("lets a client board sleep and try again, if an outage has ended its top level", async () => {
		const code = `const cluster = new Cluster(); await cluster.put("sensors/soil", "7"); cluster.sleep(600_000);`;
		const boards = await Boards.start(client(code));
		const [[member], [board]] = [boards.all, boards.clients];
		await boards.until(() => board.isAsleep);
		await boards.wait(member.cluster.delete("sensors/soil"));
		boards.setWifi(false);
		board.powerOn();
		const { boots } = board;
		await boards.until(() => board.isAsleep, 30_000);
		assert.equal(board.boots, boots);
		boards.setWifi(true);
		await boards.until(() => member.cluster.get("sensors/soil") === "7", 90_000);
	});
});
