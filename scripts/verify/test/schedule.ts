/** Runs the steps of `npm test`, and counts their tests. */
import { spawn } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { rootCertificates } from "node:tls";
import { stripVTControlCharacters } from "node:util";
import { BUILD } from "../../../host/paths.ts";
import { count, failures, passedSoFar, slowest } from "./output.ts";
import type { Stage, Step } from "./steps.ts";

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
function run(running: Running, env: NodeJS.ProcessEnv): Promise<number> {
	return new Promise((resolve, reject) => {
		const [program, ...words] = running.step.command;
		const child = spawn(program, words, { env, stdio: ["ignore", "pipe", "pipe"] });
		const end = () => child.kill();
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
 * Prints a line for each step that ends, with its slowest tests. After a failure, no further stage begins, and the failed
 * tests are printed last.
 * @param progressMs after so long without a line, one names the steps that run
 */
export async function runStages(
	stages: readonly Stage[],
	say: (line: string) => void,
	progressMs = PROGRESS_MS,
): Promise<Totals> {
	const totals: Totals = { passed: 0, failed: 0, left: new Set(stages.flat().map(({ name }) => name)) };
	const env = environment();
	const reports: string[] = [];
	const active = new Set<Running>();
	using progress = setInterval(() => say(`  running: ${[...active].map(progressOf).join(", ")}`), progressMs);
	const runStep = async (step: Step) => {
		const running = { step, startMs: performance.now(), output: "" };
		active.add(running);
		const code = await run(running, env);
		active.delete(running);
		for (const line of conclude(running, code, totals)) say(line);
		if (code !== 0) reports.push(`${failures(running.output)}\nThe step ${step.name} ended with ${code}`);
		progress.refresh();
	};
	for (const stage of stages) if (totals.failed === 0) await Promise.all(stage.map(runStep));
	for (const report of reports) say(report);
	return totals;
}
