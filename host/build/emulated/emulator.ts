/** One emulated board as a process, for builds, tests and benchmarks. host/emulator has the launcher of clusters. */
import type { ChildProcess } from "node:child_process";
import { spawnTied } from "../../system/tied.ts";
import { CORTEX_M, type Machine, type Processor } from "../toolchain/processors.ts";

export interface BoardOptions extends Machine {
	/** The one that the image was built for; CORTEX_M by default. */
	processor?: Processor | undefined;
	/** Time counts instructions, 1,000 per microsecond, so every run is the same. */
	deterministic?: boolean;
	/** A reset of the board ends the process instead. */
	exitOnReset?: boolean;
}

/** @returns the arguments of the processor's emulator; its standard output is the board's serial line */
export function boardParameters(options: BoardOptions): string[] {
	return [
		...(options.processor ?? CORTEX_M).machine(options),
		...["-display", "none", "-monitor", "none", "-serial", "stdio"],
		...["-semihosting-config", "enable=on,target=native"],
		...(options.deterministic === true ? ["-icount", "shift=0,sleep=off", "-rtc", "clock=vm"] : []),
		...(options.exitOnReset === true ? ["-no-reboot"] : []),
	];
}

/** A running board whose console is read line by line. It ends with this process, however that ends. */
export class EmulatedBoard {
	readonly process: ChildProcess;
	/** What the board has printed so far. The emulator's own messages follow at the end, or they could split a line. */
	output = "";
	private changed: () => void = () => {};
	private ended: Promise<number | null>;

	constructor(options: BoardOptions) {
		const { emulator } = options.processor ?? CORTEX_M;
		this.process = spawnTied(emulator, boardParameters(options), { stdio: ["ignore", "pipe", "pipe"] });
		let messages = "";
		// A board prints byte by byte, so a character may arrive in parts.
		this.process.stdout?.setEncoding("utf8").on("data", (text: string) => {
			this.output += text;
			this.changed();
		});
		this.process.stderr?.setEncoding("utf8").on("data", (text: string) => {
			messages += text;
		});
		this.ended = new Promise((resolve) => {
			this.process.on("error", () => resolve(null));
			this.process.on("close", (code) => {
				this.output += messages;
				resolve(code);
				this.changed();
			});
		});
	}

	/** Waits for a line. Throws an error with the output so far if the time is over or the board has ended. */
	async waitFor(pattern: RegExp, timeoutMs: number): Promise<RegExpExecArray> {
		const deadline = Date.now() + timeoutMs;
		for (;;) {
			const match = pattern.exec(this.output);
			if (match !== null) return match;
			const left = deadline - Date.now();
			if (left <= 0 || this.process.exitCode !== null)
				throw new Error(`the board did not print ${String(pattern)}; it printed:\n${this.output}`);
			await new Promise<void>((resolve) => {
				const timer = setTimeout(resolve, left);
				this.changed = () => {
					clearTimeout(timer);
					resolve();
				};
			});
		}
	}

	/** Waits until the process ends by itself, and kills it after this time. @returns its exit code */
	async wait(timeoutMs: number): Promise<number | null> {
		const timer = setTimeout(() => this.kill(), timeoutMs);
		const code = await this.ended;
		clearTimeout(timer);
		return code;
	}

	/** Kills the process, like a loss of power: the content of the flash stays. */
	async kill(): Promise<void> {
		this.process.kill("SIGKILL");
		await this.ended;
	}
}
