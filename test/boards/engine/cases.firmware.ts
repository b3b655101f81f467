/** Runs each case once. The flash notes which have begun, so a board that restarts goes on with the next one. */
import { exit, flashProgram, flashRead, print, stopWatchdog } from "../../../platform/qemu/board";
import { CASES, TOO_DEEP } from "./cases.js";

function isNew(at: number): boolean {
	const mark = new Uint8Array(1);
	flashRead(at, mark, 0, 1);
	flashProgram(at, new Uint8Array(1), 0, 1);
	return mark[0] !== 0;
}

export default async function main(): Promise<void> {
	stopWatchdog();
	const all: Record<string, () => unknown> = { ...CASES, ...TOO_DEEP };
	for (const [at, title] of Object.keys(all).entries()) {
		if (!isNew(at)) continue;
		print(`case ${title}`);
		print(JSON.stringify(await all[title]()));
	}
	exit(0);
}
