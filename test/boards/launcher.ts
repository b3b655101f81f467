/** `npm start` as a process, and the commands that a person types beside it. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { waitFor } from "../../host/emulator/expect.ts";
import { statePath } from "../../host/emulator/state.ts";
import { runCommand } from "../host/cli/in-process.ts";
import { Program } from "./program.ts";

/** Only a failure waits so long, or a very busy machine. */
export const PATIENCE_MS = 120_000;
/** The option of a command that must outlast an election. */
export const PATIENTLY = ["--timeout", `${PATIENCE_MS}`] as const;
/** A start may first compile the firmware, beside other tests. */
const START_MS = 420_000;

export class Launcher extends Program {
	readonly folder: string;

	/** From now on, the commands of this process and of its children go to this cluster. */
	constructor(folder: string, words: readonly string[] = [], environment: NodeJS.ProcessEnv = {}) {
		const start = ["scripts/build/run-bundled.mjs", "scripts/start/start.ts"];
		super(process.execPath, [...start, "--folder", folder, ...words], environment);
		this.folder = folder;
		process.env["BALSA_STATE"] = statePath(folder);
	}

	async ready(line = /^Ready after/m): Promise<void> {
		const hasStarted = (output: string) => line.test(output) || this.child.exitCode !== null;
		await waitFor("the start", START_MS, () => this.output, hasStarted);
		assert.equal(this.child.exitCode, null, this.output);
	}

	async stop(): Promise<void> {
		delete process.env["BALSA_STATE"];
		this.child.kill("SIGTERM");
		await this.ended();
	}

	/** @returns what the board has printed on its console */
	log(id: number | string): string {
		return readFileSync(join(this.folder, "log", `${id}.log`), "utf8");
	}

	/** @returns the board whose load at this pin is on, or 0 */
	driver(pin = 4, onLevel = "1"): number {
		return driverIn(this.output, pin, onLevel);
	}

	/** Waits until a board drives pin 4, other than `former`. @returns that board */
	async nextDriver(former = 0): Promise<number> {
		await this.until(() => ![0, former].includes(this.driver()));
		return this.driver();
	}
}

/** @returns the board whose load at this pin is on, or 0, after checking that there never were two */
function driverIn(output: string, pin = 4, onLevel = "1"): number {
	const on = new Set<number>();
	for (const [, id, level] of output.matchAll(new RegExp(` board (\\d): pin ${pin} is ([01])\n`, "g"))) {
		if (level === onLevel) on.add(Number(id));
		else on.delete(Number(id));
		assert.ok(on.size <= 1, `two loads at pin ${pin}:\n${output}`);
	}
	return [...on][0] ?? 0;
}

/** Runs a command that must succeed. @returns what it has printed on stdout and then on stderr */
export async function balsa(...words: readonly (string | number)[]): Promise<string> {
	const { code, error, out } = await runCommand(words.map(String));
	assert.equal(code, 0, `balsa ${words.join(" ")}: ${out}${error}`);
	return (out + error).trim();
}

/** Runs a command that must fail. @returns what it has printed on stdout and then on stderr */
export async function refused(...words: readonly (string | number)[]): Promise<string> {
	const { code, error, out } = await runCommand(words.map(String));
	assert.equal(code, 1, `balsa ${words.join(" ")}: ${out}${error}`);
	return (out + error).trim();
}
