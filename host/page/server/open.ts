/** Shows a run of the simulator in the user's browser. */
import { spawn } from "node:child_process";
import type { Overrides } from "../../../sim/options/options.ts";
import { linkText } from "../../../sim/stream/link.ts";
import { ViewServer } from "./server.ts";

export function openSeed(seed: number, overrides: Overrides): Promise<void> {
	return openPage(linkText({ source: { seed, overrides } }));
}

/** Serves the page until the process ends. The variable BROWSER may name the program that opens it. */
export async function openPage(hash = ""): Promise<void> {
	const link = (await ViewServer.open()).url + hash;
	console.log(`Open ${link}\nCtrl-C ends the server.`);
	const opener = process.env["BROWSER"] || (process.platform === "darwin" ? "open" : "xdg-open");
	// Without a desktop, the printed link is enough.
	spawn(opener, [link], { stdio: "ignore", detached: true })
		.on("error", () => {})
		.unref();
}
