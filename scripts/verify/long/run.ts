/** Runs long checks, and records each result as soon as it is known. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { inWords, readCovered } from "./covered.ts";
import { commitOf, readResults, record, versionOf } from "./record.ts";
import type { LongCheck } from "./table.ts";

/** The time that a stopped check gets to end its boards and to remove their files. */
const GRACE_MS = 5000;
const POLL_MS = 50;

interface Setting {
	readonly root: string;
	/** How many checks that only compute run at the same time. */
	readonly jobs: number;
	/** Where the checks begin that take a seed. */
	readonly seed: number;
	readonly hasSdk: boolean;
	readonly signal: AbortSignal;
	readonly say: (line: string) => void;
}

/** @returns false if the process group is empty */
function signalGroup(leader: number, signal: NodeJS.Signals | 0): boolean {
	try {
		return process.kill(-leader, signal);
	} catch {
		return false;
	}
}

async function endGroup(leader: number): Promise<void> {
	signalGroup(leader, "SIGTERM");
	for (let ms = 0; ms < GRACE_MS && signalGroup(leader, 0); ms += POLL_MS) await sleep(POLL_MS);
	signalGroup(leader, "SIGKILL");
}

/** Runs a command in a process group of its own, of which nothing is left afterwards. */
async function passes(command: string, log: string, { root, signal }: Setting): Promise<boolean> {
	// These variables would make a check smaller than its record says.
	const env = { ...process.env, BALSA_QUICK: undefined, BALSA_SEED: undefined };
	mkdirSync(dirname(log), { recursive: true });
	const output = openSync(log, "w");
	const child = spawn(command, { shell: true, cwd: root, env, detached: true, stdio: ["ignore", output, output] });
	closeSync(output);
	const [code] = await once(child, "exit", { signal }).catch((error) => (signal.aborted ? [] : Promise.reject(error)));
	if (child.pid !== undefined) await endGroup(child.pid);
	return code === 0;
}

/** @returns true if the check has passed */
async function runOne({ name, readers, ...check }: LongCheck, setting: Setting): Promise<boolean> {
	const { hasSdk, root, say, signal } = setting;
	if (check.needsSdk && !hasSdk) {
		say(`${name}: not run, because $MODDABLE names no Moddable SDK`);
		return false;
	}
	// A fix changes the seed, which would skip the case that has failed.
	const seed = readResults(root)[name]?.failedSeed ?? setting.seed;
	const command = check.command(seed);
	say(`${name}: ${command}`);
	const log = `build/evidence/${name}.log`;
	const [startMs, startCommit] = [Date.now(), commitOf(root)];
	const hasEndedWell = await passes(command, join(root, log), setting);
	if (signal.aborted) return false;

	const { covered, lacking } = readCovered(readers, readFileSync(join(root, log), "utf8"));
	const hasPassed = hasEndedWell && lacking.length === 0;
	const state = hasPassed ? { state: "passed" as const } : { state: "failed" as const, failedSeed: seed };
	record(name, { command, ...state, version: versionOf(root), commit: commitOf(root, startCommit), covered }, root);
	if (hasEndedWell && !hasPassed)
		say(`${name}: its output reports no ${lacking.join(" and no ")}; compare it with scripts/verify/long/covered.ts`);
	const outcome = hasPassed ? `passed with ${inWords(covered)}` : "failed";
	say(`${name}: ${outcome} after ${((Date.now() - startMs) / 60_000).toFixed(1)} minutes; see ${log}`);
	return hasPassed;
}

/** @returns how many of the checks have passed */
export async function runChecks(checks: readonly LongCheck[], setting: Setting): Promise<number> {
	let passed = 0;
	const work = async (queue: LongCheck[]) => {
		for (let check = queue.shift(); check !== undefined && !setting.signal.aborted; check = queue.shift()) {
			try {
				if (await runOne(check, setting)) passed++;
			} catch (error) {
				setting.say(`${check.name}: ${error}`);
			}
		}
	};
	// The longest begin first, so that none of them runs alone at the end.
	const computing = checks.filter(({ isTimed }) => !isTimed).sort((a, b) => b.minutes - a.minutes);
	await Promise.all(Array.from({ length: setting.jobs }, () => work(computing)));
	await work(checks.filter(({ isTimed }) => isTimed));
	return passed;
}

export function minutesOf(checks: readonly LongCheck[], jobs: number): number {
	return Math.ceil(checks.reduce((sum, { isTimed, minutes }) => sum + minutes / (isTimed ? 1 : jobs), 0));
}
