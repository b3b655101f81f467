/** What a program writes to an output before its board has a copy of the store. */
import assert from "node:assert/strict";
import type { Output } from "../../../application/job/output.ts";
import { Boards } from "../../../host/testing/boards.ts";
import type { Kit } from "./any-program.ts";
import { ALONE, type Main, PIN, startSite } from "./output-site.ts";

const MODE = "pump/mode";
const OFF = { keys: { [MODE]: "off" } };
const AUTO = { keys: { [MODE]: "auto" } };

function every({ Timer }: Kit, ms: number, act: () => unknown): void {
	act();
	Timer.repeat(() => void act(), ms);
}

const READERS: Record<string, (kit: Kit, pump: Output) => unknown> = {
	"get in a slow timer": (kit, pump) => every(kit, 30_000, () => pump.write(kit.cluster.get(MODE) !== "off")),
	"a level that is a number": (kit, pump) =>
		every(kit, 30_000, () => pump.write(kit.cluster.get(MODE) === "off" ? 0 : 1)),
	"an early return": (kit, pump) => every(kit, 10_000, () => kit.cluster.get(MODE) === "off" || pump.write(1)),
	list: (kit, pump) => every(kit, 30_000, () => pump.write(new Map(kit.cluster.list("pump/")).get(MODE) !== "off")),
	"a variable between a slow reader and a fast writer": (kit, pump) => {
		let mode: string | undefined;
		every(kit, 12_000, () => (mode = kit.cluster.get(MODE)));
		kit.Timer.repeat(() => pump.write(mode === "off" ? 0 : 1), 130);
	},
	"an await between the read and the write": async ({ cluster, sleep }, pump) => {
		for (;;) {
			const mode = cluster.get(MODE);
			await sleep(7000);
			pump.write(mode !== "off");
		}
	},
	"a variable that a watch sets": (kit, pump) => {
		let mode: string | undefined = "auto";
		kit.cluster.watch(MODE, (_, value) => (mode = value));
		every(kit, 10_000, () => pump.write(mode !== "off"));
	},
	lastKnown: (kit, pump) => {
		const settings = kit.lastKnown(kit.cluster, "pump/");
		every(kit, 30_000, () => pump.write(settings.get(MODE) !== "off"));
	},
	"the last of many keys": (kit, pump) =>
		every(kit, 30_000, () => {
			for (let at = 0; at < 40; at++) kit.cluster.get(`other/${at}`);
			pump.write(kit.cluster.get(MODE) !== "off");
		}),
};

describe("a setting that is unknown after a boot", () => {
	for (const [name, run] of Object.entries(READERS))
		it(`keeps a pump off through power cuts, and lets it start again, with ${name}`, async () => {
			const main: Main = (kit) => run(kit, kit.cluster.lead("pump").output(PIN));
			const { blackout, boards, holds, isOn } = await startSite(main, OFF);
			assert.ok(await holds(() => !isOn(), 35_000));
			// The programs start after 15 s, without a copy.
			await blackout(20_000);
			assert.ok(await holds(() => !isOn(), 35_000));
			await boards.wait(boards.all[0].cluster.put(MODE, "auto"));
			await blackout(0);
			await boards.until(() => isOn(), 35_000);
		});

	it("keeps the README's pump off, and starts it at once if the setting allows", async () => {
		const program = new URL("../../../examples/pump/main.js", import.meta.url);
		const off = await Boards.start({ program, ...OFF, rule: (boards) => boards.high(PIN).length === 0 });
		await off.advance(30_000);
		const auto = await Boards.start({ program, ...AUTO });
		await auto.until(() => auto.high(PIN).length === 1, 8000);
	});

	it("keeps the outputs of a share off", async () => {
		const { holds, isOn } = await startSite((kit) => {
			const share = kit.share(kit.cluster, "fuse", { total: 3 });
			const outputs = [share.output(PIN), share.output(6)];
			every(kit, 60_000, () => {
				const isWanted = kit.cluster.get(MODE) !== "off";
				for (const output of outputs) output.write(isWanted);
			});
		}, OFF);
		assert.ok(await holds(() => !isOn() && !isOn(6), 40_000));
	});

	it("starts constants, and a level whose key does not exist", async () => {
		const { boards, isOn, problems } = await startSite(({ cluster }) => {
			const job = cluster.lead("pump");
			const [before, after, missing, pump] = [6, 7, 10, PIN].map((pin) => job.output(pin));
			before.write(true);
			missing.write(cluster.get("fan/mode") !== "off");
			const drive = () => pump.write(cluster.get(MODE) !== "off");
			cluster.watch("pump/", drive);
			drive();
			after.write(1);
			cluster.get(MODE);
			job.output(11).write(1);
		}, OFF);
		await boards.until(() => isOn(6) && isOn(7) && isOn(10), 8000);
		await boards.until(() => isOn(11), 16_000);
		await boards.advance(70_000);
		assert.deepEqual([isOn(), problems()], [false, ""]);
	});

	it("lets a job without a majority follow the program until the copy is there", async () => {
		const { blackout, boards, isOn } = await startSite((kit) => {
			const pump = kit.cluster.lead("pump", ALONE).output(PIN);
			every(kit, 120_000, () => pump.write(kit.cluster.get(MODE) !== "off"));
		}, OFF);
		await blackout(25_000);
		assert.equal(boards.high(PIN).length, 3);
		await boards.until(({ all }) => all.every((board) => board.cluster.isReady));
		await boards.advance(100);
		assert.equal(isOn(), false);
	});
});
