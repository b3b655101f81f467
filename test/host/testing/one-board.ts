/** A strict test with one board, for programs that use simulated hardware and no cluster. */
import { Boards, type BoardsOptions, programsOf } from "../../../host/testing/boards.ts";

/** Gives a program the function `say`. */
export const SAY = `const say = (...values) => trace("said " + values + "\\n");`;

/** Waits until the program runs on all members. */
export function untilStarted(boards: Boards): Promise<void> {
	return boards.until(() => boards.all.every(({ hasStarted }) => hasStarted));
}

export async function startOne(program: string, more: Partial<BoardsOptions> = {}) {
	const options = { program, boards: 1, key: false, strict: true, ...more };
	const notes: string[] = [];
	const boards = new Boards(options, await programsOf(options), (text) => notes.push(text));
	await boards.adoptClients();
	const [board] = boards.all;
	const said = () => board.lines.flatMap((line) => (line.startsWith("said ") ? line.slice(5) : []));
	return { board, boards, notes, said };
}
