/** Runs a tool with a time limit. The tool ends with this process, and its output is kept for error messages. */
import { spawnTied } from "./tied.ts";

/** Number of characters that are kept from the end of the output. */
const OUTPUT_MAX = 1_000_000;

export interface ToolOptions {
	cwd?: string;
	/** Variables in addition to those of this process. */
	environment?: { readonly [name: string]: string };
	timeoutMs?: number;
	/** The time limit is for the tool's silence, not for all of its work. */
	isForSilence?: boolean;
	/** Called for each piece of output. */
	onOutput?: (text: string) => void;
}

export interface ToolResult {
	/** Exit code, or null if a timeout or a signal ended the tool. */
	code: number | null;
	isTimedOut: boolean;
	output: string;
}

/** @returns the tool's output of both streams, and its exit code */
export function run(command: string, parameters: readonly string[], options: ToolOptions = {}): Promise<ToolResult> {
	const { cwd, environment, isForSilence = false, onOutput, timeoutMs = 600_000 } = options;
	return new Promise((resolve, reject) => {
		const child = spawnTied(command, parameters, {
			cwd,
			env: { ...process.env, ...environment },
			stdio: ["ignore", "pipe", "pipe"],
		});
		let output = "";
		let isTimedOut = false;
		const timer = setTimeout(() => {
			isTimedOut = true;
			child.kill("SIGKILL");
		}, timeoutMs);
		const take = (text: string) => {
			output = (output + text).slice(-OUTPUT_MAX);
			onOutput?.(text);
			if (isForSilence) timer.refresh();
		};
		child.stdout?.setEncoding("utf8").on("data", take);
		child.stderr?.setEncoding("utf8").on("data", take);
		child.on("error", (error) => {
			clearTimeout(timer);
			reject(new Error(`${command}: ${error.message}`));
		});
		child.on("close", (code) => {
			clearTimeout(timer);
			resolve({ code, isTimedOut, output });
		});
	});
}

/** @returns the output; throws an error with the output if the tool fails */
export async function must(command: string, parameters: readonly string[], options: ToolOptions = {}): Promise<string> {
	const result = await run(command, parameters, options);
	if (result.code !== 0) throw new Error(`${command} failed (exit code ${result.code})\n${result.output}`);
	return result.output;
}
