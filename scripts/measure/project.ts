/**
 * Measures what a user waits for in the project of `balsa new --site`, with today's package and with that of 0.6.0. Both
 * get the project as 0.6.0 writes it, so that they do the same work.
 */
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setUpBoards } from "../../host/build/emulated/set-up";
import { inFolder } from "../../host/build/toolchain/bytecode";
import { BUILD, ROOT, VERSION } from "../../host/paths";
import { must } from "../../host/system/process";

const BASE = { commit: "24c49dbc", version: "0.6.0" };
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

/** Installs the package of some sources. Its cache has the downloads, but nothing that is compiled. */
async function install(root: string, version: string, project: string): Promise<void> {
	const installed = join(project, "node_modules/balsa");
	mkdirSync(installed, { recursive: true });
	await must("node", ["scripts/build/package/make.mjs", project], { cwd: root });
	await must("tar", ["-xzf", join(project, `balsa-${version}.tgz`), "-C", installed, "--strip-components=1"]);
	cpSync(join(BUILD, "vendor"), join(project, "cache/balsa", version, "vendor"), { recursive: true });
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
	return inFolder(async (folder) => {
		const [sources, before, today] = ["sources", "before", "today"].map((name) => join(folder, name));
		console.error(`building the packages of ${BASE.version} and of today`);
		await must("git", ["archive", "--prefix=sources/", "-o", `${sources}.tar`, BASE.commit], { cwd: ROOT });
		await must("tar", ["-xf", `${sources}.tar`], { cwd: folder });
		symlinkSync(join(ROOT, "node_modules"), join(sources, "node_modules"));
		await install(sources, BASE.version, before);
		await must("sh", ["-c", `${BALSA} new . --site`], { cwd: before });
		writeFileSync(join(before, "hour.mjs"), HOUR);
		cpSync(before, today, { recursive: true, filter: (path) => !/(node_modules|cache)$/.test(path) });
		await install(ROOT, VERSION, today);
		for (const [row, command] of Object.entries(COMMANDS)) {
			console.error(`measuring ${row}`);
			const [old, now] = [await secondsOf(command, before), await secondsOf(command, today)];
			const [seconds, base_seconds, ratio] = [now, old, now / old].map((figure) => Number(figure.toFixed(2)));
			console.log(JSON.stringify({ bench: "project", row, seconds, base: BASE.commit, base_seconds, ratio }));
		}
	});
}
