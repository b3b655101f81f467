/** The command start: a local cluster of five members. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import type { Command } from "commander";
import { addStartOptions, type StartOptions } from "../launcher/start-options";
import { BUILD, IS_INSTALLED, ROOT } from "../paths";
import { CommandFailure, EXIT_REFUSED } from "../terminal/exit";
import { example } from "../terminal/help";

/** Installs what the boards need, as `npm start` does. The set-up says itself why it fails. */
function setUp(): void {
	const words = [join(ROOT, "host/build/setup.mjs"), ...(IS_INSTALLED ? ["--cache", BUILD] : ["--boards"])];
	const { status } = spawnSync(process.execPath, words, { stdio: ["ignore", "inherit", "inherit"] });
	if (status !== 0) throw new CommandFailure(status ?? EXIT_REFUSED, "");
}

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
			if (options.processes !== true) setUp();
			const { launch } = await import("../launcher/launcher");
			await launch("balsa start", options);
		});
}
