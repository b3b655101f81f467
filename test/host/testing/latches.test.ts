/** Latched faults beside other causes, other loads and full settings. */
import assert from "node:assert/strict";
import type { Job } from "../../../application/job/campaign.ts";
import type { Board } from "../../../host/testing/board.ts";
import type { Kit } from "./any-program.ts";
import { ProblemSite } from "./problem-site.ts";

type Load = Pick<Job, "output" | "fault" | "faultOf" | "setFault" | "close">;

/** Longer than a board stays out after a boot with a fault. */
const RETURN_MS = 65_000;
const VALVES = Object.freeze([0, 1, 2, 3, 4, 6, 7, 10, 18, 19]);

function driving(job: Load, pin: number): Load {
	job.output(pin).write(1);
	return job;
}

/** One board, whose program makes some jobs at each boot. */
async function start(open: (kit: Kit) => Load[] = ({ cluster }) => [driving(cluster.lead("pump"), 4)]) {
	const jobs: Load[] = [];
	const site = await ProblemSite.start({ boards: 1 }, (made) => {
		made.main = (kit) => jobs.splice(0, Infinity, ...open(kit));
	});
	const { boards } = site;
	const [board] = boards.all;
	await boards.advance(2000);
	const act = (action: (kit: Kit) => unknown) => site.on(board, action);
	const reboot = async () => {
		board.powerOn();
		await boards.advance(3000);
	};
	const staysOff = async (...pins: number[]) =>
		assert.equal(await boards.pass(() => pins.some((pin) => board.pin(pin) === 1), RETURN_MS), false);
	const starts = (pin: number) => boards.until(() => board.pin(pin) === 1, RETURN_MS);
	const problem = () => site.lists.get(board)?.at(-1)?.[0]?.text;
	return { act, board, boards, jobs, problem, reboot, starts, staysOff };
}

/** Takes nearly all room in the settings. */
function fillSettings({ chip }: Board): void {
	for (let at = 0; at < 200; at++) chip.nvs.set(`filler${at}`, "x");
}

