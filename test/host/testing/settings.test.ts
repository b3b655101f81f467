/** The recipe `settings`: types, defaults, wrong values, and boots without a majority. */
import assert from "node:assert/strict";
import type { Problem, Settings } from "../../../application/recipes/all.ts";
import fromFile from "../../../examples/sump/entities.json" with { type: "json" };
import type { Board } from "../../../host/testing/board.ts";
import { type Kit, type Options, startBoards } from "./any-program.ts";

const ENTITIES = {
	boards: { 1: "Cellar" },
	"house/heat": { type: "switch", on: "auto", default: "auto" },
	"house/target": { type: "number", min: -5, max: 30, default: 20 },
	fan: { type: "select", options: ["low", "high"], default: "low" },
	"house/celsius": { type: "sensor" },
	"house/reset": { type: "button" },
} as const;
const HEATER = 4;
const MINUTE_MS = 60_000;

async function house(options: Options = {}) {
	const sets = new Map<Board, Settings<typeof ENTITIES>>();
	const seen = { problems: [] as readonly Problem[], kit: undefined as unknown as Kit };
	const boards = await startBoards((kit, board) => {
		const set = kit.settings(kit.cluster, ENTITIES);
		sets.set(board, set);
		if (board.id === 1) seen.kit = kit;
		kit.problems(kit.cluster, (list) => (seen.problems = list));
		// The job's keys begin with the key of a setting.
		kit.cluster.lead("house/heater");
		kit.cluster.output(HEATER).follow(() => set.get("house/heat"), 100);
	}, options);
	await boards.until(() => sets.size === boards.all.length);
	const [first, , last] = boards.all;
	const valuesOf = (board: Board) =>
		(["house/heat", "house/target", "fan"] as const).map((key) => board.inside(() => sets.get(board)?.get(key)));
	const put = (key: string, value: string | Uint8Array) => boards.wait(first.cluster.put(key, value));
	async function bootAlone(): Promise<void> {
		boards.split(last);
		sets.delete(last);
		last.powerOn();
		await boards.until(() => sets.has(last));
	}
	return { boards, bootAlone, first, last, put, seen, sets, valuesOf };
}

describe("settings", () => {
	it("gives the default of a missing key, and each value in its type", async () => {
		const { boards, first, put, valuesOf } = await house();
		assert.deepEqual(valuesOf(first), [true, 20, "low"]);
		await put("house/heat", "off");
		await put("house/target", "-4.5");
		await put("fan", "high");
		assert.deepEqual(valuesOf(first), [false, -4.5, "high"]);
		await boards.wait(first.cluster.delete("house/target"));
		assert.deepEqual(valuesOf(first), [false, 20, "high"]);
	});

	it("gives undefined for a value that does not fit, and lists it until it is corrected", async () => {
		const { boards, first, put, seen, valuesOf } = await house();
		const texts = ["", " 20", "20\n", "2,5", "0x10", "1e1", "NaN", "30.1", "-6", "AUTO", "on", "9".repeat(256)];
		for (const text of [...texts, Uint8Array.of(0x32, 0, 0xff)]) {
			for (const key of ["house/heat", "house/target", "fan"]) await put(key, text);
			assert.deepEqual(valuesOf(first), [undefined, undefined, undefined], String(text));
		}
		await boards.advance(1000);
		assert.deepEqual(boards.high(HEATER), []);
		await put("house/heat", "auto");
		await put("fan", "low");
		// No program reads this key on the other boards.
		const wanted = [1, 2, 3].map((id) => `BAD_SETTING house/target ${id}: it must be a number from -5 to 30`).join();
		const listed = () => seen.problems.map(({ board, code, name, text }) => `${code} ${name} ${board}: ${text}`).join();
		await boards.until(() => listed() === wanted);
		await put("house/target", "30");
		await boards.until(() => listed() === "");
		assert.deepEqual(
			[valuesOf(first), boards.all.map(({ boots }) => boots)],
			[
				[true, 30, "low"],
				[1, 1, 1],
			],
		);
	});

	it("refuses a control without a default that fits, and a key that is no setting", async () => {
		const { first, seen, sets } = await house();
		const { cluster, settings } = seen.kit;
		const wrong = [
			{ type: "switch" },
			{ type: "switch", default: true },
			{ type: "select", options: ["a", "b"] },
			{ type: "number", min: 1, max: 2 },
			{ type: "number", min: 1, max: 2, default: 0 },
		];
		for (const pump of wrong) assert.throws(() => settings(cluster, { pump }), /give the entity pump a "default"/);
		const zero = { type: "number", min: 0, max: 2, default: 0 };
		assert.equal(
			first.inside(() => settings(cluster, { zero }).get("zero")),
			0,
		);
		// @ts-expect-error A sensor's last known value may be old.
		assert.throws(() => sets.get(first)?.get("house/celsius"), /house\/celsius is no switch, number or select/);
	});

	it("has the types of the entities, also of a JSON file", async () => {
		const { boards, first, seen, sets } = await house();
		const set = sets.get(first) ?? assert.fail();
		const sump = first.inside(() => seen.kit.settings(seen.kit.cluster, fromFile));
		await boards.advance(1000);
		const typed: [boolean?, number?, ("low" | "high")?, boolean?] = [
			set.get("house/heat") ?? false,
			set.get("house/target") ?? 0,
			set.get("fan") ?? "high",
			sump.get("sump/mode") ?? false,
		];
		// @ts-expect-error The value may not fit.
		const target: number = set.get("house/target");
		assert.deepEqual([...typed, target], [true, 20, "low", true, 20]);
		// @ts-expect-error It is an output.
		assert.throws(() => sump.get("sump/record"), /is no switch/);
	});

	for (const profile of ["A", "F"] as const)
		it(`has the last values without a majority, and no other key restarts the board, in profile ${profile}`, async () => {
			const { boards, bootAlone, last, put, valuesOf } = await house({ profile });
			await put("house/heat", "off");
			await put("house/target", "warm");
			await boards.advance(MINUTE_MS);
			await bootAlone();
			assert.deepEqual(valuesOf(last), [false, undefined, "low"]);
			await put("house/celsius", "7");
			await put("house/target2", "7");
			assert.equal(await boards.pass(() => last.pin(HEATER) === 1, 5000), false);
			boards.heal();
			await boards.until(() => last.cluster.isReady);
			await boards.advance(20_000);
			assert.equal(last.boots, 2);
		});

	it("restarts a board that has answered with a value which has changed meanwhile", async () => {
		const { boards, bootAlone, last, put, sets, valuesOf } = await house();
		await bootAlone();
		await put("fan", "high");
		assert.deepEqual(valuesOf(last), [true, 20, "low"]);
		sets.delete(last);
		boards.heal();
		await boards.until(() => sets.has(last));
		assert.deepEqual([last.boots, valuesOf(last)], [3, [true, 20, "high"]]);
	});
});
