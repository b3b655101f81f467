/**
 * `npm run mutants:translator`: puts each mistake of mutants.ts into a copy of the sources, and runs the translator's tests
 * there. They must fail. A mistake that the C compiler refuses does not count as caught.
 */
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BUILD, ROOT } from "../../../host/paths";
import { run } from "../../../host/system/process";
import { npmCommand } from "../../../host/terminal/npm-command";
import { TRANSLATOR_MUTANTS, type TranslatorMutant } from "./mutants";

/** Always the same folder, so that the engine is compiled only once. */
const COPY = join(BUILD, "translator-mutants");
const TESTS = "test/host/build/translator";
const COPIED = ["core", "host", "platform", "scripts", "sim", "test", "package.json", "tsconfig.json", ".mocharc.json"];

function copySources(): void {
	mkdirSync(join(COPY, "build"), { recursive: true });
	for (const path of COPIED) {
		rmSync(join(COPY, path), { recursive: true, force: true });
		cpSync(join(ROOT, path), join(COPY, path), { recursive: true });
	}
	for (const path of ["node_modules", "build/vendor"])
		if (!existsSync(join(COPY, path))) symlinkSync(join(ROOT, path), join(COPY, path));
}

/** @returns the title of the first test that fails, and its error; or undefined */
async function firstFailure(tests = TESTS): Promise<{ title: string; error: string } | undefined> {
	const mocha = ["--no-install", "mocha", "--bail", "--reporter", "json", tests];
	const { output } = await run("npx", mocha, { cwd: COPY, timeoutMs: 1_800_000 });
	const { failures } = JSON.parse(output.slice(output.indexOf("{"), output.lastIndexOf("}") + 1));
	return failures.length === 0 ? undefined : { title: failures[0].title, error: failures[0].err.message };
}

/** @returns true if a test notices the mistake */
async function judge({ from, name, path, to }: TranslatorMutant): Promise<boolean> {
	const source = readFileSync(join(ROOT, path), "utf8");
	writeFileSync(join(COPY, path), source.split(from).join(to));
	const failure = await firstFailure(name.startsWith("natives: ") ? `${TESTS}/natives.test.ts` : TESTS);
	writeFileSync(join(COPY, path), source);
	const isRefused = failure !== undefined && /gcc failed/.test(failure.error);
	console.log(`${name}: ${isRefused ? `DOES NOT COMPILE\n${failure.error}` : (failure?.title ?? "SURVIVES")}`);
	return failure !== undefined && !isRefused;
}

const { only = "" } = npmCommand(
	"mutants:translator",
	"Puts mistakes into the translator to C, and shows which test notices each.",
)
	.option("--only <pattern>", "only the mistakes whose names match this regular expression")
	.parse()
	.opts<{ only?: string }>();
copySources();
const unchanged = await firstFailure();
if (unchanged !== undefined) throw new Error(`"${unchanged.title}" fails without a mistake: ${unchanged.error}`);
const chosen = TRANSLATOR_MUTANTS.filter(({ name }) => new RegExp(only).test(name));
let caught = 0;
for (const mutant of chosen) if (await judge(mutant)) caught++;
console.log(`${caught} of ${chosen.length} mistakes were caught`);
process.exitCode = caught === chosen.length && caught > 0 ? 0 : 1;
