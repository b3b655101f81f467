/** The commands lock and elect. */
import type { Command } from "commander";
import { Election } from "../../../core/client/recipes/election.ts";
import { Lock } from "../../../core/client/recipes/lock.ts";
import { refused, usage } from "../../terminal/exit.ts";
import { example } from "../../terminal/help.ts";
import { escaped } from "../../terminal/key-output.ts";
import type { Output } from "../../terminal/output.ts";
import { key } from "../keys/key-input.ts";
import { addHoldOptions, HOLD_HELP, type HoldOptions, hold, withRecipes } from "./hold.ts";

interface LockOptions extends HoldOptions {
	shared?: boolean;
}

const COMMAND_HELP = "the command to run meanwhile, after --";

/** Refuses a line on which balsa would take words from the command to run, which is the last argument. */
function guardWords(command: Command): Command {
	const parse = command.parseOptions.bind(command);
	command.parseOptions = (line) => {
		const parsed = parse(line);
		const words = parsed.operands.slice(command.registeredArguments.length - 1);
		if (words.some((word, at) => word !== line.at(at - words.length)))
			throw usage(
				`an option follows ${words[0]}, and may be meant for that command or for balsa. Write balsa's options first, then --, then the command`,
			);
		return parsed;
	};
	return command;
}

export function addLockCommands(balsa: Command, output: Output): void {
	addHoldOptions(
		guardWords(balsa.command("lock")).argument("<name>", "the name of the lock").argument("[command...]", COMMAND_HELP),
	)
		.usage("[options] <name> [-- COMMAND…]")
		.description("Hold a lock while a command runs.")
		.option("--shared", "take a shared lock: other programs with --shared may hold it at the same time")
		.addHelpText(
			"after",
			`${HOLD_HELP}\n${example("lock backup -- ./backup.sh", "lock backup --wait 1000 -- ./backup.sh")}`,
		)
		.action(async (name: string, words: string[], options: LockOptions) => {
			const bytes = key(name, {});
			await hold(options, output, `lock ${name}`, words, (client, wait) => {
				const lock = new Lock(client.driver, bytes);
				return options.shared ? lock.acquireShared(wait) : lock.acquire(wait);
			});
		});
	addHoldOptions(
		guardWords(balsa.command("elect"))
			.argument("<name>", "the name of the job")
			.argument("[value]", "what others see while this program holds the job")
			.argument("[command...]", COMMAND_HELP),
	)
		.usage("[options] <name> [value [-- COMMAND…]]")
		.description(
			"Compete for a job, and hold it while a command runs. Others can read VALUE meanwhile. Without a value, print the value and the fencing token of the current holder.",
		)
		.addHelpText(
			"after",
			`${HOLD_HELP}\n${example("elect led kitchen", "elect led kitchen -- ./blink.sh", "elect led")}`,
		)
		.action(async (name: string, value: string | undefined, words: string[], options: HoldOptions) => {
			const bytes = key(name, {});
			if (value !== undefined) {
				await hold(options, output, `leadership of ${name}`, words, (client, wait) =>
					new Election(client.driver, bytes).campaign(value, wait),
				);
				return;
			}
			const leader = await withRecipes(options, (client) => new Election(client.driver, bytes).leader());
			if (leader === undefined)
				throw refused(`NOBODY: no program leads ${name}; \`balsa elect ${name} VALUE\` stands for it`);
			output.out(`${escaped(leader.value)}\t${leader.token}\n`);
		});
}