describe("a latched fault", () => {
	for (const flaps of [0, 50])
		it(`stays through a power cut, if it has replaced a fault that had flapped ${flaps} times`, async () => {
			const { act, jobs, reboot, starts, staysOff } = await start();
			const sense = (celsius: number) =>
				act(() => jobs[0].fault !== "the seal leaks" && jobs[0].setFault(celsius > 80 ? `${celsius} °C` : undefined));
			for (let flap = 0; flap < flaps; flap++) for (const celsius of [81 + flap, 82 + flap, 20]) await sense(celsius);
			await sense(90);
			await act(() => jobs[0].setFault("the seal leaks"));
			await reboot();
			await sense(20);
			await staysOff(4);
			await act(() => jobs[0].setFault(undefined));
			await starts(4);
		});

	it("is left alone by another cause, and its reset outlasts a power cut while that one flaps", async () => {
		const { act, boards, jobs, problem, reboot, starts, staysOff } = await start();
		await act(() => [jobs[0].setFault("too hot", "heat"), jobs[0].setFault("the seal leaks", "seal")]);
		await boards.advance(2000);
		assert.equal(problem(), "too hot; the seal leaks");
		await reboot();
		await act(() => [jobs[0].setFault(undefined, "heat"), jobs[0].setFault(undefined)]);
		await staysOff(4);
		assert.deepEqual([jobs[0].faultOf("heat"), jobs[0].faultOf("seal")], [undefined, "the seal leaks"]);
		for (let flap = 0; flap < 40; flap++) await act(() => jobs[0].setFault(flap % 2 ? undefined : "too hot", "heat"));
		await act(() => jobs[0].setFault(undefined, "seal"));
		await reboot();
		await act(() => jobs[0].setFault(undefined, "heat"));
		await starts(4);
		await assert.rejects(
			act(() => jobs[0].setFault("wet", 4 as never)),
			/cause of a fault must be a name/,
		);
	});

	it("belongs to the socket that has it, in whichever order the cars come", async () => {
		const { act, jobs, reboot, starts, staysOff } = await start(() => []);
		const plug = (pin: number) =>
			act(({ cluster, share }) => jobs.push(driving(share(cluster, "fuse", { total: 2 }), pin)));
		await plug(4);
		await act(() => jobs[0].setFault("earth leakage"));
		await plug(6);
		await starts(6);
		await act(() => jobs[1].close());
		await reboot();
		await plug(6);
		await starts(6);
		await plug(4);
		await act(() => jobs[0].setFault(undefined));
		await staysOff(4);
	});

	it("stays with its job if the pin changes, and with its pin if the job is renamed", async () => {
		let [name, pin] = ["pump", 4];
		const { act, jobs, reboot } = await start(({ cluster }) => [driving(cluster.lead(name), pin)]);
		await act(() => jobs[0].setFault("jammed"));
		for ([name, pin] of [
			["pump", 6],
			["well", 4],
		] as const) {
			await reboot();
			assert.equal(jobs[0].fault, "jammed");
		}
	});

	it("keeps each character of its cause and its text", async () => {
		const { act, jobs, reboot } = await start();
		const texts = ['[a "b"] \\ \t °C 🔥', "7", " 1 2 "];
		await act(() => texts.map((text) => jobs[0].setFault(text, text)));
		await reboot();
		assert.deepEqual(texts.map(jobs[0].faultOf, jobs[0]), texts);
	});

	for (const text of ["burst pipe", "burst pipe ".repeat(11).slice(0, 120)])
		it(`keeps ten valves closed, with a text of ${text.length} bytes`, async () => {
			const open = ({ cluster }: Kit) => VALVES.map((pin) => driving(cluster.lead(`valve${pin}`), pin));
			const { act, jobs, reboot, staysOff } = await start(open);
			await act(() => jobs.map((job) => job.setFault(text)));
			await reboot();
			assert.deepEqual(
				jobs.map(({ fault }) => fault),
				VALVES.map(() => text),
			);
			await staysOff(...VALVES);
		});

	it("loses its text before its latch, if the texts do not fit", async () => {
		const open = ({ cluster }: Kit) => VALVES.map((pin) => driving(cluster.lead(`valve${pin}`), pin));
		const { act, jobs, reboot, staysOff } = await start(open);
		const text = "burst pipe ".repeat(10);
		await act(() => jobs.map((job) => [job.setFault(text), job.setFault(text, "frost")]));
		await reboot();
		await act(() =>
			jobs.map((job) => [job.fault !== text && job.setFault(undefined), job.setFault(undefined, "frost")]),
		);
		await staysOff(...VALVES);
	});

	it("says so while the settings are full, and is saved once they have room", async () => {
		const { act, board, boards, jobs, problem, reboot } = await start();
		fillSettings(board);
		await act(() => jobs[0].setFault("jammed"));
		await boards.advance(2000);
		assert.equal(problem(), "a restart would forget: jammed");
		assert.ok(board.lines.some((line) => line.includes("the settings have no room")));
		for (let at = 0; at < 200; at++) board.chip.nvs.delete(`filler${at}`);
		await boards.until(() => problem() === "jammed", 610_000);
		await reboot();
		assert.equal(jobs[0].fault, "jammed");
	});

	it("ends when a person asks this boot of this board to end it", async () => {
		const { act, board, boards, jobs, reboot, starts } = await start();
		const ask = async (value: string) => {
			await boards.wait(board.cluster.put("balsa/reset", value));
			await boards.advance(1000);
		};
		await act(() => jobs[0].setFault("jammed", "motor"));
		await ask("1 pump");
		await reboot();
		await boards.until(() => board.cluster.isReady);
		for (const other of ["2,11 pump", "1 fan", "pump", ""]) await ask(other);
		assert.equal(jobs[0].faultOf("motor"), "jammed");
		await ask("2,1 pump");
		await starts(4);
		await reboot();
		assert.equal(jobs[0].faultOf("motor"), undefined);
	});

	it("lets the caller of setFault finish before onStop", async () => {
		const steps: string[] = [];
		const options = { onStart: () => steps.push("start"), onStop: () => steps.push("stop") };
		const { act, boards, jobs } = await start(({ cluster }) => [cluster.lead("fan", options)]);
		await boards.until(() => steps.length > 0);
		await act(() => [jobs[0].setFault("stuck"), steps.push("caller")]);
		await boards.advance(20);
		assert.deepEqual(steps, ["start", "caller", "stop"]);
	});
});

