/**
 * The command batch: many writes in one session, with a window of them under way
 * (docs/internals/design.md#a-window-of-writes).
 */
import type { Command } from "commander";
import { WINDOW } from "../../../core/command.ts";
import { DONE, KEY_NOT_FOUND, OUTCOME_UNKNOWN, reasonName } from "../../../core/reasons.ts";
import { refusal } from "../../../platform/node/client/answers.ts";
import type { Answer, BalsaClient } from "../../../platform/node/client/client.ts";
import { STDIN } from "../../../platform/node/files/limited-file.ts";
import { failureOf, usage } from "../../terminal/exit.ts";
import { example } from "../../terminal/help.ts";
import type { Input } from "../../terminal/input.ts";
import { line } from "../../terminal/key-output.ts";
import type { Output } from "../../terminal/output.ts";
import { addKeyOptions, type KeyOptions } from "./key-input.ts";
import { parseWrites, type WriteLine } from "./transaction-text.ts";
import { writeOnce } from "./writes.ts";

/** The whole text is checked before its first write. Only its bytes are kept, and each line is read again to be sent. */
const TEXT_BYTES_MAX = 64 * 1024 * 1024;

const FORMAT = `
Each line is a put or a del, as in \`balsa txn\`. The writes are applied in their order, each once, and each with a revision
of its own. For each one the command prints the number of its line, its outcome and its revision.
Empty lines and # comments are skipped. The text has at most 64 MiB, and a mistake in any line means that nothing is sent.

After a write that fails, no more are begun, but up to ${WINDOW - 1} that were under way may still be applied. A line that is not
printed was not sent. It is no failure to delete a key that does not exist.`;

function textFrom(file: string | undefined, input: Input): Uint8Array {
	if (file === undefined && input.isTerminal)
		throw usage("no writes: name a file or pipe one in; --help has the format");
	const text = input.read(file ?? STDIN, TEXT_BYTES_MAX);
	if (text === undefined) throw usage("the writes have more than 64 MiB; divide them among several batches");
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
	lines: Iterable<WriteLine>,
	print: (line: WriteLine, answer: Answer) => Promise<void>,
): Promise<Answer> {
	const open: [WriteLine, Promise<Answer>][] = [];
	let worst = refusal(DONE);
	const finishOldest = async () => {
		const [[line, sent]] = open.splice(0, 1);
		const answer = await sent;
		await print(line, answer);
		if (!hasFailed(worst) || answer.reason === OUTCOME_UNKNOWN) worst = answer;
	};
	for (const line of lines) {
		if (open.length === WINDOW) await finishOldest();
		if (hasFailed(worst)) break;
		open.push([line, send(client, line)]);
	}
	while (open.length > 0) await finishOldest();
	return worst;
}

export function addBatchCommand(balsa: Command, output: Output, input: Input): void {
	addKeyOptions(balsa.command("batch [file]"))
		.description("Make many writes, in their order and without waiting for each. Without a file, it reads stdin.")
		.addHelpText("after", `${FORMAT}\n${example("batch settings.txt")}`)
		.action(async (file: string | undefined, options: KeyOptions) => {
			const text = textFrom(file, input);
			const writes = () => parseWrites(text, options.hex === true);
			let count = 0;
			for (const _ of writes()) count++;
			if (count === 0) return;
			const print = async ({ number }: WriteLine, { reason, revision }: Answer) => {
				const fields = { line: number, outcome: reasonName(reason), ...(reason === DONE ? { revision } : {}) };
				if (options.json) line(output, fields);
				else output.out(`${Object.values(fields).join("\t")}\n`);
				await output.drained?.();
			};
			const worst = await writeOnce(options, (client) => sendAll(client, writes(), print));
			if (hasFailed(worst)) throw failureOf(worst.reason);
		});
}
