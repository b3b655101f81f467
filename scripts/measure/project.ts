/** Measures what a user waits for in the project of `balsa new --site`. */
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setUpBoards } from "../../host/build/emulated/set-up.ts";
import { inFolder } from "../../host/build/toolchain/bytecode.ts";
import { BUILD, ROOT, VERSION } from "../../host/paths.ts";
import { must } from "../../host/system/process.ts";

const TIMEOUT_MS = 1_800_000;
const BALSA = "node node_modules/balsa/host/cli/balsa.mjs";
const HOUR = `import { Boards } from "balsa/testing";
const boards = await Boards.start({ program: "main.js", boards: 3 });
await boards.advance(3_600_000);
`;
const COMMANDS = {
	"a simulated hour": "node hour.mjs",
	"npm test": "node --test main.test.mjs",
	"esp32 memory, with its first build": `${BALSA} esp32 memory`,
};

/** Installs today's package. Its cache has the downloads, but nothing that is compiled. */
async function install(project: string): Promise<void> {
	const installed = join(project, "node_modules/balsa");
	mkdirSync(installed, { recursive: true });
	await must("node", ["scripts/build/package/make.mjs", project], { cwd: ROOT });
	await must("tar", ["-xzf", join(project, `balsa-${VERSION}.tgz`), "-C", installed, "--strip-components=1"]);
	cpSync(join(BUILD, "vendor"), join(project, "cache/balsa", VERSION, "vendor"), { recursive: true });
}

/** @returns the processor time of a command, with that of the processes for which it waits */
async function secondsOf(command: string, cwd: string): Promise<number> {
	const environment = { XDG_CACHE_HOME: join(cwd, "cache"), LC_ALL: "C" };
	const output = await must("sh", ["-c", `${command} && times`], { cwd, environment, timeoutMs: TIMEOUT_MS });
	const userAndSystem = [...output.matchAll(/(\d+)m([\d.]+)s/g)].slice(-2);
	return userAndSystem.reduce((sum, [, minutes, seconds]) => sum + 60 * Number(minutes) + Number(seconds), 0);
}

export function benchProject(): Promise<void> {
	setUpBoards(process.stderr);
	return inFolder(async (project) => {
		console.error("building the package");
		await install(project);
		await must("sh", ["-c", `${BALSA} new . --site`], { cwd: project });
		writeFileSync(join(project, "hour.mjs"), HOUR);
		for (const [row, command] of Object.entries(COMMANDS)) {
			console.error(`measuring ${row}`);
			const seconds = Number((await secondsOf(command, project)).toFixed(2));
			console.log(JSON.stringify({ bench: "project", row, seconds }));
		}
	});
}
