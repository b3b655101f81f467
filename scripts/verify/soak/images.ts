/** Rolling updates with bad images and power cuts. Each board must always boot an image that works. */
import { expect, pause } from "../../../host/emulator/expect.ts";
import { MEMBERS } from "../../../host/emulator/local-cluster.ts";
import type { Random } from "../../../sim/random.ts";
import { Updates } from "../updates.ts";
import type { Fault, Load } from "./load.ts";

const FLAWS = ["crashes", "hangs", "is deaf"];
/** The stages that `balsa update` prints, and the longest time from each to a power cut. */
const STAGES = Object.entries({ drains: 50, "receives, 0": 2000, "receives, 8": 1000, verifies: 500, catches: 200 });
const CUTS_PER_ROUND = 3;
/** With the 45 ms of a real chip, an update of five boards would take many minutes. */
const ERASE_MS = 2;

function prepare({ boards, profile }: Load): Promise<Updates> {
	boards.cluster.setEraseTime(undefined, ERASE_MS);
	return Updates.build(boards, profile === "A" ? "A" : "M");
}

/**
 * Updates all boards. Most cuts hit the board whose turn it is; the others hit any board, or all. A cut during a trial
 * ends the command, and it is repeated as a person would do.
 */
async function sendWithCuts(run: Updates, path: string, random: Random): Promise<{ cuts: number; repeats: number }> {
	const pick = <Item>(items: readonly Item[]) => items[random.below(items.length)];
	const planned = new Set(
		Array.from({ length: CUTS_PER_ROUND }, () => {
			const [id, [stage, delayMsMax]] = [pick(MEMBERS), pick(STAGES)];
			const victims = pick([[id], [id], [id], [pick(MEMBERS)], MEMBERS]);
			return { line: `member ${id} ${stage}`, delayMs: random.below(delayMsMax), victims };
		}),
	);
	let cutting = Promise.resolve();
	const hear = (line: string) => {
		for (const cut of planned)
			if (line.startsWith(cut.line) && planned.delete(cut))
				cutting = cutting.then(() => pause(cut.delayMs)).then(() => run.cutPower(cut.victims));
	};
	for (let repeats = 0; ; repeats++) {
		const error = await run.send([path], hear);
		await cutting;
		const cuts = CUTS_PER_ROUND - planned.size;
		if (error === "") return { cuts, repeats };
		expect(repeats < cuts && /ROLLED_BACK|CONFLICT/.test(error), "only a power cut to stop a good image", error);
	}
}

export const update: Fault = async (load, turn) => {
	const run = await prepare(load);
	const { cuts, repeats } = await sendWithCuts(run, run.edition(`${turn}`), load.random);
	await run.expectEdition(`${turn}`, MEMBERS);
	return `all boards boot edition ${turn}; power cuts: ${cuts}, repeated commands: ${repeats}`;
};

export const sendBadImage: Fault = async (load, turn) => {
	const flaw = FLAWS[turn % FLAWS.length];
	await (await prepare(load)).sendBad(flaw);
	// These crashes are those of the bad image.
	load.boards.consoles.crashes.length = 0;
	return `the first board tried an image that ${flaw}, and returned to its old one`;
};
