/**
 * `npm run check -- updates`: rolling updates of five boards while clients write, with bad images and power cuts. No acknowledged
 * write may be lost, and each board must always boot an image that works.
 */
import { randomInt } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildFirmware, buildProgress } from "../../host/build/board-firmware.ts";
import { main } from "../../host/cli/main.ts";
import { expect, pause } from "../../host/emulator/expect.ts";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import { statePath } from "../../host/emulator/state.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { Random } from "../../sim/random.ts";
import { type Boards, SMALL_JOURNAL, withBoards } from "../harness/boards/boards.ts";
import { balsa } from "../harness/boards/command.ts";
import { plural, runProgram, type Say, seconds } from "../harness/boards/program.ts";
import { Writers } from "../harness/boards/writers.ts";

interface Options {
	readonly rounds: number;
	readonly seed: number;
	readonly eraseMs: number;
	readonly smallJournal?: boolean;
}

/** By profile. */
const EDITIONS = {
	A: { entry: "scripts/verify/firmware/updates-a.firmware.ts", name: "editions-a" },
	M: { entry: "scripts/verify/firmware/updates.firmware.ts", name: "editions" },
};
/** As in firmware/edition.ts. */
const BLANK_EDITION = "edition ................";
const FLAWS = ["crashes", "hangs", "is deaf"];
const ROUNDS_PER_FLAW = 4;
/** The stages that `balsa update` prints, and the longest time from each to a power cut. */
const STAGES = Object.entries({ drains: 50, "receives, 0": 2000, "receives, 8": 1000, verifies: 500, catches: 200 });
const CUTS_PER_ROUND = 3;
const WRITE_PAUSE_MS = 50;
const PATIENCE_MS = 60_000;

/** Makes editions of the firmware, sends them to the boards, and checks what runs. */
export class Updates {
	readonly #boards: Boards;
	readonly #firmware: Buffer;

	private constructor(boards: Boards, firmware: Buffer) {
		this.#boards = boards;
		this.#firmware = firmware;
	}

	static async build(boards: Boards, profile: keyof typeof EDITIONS = "M"): Promise<Updates> {
		const path = await buildFirmware(buildProgress, EDITIONS[profile]);
		return new Updates(boards, readFileSync(path));
	}

	/** @returns the path of a file with that edition, until the next call */
	edition(name: string): string {
		const path = join(this.#boards.folder, "edition.elf");
		const text = `edition ${name}`.padEnd(BLANK_EDITION.length);
		writeFileSync(path, this.#firmware.toString("latin1").replaceAll(BLANK_EDITION, text), "latin1");
		return path;
	}

	/** Runs `balsa update`. @param hear gets each stage @returns the error; "" if there is none */
	async send(words: readonly string[], hear: (line: string) => void = () => {}): Promise<string> {
		let last = "";
		process.env["BALSA_STATE"] = statePath(this.#boards.folder);
		const code = await main(["update", ...words], { out: () => {}, error: (line) => hear((last = line)) });
		return code === 0 ? "" : last;
	}

	/** @throws Unmet unless a bad edition ends at the first board, and all boards then run what they ran before */
	async sendBad(flaw: string): Promise<void> {
		const path = this.edition(flaw);
		const images = async () => (await balsa(this.#boards, "update", path, "--check")).output;
		const before = await images();
		let restarts = 0;
		const error = await this.send([path], (line) => (restarts += Number(line.endsWith("restarts"))));
		expect(error.includes("ROLLED_BACK") && restarts === 1, "one board to try the bad image and return", error);
		const after = await images();
		expect(after === before, before, after);
	}

	async cutPower(ids: readonly number[]): Promise<void> {
		const members = ids.map((id) => this.#boards.cluster.member(id));
		await Promise.all(members.map((member) => member.switchOff()));
		await Promise.all(members.map((member) => member.switchOn()));
	}

	/** @throws Unmet unless the boards boot that edition after a power cut, as their consoles tell */
	async expectEdition(name: string, ids: readonly number[]): Promise<void> {
		const log = (id: number) => readFileSync(this.#boards.cluster.member(id).record.log, "utf8");
		const lengths = ids.map((id) => log(id).length);
		await this.cutPower(ids);
		await this.#boards.leader(MEMBERS, 1, PATIENCE_MS);
		for (const [at, id] of ids.entries()) {
			const printed = log(id).slice(lengths[at]);
			expect(printed.includes(`edition ${name}\n`), `board ${id} to boot edition ${name}`, printed);
		}
	}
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

async function updates(boards: Boards, { eraseMs, rounds, seed, smallJournal }: Options, say: Say) {
	const random = new Random(seed);
	const run = await Updates.build(boards, smallJournal ? "A" : "M");
	const totals = { seed, rounds, badImages: 0, cuts: 0, repeats: 0 };
	boards.cluster.setEraseTime(undefined, eraseMs);
	await boards.leader(MEMBERS);
	const writers = await Writers.open(boards, "w", 3, PATIENCE_MS);
	for (let round = 1; round <= rounds; round++) {
		writers.start(WRITE_PAUSE_MS);
		if (round % ROUNDS_PER_FLAW === 1) {
			const flaw = FLAWS[totals.badImages++ % FLAWS.length];
			await run.sendBad(flaw);
			say(`an image that ${flaw}: the first board returned to its old one`);
		}
		const startMs = performance.now();
		const { cuts, repeats } = await sendWithCuts(run, run.edition(`${round}`), random);
		const took = seconds(performance.now() - startMs);
		totals.cuts += cuts;
		totals.repeats += repeats;
		await run.expectEdition(`${round}`, MEMBERS);
		await writers.stop();
		await writers.readBack(MEMBERS);
		say(
			`update ${round}: ${took}, ${plural(cuts, "power cut")}, ${plural(repeats, "repeat")}; ${plural(writers.acknowledged, "write")} so far`,
		);
	}
	return { ...totals, acknowledged: writers.acknowledged };
}

if (import.meta.main) {
	const command = npmCommand(
		"check -- updates",
		"Updates the firmware of five emulated boards under load, again and again, with bad images and power cuts. Checks that no write is lost and that each board boots.",
	)
		.option("--rounds <n>", "number of updates of all boards", integer(1, 1000), 20)
		.option("--seed <n>", "chooses the power cuts (default: any)", integer(1, 0xffffffff))
		.option("--erase-ms <n>", "time of a sector erase; a real chip takes 45", integer(1, 400), 2)
		.option(...SMALL_JOURNAL);
	await runProgram<Options>(command, async ({ seed = randomInt(1, 2 ** 32), ...options }, say) => {
		say(`seed ${seed}`);
		const profile = options.smallJournal ? "A" : "M";
		const report = await withBoards("updates", (boards) => updates(boards, { ...options, seed }, say), true, profile);
		const { acknowledged, badImages, cuts, repeats, rounds } = report;
		say(
			`${plural(rounds, "update")}, ${plural(badImages, "bad image")}, ${plural(cuts, "power cut")}, ${plural(repeats, "repeat")} of the command.`,
		);
		say(`${plural(acknowledged, "write")} acknowledged, 0 lost; each board booted each good image.`);
		return report;
	});
}
