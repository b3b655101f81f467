/** `tryFaults` tries each kind of fault in each state of the outputs, and does not fail a correct test for that. */
import assert from "node:assert/strict";
import type { Board, Boards, FaultOptions } from "../../../host/exports/testing.ts";
import { tryQuietly } from "../../../host/testing/faults/try-faults.ts";
import { projects } from "./project.ts";

const MINUTE = 60_000;
const running = (boards: Boards) => boards.high(4).length;
const KINDS = ["cut off from the others", "the power fails", "the power of the whole site fails", "the router is off"];

/**
 * A loop starts a compressor some time after its board has got the job.
 * @param idleMs for this long after `onStart` the loop writes nothing, so the level that `onStart` has restored shows
 */
function compressor(delayMs: number, onStop: string, idleMs = 0): string {
	return `let since = 0, last = 0;
		const job = new Cluster().lead("a", { onStart() { since = Time.ticks; pin.write(last); }, onStop() { ${onStop} } });
		const pin = job.output(4), output = { write: (level) => pin.write(last = level) };
		Timer.repeat(() => job.token && Time.delta(since) >= ${idleMs} && output.write(Time.delta(since) >= ${delayMs}), 5000);`;
}

function rests(restMs: number) {
	return (boards: Boards) => {
		const { notes, nowMs } = boards;
		const isEarly = running(boards) > 0 && !notes["isOn"] && nowMs - notes["onMs"] < 0.98 * restMs;
		notes["isOn"] = running(boards) > 0;
		if (notes["isOn"]) notes["onMs"] = nowMs;
		return !isEarly;
	};
}

/** After an outage of the router the boards race for the job. This restarts each winner but the previous holder. */
function returnJob(boards: Boards): void {
	const { all, network, notes } = boards;
	if (network.ssid === "") notes["holder"] ??= boards.high(4)[0];
	if (!notes["holder"]) return;
	for (const board of all) if (board !== notes["holder"] && board.jobs.size > 0) board.powerOn();
}

describe("the states of the outputs", () => {
	const project = projects();

	/** @returns the report, and the faults that were aimed at a state */
	async function tried(code: string, options: Partial<FaultOptions> = {}) {
		const aimed: string[] = [];
		const log = (line: string) => aimed.push(...(line.match(/(?<=: )while .*(?= for )/) ?? []));
		const report = await tryQuietly(
			{ program: project(code), boards: 1, key: false, seeds: 1, thorough: false, log, ...options },
			false,
		);
		return { ...report, aimed };
	}

	it("show a compressor that restarts too soon after an outage of the router", () =>
		assert.rejects(
			tried(compressor(5 * MINUTE, "", 1000), { boards: 3, model: returnJob, rule: rests(5 * MINUTE) }),
			/the rule does not hold.*while pin 4 is on, the router is off/s,
		));

	it("give a failure that shrinks to one fault, and that its seed repeats alone", async () => {
		const program = project(compressor(2 * MINUTE, ""));
		const options = { program, boards: 3, key: false, rule: rests(2 * MINUTE), extraMs: 6 * MINUTE, thorough: false };
		const error = await tryQuietly(options).catch((thrown) => thrown);
		assert.ok(error.seed > 1, error.message);
		assert.equal(error.message.match(/ s: (?! |power and network are back)/g)?.length, 1, error.message);
		const alone = await tryQuietly({ ...options, seed: error.seed }).catch((thrown) => thrown);
		assert.equal(alone.message, error.message);
	});

	it("each meet each kind of fault", async () => {
		const code = `const pins = [4, 5].map((pin) => new Digital(pin, Digital.Output)); new Cluster();
			let seconds = 0;
			Timer.repeat(() => pins.forEach((pin, at) => pin.write(Math.floor(seconds / 40) % 3 === at + 1)) ?? seconds++, 1000);`;
		const { aimed } = await tried(code, { extraMs: 60 * MINUTE });
		for (const state of ["pin 4 is on", "pin 5 is on", "all outputs are off"])
			for (const kind of KINDS) assert.ok(aimed.includes(`while ${state}, ${kind}`), `${state}, ${kind}: ${aimed}`);
	});

	it("meet each kind in some seed, if they come only once and only from the model", async () => {
		const code = `const pump = new Digital(4, Digital.Output); new Cluster();
			new device.io.Digital({ pin: 0, mode: Digital.Input, edge: 3, onReadable() { pump.write(this.read()); } });`;
		const model = ({ all, nowMs }: Boards) => all[0].setPin(0, Number(nowMs >= 4 * MINUTE && nowMs < 5 * MINUTE));
		const { aimed } = await tried(code, { model, seeds: 8, extraMs: 70 * MINUTE });
		for (const kind of KINDS) assert.ok(aimed.includes(`while pin 4 is on, ${kind}`), `${kind}: ${aimed}`);
	});

	it("get no more faults and time than the test allows", async () => {
		const code = compressor(MINUTE, "output.write(0)");
		assert.deepEqual((await tried(code, { faults: 2, extraMs: 5 * MINUTE })).aimed, []);
		const [none, some] = [await tried(code, { extraMs: 0, strict: false }), await tried(code, { extraMs: 4 * MINUTE })];
		assert.deepEqual(none.aimed, []);
		assert.ok(some.aimed.length > 0 && some.simulatedMs < none.simulatedMs + 8.5 * MINUTE, `${some.simulatedMs}`);
	});

	it("do not fail a test that ends before their faults do, but one that fails without them", async () => {
		const code = `new Cluster().lead("a").output(4).write(1); Timer.repeat(() => {}, 1000);`;
		const options = { extraMs: 4 * MINUTE };
		const endMs = (await tried(code, { extraMs: 0 })).simulatedMs + options.extraMs;
		const { notes } = await tried(code, { ...options, goal: ({ nowMs }) => nowMs < endMs + 5000 });
		assert.match(`${notes}`, /seed 1 fails if faults go on .* the goal does not hold/);
		await assert.rejects(tried(code, { ...options, rule: ({ nowMs }) => nowMs < endMs - 5000 }), /the rule does not/);
	});

	it("do not fail a rule or a workload that counts on some board being on", async () => {
		const read = ({ all }: Boards) => (all.find(({ isOn }) => isOn) as Board).cluster.get("a");
		const options = { boards: 3, rule: read, workload: read, extraMs: 4 * MINUTE };
		const { aimed } = await tried('new Cluster().lead("a").output(4).write(1);', options);
		assert.match(aimed.join(), /whole site/);
	});

	it("do not fail a goal that needs the workload after a restart", async () => {
		const code = `const lamp = new Digital(4, Digital.Output); new Cluster();
			new device.io.Digital({ pin: 0, mode: Digital.Input, edge: 1, onReadable: () => lamp.write(1) });`;
		const workload = ({ all }: Boards) => [1, 0].map((level) => all[0].setPin(0, level));
		const { notes } = await tried(code, { workload, goal: running });
		assert.match(`${notes}`, /the goal needs the workload/);
	});
});
