/** The flash and the settings of all boards of a program, as golden files whose names begin with the program's name. */
import { writeFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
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

export function keepBoards(golden: Golden, name: string, { boards: { all, clients } }: Site): void {
	const keep = (file: string, content: Uint8Array | string) =>
		writeFileSync(golden.path(file), content, { flag: "wx" });
	const settings = Object.fromEntries([...all, ...clients].map(({ chip, id }) => [id, Object.fromEntries(chip.nvs)]));
	keep(`${name}-settings.json`, `${JSON.stringify(settings, null, "\t")}\n`);
	for (const { chip, id } of all) keep(`${name}-${id}.flash.gz`, gzipSync(chip.flash.bytes, { level: 9 }));
}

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
