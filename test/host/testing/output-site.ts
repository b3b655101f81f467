/** Simulated boards whose outputs a test follows through outages and power cuts. */
import type { Board } from "../../../host/testing/board.ts";
import type { BoardsOptions } from "../../../host/testing/boards.ts";
import { type Kit, startBoards } from "./any-program.ts";

export const PIN = 4;
export const ALONE = { allowManyHoldersAfterMs: 2000 };

export type Main = (kit: Kit, board: Board) => unknown;

/** @param keys are in the store before `main` first runs */
export async function startSite(main: Main, { keys }: Pick<BoardsOptions, "keys"> = {}) {
	let isPrepared = !keys;
	const lists = new Map<Board, string>();
	const boards = await startBoards((kit, board) => {
		kit.problems(kit.cluster, (list) =>
			lists.set(board, list.map((one) => `${one.code} ${one.name}: ${one.text}`).join("\n")),
		);
		return isPrepared && main(kit, board);
	});
	if (keys) {
		await boards.wait(boards.all[0].cluster.transaction({ put: keys }, { timeoutMs: 30_000 }));
		isPrepared = true;
		for (const board of boards.all) board.powerOn();
	}
	const isOn = (pin = PIN) => boards.high(pin).length > 0;
	return {
		boards,
		isOn,
		/** The list of problems, with a line for each. */
		problems: (board = boards.all[0]) => lists.get(board) ?? "",
		/** @returns true if the condition holds throughout this time */
		holds: async (condition: () => boolean, ms: number) => !(await boards.pass(() => !condition(), ms)),
		/** Cuts the power of all boards, and lets the router return so much later than they do. */
		async blackout(routerMs: number): Promise<void> {
			boards.setWifi(false);
			for (const board of boards.all) board.powerOn();
			await boards.advance(routerMs);
			boards.setWifi(true);
		},
	};
}
