/** The boards' console lines, shortened for people who do not know Raft. */
import { isBootLine } from "../../emulator/application-lines.ts";

/** Events (core/text/event-text.ts) that other events explain better, or that matter only to experts. */
const UNTOLD: readonly RegExp[] = [
	/^(votes for|drops a message|uses the members|tries again to send|asks node \d+ to stand) /,
	// A former follower follows the next leader, and the screen already names that leader. The step down tells the
	// rest.
	/^follows node \d+ in term \d+$/,
	/^is a follower in term /,
];

/** Of a board, and of `balsa serve`. */
const BOOT_LINE =
	/^(?:node (?:running: )?\d+\.\d+,|member \d+\.\d+ listens at port \d+:) boot (\d+), term (\d+), log to (\d+)$/;

/**
 * @param line of a board's console
 * @returns the text after the board's name, or undefined if the line is not shown. An unknown line stays as it is,
 * because it is rare and may matter
 */
export function inPlainWords(line: string): string | undefined {
	const boot = BOOT_LINE.exec(line);
	if (boot !== null) {
		const [, count, term, last] = boot;
		return count === "1"
			? "boots for the first time"
			: `boots; its flash knows term ${term} and a log up to entry ${last}`;
	}
	// A line of a stack ends with its file.
	if (line.startsWith("at ")) return line;
	if (isBootLine(line) || UNTOLD.some((event) => event.test(line))) return undefined;
	return line.replace(/ \([^()]*\)$/, "").replace(/\bnode (?=\d+\b)/g, "board ");
}
