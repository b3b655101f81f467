/** One set-up of five boards under faults. The seed chooses the faults, but real terminals decide when bytes arrive. */
import assert from "node:assert/strict";
import { adopt } from "../../../host/cli/boards/adopt/adopt.ts";
import { CommandFailure } from "../../../host/terminal/exit.ts";
import { Random } from "../../../sim/random.ts";
import { Desk } from "./desk.ts";

const BOARDS = 5;
/** A set-up takes about so many writes of a board, and so many steps. */
const WRITES = 36;
const STEPS = 200;
const FIRST_TIMEOUT_MS = 3000;

/** Checks at each step that no node runs before all boards have its cluster, and that none is formatted after it ran. */
function watcher(desk: Desk): () => void {
	let running = "";
	const chips = desk.cables.map(({ chip }) => chip);
	return () => {
		running ||= chips.find(({ nvs }) => nvs.get("identity") && !nvs.get("adoption"))?.nvs.get("identity") ?? "";
		if (running === "") return;
		for (const { nvs } of chips) {
			assert.equal(
				nvs.get("identity")?.split("/")[0],
				running.split("/")[0],
				"a node runs, and a board lacks its cluster",
			);
			assert.notEqual(nvs.get("adoption"), "PREPARING", "a node runs, and a board is formatted");
		}
	};
}

/** @returns counts of what happened, by name @throws if the boards do not agree after a second run at the latest */
export async function setUp(seed: number): Promise<[string, number][]> {
	const random = new Random(seed);
	const desk = await Desk.open(BOARDS, random);
	const { adoption, cables } = desk;
	const watch = watcher(desk);
	const counts: [string, number][] = [];
	const returns = random.chance(500);
	const cutSteps = cables.map(() => (random.chance(80) ? random.below(STEPS) : -1));
	for (const cable of cables) {
		cable.permille = random.below(5);
		if (random.chance(200)) cable.chip.writesLeft = random.below(WRITES);
	}
	desk.onStep = () => {
		watch();
		for (const [at, cable] of cables.entries()) {
			if (cutSteps[at]-- === 0) cable.chip.cutPower();
			if (returns && random.chance(50)) cable.plug();
		}
	};
	try {
		const [first] = await adopt({ ...adoption, timeoutMs: FIRST_TIMEOUT_MS }).catch((error) => {
			if (!(error instanceof CommandFailure && /^NO_(PORT|ANSWER|NETWORK|LEADER):/.test(error.message))) throw error;
			const notes = cables.map(({ chip }) => chip.nvs.get("adoption"));
			counts.push([`first run: ${error.message.split(":")[0]}`, 1]);
			if (notes.includes("PREPARING")) counts.push(["left a board half formatted", 1]);
			if (notes.includes("PREPARED") && notes.includes("")) counts.push(["left only some boards committed", 1]);
			desk.onStep = watch;
			for (const cable of cables) {
				cable.chip.writesLeft = Infinity;
				if (!cable.chip.isOn) cable.unplug();
				cable.plug();
			}
			return adopt(adoption);
		});
		desk.assertAdopted(first.cluster);
		if (counts.length === 0) counts.push(["first run: done", 1]);
		return [...counts, ...cables.flatMap(({ faults }) => Object.entries(faults))];
	} finally {
		desk.close();
	}
}
