/** Runs the steps of `npm test`, and counts their tests. */
import { spawn } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { rootCertificates } from "node:tls";
import { stripVTControlCharacters } from "node:util";
import { BUILD } from "../../../host/paths.ts";
import { count, failures, passedSoFar, slowest } from "./output.ts";
import type { Lane, Phase, Step } from "./steps.ts";

/**
 * Runs a program only while no other wants the processor (sched(7)). Linux may first share the processor among sessions,
 * and each emulated board is one. So the program gets a session of its own too, with the least weight. An ordinary
 * user may set such a weight only ten times a second.
 */
const WHEN_IDLE = [
	"sh",
	"-c",
	'for try in 1 2 3 4 5; do echo 19 2>/dev/null >/proc/self/autogroup && break; sleep 0.2; done; exec chrt --idle 0 "$@"',
	"sh",
];
const GIVING_WAY = process.platform === "linux" ? WHEN_IDLE : ["nice", "-n", "19"];
const PROGRESS_MS = 15_000;

export interface Totals {
	passed: number;
	failed: number;
	/** Names of the steps that failed or did not run. */
	readonly left: Set<string>;
}

interface Running {
	readonly step: Step;
	readonly startMs: number;
	output: string;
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

/** @returns the exit code */
function run(running: Running, env: NodeJS.ProcessEnv, isInBackground: boolean): Promise<number> {
	const { command } = running.step;
	return new Promise((resolve, reject) => {
		const [program, ...words] = isInBackground ? [...GIVING_WAY, ...command] : command;
		const child = spawn(program, words, { env, stdio: ["ignore", "pipe", "pipe"], detached: isInBackground });
		// Ctrl-C does not reach another session.
		const end = () => process.kill((isInBackground ? -1 : 1) * (child.pid as number));
		process.on("exit", end);
		child.on("exit", () => process.off("exit", end));
		const take = (piece: string) => {
			// In CI, mocha colours its marks even without a terminal.
			running.output += stripVTControlCharacters(piece);
			if (process.env["BALSA_VERBOSE"]) process.stdout.write(piece);
		};
		child.stdout.setEncoding("utf8").on("data", take);
		child.stderr.setEncoding("utf8").on("data", take);
		child.on("error", reject);
		child.on("close", (code) => resolve(code ?? 1));
	});
}

export function stepsOf(phases: readonly Phase[]): Step[] {
	return phases.flatMap(({ background = [], lanes, last = [] }) => [...lanes, last, ...background].flat());
}

const logOf = ({ name }: Step): string => join(BUILD, "steps", `${name}.log`);
const secondsOf = ({ startMs }: Running): number => (performance.now() - startMs) / 1000;

function progressOf(running: Running): string {
	const passed = passedSoFar(running.output);
	return `${running.step.name} (${secondsOf(running).toFixed(0)} s${passed > 0 ? `, ${passed} passed` : ""})`;
}

/** Adds a step that has ended to the totals, and saves its output. @returns the lines about it */
function conclude(running: Running, code: number, totals: Totals): string[] {
	const { output, step } = running;
	mkdirSync(dirname(logOf(step)), { recursive: true });
	writeFileSync(logOf(step), output);
	const { failed, passed } = count(step.isRepeated ? "" : output);
	totals.passed += passed;
	totals.failed += code === 0 ? failed : Math.max(failed, 1);
	if (code === 0) totals.left.delete(step.name);
	const figures = `${secondsOf(running).toFixed(1)} s${passed > 0 ? `, ${passed} passed` : ""}`;
	const line = `${step.name}: ${step.title} … ${code === 0 ? "ok" : "FAILED"} (${figures})`;
	return code === 0 ? [line, ...slowest(output)] : [line, `  Its whole output is in ${logOf(step)}`];
}

/**
 * Prints a line for each step that ends, with its slowest tests. After a failure, no further step begins, and the failed
 * tests are printed last.
 * @param names of the steps to run
 * @param progressMs after so long without a line, one names the steps that run
 */
export async function runSteps(
	phases: readonly Phase[],
	names: readonly string[],
	say: (line: string) => void,
	progressMs = PROGRESS_MS,
): Promise<Totals> {
	const totals: Totals = { passed: 0, failed: 0, left: new Set(names) };
	const env = environment();
	const reports: string[] = [];
	const active = new Set<Running>();
	const progress = setInterval(() => say(`  running: ${[...active].map(progressOf).join(", ")}`), progressMs).unref();
	/** @param foreground returns the steps to which this lane gives way, as long as they run */
	const runEach = async (steps: Lane, foreground = (): Promise<unknown> | null => null) => {
		for (const step of steps.filter(({ name }) => names.includes(name))) {
			if (!step.isUntimed) await foreground();
			if (totals.failed > 0) return;
			const running = { step, startMs: performance.now(), output: "" };
			active.add(running);
			const code = await run(running, env, foreground() !== null);
			active.delete(running);
			for (const line of conclude(running, code, totals)) say(line);
			if (code !== 0) reports.push(`${failures(running.output)}\nThe step ${step.name} ended with ${code}`);
			progress.refresh();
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
	clearInterval(progress);
	for (const report of reports) say(report);
	return totals;
}
