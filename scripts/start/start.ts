/** `npm start`. */
import { resolve } from "node:path";
import { launch } from "../../host/launcher/launcher";
import { addStartOptions, type StartOptions } from "../../host/launcher/start-options";
import { npmCommand } from "../../host/terminal/npm-command";

const command = npmCommand("start", "Boots five emulated boards as one cluster and shows what they do, until Ctrl-C.");
// npm runs its scripts in the package's root, wherever the person has typed the command.
const typedIn = (process.env["npm_lifecycle_event"] === "start" && process.env["INIT_CWD"]) || ".";
await addStartOptions(command)
	.action((options: StartOptions) => {
		const files = (["app", "client", "restore"] as const).flatMap((name) =>
			options[name] === undefined ? [] : [[name, resolve(typedIn, options[name])]],
		);
		return launch("npm start", { ...options, ...Object.fromEntries(files) }, typedIn);
	})
	.parseAsync();
