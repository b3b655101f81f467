/** Rule 2: `write` sets a level until the next write, and `follow` is a timer that writes. */
import assert from "node:assert/strict";
import { bootsOf, count, listed, MINUTE, OTHER, outage, PUMP, sites, untilOn } from "./rule-site.ts";

describe("the level of an output", () => {
	const start = sites();
	const withOnStart = (onStart: string, options = "") =>
		`const job = cluster.lead("burner", { ${options} async onStart() { ${onStart} }, onStop() {} });
		const pump = job.output(${PUMP});`;

	for (const on of ["1", "true"])
		it(`begins off at each start of a job with onStart, also after write(${on})`, async () => {
			const purges = `trace("purges\\n"); await sleep(5000); trace("purged\\n"); pump.write(${on});`;
			const boards = await start(withOnStart(purges), { boards: 2 });
			for (let round = 0; round < 3; round++) {
				await untilOn(boards);
				const [holder] = boards.high(PUMP);
				assert.equal(count(holder, /purges/), count(holder, /purged/));
				await outage(boards, 8000);
			}
		});

	it("is listed as a warning, if such a start has left it off for a minute", async () => {
		const boards = await start(`${withOnStart("")} pump.write(1); cluster.watch("go", () => pump.write(1));`, {
			boards: 1,
		});
		const [board] = boards.all;
		await boards.advance(MINUTE - 5000);
		assert.equal(listed(board), "");
		await boards.until(() => listed(board) === "PROGRAM_ERROR?", 15_000);
		assert.equal(board.pin(PUMP), 0);
		await boards.wait(board.cluster.put("go", "1"));
		await boards.until(() => listed(board) === "" && board.pin(PUMP) === 1, 10_000);
	});

	it("stays through such a start if it follows a function, or if running is the safe state", async () => {
		await untilOn(await start(`${withOnStart("")} pump.follow(() => true, 60_000);`, { boards: 1 }), PUMP, 5000);
		await untilOn(await start(`${withOnStart("", "allowManyHoldersAfterMs: 2000,")} pump.write(1);`, { boards: 1 }));
	});

	it("follows its function on every board, and only by its timer", async () => {
		const code = `cluster.lead("pump").output(${PUMP}).follow(() => {
			trace("called\\n"); cluster.put("seen", "1"); return cluster.get("mode") !== "off"; }, 2000);`;
		const boards = await start(code);
		await untilOn(boards);
		const before = boards.all.map((board) => count(board, /called/));
		await boards.advance(20_000);
		for (const [at, board] of boards.all.entries()) assert.ok(Math.abs(count(board, /called/) - before[at] - 10) <= 1);
		for (const mode of ["off", "auto", "off"]) {
			await boards.wait(boards.all[0].cluster.put("mode", mode));
			await boards.until(() => boards.high(PUMP).length === Number(mode !== "off"), 2300);
		}
	});

	it("sees a key lapse in an outage, although it keeps the values that it has read", async () => {
		const boards = await start(`cluster.output(${PUMP}).follow(() => cluster.get("open") === "yes");`);
		await boards.wait(boards.all[0].cluster.put("open", "yes", { ephemeral: true }));
		await boards.until(() => boards.high(PUMP).length === 3);
		boards.setWifi(false);
		await boards.until(() => boards.high(PUMP).length === 0, 20_000);
	});

	it("follows the last function that it has got, until its job has stopped", async () => {
		const code = `const job = cluster.lead("pump", { onStart() {}, onStop: () => sleep(3000) });
			const pump = job.output(${PUMP});
			pump.follow(() => trace("first\\n"));
			pump.follow(() => { trace("second\\n"); return cluster.get("close") === undefined; }, 100);
			cluster.watch("close", () => job.close());`;
		const boards = await start(code, { boards: 1 });
		const [board] = boards.all;
		await untilOn(boards);
		await boards.wait(board.cluster.put("close", "1"));
		await boards.until(() => board.pin(PUMP) === 0, 200);
		await boards.advance(4000);
		const calls = count(board, /second/);
		await boards.advance(1000);
		assert.deepEqual([count(board, /first/), count(board, /second/), board.boots], [0, calls, 1]);
	});

	const MISTAKES = {
		"pump.follow(() => true); pump.write(0);": /pin 4 follows a function/,
		"pump.follow(true);": /follow needs a function/,
		"pump.follow(async () => true);": /pin 4 follows must not be async/,
		'pump.follow(() => "off");': /not of type string/,
		"pump.follow(() => true, 0);": /period of follow/,
		[`cluster.output(${OTHER}, { watchdogMs: 1000 }).follow(() => true);`]: /shorter than the watchdogMs of pin 5/,
	};
	for (const [code, message] of Object.entries(MISTAKES))
		it(`refuses ${code}`, async () => {
			const boards = await start(`const pump = cluster.lead("pump").output(${PUMP}); ${code}`, { boards: 1 });
			await boards.until(() => bootsOf(boards)[0] === 2, 10_000);
			assert.ok(count(boards.all[0], message) > 0);
		});

	it("can be that of isRunning, which is also true without a majority", async () => {
		const code = `const job = cluster.lead("sump", { allowManyHoldersAfterMs: 6000 });
			cluster.output(${PUMP}).follow(() => job.isRunning, 100); cluster.output(${OTHER}).follow(() => job.token > 0, 100);`;
		const boards = await start(code);
		const running = () => [PUMP, OTHER].map((pin) => boards.high(pin).length).join();
		await boards.until(() => running() === "1,1");
		boards.setWifi(false);
		await boards.until(() => running() === "0,0");
		await boards.until(() => running() === "3,0");
	});

	it("rests from the boot without a token, and once more if its pin is opened again", async () => {
		const code = `const open = () => { const job = cluster.lead("sump", { allowManyHoldersAfterMs: 0 });
				job.output(${PUMP}, { restMs: 10_000 }).write(1); return job; };
			const job = open(); await sleep(3000); job.close(); open();`;
		const boards = await start(code);
		boards.setWifi(false);
		await untilOn(boards, PUMP, 15_500);
		await boards.until(() => boards.high(PUMP).length === 0, 3500);
		await assert.rejects(untilOn(boards, PUMP, 9500), /still does not hold/);
		await untilOn(boards, PUMP, 1000);
	});
});
