/** A test sees the faults that it must excuse, and its report tells only what is so. */
import assert from "node:assert/strict";
import { type Board, Boards, type FaultOptions } from "../../../host/exports/testing.ts";
import { reportText } from "../../../host/testing/faults/report.ts";
import { tryQuietly } from "../../../host/testing/faults/try-faults.ts";
import { projects } from "./project.ts";

const MINUTE = 60_000;
const START = "const cluster = new Cluster();";
const PUMP = `${START} cluster.lead("pump").output(4).write(1);`;

describe("a test", () => {
	const project = projects();
	const QUICK = { boards: 1, key: false, seeds: 1, extraMs: 0, strict: false, thorough: false };
	const tried = (code: string, options: Partial<FaultOptions> = {}, manifest?: object) =>
		tryQuietly({ program: project(code, manifest), ...QUICK, ...options }, false);

	it("sees each restart in its rule, whatever has caused it", async () => {
		const code = `${START} trace("begins\\n");
			new device.io.Digital({ pin: 0, mode: Digital.Input, edge: 1, onReadable() { throw new Error("crash"); } });`;
		let offs = 0;
		const rule = ({ all: [board] }: Boards) => {
			if (!board.isOn) offs++;
			// This rule was not written for a board that is off.
			board.cluster.get("a");
		};
		const boards = await Boards.start({ program: project(code), boards: 1, rule, expectedErrors: /crash/ });
		const [board] = boards.all;
		const restarts = [() => board.powerOn(), () => board.type("restart"), () => board.setPin(0, 1)];
		for (const [at, restart] of restarts.entries()) {
			await boards.advance(5000);
			restart();
			await boards.until(() => board.lines.filter((line) => line === "begins").length === at + 2);
			assert.equal(offs, at + 1);
		}
		assert.equal(board.boots, 4);
	});

	it("can excuse the pulses that a restart has lost", async () => {
		const code = `import { pulseCounter } from "balsa/recipes"; ${START}
			const litres = pulseCounter(cluster, "litres", { seconds: 5 });
			new device.io.Digital({ pin: 0, mode: Digital.Input, edge: 1, onReadable: () => litres.add() });`;
		const workload = ({ all: [board], notes }: Boards) => {
			for (const level of [1, 0]) board.setPin(0, level);
			notes["sent"] = (notes["sent"] ?? 0) + 1;
		};
		const rule = ({ all: [board], notes }: Boards) => void (board.hasStarted || (notes["excused"] = notes["sent"]));
		const atEnd = ({ all: [board], notes }: Boards) =>
			Number(board.cluster.get("litres") ?? 0) >= notes["sent"] - (notes["excused"] ?? 0) - 1;
		await tried(code, { workload, rule, atEnd, seeds: 8, faults: 4 });
	});

	it("sees which boards are cut off", async () => {
		const boards = await Boards.start({ program: project(PUMP), clients: { program: project(START) } });
		const [first, second] = boards.all;
		const cutOff = () => [...boards.all, ...boards.clients].filter((board) => board.isCutOff).map(({ id }) => id);
		await boards.until(() => cutOff().length === 0);
		for (const [fault, ids] of [
			[() => boards.split(first), [1]],
			[() => boards.split(first, second), [3, 101]],
			[() => second.setLink({ isMute: true }), [2]],
			[() => boards.setWifi(false), [1, 2, 3, 101]],
		] as const) {
			fault();
			assert.deepEqual(cutOff(), ids);
			boards.heal();
		}
	});

	for (const [kind, sensor] of [
		["stay awake", `Timer.repeat(() => cluster.put("celsius", "" + Time.ticks).catch(() => {}), 2000);`],
		[
			"sleep",
			`export default async () => {
				await cluster.put("celsius", "" + Math.random(), { timeoutMs: 3000 }).catch(() => {});
				cluster.sleep(16_000);
			};`,
		],
	] as const)
		it(`gives client boards that ${kind} their time for the goal`, async () => {
			const room = `${START} const output = cluster.lead("cool").output(4); let age = Infinity;
				cluster.watch("celsius", () => (age = 0));
				Timer.repeat(() => output.write(++age < ${kind === "sleep" ? 22 : 8}), 1000);`;
			const clients = { program: project(START + sensor) };
			const options = { boards: 3, key: true, clients, goal: (boards: Boards) => boards.high(4).length };
			// The workload keeps the sensor from the majority for longer than the goal may take.
			const workload = (boards: Boards) =>
				boards.nowMs > 6000 && boards.nowMs < 45_000 && boards.split(...boards.all.slice(1));
			await tried(room, { ...options, workload, faults: 3, seeds: 2 });
			await assert.rejects(tried(START, { ...options, faults: 0 }), /the goal does not hold/);
		});

	it("has half a second between two calls of its workload, and finds the inputs in the timeline", async () => {
		const times: number[] = [];
		const workload = ({ all, nowMs }: Boards) => all[0].setPin(0, times.push(nowMs) % 2);
		const wire = (board: Board) => board.setPin(2, 1);
		const rule = ({ all, nowMs }: Boards) => {
			all[0].setAnalog(1, (nowMs % 3000) / 1000);
			return times.length < 40;
		};
		const { message } = await tried(PUMP, { workload, wire, rule, faults: 20 }).catch((error) => error);
		assert.ok(times.slice(1, 40).every((atMs, at) => atMs - times[at] >= 500));
		assert.match(message, /input 2 is 1.*input 0 is 1\n.*input 0 is 0\n/s);
		assert.match(message, /analog input 1 is \d\.\d\d V\n/);
		assert.match(message, /onStart of pump/);
	});

	it("runs its model every 100 ms, through faults and the extra time", async () => {
		let modelMs = 0;
		const model = ({ nowMs }: Boards, stepMs: number) => {
			assert.equal(nowMs, modelMs);
			modelMs += stepMs;
		};
		const { simulatedMs } = await tried(PUMP, { model, extraMs: 3 * MINUTE });
		assert.ok(modelMs >= simulatedMs && simulatedMs > 3 * MINUTE);
		await assert.rejects(tried(PUMP, { model: async () => {} }), /cannot be async/);
	});

	for (const [what, write, isGrowing] of [
		["three keys that are written again and again", '"k" + (count % 3), "" + count', false],
		["three keys that appear one by one", '"k" + (Math.floor(count / 10) % 3), "1"', false],
		["values of changing length", '"k", "x".repeat(1 + (count * 37) % 50)', false],
		["a new key for each write", '"k" + (count % 1000), "1"', true],
		["a value that gets longer", '"k", "x".repeat(count)', true],
	] as const)
		it(`reports ${isGrowing ? "growth" : "no growth"} for ${what}`, async () => {
			const code = `${START} let count = 0; Timer.repeat(() => { count++; cluster.put(${write}); }, 9000);`;
			const report = await tried(code, { faults: 0, extraMs: 4 * MINUTE });
			assert.match(reportText(report), isGrowing ? /and grows by/ : /does not grow/);
		});

	it("has only the I2C buses of its chip", async () => {
		const bus = (pin: number, port = "") =>
			`new device.io.I2C({ data: ${pin}, clock: ${pin + 1}, address: ${port.length + 1}, hz: 1000, ${port} })`;
		const on = (chip: string, code: string) =>
			tried(`${PUMP} ${code}`, { faults: 0 }, { balsa: { target: `esp32/esp32${chip}` } });
		await assert.rejects(on("c6", `${bus(6)}; ${bus(8)}`), /can't create bus: the chip has only 1/);
		await assert.rejects(on("s3", `${bus(6)}; ${bus(8)}; ${bus(10)}`), /only 2/);
		await assert.rejects(on("s3", `${bus(6)}; ${bus(8, "port: 0")}`), /port 0 is in use/);
		await on("s3", `${bus(6)}; ${bus(8)}`);
		await on("c6", `${bus(6)}.close(); ${bus(8)}; ${bus(8, "timeout: 9")}`);
	});

	for (const [code, manifest, note] of [
		[PUMP, { sparePath: "1" }, /has sparePath, .*"config": { "sparePath": "1" }/],
		[PUMP, { config: { sparepath: 1 } }, /has config.sparepath/],
		[PUMP, { config: { spraePath: "1" } }, /has config.spraePath/],
		[PUMP, { build: { SPARE_PATH: "1" } }, /has build.SPARE_PATH/],
		[PUMP, { config: { target: "esp32/esp32c6" } }, /"balsa": { "target": "esp32\/esp32c6" }/],
		[PUMP, { config: { sparePump: "1", path: 1, target: "21", clusterLevel: "3" } }, /^$/],
		[`${START} cluster.lead("pump", { seconds: 3 });`, {}, /^$/],
	] as const)
		it(`passes strictly with the note ${note} for ${JSON.stringify(manifest)}`, async () => {
			const report = await tried(code, { faults: 0, strict: true, seeds: 2 }, manifest);
			assert.match(`${report.notes}`, note);
			assert.equal(reportText(report).match(/\n {2}note: /g)?.length ?? 0, note.test("") ? 0 : 1);
		});
});
