/** The commands lock and elect. */
import type { Command } from "commander";
import { Election } from "../../../core/client/recipes/election";
import { Lock } from "../../../core/client/recipes/lock";
import { refused } from "../../terminal/exit";
import { example } from "../../terminal/help";
import { escaped } from "../../terminal/key-output";
import type { Output } from "../../terminal/output";
import { key } from "../keys/key-input";
import { addHoldOptions, HOLD_HELP, type HoldOptions, hold, withRecipes } from "./hold";

interface LockOptions extends HoldOptions {
	shared?: boolean;
}

export function addLockCommands(balsa: Command, output: Output): void {
	addHoldOptions(balsa.command("lock").argument("<name>").argument("[command...]"))
		.usage("[options] <name> [-- COMMAND…]")
		.description("Hold a lock while a command runs.")
		.option("--shared", "share it with others that do the same; only those without this option wait")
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
	addHoldOptions(balsa.command("elect").argument("<name>").argument("[value]").argument("[command...]"))
		.usage("[options] <name> [value [-- COMMAND…]]")
		.description(
			"Stand in an election for a task of your own, and lead until the end. Without a value, print who leads.",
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
