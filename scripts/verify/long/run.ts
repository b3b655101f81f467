/** Runs long checks, and records each result as soon as it is known. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { sourceHash } from "../source-hash";
import { inWords, readCovered } from "./covered";
import type { Planned } from "./plan";
import { record } from "./record";

/** The time that a stopped check gets to end its boards and to remove their files. */
const GRACE_MS = 5000;
const POLL_MS = 50;

export interface Setting {
	readonly root: string;
	/** How many checks that only compute run at the same time. */
	readonly jobs: number;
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

function isUnchanged({ hash, sources }: Planned, root: string): boolean {
	return sources.every((path) => existsSync(join(root, path))) && sourceHash(sources, root) === hash;
}

/** @returns what has become of the check */
async function runOne(check: Planned, setting: Setting): Promise<string> {
	const { hasSdk, root, say, signal } = setting;
	if (check.needsSdk && !hasSdk) return "not run, because $MODDABLE names no Moddable SDK";
	if (!isUnchanged(check, root)) return "not run, because its source has changed since this command began";
	say(`${check.title}: ${check.command}`);
	const log = `build/evidence/${check.title}.log`;
	const startMs = Date.now();
	const state = (await passes(check.command, join(root, log), setting)) ? "passed" : "failed";
	if (signal.aborted) return "stopped";
	if (!isUnchanged(check, root)) return `${state}, but does not count, because its source has changed meanwhile`;
	const { covered, lacking } = readCovered(check.readers, readFileSync(join(root, log), "utf8"));
	if (state === "passed" && lacking.length > 0) {
		record(check, "failed", covered, root);
		return `failed, because its output reports no ${lacking.join(" and no ")}; compare ${log} with scripts/verify/long/covered.ts`;
	}
	record(check, state, covered, root);
	const outcome = state === "passed" ? `passed with ${inWords(covered)}` : state;
	return `${outcome} after ${((Date.now() - startMs) / 60_000).toFixed(1)} minutes; see ${log}`;
}

export async function runChecks(checks: readonly Planned[], setting: Setting): Promise<void> {
	const work = async (queue: Planned[]) => {
		for (let check = queue.shift(); check !== undefined && !setting.signal.aborted; check = queue.shift())
			setting.say(`${check.title}: ${await runOne(check, setting).catch(String)}`);
	};
	// The longest begin first, so that none of them runs alone at the end.
	const computing = checks.filter(({ isTimed }) => !isTimed).sort((a, b) => b.minutes - a.minutes);
	await Promise.all(Array.from({ length: setting.jobs }, () => work(computing)));
	await work(checks.filter(({ isTimed }) => isTimed));
}

export function minutesOf(checks: readonly Pick<Planned, "isTimed" | "minutes">[], jobs: number): number {
	return Math.ceil(checks.reduce((sum, { isTimed, minutes }) => sum + minutes / (isTimed ? 1 : jobs), 0));
}
