/** Programs throw and block while they hold jobs. Their outputs must never run two pumps, or exceed a shared budget. */
import type { Board } from "../../../host/testing/board";
import { Boards } from "../../../host/testing/boards";
import { Random } from "../../../sim/random";

const [PUMP, CHARGER] = [4, 5];
const TOTAL = 32;
const ROUNDS = 3;
const BLOCK_MS_MAX = 60_000;

type Fault = (timer: { delay(milliseconds: number): void }) => void;

function crash(): never {
	throw new Error("planted");
}

/** @throws Error if a rule is broken, or if the jobs do not run again */
export async function tryFailingHolders(seed: number, log?: (line: string) => void): Promise<void> {
	const random = new Random(seed);
	const seconds = random.between(3, 6);
	const amounts = [16, random.between(9, 16), random.between(9, 32)];
	const faults = new Map<Board, Fault>();
	const health = (board: Board) => ({
		seconds,
		total: TOTAL,
		amount: amounts[board.id - 1],
		leaves: () => random.between(1, 20) === 1,
		strike(timer: Parameters<Fault>[0]) {
			const fault = faults.get(board);
			faults.delete(board);
			fault?.(timer);
		},
	});
	const charging = ({ all }: Boards) => all.filter((board) => board.pin(CHARGER) === 0);
	const used = (boards: Boards) => charging(boards).reduce((sum, { id }) => sum + amounts[id - 1], 0);
	// The pin of a charger reads 0 until a program has opened it.
	const rule = (boards: Boards) => boards.high(PUMP).length <= 1 && (boards.nowMs < 1000 || used(boards) <= TOTAL);
	const program = new URL("./outputs.js", import.meta.url);
	const options = { program, seed, key: false, modules: { health }, rule, expectedErrors: /planted/ };
	const boards = await Boards.start({ ...options, ...(log && { log }) });
	boards.hooks.onEvent = ({ id }, text) => log?.(`${boards.nowMs / 1000} s, board ${id}: ${text}`);
	const untilWorking = () => boards.until(() => boards.high(PUMP).length === 1 && used(boards) > 0, 2 * BLOCK_MS_MAX);
	for (let round = 0; round < ROUNDS; round++) {
		await untilWorking();
		const [holder] = random.shuffle([...boards.high(PUMP), ...charging(boards)]);
		// Half of the blocks end near the end of the lease, where a late renewal arrives.
		const blockMs = random.between(1, random.between(0, 1) ? 1500 * seconds : BLOCK_MS_MAX);
		const kind = random.between(1, 3);
		if (kind === 1) holder.pause(blockMs);
		else faults.set(holder, kind === 2 ? crash : (timer) => timer.delay(blockMs));
		await boards.advance(kind === 2 ? random.between(500, 8000) : blockMs + random.between(0, 2000));
	}
	await untilWorking();
}
