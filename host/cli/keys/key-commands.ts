/** The commands put, delete and cas. */
import type { Command } from "commander";
import { example } from "../../terminal/help.ts";
import type { Input } from "../../terminal/input.ts";
import { printDeleted, printWrite } from "../../terminal/key-output.ts";
import type { Output } from "../../terminal/output.ts";
import {
	addBoundsOptions,
	addKeyOptions,
	type BoundsOptions,
	boundsOf,
	type KeyOptions,
	key,
	positive,
	revision,
	valueFrom,
} from "./key-input.ts";
import { checkReserved, checkSparesUsers } from "./reserved.ts";
import { writeOnce } from "./writes.ts";

const STDIN_HELP = `
Without a value, or with -, the value is what stdin has, byte for byte (a line end at its end too).
Without a value, a terminal, /dev/null or a closed stdin is an error. An empty pipe or file is an empty value.
To store a dash: printf - | balsa put key`;

export function addKeyCommands(balsa: Command, output: Output, input: Input): void {
	addKeyOptions(balsa.command("put <key> [value]"))
		.description("Set a key. Prints the revision that the write made.")
		.option("--lease <id>", "attach the key to this lease: the key is deleted when the lease ends", positive)
		.addHelpText(
			"after",
			`${STDIN_HELP}\n${example("put colour blue", "put picture < picture.bin", "put --hex 00ff 0102", "put leader me --lease 17", "put -- -key -value")}`,
		)
		.action(async (name: string, text: string | undefined, options: KeyOptions & { lease?: number }) => {
			const [where, value] = [key(name, options), valueFrom(text, options, input)];
			const { lease } = options;
			const answer = await writeOnce(options, (client) => client.put(where, value, undefined, lease));
			checkReserved(where, answer);
			printWrite(output, options, answer);
		});
	addBoundsOptions(addKeyOptions(balsa.command("delete <key>")))
		.description("Delete a key, or many in one revision. Prints the revision that the deletion made.")
		.addHelpText("after", example("delete colour", "delete --prefix room/3/", 'delete --prefix ""'))
		.action(async (name: string, options: KeyOptions & BoundsOptions) => {
			const [from, to] = boundsOf(name, options);
			if (options.prefix || options.fromKey) {
				const answer = await writeOnce(options, (client) => client.deleteRange(from, to));
				checkSparesUsers(answer);
				return printDeleted(output, options, answer);
			}
			printWrite(output, options, await writeOnce(options, (client) => client.delete(from)));
		});
	addKeyOptions(balsa.command("cas <key>").argument("<revision>", "the revision, 0 for no such key", revision))
		.argument("[value]")
		.description("Compare and set: set a key only if it was last changed at a revision; 0 means it must not exist.")
		.addHelpText("after", `${STDIN_HELP}\n${example("cas colour 7 green", "cas lock 0 mine")}`)
		.action(async (name: string, expected: number, text: string | undefined, options: KeyOptions) => {
			const [where, value] = [key(name, options), valueFrom(text, options, input)];
			const answer = await writeOnce(options, (client) => client.compareAndPut(where, expected, value));
			checkReserved(where, answer);
			printWrite(output, options, answer);
		});
}