describe("the faults of a board with new settings", () => {
	const KEY = "balsa/faults/1";
	const renew = ({ chip }: Board) => ["faults", "restarts"].map((name) => chip.nvs.delete(name));

	it("are those of the last board with its id, also for a share, until the program ends them", async () => {
		const { act, board, jobs, reboot, starts, staysOff } = await start(({ cluster, share }) => [
			driving(share(cluster, "fuse", { total: 3 }), 4),
		]);
		await act(() => jobs[0].setFault("welded", "relay"));
		await staysOff(4);
		renew(board);
		await reboot();
		await staysOff(4);
		assert.equal(jobs[0].faultOf("relay"), "welded");
		await act(() => jobs[0].setFault(undefined, "relay"));
		await starts(4);
		assert.equal(board.cluster.get(KEY), undefined);
	});

	it("reach a program that has started before the board had the store", async () => {
		const jobs = new Map<number, Load>();
		const site = await ProblemSite.start({}, (made) => {
			made.main = ({ cluster }, { id }) => jobs.set(id, driving(cluster.lead("pump"), 4));
		});
		const { boards } = site;
		for (const board of boards.all) await site.on(board, () => jobs.get(board.id)?.setFault("burst pipe"));
		await boards.advance(3000);
		boards.setWifi(false);
		renew(boards.all[0]);
		boards.all[0].powerOn();
		await boards.advance(20_000);
		boards.setWifi(true);
		assert.equal(await boards.pass(() => boards.high(4).length > 0, 2 * RETURN_MS), false);
		assert.equal(jobs.get(1)?.fault, "burst pipe");
	});

	it("do not include another board's, while some board can run the job", async () => {
		const jobs = new Map<number, Load>();
		const site = await ProblemSite.start({}, (made) => {
			made.main = ({ cluster }, { id }) => jobs.set(id, cluster.lead("pump"));
		});
		const { boards } = site;
		await site.on(boards.all[1], () => jobs.get(2)?.setFault("jammed"));
		await boards.advance(3000);
		renew(boards.all[0]);
		boards.all[0].powerOn();
		await boards.advance(10_000);
		assert.deepEqual([jobs.get(1)?.fault, jobs.get(2)?.fault], [undefined, "jammed"]);
	});

	it("keep as many long ones as fit into a value", async () => {
		const { act, board, jobs, reboot, staysOff } = await start();
		await act(() => VALVES.map((valve) => jobs[0].setFault("is stuck, ".repeat(12), `valve ${valve}`)));
		await staysOff(4);
		renew(board);
		await reboot();
		assert.equal(jobs[0].faultOf("valve 0"), "is stuck, is stu");
	});

	for (const [value, isNew] of [
		['[0,0,[[1,0,4,"",0,"ended before the restart"]]]', false],
		["[no JSON", true],
		["[0,0,[[1,0,4,7,0,{}]]]", true],
	] as const)
		it(`ignore and delete the key ${value}`, async () => {
			const { board, boards, reboot, starts } = await start();
			await boards.wait(board.cluster.put(KEY, value));
			if (isNew) renew(board);
			await reboot();
			await starts(4);
			assert.deepEqual([board.cluster.get(KEY), board.chip.nvs.get("faults") || ""], [undefined, ""]);
		});
});
