/** The step "sites" of `npm test -- --all` tries new seeds. These tests show that its checks can fail. */
import assert from "node:assert/strict";
import { SIMULATED_BOARDS } from "../../scripts/verify/source-hash.ts";
import { trySeeds } from "../cases.ts";
import { AIMS, machineSite, scriptedNight } from "./aims.ts";
import { HOUSE_PROMISES } from "./house-promises.ts";
import {
	EPISODE_MUTANTS,
	HOUSE_MUTANTS,
	LOCKED_OUT,
	MACHINE_MUTANTS,
	MUTANTS,
	NIGHT_MUTANTS,
	OPERATED_MUTANTS,
} from "./mutants.ts";
import { BUSY_PATIENCE_MS, FLOOD_POSTS, PATIENCE_MS } from "./owner.ts";
import { drawLife, drawPlan, type Plan } from "./plan.ts";
import { PlantedFirmware } from "./planted.ts";
import { remove } from "./procedures.ts";
import { PROMISES } from "./promises.ts";
import { type RunOptions, runSite } from "./run.ts";
import type { Spell } from "./spells.ts";

const PLAIN_ALARMS = { rooms: 1, hasLongNames: false, areOfHolder: false, smokeBoard: 1, site: undefined };

async function pass(plan: Plan, options?: RunOptions) {
	const { failure, figures } = await runSite(plan, options);
	assert.ok(!failure, failure?.report);
	return figures;
}

/** The site of a seed, with the faults and the traits that a test needs. */
function siteOf(seed: number, faults: Plan["faults"], traits: Partial<Plan> = {}): Plan {
	const plan = drawLife(seed);
	return { ...plan, boiler: undefined, mixer: plan.hasOperator ? undefined : plan.mixer, faults, ...traits };
}

/** Blank boards with chargers, alarms and messages, which an operator adopts. */
function operated(...faults: Plan["faults"]): Plan {
	return siteOf(129, faults, { age: undefined });
}

describe("the promises of a site", () => {
	const AIMED = [
		...NIGHT_MUTANTS.map((one) => ({ ...one, where: "in a night", plan: scriptedNight(one.night, one.site) })),
		...EPISODE_MUTANTS.map((one) => ({ ...one, where: "in a site of the sweep", plan: drawLife(one.seed) })),
		...MACHINE_MUTANTS.map((one) => ({ ...one, where: "at a machine", plan: machineSite(one.site) })),
		...HOUSE_MUTANTS.map((one) => {
			const promise = PROMISES.indexOf(HOUSE_PROMISES[one.at]) + 1;
			return { ...one, promise, where: "in a house", plan: AIMS.house(one.seed) };
		}),
	];
	let firmware: PlantedFirmware;

	before(() => (firmware = new PlantedFirmware([...MUTANTS, ...OPERATED_MUTANTS, ...AIMED].map(({ edit }) => edit))));
	after(() => firmware.remove());

	it("hold while no mistake is switched on", async () => {
		for (const seed of new Set(MUTANTS.map((one) => one.seed))) {
			const { failure } = await firmware.run(undefined, drawPlan(seed));
			assert.ok(!failure, failure?.report);
		}
	});

	for (const [at, { edit, name, seed }] of MUTANTS.entries())
		it(`notice only by promise ${at + 1} that ${name}`, async () => {
			const { failure } = await firmware.run(edit, drawPlan(seed));
			assert.match(`${failure?.report}`, new RegExp(`^seed ${seed}: promise ${at + 1} .*\n.*\nThe site: {.*}\n.* s: `));
			assert.deepEqual(failure?.promises, [at + 1], failure?.report);
		});

	for (const { edit, name, procedure, promise } of OPERATED_MUTANTS)
		it(`notice after a ${procedure} that ${name}`, async () => {
			const { failure } = await firmware.run(edit, operated(procedure), { endsAt: promise });
			assert.equal(failure?.promises[0], promise, failure?.report);
		});

	for (const { edit, name, plan, promise, where } of AIMED)
		it(`notice ${where} that ${name}`, async () => {
			const { failure } = await firmware.run(edit, plan, { endsAt: promise });
			assert.ok(failure?.promises.includes(promise), failure?.report);
		});
});

