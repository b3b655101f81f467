/** Runs lines of cases.txt as a preloaded program. Each engine gives the results in the order of the lines. */
import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { measureMemory } from "../../../host/build/chip/memory.ts";
import { makeForHost } from "../../../host/build/moddable/build.ts";
import { BUILD, ROOT } from "../../../host/paths.ts";
import { Boards } from "../../../host/testing/boards.ts";

const ON_BOARD =
	'import Cluster from "balsa"; const begin = () => new Cluster(), print = (line) => trace(line, "\\n");';
const APPLICATION = {
	include: join(ROOT, "firmware/manifests/manifest-application.json"),
	modules: { "*": "./main" },
	preload: "main",
};

/** The first case stands in line 2 of main.js. */
function writeProject(folder: string, head: string, cases: readonly string[], manifest: object): void {
	const functions = cases.map((code) => `async () => { ${code.includes("return ") ? code : `return ${code};`} },`);
	const program = `${head} const CASES = [
		${functions.join("\n")}
		];
		const PRELOADED = { pattern: /\\d/, date: new Date(0), list: [2, 1] };
		class Pump { run() { return 1; } }
		export default async function main() {
			begin();
			for (const run of CASES) {
				const text = await run().then((value) => JSON.stringify(value), (error) => error.name);
				print("result " + encodeURI(text));
			}
		}`;
	mkdirSync(folder, { recursive: true });
	writeFileSync(join(folder, "main.js"), program);
	writeFileSync(join(folder, "manifest.json"), JSON.stringify(manifest));
}

const resultsIn = (output: string): string[] => output.match(/(?<=result )\S+/g)?.map(decodeURI) ?? [];

export async function inTest(folder: string, cases: readonly string[]) {
	writeProject(folder, ON_BOARD, cases, APPLICATION);
	const [notes, { error }] = [[] as string[], console];
	console.error = (text: string) => notes.push(text);
	try {
		const boards = await Boards.start({ program: join(folder, "main.js"), boards: 1, key: false });
		const results = () => resultsIn(boards.all[0].lines.join("\n"));
		await boards.until(() => results().length > 0);
		await boards.advance(100);
		return { notes: notes.join("\n"), results: results() };
	} finally {
		console.error = error;
	}
}

export async function inImage(folder: string, cases: readonly string[]): Promise<string[]> {
	writeProject(folder, ON_BOARD, cases, APPLICATION);
	return resultsIn((await measureMemory(join(folder, "manifest.json"), { minutes: 1 })).output);
}

/** Only the SDK has a chip's version of XS, and the linker that strips and freezes the built-ins. */
export function inSdk(sdk: string, cases: readonly string[]): string[] {
	const output = join(BUILD, "moddable-host");
	const folder = join(output, "applications/language");
	writeProject(folder, "const begin = () => {};", cases, {
		build: { C_INCLUDES: "-DBALSA_SDK_CHECKED=1" },
		creation: { stack: 1024, keys: { initial: 256 } },
		modules: {
			"*": ["./main", join(ROOT, "firmware/application/built-ins")],
			"host/*": join(ROOT, "platform/moddable/host/*"),
		},
		preload: ["built-ins", "main"],
		strip: "*",
	});
	const program = makeForHost(sdk, join(folder, "manifest.json"), "language", output);
	return resultsIn(spawnSync(program, { encoding: "utf8", env: { TZ: "UTC" }, timeout: 60_000 }).stdout);
}
