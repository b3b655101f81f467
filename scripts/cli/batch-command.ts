/** The command batch: many writes in one session, with a window of them under way (decision 27). */
import { readFileSync } from "node:fs";
import type { Command } from "commander";
import { WINDOW } from "../../core/command";
import { DONE, KEY_NOT_FOUND, OUTCOME_UNKNOWN, reasonName } from "../../core/reasons";
import type { Answer, BalsaClient } from "../../platform/node/client";
import { failureOf, usage } from "./exit";
import { example } from "./help";
import { type Input, readAll } from "./input";
import { addKeyOptions, type KeyOptions, STDIN } from "./key-input";
import { line } from "./key-output";
import type { Output } from "./output";
import { textOf } from "./parse";
import { parseWrites, type WriteLine } from "./transaction-text";
import { writeOnce } from "./writes";

/** The whole text is checked before its first write. */
const TEXT_BYTES_MAX = 64 * 1024 * 1024;

const FORMAT = `
Each line is a put or a del, as in \`balsa txn\`. The writes are applied in their order, each once, and each with a revision
of its own. For each one the command prints the number of its line, its outcome and its revision.

After a write that fails, no more are begun, but up to ${WINDOW - 1} that were under way may still be applied. A line that is not
printed was not sent. It is no failure to delete a key that does not exist.`;

async function textFrom(file: string | undefined, input: Input): Promise<string> {
	if (file === undefined && input.isTerminal)
		throw usage("no writes: name a file or pipe one in; --help has the format");
	const bytes = file === undefined || file === STDIN ? await readAll(input, TEXT_BYTES_MAX) : readFileSync(file);
	const text = bytes === undefined ? undefined : textOf(bytes);
	if (text === undefined)
		throw usage("the writes must be UTF-8 text of at most 64 MiB; write other bytes as \\xHH in double quotes");
	return text;
}

function send(client: BalsaClient, { write }: WriteLine): Promise<Answer> {
	if (write.kind === "put") return client.put(write.key, write.value, undefined, write.lease);
	return write.to === undefined ? client.delete(write.key) : client.deleteRange(write.key, write.to);
}

function hasFailed({ reason }: Answer): boolean {
	return reason !== DONE && reason !== KEY_NOT_FOUND;
}

/** @returns the answer that decides the exit code: an unknown outcome, else the first failure, else the last one */
async function sendAll(
	client: BalsaClient,
	lines: readonly WriteLine[],
	print: (line: WriteLine, answer: Answer) => void,
): Promise<Answer> {
	const open = lines.slice(0, WINDOW).map((next) => send(client, next));
	let worst = await open[0];
	for (let at = 0; open.length > 0; at++) {
		const answer = await (open.shift() as Promise<Answer>);
		print(lines[at], answer);
		if (!hasFailed(worst) || answer.reason === OUTCOME_UNKNOWN) worst = answer;
		if (!hasFailed(worst) && at + WINDOW < lines.length) open.push(send(client, lines[at + WINDOW]));
	}
	return worst;
}

export function addBatchCommand(balsa: Command, output: Output, input: Input): void {
	addKeyOptions(balsa.command("batch [file]"))
		.description("Make many writes, in their order and without waiting for each. Without a file, it reads stdin.")
		.addHelpText("after", `${FORMAT}\n${example("batch settings.txt")}`)
		.action(async (file: string | undefined, options: KeyOptions) => {
			const lines = parseWrites(await textFrom(file, input), options.hex === true);
			if (lines.length === 0) return;
			const print = ({ number }: WriteLine, { reason, revision }: Answer) => {
				const fields = { line: number, outcome: reasonName(reason), ...(reason === DONE ? { revision } : {}) };
				if (options.json) line(output, fields);
				else output.out(`${Object.values(fields).join("\t")}\n`);
			};
			const worst = await writeOnce(options, (client) => sendAll(client, lines, print));
			if (hasFailed(worst)) throw failureOf(worst.reason);
		});
}
