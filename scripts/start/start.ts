/** `npm start`. */
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { addStartOptions, type StartOptions } from "../../host/launcher/start-options.ts";
import { BUILD, ROOT } from "../../host/paths.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";

/** The bundles of `balsa` are made only after a change. The person types that command next, and then finds it ready. */
async function loadLauncher(): Promise<typeof import("../../host/launcher/launcher.ts")> {
	// That module finds the repository by its own place, so it must not get into this program's bundle.
	const { loadCommand } = await import(pathToFileURL(join(ROOT, "host/cli/bundle.mjs")).href);
	await loadCommand();
	return createRequire(import.meta.url)(join(BUILD, "balsa/launcher.cjs"));
}

const command = npmCommand("start", "Boots five emulated boards as one cluster and shows what they do, until Ctrl-C.");
// npm runs its scripts in the package's root, wherever the person has typed the command.
const typedIn = (process.env["npm_lifecycle_event"] === "start" && process.env["INIT_CWD"]) || ".";
await addStartOptions(command)
	.action(async (options: StartOptions) => {
		const files = (["app", "client", "restore"] as const).flatMap((name) =>
			options[name] === undefined || options[name] === "-" ? [] : [[name, resolve(typedIn, options[name])]],
		);
		const { launch } = await loadLauncher();
		return launch("npm start", { ...options, ...Object.fromEntries(files) }, typedIn);
	})
	.parseAsync();
