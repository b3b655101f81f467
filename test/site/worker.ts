/** A process that runs sites for sweep.ts. */
import { runSite } from "./run.ts";

process.on("message", async (given: Parameters<typeof runSite>) => process.send?.(await runSite(...given)));
