/** The command page: the links to the page that the boards serve themselves. */
import type { Command } from "commander";
import { addConnectionOptions, type JsonOptions, withClient } from "../connect/connection.ts";
import { example } from "../terminal/help.ts";
import type { Output } from "../terminal/output.ts";

const TIMEOUT_MS = 5000;

async function page(options: JsonOptions & { revoke?: boolean }, output: Output): Promise<void> {
	const { linksOf, linksText } = await import("../page/server/board-links.ts");
	const links = await withClient(options, (client, target) => linksOf(client, target, options));
	output.out(options.json ? `${JSON.stringify(links)}\n` : linksText(links));
}

export function addPageCommand(balsa: Command, output: Output): void {
	addConnectionOptions(balsa.command("page"), TIMEOUT_MS)
		.description("Print the links to the page that the boards serve themselves, and a QR code for a phone.")
		.option("--revoke", "end all earlier links, and print new ones")
		.option("--json", "print one JSON object")
		.addHelpText(
			"after",
			`
The program must call servePage (docs/page.md), and this command needs the cluster key. The links stay the same until
you revoke them or rotate that key.
${example("page", "page --revoke")}`,
		)
		.action((options) => page(options, output));
}
