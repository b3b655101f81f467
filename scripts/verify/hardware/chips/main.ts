/**
 * `npm run check -- chips`: the hardware check on three ESP32-C6 chips in esp32sim (docs/internals/methods.md). This file
 * gets the image, and then leaves the computer's network, which the emulator's NAT would use.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BuildFailed } from "../../../../host/build/moddable/build.ts";
import { BUILD } from "../../../../host/paths.ts";
import { EXIT_REFUSED } from "../../../../host/terminal/exit.ts";
import { npmCommand } from "../../../../host/terminal/npm-command.ts";
import { buildProgram } from "../bench.ts";
import { typed } from "../main.ts";
import { EMULATOR, NETWORK } from "./chip.ts";

const NOTE = "image.json";
const UNSHARE = ["unshare", "--user", "--map-root-user", "--net"];
/** A loopback interface answers at every address of its network. */
const LOOPBACK = `ip link set lo up && ip address add ${NETWORK}.1/24 dev lo && exec "$@"`;
/** A command that must succeed, and what to do otherwise. */
const TOOLS: readonly (readonly [command: readonly string[], advice: string])[] = [
	[
		// Without --wifi, it has no network.
		[EMULATOR, "--net", `nat,station=${NETWORK}.11`, "--max-seconds", "0.001", "--no-dump"],
		"build https://github.com/mikroverk/esp32sim at commit 6ef14477 or later, and put it in $PATH. It takes the chip's ROM from ESP-IDF's tools, or from $ESP32SIM_ROM_DIR",
	],
	[["socat", "-V"], "install it with your system's packages"],
	[["ip", "-V"], "install iproute2 with your system's packages"],
	[[...UNSHARE, "true"], "the check needs Linux, with util-linux and the right to make user namespaces"],
];

/** @throws BuildFailed with all that is missing */
function checkTools(): void {
	const problems = TOOLS.flatMap(([[program, ...words], advice]) => {
		const { error, status, stderr } = spawnSync(program, words, { encoding: "utf8" });
		if (status === 0) return [];
		return `${program} ${error ? "is not in $PATH" : `says "${stderr.trim().split("\n")[0]}"`}: ${advice}`;
	});
	if (problems.length > 0)
		throw new BuildFailed(["NO_TOOLS: get these, and run this command again:", ...problems].join("\n  "));
}

/** @returns the path of the image's note */
async function getImage(folder: string, ready?: string): Promise<string> {
	const image = ready ?? join(folder, "image");
	const note = join(image, NOTE);
	if (ready === undefined) writeFileSync(note, JSON.stringify(await buildProgram("esp32/esp32c6", image)));
	if (existsSync(note)) return note;
	throw new BuildFailed(`NO_IMAGE: ${image} has no ${NOTE}. Name the folder "image" of an earlier check.`);
}

const { folder, image } = npmCommand(
	"check -- chips",
	"Builds the program of the hardware check for an ESP32-C6, and runs that check on three chips in esp32sim.",
)
	.option("--image <dir>", "build nothing, and take this image of the check's program", typed)
	.option("--folder <dir>", "gets the report, the image, the chips' flash and the logs", typed, join(BUILD, "chips"))
	.parse()
	.opts<{ folder: string; image?: string }>();
try {
	checkTools();
	const note = await getImage(folder, image);
	mkdirSync(folder, { recursive: true });
	const run = [process.execPath, join(import.meta.dirname, "run.ts"), folder, note];
	process.execve?.("/usr/bin/env", ["env", ...UNSHARE, "sh", "-c", LOOPBACK, "sh", ...run]);
} catch (error) {
	if (!(error instanceof BuildFailed)) throw error;
	console.error(error.message);
	process.exitCode = EXIT_REFUSED;
}
