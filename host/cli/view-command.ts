/** The command view: the cluster in a browser. */
import type { Command } from "commander";
import { addConnectionOptions } from "../connect/connection.ts";
import type { ViewOptions } from "../page/server/serve.ts";
import { example } from "../terminal/help.ts";
import type { Output } from "../terminal/output.ts";
import { listenAddress } from "./gateway-command.ts";
import { untilEnded } from "./keys/watch-command.ts";

const TIMEOUT_MS = 1500;

async function view(options: ViewOptions, output: Output): Promise<void> {
	const { serve } = await import("../page/server/serve.ts");
	await untilEnded((signal) => serve(options, output, signal));
}

export function addViewCommand(balsa: Command, output: Output): void {
	addConnectionOptions(balsa.command("view"), TIMEOUT_MS)
		.description("Serve a page that shows the cluster as it runs, and print its link, until Ctrl-C.")
		.option(
			"--listen <host:port>",
			"where it listens; by default at a free port that only this machine reaches, and with --share at 0.0.0.0:7080",
			listenAddress,
		)
		.option("--prefix <text>", "show only keys that begin with it", "")
		.option("--allow-writes", "also print a link whose page can change values")
		.option(
			"--entities <file>",
			"JSON that describes the switches, numbers and readings; in a project, entities.json by default",
		)
		.option(
			"--share <file>",
			"serve the page to phones in your network, print a QR code, and keep the links valid until this file is deleted",
		)
		.option("--keep-trying", "wait for a cluster that is not running; --share implies this")
		.addHelpText(
			"after",
			`
Anyone with the link sees the keys that this command may read. The page can cause faults and set inputs on the emulated
boards of \`npm start\`. With --allow-writes or --share, only a link that changes values can.
${example("view", "view --secret-file door.key --prefix door/", "view --allow-writes --entities entities.json --share links.json")}`,
		)
		.action((options: ViewOptions) => view(options, output));
}
