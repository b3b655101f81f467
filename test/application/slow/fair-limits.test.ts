/** Conditions 7 and 8 of application/recipes/fair/campaign.ts: one load on several limits. */
import assert from "node:assert/strict";
import { Division, type Limit, type Waiter } from "../../../application/recipes/fair/division.ts";
import { textOf } from "../../../application/runtime/data.ts";
import { keyOf } from "../../../core/client/recipes/names.ts";
import { Random } from "../../../sim/random.ts";
import { RISEN_MS, site } from "../fair-site.ts";

const limits = { L1: {}, L2: {}, L3: {} };

describe("fairShare on several limits", () => {
	it("gives a car on three phases, two on L1 and one on L2 10, 10, 10 and 22 A, and then writes nothing", async () => {
		const { amounts, leader, plant, plug, setTotal } = await site({ limits, maxAgeMs: 20_000 }, 4);
		for (const [at, uses] of [["L3", "L1", "L2"], ["L1"], ["L1"], ["L2"]].entries()) plug(plant.stations[at], { uses });
		const measure = async () => {
			for (const phase of Object.keys(limits)) await setTotal("32", phase);
			await plant.advance(10_000);
		};
		for (let round = 0; round < 2; round++) await measure();
		const { revision } = leader.member.store;
		for (let round = 0; round < 4; round++) await measure();
		assert.deepEqual([amounts(), leader.member.store.revision], ["10,10,10,22", revision + 12]);
	});

	it("runs six of seven loads on three phases if there is room for six", async () => {
		const { plant, plug } = await site({ limits, total: 36 }, 7);
		const cars = plant.stations.map((station) => plug(station));
		await plant.advance(3 * RISEN_MS);
		assert.equal(
			cars
				.map(({ mine }) => mine.amount)
				.sort()
				.join(),
			"0,6,6,6,6,6,6",
		);
	});

	it("raises a load only when each of its limits has room, whatever happens on the others", async () => {
		const { leader, plant, plug, reach, second, third } = await site({ limits });
		const first = plug(second, { uses: ["L2"] });
		await plant.advance(2 * RISEN_MS);
		first.confirms = false;
		plug(third);
		await plant.advance(1000);
		plug(leader, { uses: ["L3"] });
		await reach("16,0,16", 2000);
		first.confirms = true;
		await reach("16,16,16", 500);
	});

	it("follows the key of each limit, and the key of all", async () => {
		const { leader, plug, reach, second, setTotal } = await site({ limits: { ...limits, jetty: { total: 10 } } });
		plug(leader, { uses: ["L1", "jetty"] });
		plug(second, { uses: ["L1", "L2"] });
		await reach("10,22");
		await setTotal("unavailable", "jetty");
		await reach("0,32");
		assert.match(leader.lines.join(), /fuse\/total\/jetty is no number/);
		await setTotal("20");
		await reach("0,20");
	});

	it("stops only the loads of a limit whose meter is dead", async () => {
		const { leader, plant, plug, reach, second, setTotal } = await site({ limits: { L1: {}, L2: { maxAgeMs: 5000 } } });
		plug(leader, { uses: ["L1"] });
		plug(second, { uses: ["L2"] });
		await plant.advance(1000);
		await setTotal("20", "L2");
		await reach("32,20");
		await reach("32,0", 5000);
	});

	it("gives a safe amount only if each limit of the load leaves room for it", async () => {
		const { plant, plug, reach } = await site({
			limits: { L1: { safe: { 1: 8, 2: 6, 3: 6 } }, L2: { safe: { 1: 7 } } },
		});
		for (const station of plant.stations.slice(0, 2)) plug(station);
		plug(plant.stations[2], { uses: ["L1"] });
		await reach("10,10,10");
		plant.passes = () => false;
		await reach("7,0,6");
	});

	it("counts a claim on all limits if it names none, or an unknown one", async () => {
		const { leader, plug, reach, second, third } = await site();
		plug(leader, { most: 6 });
		await reach("6");
		plug(second, { most: 7, limits: { L2: {}, l1: {} } });
		await reach("6,7");
		plug(third, { limits, uses: ["L1"] });
		await reach("6,7,19");
		const prefix = keyOf("fuse/r", "");
		const stored = Array.from(leader.runtime.view(prefix).entries(prefix), ({ value }) => textOf(value));
		assert.deepEqual(stored, [
			`6 of 6-6, board ${leader.id}`,
			`7 of 6-7, board ${second.id}, on L2 l1`,
			`19 of 6-32, board ${third.id}, on L1`,
		]);
	});

	it("lowers for each state between two looks, and no further", async () => {
		const { plant, plug, second, setTotal, third } = await site({ limits });
		const first = plug(second, { uses: ["L1"] });
		plug(third).reads = () => 16;
		await plant.advance(3 * RISEN_MS);
		Object.assign(second.runtime, { turn: () => 0 });
		await setTotal("20", "L1");
		await setTotal("6", "L2");
		await plant.advance(300);
		Reflect.deleteProperty(second.runtime, "turn");
		await plant.advance(100);
		assert.equal(first.mine.amount, 10);
	});

	it("refuses settings that cannot work, with the reason", async () => {
		const { leader, plug } = await site();
		for (const [options, message] of [
			[{ limits: ["L1"] }, /limits by name/],
			[{ limits: { L1: 32 } }, /limits by name/],
			[{ limits: {} }, /1 to 8 limits/],
			[{ limits: { "L 1": {} } }, /"L 1" needs a name/],
			[{ limits: { L1: { most: 3 } } }, /no option most/],
			[{ limits: { L1: { total: 33 } } }, /total on L1 must be a whole number from 1 to 32/],
			[{ limits: { L1: { total: 5 } } }, /least on L1 must be/],
			[{ limits: { L1: { total: 10 } }, safe: { 1: 6, 2: 6 } }, /on L1 add up to 12/],
			[{ uses: ["L1"] }, /needs the option limits/],
			[{ limits, uses: ["L4"] }, /one or more of L1, L2, L3/],
			[{ limits, uses: [] }, /one or more/],
			[{ limits, uses: "L1" }, /an array/],
			[{ tolerance: -1 }, /tolerance must be/],
			[{ tolerance: Number.NaN }, /tolerance must be/],
			[{ maxAgeMs: 60 }, /maxAgeMs must be/],
		] as const)
			assert.throws(() => plug(leader, options as never), message);
	});
});

