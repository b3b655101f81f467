/** Runs the steps of `npm test`, and counts their tests. */
import { spawn } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import { BUILD } from "../../../host/paths";
import type { Lane, Phase, Step } from "./steps";

/**
 * Runs a program only while no other wants the processor (sched(7)). Linux may first share the processor among sessions,
 * and each emulated board is one. So the program gets a session of its own too, with the least weight.
 */
const WHEN_IDLE = ["sh", "-c", 'echo 19 2>/dev/null >/proc/self/autogroup; exec chrt --idle 0 "$@"', "sh"];
const GIVING_WAY = process.platform === "linux" ? WHEN_IDLE : ["nice", "-n", "19"];
/** A test that has passed, as mocha's reporter "list" and the tests inside XS print it. */
const PASSED = /(?:^.*\r)?^ *✔ (.*): (\d+)ms\n/gm;
const SLOWEST = 3;

export interface Totals {
	passed: number;
	failed: number;
	/** Names of the steps that failed or did not run. */
	readonly left: Set<string>;
}

/**
 * With extra certificates, each start of Node.js reads all certificates, which takes three times as long as the rest of the
 * start. The tests start it thousands of times, and only npm needs certificates.
 */
function environment(): NodeJS.ProcessEnv {
	const { NODE_EXTRA_CA_CERTS: extra, ...others } = process.env;
	if (!extra || !existsSync(extra)) return others;
	const path = join(BUILD, "certificates.pem");
	writeFileSync(path, [...rootCertificates, readFileSync(extra, "utf8")].join("\n"));
	return { npm_config_cafile: path, ...others };
}

function run(
	command: readonly string[],
	env: NodeJS.ProcessEnv,
	isInBackground: boolean,
): Promise<{ code: number; output: string }> {
	return new Promise((resolve, reject) => {
		const [program, ...words] = isInBackground ? [...GIVING_WAY, ...command] : command;
		const child = spawn(program, words, { env, stdio: ["ignore", "pipe", "pipe"], detached: isInBackground });
		// Ctrl-C does not reach another session.
		const end = () => process.kill((isInBackground ? -1 : 1) * (child.pid as number));
		process.on("exit", end);
		child.on("exit", () => process.off("exit", end));
		let output = "";
		const take = (piece: Buffer) => {
			output += piece.toString();
			if (process.env["BALSA_VERBOSE"]) process.stdout.write(piece);
		};
		child.stdout.on("data", take);
		child.stderr.on("data", take);
		child.on("error", reject);
		child.on("close", (code) => resolve({ code: code ?? 1, output }));
	});
}

/** Adds up the numbers that the runners print: mocha's "12 passing", and the others' "12 passed, 0 failed". */
function count(output: string): { passed: number; failed: number } {
	let passed = 0;
	let failed = 0;
	for (const match of output.matchAll(/^\s*(\d+) (passing|failing)\b/gm)) {
		if (match[2] === "passing") passed += Number(match[1]);
		else failed += Number(match[1]);
	}
	for (const match of output.matchAll(/^(?:\S+: )?(\d+) passed, (\d+) failed/gm)) {
		passed += Number(match[1]);
		failed += Number(match[2]);
	}
	return { passed, failed };
}

/** @returns a line for each of the slowest tests that took a second or more */
function slowest(output: string): string[] {
	return Array.from(output.matchAll(PASSED), ([, title, ms]) => ({ title, seconds: Number(ms) / 1000 }))
		.filter(({ seconds }) => seconds >= 1)
		.sort((one, other) => other.seconds - one.seconds)
		.slice(0, SLOWEST)
		.map(({ seconds, title }) => `${seconds.toFixed(1).padStart(9)} s  ${title}`);
}

export function stepsOf(phases: readonly Phase[]): Step[] {
	return phases.flatMap(({ background = [], lanes, last = [] }) => [...lanes, last, ...background].flat());
}

/**
 * Prints a line for each step that ends, with its slowest tests or, if it fails, its output. After a failure, no further
 * step begins.
 * @param names of the steps to run
 */
export async function runSteps(
	phases: readonly Phase[],
	names: readonly string[],
	say: (line: string) => void,
): Promise<Totals> {
	const totals: Totals = { passed: 0, failed: 0, left: new Set(names) };
	const env = environment();
	/** @param foreground returns the steps to which this lane gives way, as long as they run */
	const runEach = async (steps: Lane, foreground = (): Promise<unknown> | null => null) => {
		for (const { command, isRepeated, isUntimed, name, title } of steps) {
			if (!isUntimed && totals.left.has(name)) await foreground();
			if (totals.failed > 0 || !totals.left.has(name)) continue;
			const startMs = performance.now();
			const { code, output } = await run(command, env, foreground() !== null);
			const { failed, passed } = count(isRepeated ? "" : output);
			totals.passed += passed;
			totals.failed += code === 0 ? failed : Math.max(failed, 1);
			const figures = `${((performance.now() - startMs) / 1000).toFixed(1)} s${passed > 0 ? `, ${passed} passed` : ""}`;
			say(`${name}: ${title} … ${code === 0 ? "ok" : "FAILED"} (${figures})`);
			for (const line of slowest(output)) say(line);
			if (code === 0) totals.left.delete(name);
			else say(`${output.replace(PASSED, "")}\nThe step ${name} ended with ${code}`);
		}
	};
	for (const { background = [], lanes, last = [] } of phases) {
		// Once there is nothing to disturb, a step need not give way to other programs of the machine.
		let hasForeground = [...lanes, last].flat().some(({ name }) => totals.left.has(name));
		const foreground = Promise.all(lanes.map((lane) => runEach(lane)))
			.then(() => runEach(last))
			.then(() => (hasForeground = false));
		await Promise.all([
			foreground,
			...background.map((lane) => runEach(lane, () => (hasForeground ? foreground : null))),
		]);
	}
	return totals;
}
