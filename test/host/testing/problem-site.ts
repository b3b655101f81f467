/** Simulated boards whose programs follow the list of problems, and drive a fault contact. */
import type { Problem } from "../../../application/recipes/all.ts";
import type { Board } from "../../../host/testing/board.ts";
import type { Boards } from "../../../host/testing/boards.ts";
import { type Kit, leaderOf, type Options, startBoards } from "./any-program.ts";

export const CONTACT = 5;
/** Each problem reaches each list within this time. */
const REACH_MS = 30_000;

export class ProblemSite {
	boards!: Boards;
	/** What each board runs at its boots, after it has begun to follow the list. */
	main: (kit: Kit, board: Board) => unknown = () => {};
	/** The boards that do not follow the list. */
	readonly deaf = new Set<number>();
	/** Each list that each board has got in its present boot. */
	readonly lists = new Map<Board, (readonly Problem[])[]>();
	readonly #kits = new Map<Board, Kit>();

	static async start(options: Options = {}, prepare = (_: ProblemSite): unknown => 0) {
		const site = new ProblemSite();
		prepare(site);
		site.boards = await startBoards((kit, board) => site.#boot(kit, board), options);
		await site.boards.until(({ all }) => all.every((board) => site.#kits.get(board)?.cluster.isReady));
		return site;
	}

	#boot(kit: Kit, board: Board): unknown {
		const lists: (readonly Problem[])[] = [];
		this.#kits.set(board, kit);
		this.lists.set(board, lists);
		if (!this.deaf.has(board.id)) {
			kit.problems(kit.cluster, (list) => lists.push(list));
			kit.faultContact(kit.cluster, CONTACT);
		}
		return this.main(kit, board);
	}

	get leader(): Board {
		return leaderOf(this.boards);
	}

	/** @returns the board's list, as in "ALARM cellar at 2" */
	listOf(board: Board): string | undefined {
		const list = this.lists.get(board)?.at(-1);
		return list?.map(({ board, code, name }) => `${code} ${name && `${name} `}at ${board}`).join(", ");
	}

	/** Runs a function in a turn of a board. */
	on<Result>(board: Board, act: (kit: Kit) => Result | Promise<Result>): Promise<Result> {
		const kit = this.#kits.get(board) as Kit;
		return this.boards.wait(new Promise((resolve) => kit.Timer.set(() => resolve((async () => act(kit))()))));
	}

	/** Waits until the list of each of these boards fits, and its contact agrees with the list. */
	async shows(wanted: string | RegExp, boards = this.boards.all, withinMs = REACH_MS): Promise<void> {
		const fits = (board: Board) => {
			const list = this.listOf(board);
			const isWanted = typeof wanted === "string" ? list === wanted : wanted.test(list ?? "");
			return isWanted && board.pin(CONTACT) === (list === "" ? 1 : 0);
		};
		if (await this.boards.pass(() => boards.every(fits), withinMs)) return;
		const found = boards.map((board) => `${board.id} has "${this.listOf(board)}" and pin ${board.pin(CONTACT)}`);
		throw new Error(`expected "${wanted}", but ${found.join("; ")}`);
	}

	/** Restarts a board as an update does. */
	async restart(board: Board): Promise<void> {
		const { boots } = board;
		board.type("restart");
		await this.boards.until(() => board.boots > boots);
	}
}
