/** Runs the steps of `npm test`, and counts their tests. */
import { spawn } from "node:child_process";
import type { Phase, Step } from "./steps";

/**
 * Runs a program only while no other wants the processor (sched(7)). Linux may first share the processor among sessions,
 * and each emulated board is one. So the program gets a session of its own too, with the least weight.
 */
const WHEN_IDLE = ["sh", "-c", 'echo 19 2>/dev/null >/proc/self/autogroup; exec chrt --idle 0 "$@"', "sh"];

export interface Totals {
	passed: number;
	failed: number;
	/** Names of the steps that failed or did not run. */
	readonly left: Set<string>;
}

function run(command: readonly string[], isInBackground: boolean): Promise<{ code: number; output: string }> {
	return new Promise((resolve, reject) => {
		const [program, ...words] = isInBackground ? [...WHEN_IDLE, ...command] : command;
		const child = spawn(program, words, { stdio: ["ignore", "pipe", "pipe"], detached: isInBackground });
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

export function stepsOf(phases: readonly Phase[]): Step[] {
	return phases.flatMap(({ background = [], steps }) => [...steps, ...background]);
}

/**
 * Prints a line for each step that ends, and the output of a step that fails. After a failure, no further step begins.
 * @param names of the steps to run
 */
export async function runSteps(
	phases: readonly Phase[],
	names: readonly string[],
	say: (line: string) => void,
): Promise<Totals> {
	const totals: Totals = { passed: 0, failed: 0, left: new Set(names) };
	const runEach = async (steps: readonly Step[], isInBackground: () => boolean) => {
		for (const { command, isRepeated, name, title } of steps) {
			if (totals.failed > 0 || !totals.left.has(name)) continue;
			const startMs = performance.now();
			const { code, output } = await run(command, isInBackground());
			const { failed, passed } = count(isRepeated ? "" : output);
			totals.passed += passed;
			totals.failed += code === 0 ? failed : Math.max(failed, 1);
			const figures = `${((performance.now() - startMs) / 1000).toFixed(1)} s${passed > 0 ? `, ${passed} passed` : ""}`;
			say(`${name}: ${title} … ${code === 0 ? "ok" : "FAILED"} (${figures})`);
			if (code === 0) totals.left.delete(name);
			else say(`${output}\n"${command.join(" ")}" ended with ${code}`);
		}
	};
	for (const { background = [], steps } of phases) {
		// Once there is nothing to disturb, a step need not give way to other programs of the machine.
		let hasForeground = steps.some(({ name }) => totals.left.has(name));
		const foreground = runEach(steps, () => false).then(() => (hasForeground = false));
		await Promise.all([foreground, runEach(background, () => hasForeground)]);
	}
	return totals;
}
