/** The commands txn and compact. */

import type { Command } from "commander";
import { TIMEOUT_MS } from "../../../core/client/timing.ts";
import { BAD_REQUEST, COMPACTED, CONFLICT, REQUEST_TOO_LARGE } from "../../../core/reasons.ts";
import { STDIN } from "../../../platform/node/files/limited-file.ts";
import { addConnectionOptions } from "../../connect/connection.ts";
import { failureOf, usage } from "../../terminal/exit.ts";
import { example } from "../../terminal/help.ts";
import type { Input } from "../../terminal/input.ts";
import { check, printTransaction } from "../../terminal/key-output.ts";
import type { Output } from "../../terminal/output.ts";
import { addKeyOptions, type KeyOptions, positive } from "./key-input.ts";
import { checkSparesUsers } from "./reserved.ts";
import { parseTransaction } from "./transaction-text.ts";
import { writeOnce } from "./writes.ts";

/** A request has at most 1,280 bytes, and no byte of it takes more than four characters. */
const TEXT_BYTES_MAX = 65_536;

const FORMAT = `
The text has three parts, as for etcdctl, and an empty line ends each: comparisons, the requests if all of them hold,
and the requests if not.

  mod("colour") = "7"             also create, version, lease (a number) and value, with =, !=, < and >

  put colour green                also put --lease=17 KEY VALUE
  del --prefix room/3/            also del KEY, del KEY END, del --from-key KEY

  get colour                      also with END, --prefix, --from-key, --limit=N and --keys-only

A key that does not exist has version, create and mod 0. A word with spaces needs quotes; in double quotes, the escapes
are those of \`balsa range\`. A get sees the requests above it, and none below it. A # begins a comment at the start of a
line, and behind a whole request or comparison. A line with only a comment does not end a part.
A line with two readings is refused, such as \`del a #b\` or one with typographic quotes. Nothing is sent then.
It prints SUCCESS if the comparisons held, else FAILURE, and then the revision. The exit code is 0 for both.`;

function textFrom(file: string | undefined, input: Input): Uint8Array {
	if (file === undefined && input.isTerminal)
		throw usage(
			"no transaction: name a file, pipe one in, or type one after `-`, ended by Ctrl-D; --help has the format",
		);
	const text = input.read(file ?? STDIN, TEXT_BYTES_MAX);
	if (text === undefined)
		throw failureOf(REQUEST_TOO_LARGE, "the text has more than 64 KiB, which no transaction has; divide it");
	return text;
}

export function addTransactionCommands(balsa: Command, output: Output, input: Input): void {
	addKeyOptions(balsa.command("txn [file]"))
		.description("Compare keys, then change several in one revision, or none. Without a file, it reads stdin.")
		.addHelpText(
			"after",
			`${FORMAT}\n${example("txn swap.txt", "txn swap.txt --json")}\n  printf 'version("lock") = "0"\\n\\nput lock me\\n\\nget lock\\n' | balsa txn`,
		)
		.action(async (file: string | undefined, options: KeyOptions) => {
			const text = textFrom(file, input);
			const { comparisons, elses, thens } = parseTransaction(text, options.hex === true);
			const answer = await writeOnce(options, (client) => client.transact(comparisons, thens, elses));
			if (answer.reason === BAD_REQUEST)
				throw failureOf(BAD_REQUEST, "two requests of one part change the same key; a revision has one state of a key");
			if (answer.reason === CONFLICT)
				throw failureOf(
					CONFLICT,
					"others kept changing what the transaction reads, and nothing was applied; try again",
				);
			if (answer.reason === REQUEST_TOO_LARGE)
				throw failureOf(REQUEST_TOO_LARGE, "the transaction is longer than a request; divide it");
			checkSparesUsers(answer);
			printTransaction(output, options, answer, answer.holds ? thens : elses);
		});
	addConnectionOptions(balsa.command("compact").argument("<revision>", "the oldest one to keep", positive), TIMEOUT_MS)
		.option("--json", "print the fields as JSON")
		.description("Forget what keys were before a revision. A store with a full history does this by itself.")
		.addHelpText("after", example("compact 1200"))
		.action(async (revision: number, options: KeyOptions) => {
			const answer = await writeOnce(options, (client) => client.compact(revision));
			if (answer.reason === COMPACTED)
				throw failureOf(
					COMPACTED,
					"the store has already forgotten what was before that revision; there is nothing to do",
				);
			check(answer);
			output.out(options.json ? `${JSON.stringify({ compacted: revision })}\n` : `compacted to revision ${revision}\n`);
		});
}