describe("the simulator of whole sites", () => {
	it("keeps a latch if the image under which it began returns after the last release, and is refused (needs git)", () =>
		pass(siteOf(1085, ["lockouts"])));

	it("lists no event twice while many alarms fill the list", () =>
		pass(siteOf(27010245, ["late boot", "hang", "router", "ordinary", "death"], { freeKeys: undefined })));

	it("follows an event that a restore makes active again, and that several boards then share", () =>
		pass(siteOf(884823493, ["live replacement", "restore"], { seed: 1, freeKeys: 0, old: undefined })));

	it("knows that a restored item is set aside if the power fails before the dose of its last try", () =>
		pass(siteOf(187555847, ["restore", "ordinary"])));

	it("lets an alarm end late that an outage has kept from ending before it returned", () =>
		pass(siteOf(529114620, [])));

	it("ends a seventeenth alarm of the site that a former holder has raised", () =>
		pass(siteOf(653058140, ["late boot", "hang", "blackout", "unfit boards", "ordinary"])));

	it("keeps the contact of a joining board open during an alarm of the site", () =>
		pass(siteOf(884823178, ["renumbering", "recovery on the console"], { old: undefined })));

	it('expects a reminder of a dead board\'s alarm that the page did not show at "Seen"', () => {
		const spells: Spell[] = [
			["alarm", 1, 0, 999],
			["no power", 1, 12, 70],
			["no power", 2, 12, 260],
		];
		return pass(scriptedNight({ seconds: 280, seenSeconds: 40, spells }, { alarms: PLAIN_ALARMS, boards: 3 }));
	});

	it("expects no work while a witness waits for the board that has the single copy", () =>
		pass(siteOf(499001336, ["witness"])));

	it("expects no end of an alarm that only a removed board remembers", () =>
		pass(scriptedNight({}, { freeKeys: 0 }), {
			async script(operator) {
				const { stage, world } = operator;
				const [sender, ...others] = stage.boards.all;
				const [smoke] = world.sensors;
				smoke.isBad = true;
				await stage.boards.until(() => world.phone.says("smoke"));
				sender.cutPower();
				for (const board of others) board.powerOn();
				smoke.isBad = false;
				await stage.pass(10_000);
				await remove(operator, sender);
				await stage.pass(PATIENCE_MS + 60_000);
			},
		}));

	it("goes on posting ends after a flood of alarms, for which no seed waits", () =>
		pass(scriptedNight({}, { alarms: { ...PLAIN_ALARMS, rooms: 14 }, hasPage: false, events: undefined }), {
			async script({ stage, world: { phone, sensors } }) {
				for (const isBad of [true, false, true, false]) {
					for (const sensor of sensors) sensor.isBad = isBad;
					await stage.pass(PATIENCE_MS);
				}
				const { length } = phone.messages;
				assert.ok(length > FLOOD_POSTS && sensors.some(({ subject }) => phone.says(subject)));
				await stage.pass(2 * BUSY_PATIENCE_MS, () => phone.messages.length > length);
				assert.equal(phone.messages.at(-1)?.state, "ended");
			},
		}));

	it("takes the late end of a removed board's alarm, with its text, as news of it", () => pass(drawLife(955291091)));

	it("keeps the URL of the alerts if the power fails just after a new key", () =>
		pass(siteOf(955291395, ["new key", "blackout"], { chargers: undefined })));

	for (const procedure of ["replacement", "live replacement", "removal and addition", "restore", "recovery"] as const)
		it(`keeps a machine locked out through a ${procedure}`, () =>
			pass(machineSite({ ...LOCKED_OUT, faults: [procedure] })));

	it("keeps a machine locked out if a board that was dead at the time is replaced, in a full store", () =>
		pass(machineSite({ ...LOCKED_OUT, freeKeys: 0 }), {
			async script(operator) {
				const { stage, world } = operator;
				const { all } = stage.boards;
				all[1].cutPower();
				for (const id of [1, 3]) world.mixer.pulses.set(id, "leak");
				await stage.pass(20_000);
				world.mixer.procedure = "replacement";
				world.mixer.latchedMs.set(2, world.nowMs);
				operator.renew(all[1]);
				world.health.sick.add(2);
				await operator.adopt([all[1]], "--replace", 2);
				await stage.pass(90_000);
			},
		}));

	it("keeps the promises in a live replacement", () => pass(operated("live replacement")));

	it("adds a member although all addresses in the operator's shell are out of date", () =>
		pass(operated("renumbering", "witness")));

	it("repeats a seed exactly", async () => {
		const logs: string[][] = [[], []];
		for (const lines of logs) await pass(operated("restore"), { log: (line) => lines.push(line) });
		assert.ok(logs[0].length > 20);
		assert.deepEqual(logs[0], logs[1]);
	});

	for (const [aim, figure, least] of [
		["sick", "writes", 20],
		["failing", "starts", 1],
		["cold-room", "knownAges", 0],
		["house", "starts", 0],
		["fuse", "amperes", 0],
		["mixed-fuse", "amperes", 0],
	] as const)
		it(`keeps the promises in \`site --aim ${aim}\`${aim === "mixed-fuse" ? " (needs git)" : ""}`, async () => {
			assert.ok((await pass(AIMS[aim](1)))[figure] > least);
			await trySeeds(7, [...SIMULATED_BOARDS, "test/site"], `site --aim ${aim}`, (seed) => pass(AIMS[aim](seed)));
		});
});
