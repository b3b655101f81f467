/** The command view: the cluster in a browser. */
import type { Command } from "commander";
import { addConnectionOptions, type ConnectionOptions, withClient } from "../connect/connection";
import { refused } from "../terminal/exit";
import { example } from "../terminal/help";
import type { Output } from "../terminal/output";
import { listenAddress } from "./gateway-command";
import { untilEnded } from "./keys/watch-command";

interface ViewOptions extends ConnectionOptions {
	listen?: string;
	prefix: string;
	allowWrites?: boolean;
}

const TIMEOUT_MS = 1500;

async function view(options: ViewOptions, output: Output): Promise<void> {
	const [{ setInput }, { Live }, { Overview }, { newToken, ViewServer }] = await Promise.all([
		import("../view/emulated"),
		import("../view/live"),
		import("../view/overview"),
		import("../view/server"),
	]);
	await withClient(options, async (client, target) => {
		const server = await ViewServer.open(options.listen).catch((error: Error) => {
			throw refused(`NO_VIEW: ${error.message}; if the address is in use, give another with --listen`);
		});
		const live = new Live(client, target, options.prefix);
		server.strike = live.emulated?.strike.bind(live.emulated);
		server.setInput = live.emulated && setInput;
		server.overview = new Overview(client, target, options.prefix, options.timeout);
		server.writeToken = options.allowWrites ? newToken() : undefined;
		await untilEnded((signal) => {
			const link = (token: string) => `${server.url}#live=${token}\n`;
			const second = options.allowWrites ? `That link can change values. This one cannot: ${link(server.token)}` : "";
			output.out(`Open ${link(server.writeToken ?? server.token)}${second}`);
			return live.run((events) => server.publish(events), signal);
		}).finally(() => server.close());
	});
}

export function addViewCommand(balsa: Command, output: Output): void {
	addConnectionOptions(balsa.command("view"), TIMEOUT_MS)
		.description("Serve a page that shows the cluster as it runs, and print its link, until Ctrl-C.")
		.option(
			"--listen <host:port>",
			"where it listens; by default at a free port that only this machine reaches",
			listenAddress,
		)
		.option("--prefix <text>", "show only keys that begin with it", "")
		.option("--allow-writes", "also print a link whose page can change values")
		.addHelpText(
			"after",
			`
Anyone with the link sees the keys that this command may read. The page can cause faults and set inputs on the emulated
boards of \`npm start\`. Without --allow-writes, it changes nothing in a cluster that --cluster names.
${example("view", "view --secret-file door.key --prefix door/", "view --allow-writes --listen 192.168.1.5:8080")}`,
		)
		.action((options: ViewOptions) => view(options, output));
}