describe("the division of several limits", () => {
	const PHASES: Limit[] = Object.keys(limits).map((name) => ({ name, total: 99, safe: {}, maxAgeMs: Infinity }));
	const waiterOf = (board: number, least: number, most: number, uses: Limit[]) => ({
		board,
		least,
		most,
		uses,
		claim: 0,
		position: board,
	});

	function divide(waiters: Waiter[], totals: number[]): number[] {
		const division = new Division({ waiters, foreign: 0 }, PHASES, totals);
		return waiters.map((waiter) => division.fairOf(waiter));
	}

	it("lets a load overtake an older one that waits for another limit", () => {
		const waiters = [waiterOf(1, 10, 16, PHASES), waiterOf(2, 6, 16, [PHASES[0]]), waiterOf(3, 6, 16, [PHASES[1]])];
		assert.deepEqual(divide(waiters, [8, 32, 32]), [0, 0, 16]);
	});

	it("overloads no limit, and stops a load only at its most or at a limit without a unit for each", () => {
		const random = new Random(1);
		for (let round = 0; round < 2000; round++) {
			const totals = PHASES.map(() => random.below(64));
			const waiters = Array.from({ length: random.between(1, 7) }, (_, at) =>
				waiterOf(
					at + 1,
					random.between(1, 10),
					random.between(10, 32),
					random.shuffle([...PHASES]).slice(random.below(3)),
				),
			);
			const amounts = divide(waiters, totals);
			const on = (limit: Limit) => amounts.filter((amount, at) => amount > 0 && waiters[at].uses.includes(limit));
			const left = (limit: Limit) => on(limit).reduce((rest, amount) => rest - amount, totals[PHASES.indexOf(limit)]);
			assert.ok(
				PHASES.every((limit) => left(limit) >= 0),
				`round ${round}`,
			);
			for (const [at, { most, uses }] of waiters.entries())
				assert.ok(
					[0, most].includes(amounts[at]) || uses.some((limit) => left(limit) < on(limit).length),
					`round ${round}`,
				);
		}
	});
});
