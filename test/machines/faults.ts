/** Runs a function on three simulated boards, under the faults of `tryFaults`, long hangs and power cuts of the site. */
import type { Board } from "../../host/testing/board";
import { type BoardsOptions, type Programs, programsOf } from "../../host/testing/boards";
import { type Fault, KINDS, strike, TAKEOVER } from "../../host/testing/faults/kinds";
import { type RunOptions, run } from "../../host/testing/faults/run";
import { Random } from "../../sim/random";
import { type Imports, PROGRAM } from "../release/behaviour/site";

const hang: Fault = async (stage, random) => {
	const [board] = random.shuffle([...stage.boards.all]);
	const durationMs = random.between(500, 14_000);
	board.pause(durationMs);
	await strike(stage, board, "its program hangs", durationMs);
};

const blackout: Fault = async (stage, random) => {
	for (const board of stage.boards.all) board.cutPower();
	await strike(stage, null, "the site has no power", random.below(3000));
	await stage.pass(random.below(15_000));
};

let programs: Promise<Programs> | undefined;

/** @throws the failure of the run, with its timeline */
export async function underFaults(
	seed: number,
	main: (imports: Imports, board: Board) => unknown,
	given: Partial<RunOptions>,
): Promise<void> {
	const random = new Random(~seed);
	const modules: BoardsOptions["modules"] = { test: (board) => (imports: Imports) => main(imports, board) };
	const options = { program: PROGRAM, modules, seed, key: false, ...given };
	const faults = random.shuffle([hang, blackout, TAKEOVER, ...random.shuffle([...KINDS]).slice(0, 3)]);
	const steps = faults.map((fault) => ({ fault, seed: random.next(), isExtra: false }));
	const { failure, stage } = await run(options, await (programs ??= programsOf(options)), () => steps);
	if (failure) throw new Error([String(failure.error), ...stage.timeline.lines].join("\n"));
}
