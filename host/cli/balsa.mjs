#!/usr/bin/env node
/** The `balsa` command. */
import { loadCommand } from "./bundle.mjs";

const EXIT_REFUSED = 1;
const EXIT_UNKNOWN = 3;

// A reader that has seen enough closes the pipe (`balsa range | head -1`). Any other error would hide the command's
// result. Programs that serve write past this stream (output.ts).
process.stdout.on("error", (error) => {
	if (error.code === "EPIPE") return;
	console.error(`balsa: the output cannot be written (${error.code})`);
	process.exit(EXIT_UNKNOWN);
});

try {
	const { main } = await loadCommand();
	process.exitCode = await main(process.argv.slice(2));
} catch (error) {
	if (error?.code === "ERR_MODULE_NOT_FOUND" && error.message.includes("'esbuild'"))
		console.error("balsa: the node modules are missing. Run `npm start` or `npm ci` first.");
	else if (error?.code === "ENOENT" && error.path?.endsWith("command.cjs"))
		console.error("balsa: npm did not build this package. Pack or install it again with --ignore-scripts=false.");
	else throw error;
	process.exitCode = EXIT_REFUSED;
}
