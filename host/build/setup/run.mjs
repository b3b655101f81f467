/** Runs other programs. Their output goes to stderr, so it stands above our line about a failure. */
import { spawnSync } from "node:child_process";
import { isatty } from "node:tty";

/** Something went wrong; another run may help. */
const EXIT_FAILED = 1;
/** The user must do something first; the message says what. */
export const EXIT_ACTION_NEEDED = 2;

/** Ends the set-up with a one-line message. */
export class SetupFailure extends Error {
	/**
	 * @param {string} message
	 * @param {number} exitCode EXIT_FAILED or EXIT_ACTION_NEEDED
	 */
	constructor(message, exitCode = EXIT_FAILED) {
		super(message);
		this.name = "SetupFailure";
		this.exitCode = exitCode;
	}
}

/** @param {string} line of progress */
export function say(line) {
	console.error(`setup: ${line}`);
}

/**
 * @param {string} question
 * @returns {boolean} true if there is a terminal, and the answer is yes or an empty line
 */
export function agrees(question) {
	if (!isatty(0) || !isatty(2)) return false;
	process.stderr.write(`setup: ${question} [Y/n] `);
	// A synchronous read by Node.js fails if another process has made the terminal non-blocking.
	const { stdout } = spawnSync("sh", ["-c", 'read -r line </dev/tty && echo "$line"'], { encoding: "utf8" });
	return /^(y|yes)?\n$/i.test(stdout);
}

/**
 * Runs a program until it ends.
 * @param {string} what names the work in the error
 * @param {string[]} command program and arguments
 * @param {{ cwd?: string, signal?: string }} [options] `signal`: signal that Linux sends the program when the
 * set-up dies
 * @throws {SetupFailure} if the program is missing or fails
 */
export function run(what, command, { cwd, signal = "KILL" } = {}) {
	const tie = ["setpriv", "--pdeathsig", signal];
	const [program, ...words] = ask(...tie, "/bin/sh", "-c", ":") === undefined ? command : [...tie, ...command];
	const { error, status } = spawnSync(program, words, { cwd, stdio: ["ignore", 2, 2] });
	if (error !== undefined || status !== 0)
		throw new SetupFailure(
			`${what} failed: ${error?.message ?? "see the lines above"} (docs/troubleshooting.md may help)`,
		);
}

/**
 * Runs a program for its output.
 * @param {string[]} command program and arguments
 * @returns {string | undefined} its output; undefined if it is missing or fails
 */
export function ask(...command) {
	const { status, stdout } = spawnSync(command[0], command.slice(1), {
		encoding: "utf8",
		stdio: ["ignore", "pipe", "ignore"],
	});
	return status === 0 ? stdout : undefined;
}
