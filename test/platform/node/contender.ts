/**
 * A process that competes for a file: `hold` keeps it until the process is killed, and `rounds` takes it 25 times. With
 * `no-flock`, it holds the file on a system where no program is found.
 */
import processes from "node:child_process";
import { closeSync, constants, rmSync, writeFileSync, writeSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { openLocked } from "../../../platform/node/files/locked-file.ts";
import { Refusal } from "../../../platform/node/refusal.ts";

const [mode, path] = process.argv.slice(2);
const ROUNDS = 25;

function tryOpen(): number | undefined {
	try {
		return openLocked(path, constants.O_RDWR);
	} catch (error) {
		if (error instanceof Refusal) return undefined;
		throw error;
	}
}

if (mode === "no-flock") {
	const { spawnSync } = processes;
	Object.assign(processes, { spawnSync: (program: string) => spawnSync(program, { env: { PATH: `${path}.none` } }) });
	syncBuiltinESMExports();
}

if (mode !== "rounds") {
	try {
		openLocked(path, constants.O_RDWR);
		writeSync(1, "held\n");
		setInterval(() => {}, 1000);
	} catch (error) {
		if (!(error instanceof Refusal)) throw error;
		writeSync(1, `${error.message}\n`);
	}
} else {
	let wins = 0;
	while (wins < ROUNDS) {
		const file = tryOpen();
		if (file !== undefined) {
			// Fails if another process holds the file at the same time.
			writeFileSync(`${path}.witness`, "", { flag: "wx" });
			await new Promise((resolve) => setTimeout(resolve, 1));
			rmSync(`${path}.witness`);
			closeSync(file);
			wins++;
		}
		await new Promise((resolve) => setTimeout(resolve, 1 + Math.random() * 5));
	}
	writeSync(1, `${wins}\n`);
}
