/** Lets a site live through the timetable of a bad night. */
import type { Stage } from "../../host/testing/faults/stage.ts";
import type { Spell } from "./spells.ts";
import type { Night } from "./timetable.ts";
import type { World } from "./world.ts";

function toggle<Item>(set: Set<Item>, item: Item, isIn: boolean): Set<Item> {
	if (isIn) return set.add(item);
	set.delete(item);
	return set;
}

function apply([kind, target]: Spell, isOn: boolean, { boards }: Stage, world: World): unknown {
	const { garage, health, phone, sensors } = world;
	const { all, network } = boards;
	const board = all[target - 1];
	switch (kind) {
		case "alarm":
			return (sensors[target].isBad = isOn);
		case "tap":
			return isOn && world.browser.taps.add("Seen");
		case "no router":
			return boards.setWifi(!isOn);
		case "no internet":
			return boards.setInternet(!isOn);
		case "no power":
			return isOn ? board.cutPower() : board.powerOn();
		case "cut off":
			return boards.split(...toggle(new Set(network.apart), board, isOn));
		case "out of range":
			toggle(network.outOfRange, board.chip.mac, isOn);
			return isOn && board.isOn && board.disconnect();
		case "broken clamp":
			return garage?.cars[target - 1].breakClamp(isOn);
		case "bug":
			toggle(health.sick, target, isOn);
			if (isOn) return health.traps.set(target, (place) => place === "timer" && health.crash(target));
			// The owner restarts the board, whose program might be left out for five more minutes.
			return health.traps.delete(target) && board.isOn && board.powerOn();
		case "dead sensor":
		case "stuck load":
		case "ended loop":
		case "hung loop":
		case "brown-out":
			if (!world.plan.watchdogMs) return undefined;
			return isOn ? world.defects.begin(target, kind) : world.defects.end(board);
		default:
			return toggle(phone.faults, kind, isOn);
	}
}

/** The troubles end with the night. An alarm may outlast it. */
export async function liveThrough({ seconds, spells }: Night, stage: Stage, world: World): Promise<void> {
	const times = new Set([seconds, ...spells.flatMap(([, , ...ends]) => ends.filter((time) => time < seconds))]);
	let before = new Map<string, Spell>();
	world.duskMs = stage.boards.nowMs;
	for (const time of [...times].sort((one, other) => one - other)) {
		await stage.pass(world.duskMs + 1000 * time - stage.boards.nowMs);
		const active = spells.filter(
			([kind, , from, to]) => from <= time && time < to && (time < seconds || kind === "alarm"),
		);
		const now = new Map(active.map((spell) => [nameOf(spell, world), spell]));
		for (const [name, spell] of [...before, ...now]) {
			if (before.has(name) === now.has(name)) continue;
			world.note(`${name}: ${now.has(name) ? "begins" : "ends"}`);
			apply(spell, now.has(name), stage, world);
		}
		before = now;
	}
}

function nameOf([kind, target]: Spell, { sensors }: World): string {
	if (kind === "alarm") return `the cause of ${sensors[target].subject}`;
	if (kind === "tap") return "the owner looks at the page";
	if (target > 0) return `board ${target}, ${kind}`;
	return kind.startsWith("no ") ? kind : `the server ${kind}`;
}
