/** Simulated boards on which a test runs its own functions. It uses only the public `balsa/testing`. */
import type Timer from "timer";
import type * as Recipes from "../../host/exports/application-recipes.ts";
import { type Board, Boards, type BoardsOptions } from "../../host/exports/testing.ts";

export const PROGRAM = new URL("./any.program.js", import.meta.url);
/** The output of any.program.js. */
export const PIN = 4;
/** Longer than a call's timeout, a lease of 10 s and an election. */
const SETTLE_MS = 15_000;
const POLL_MS = 100;

type Cluster = Board["cluster"];

/** What any.program.js has imported. */
export interface Imports {
	readonly Cluster: new (options?: object) => Cluster;
	readonly recipes: typeof Recipes;
	readonly Timer: typeof Timer;
	readonly output: { write(level: number): void };
}

/** What a function gets that runs on a board. */
export type Kit = ReturnType<typeof kitOf>;
export type Act<Result = unknown> = (kit: Kit) => Result;

export function kitOf({ Cluster, Timer, output, recipes }: Imports, options: object = {}) {
	const delay = (milliseconds: number) => new Promise<void>((resolve) => Timer.set(() => resolve(), milliseconds));
	return { ...recipes, cluster: new Cluster(options), delay, output };
}

/** Starts boards that each call `main` at each boot. */
export function startBoards(
	main: (imports: Imports, id: number) => unknown,
	options: Partial<BoardsOptions> = {},
): Promise<Boards> {
	const modules = { test: (board: Board) => (imports: Imports) => main(imports, board.id) };
	const own = { modules, expectedErrors: /on purpose|ClusterError|is full|has ended/ };
	return Boards.start({ program: PROGRAM, key: options.clients !== undefined, ...own, ...options });
}

/** Puts keys until the store has room for no other. */
export async function fill(cluster: Cluster): Promise<void> {
	try {
		for (let at = 0; ; at++) await cluster.put(`filler${at}`, "");
	} catch (error) {
		if ((error as { code?: string }).code !== "NO_SPACE") throw error;
	}
}

export interface Story {
	readonly boards?: Partial<BoardsOptions>;
	/** Makes the options of `new Cluster`. */
	readonly options?: (id: number) => object;
}

export class Site {
	/** By id: what a board runs at its next boots. */
	readonly mains = new Map<number, Act>();
	boards!: Boards;
	#orders: { readonly id: number; readonly act: Act }[] = [];

	static async start(story: Story, seed = 1): Promise<Site> {
		const site = new Site();
		const main = (imports: Imports, id: number) => {
			const kit = kitOf(imports, story.options?.(id));
			imports.Timer.repeat(() => site.#obey(id, kit), POLL_MS);
			return site.mains.get(id)?.(kit);
		};
		site.boards = await startBoards(main, { ...story.boards, seed });
		await site.boards.advance(SETTLE_MS);
		return site;
	}

	#obey(id: number, kit: Kit): void {
		const own = this.#orders.filter((order) => order.id === id);
		this.#orders = this.#orders.filter((order) => order.id !== id);
		for (const { act } of own) act(kit);
	}

	board(id: number): Board {
		return this.boards.all[id - 1] ?? this.boards.clients.find((client) => client.id === id);
	}

	/** Lets a board call a function in one of its next turns. */
	order<Result>(id: number, act: Act<Result | Promise<Result>>): Promise<Result> {
		return new Promise<Result>((resolve) => this.#orders.push({ id, act: (kit) => resolve(act(kit)) }));
	}

	/** Runs a function that must succeed, and gives the other boards a second to learn of it. */
	async run<Result>(id: number, act: Act<Result | Promise<Result>>): Promise<Result> {
		const result = await this.boards.wait(this.order(id, act));
		await this.boards.advance(1000);
		return result;
	}

	/** Lets board 2 write a key. */
	put(key: string, value: string): Promise<unknown> {
		return this.run(2, ({ cluster }) => cluster.put(key, value));
	}

	/** @returns the options of a job that drives the board's pin */
	job({ output }: Kit) {
		return { onStart: () => output.write(1), onStop: () => output.write(0) };
	}
}
