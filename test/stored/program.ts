/** The flash and the settings of all boards of a program, as golden files whose names begin with the program's name. */
import { PROGRAM, type Site } from "../release/site.ts";
import type { Golden } from "./golden.ts";
import type { Texts } from "./samples.ts";

/** The client board whose wakings fail, because they take longer than `AWAKE_MS`. */
export const FAILING = 103;
export const AWAKE_MS = 20_000;
export const EXACT = { seconds: 3 };

/** The boards of the program "unattended". */
export const UNATTENDED = {
	boards: { clients: { program: PROGRAM, boards: 3, prefix: "sensors/" } },
	options: (id: number) => (id === FAILING ? { awakeMs: AWAKE_MS } : {}),
};

/** Switches all boards off, and gives them their golden flash and settings. */
export function loadBoards(golden: Golden, name: string, site: Site): void {
	for (const [id, settings] of Object.entries(golden.json<Record<string, Texts>>(`${name}-settings.json`))) {
		const board = site.board(Number(id));
		board.cutPower();
		board.chip.nvs.clear();
		for (const entry of Object.entries(settings)) board.chip.nvs.set(...entry);
		if (site.boards.all.includes(board)) board.chip.flash.bytes.set(golden.bytes(`${name}-${id}.flash.gz`));
	}
}
