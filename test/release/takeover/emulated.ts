/** How soon the pump moves on the emulated boards of `npm start`, by the wall clock. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { statePath } from "../../../host/emulator/state.ts";
import { ROOT } from "../../../host/paths.ts";
import { Program } from "../../boards/program.ts";
import type { Terms } from "./site.ts";

const SETTLE_MS = 8000;

async function killHolders(launcher: Program, folder: string, deaths: number): Promise<number[]> {
	const node = async (...words: string[]) => {
		const command = new Program(process.execPath, ["host/cli/balsa.mjs", "node", ...words], {
			BALSA_STATE: statePath(folder),
		});
		assert.equal(await command.ended(), 0, command.output);
	};
	const times: number[] = [];
	let [holder, offMs, gapMs] = ["", 0, 0];
	// The launcher reports a pin as 0 when its board dies.
	launcher.child.stdout?.on("data", (data) => {
		for (const [, id, level] of String(data).matchAll(/ board (\d): pin 4 is ([01])/g))
			if (level === "1") [holder, gapMs] = [id, performance.now() - offMs];
			else if (id === holder) offMs = performance.now();
	});
	await launcher.until(() => holder !== "");
	while (times.length < deaths) {
		// The deaths are spread over the time between two renewals.
		await sleep(SETTLE_MS + (1000 * times.length) / deaths);
		const dead = holder;
		await node("kill", dead);
		await launcher.until(() => holder !== dead);
		times.push(gapMs);
		await node("start", dead);
	}
	return times;
}

/** @returns for each death of the holder, the milliseconds until the next board's pin is on */
export async function emulatedTakeovers({ hasOnStop, seconds }: Terms, deaths: number): Promise<number[]> {
	const folder = mkdtempSync(join(tmpdir(), "bt-"));
	const main = join(folder, "main.js");
	const pump = readFileSync(join(ROOT, "examples/pump/main.js"), "utf8");
	const options = `{ seconds: ${seconds}${hasOnStop ? ", onStop() {}" : ""} }`;
	writeFileSync(main, pump.replace('lead("pump")', `lead("pump", ${options})`));
	const words = ["scripts/start/start.ts", "--folder", folder, "--app", main];
	const launcher = new Program(process.execPath, words);
	try {
		return await killHolders(launcher, folder, deaths);
	} finally {
		launcher.child.kill("SIGTERM");
		await launcher.ended();
		rmSync(folder, { recursive: true, force: true });
	}
}
