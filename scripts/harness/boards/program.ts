/** The frame of a command with five boards. */
import type { Command } from "commander";
import { checkTools } from "../../../host/emulator/machines/emulator.ts";
import { endingCode, onEnding } from "../../../host/system/ending.ts";
import { Boards, firmware } from "./boards.ts";

/** Prints a line for people; prints nothing with `--json`. */
export type Say = (line: string) => void;

interface JsonOption {
	readonly json?: boolean;
}

/**
 * Parses the command line, runs `tell` and ends the process: with 0 if it returns, with 1 if it throws. In any case the
 * boards end before the process.
 * @param tell returns the content of the line that `--json` prints
 */
export async function runProgram<Options>(
	command: Command,
	tell: (options: Options & JsonOption, say: Say) => Promise<object>,
): Promise<never> {
	const options = command.option("--json", "print one line of JSON at the end").parse().opts<Options & JsonOption>();
	const say = options.json ? () => {} : console.log;
	onEnding((signal) => {
		void Promise.all(Array.from(Boards.running, (boards) => boards.stop())).finally(() =>
			process.exit(endingCode(signal)),
		);
	});
	try {
		checkTools();
		say("Building the firmware of the boards …");
		await firmware();
		const report = await tell(options, say);
		if (options.json) console.log(JSON.stringify({ held: true, ...report }));
		process.exit(0);
	} catch (error) {
		const { message } = error as Error;
		if (options.json) console.log(JSON.stringify({ held: false, message }));
		else console.error(`FAILED: ${message}`);
		process.exit(1);
	}
}
