/** Simulated boards whose program is a function of the test. */
import type { Cluster } from "../../../application/cluster.ts";
import type { ClusterOptions } from "../../../application/options.ts";
import type * as Recipes from "../../../application/recipes/all.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import type { sendAlerts } from "../../../host/exports/alerts.ts";
import type { servePage } from "../../../host/exports/page.ts";
import type { Board } from "../../../host/testing/board.ts";
import { Boards, type BoardsOptions, type Programs, programsOf } from "../../../host/testing/boards.ts";
import type { Timers } from "../../../platform/simulated/timers.ts";

const program = new URL("./any.program.js", import.meta.url);

/** What any.program.js has imported. */
export type Imports = typeof Recipes & {
	readonly Cluster: new (options?: ClusterOptions) => Cluster;
	readonly Digital: { write(pin: number, level: number): void };
	readonly Timer: Timers;
	readonly sendAlerts: typeof sendAlerts;
	readonly servePage: typeof servePage;
};
export type Kit = Imports & { readonly cluster: Cluster; sleep(milliseconds: number): Promise<void> };
export type Options = Partial<Omit<BoardsOptions, "clients" | "keys" | "modules" | "program">>;

/** Compiling the program takes longer than most tests, so they share it. */
let programs: Promise<Programs> | undefined;

/** Starts boards that call `main` at each boot. By default they have no key. */
export async function startBare(main: (imports: Imports, board: Board) => unknown, given: Options = {}) {
	const modules = { behaviour: (board: Board) => (imports: Imports) => main(imports, board) };
	const options = { program, modules, key: false, expectedErrors: /planted|NO_SPACE|is full/, ...given };
	return new Boards(options, await (programs ??= programsOf(options)));
}

/** The same for a program that begins with `new Cluster()`. */
export function startBoards(main: (kit: Kit, board: Board) => unknown = () => {}, options?: Options): Promise<Boards> {
	return startBare((imports, board) => {
		const sleep = (ms: number) => new Promise<void>((resolve) => imports.Timer.set(() => resolve(), ms));
		return main({ ...imports, cluster: new imports.Cluster(), sleep }, board);
	}, options);
}

export function leaderOf({ all }: Boards): Board {
	return all.find((board) => board.member?.raft.role === LEADER) as Board;
}
