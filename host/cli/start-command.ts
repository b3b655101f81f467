/** The command start: a local cluster of five members. */
import type { Command } from "commander";
import { setUpBoards } from "../build/emulated/set-up.ts";
import { addStartOptions, type StartOptions } from "../launcher/start-options.ts";
import { example } from "../terminal/help.ts";

export function addStartCommand(balsa: Command): void {
	addStartOptions(balsa.command("start"))
		.description("Boot five emulated boards as one cluster and show what they do, until Ctrl-C.")
		.addHelpText(
			"after",
			`
The first start installs QEMU and the compilers, or tells you what to install, and then builds the firmware.
The other commands find this local cluster without any options. Each project has its own local cluster, which commands
find when you run them in the project's folder or below it.
${example("start", "start --app main.js", "start --processes")}`,
		)
		.action(async (options: StartOptions) => {
			if (options.processes !== true) setUpBoards();
			const { launch } = await import("../launcher/launcher.ts");
			await launch("balsa start", options);
		});
}
