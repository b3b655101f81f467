/** `npm run sim`: whole clusters in a simulated world with all kinds of faults. */
import { bundleSimulator } from "./sim/bundle.ts";
import { main } from "./sim/main.ts";
import { MisplacedMark } from "./sim/marks.ts";

// The program behind a pipe may stop reading early.
process.stdout.on("error", () => process.exit(1));
try {
	process.exitCode = await main(process.argv, () => bundleSimulator());
} catch (error) {
	if (!(error instanceof MisplacedMark)) throw error;
	console.error(error.message);
	process.exitCode = 2;
}
