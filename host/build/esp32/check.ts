/** The part of a build that needs no ESP-IDF: the SDK checks the types, compiles the modules and preloads them. */
import { copyFileSync, existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { type Build, configure, JOBS, run } from "../moddable/build.ts";
import { findSmallHeap } from "../moddable/heap.ts";
import { assignsFields } from "../toolchain/plain-fields.ts";
import { type Order, prepare } from "./prepare.ts";

/** The makefile's rule for a module in TypeScript, with the output and the source. */
const TYPED = /^\$\(TMP_DIR\)(\/tsc\/\S+) : (\S+)/gm;

/**
 * The makefile starts tsc for each module, which takes minutes for the plain image. One run for each way to compile
 * fields leaves it nothing to do.
 */
function compileTypeScript({ bytecode, environment, makefile }: Build, assigns: boolean): void {
	const text = readFileSync(makefile, "utf8");
	const root = resolve(`${/^BALSA_CORE = (.*)/m.exec(text)?.[1]}`, "..");
	const rules = Array.from(text.matchAll(TYPED)).filter(([, , source]) => assignsFields(source, root) === assigns);
	const [work, base] = [dirname(makefile), join(bytecode, "tsconfig-base.json")];
	if (rules.length < 2 || !existsSync(base)) return;
	const compilerOptions = { rootDir: "/", outDir: join(work, "all"), sourceMap: false };
	// Each module's own settings name the typings of the target and of `device`, behind the module.
	const [settings] = globSync("**/*-tsconfig.json", { cwd: bytecode });
	const typings: string[] = JSON.parse(readFileSync(join(bytecode, settings), "utf8")).files.slice(1);
	const files = [...rules.map(([, , source]) => source), ...typings];
	writeFileSync(join(work, "tsconfig.json"), JSON.stringify({ extends: base, compilerOptions, files }));
	run("tsc", assigns ? ["--useDefineForClassFields", "false"] : [], environment, work);
	for (const [, output, source] of rules) {
		mkdirSync(dirname(work + output), { recursive: true });
		copyFileSync(compilerOptions.outDir + source.replace(/ts$/, "js"), work + output);
	}
}

/** Replaces all that `folder` has. The output of the tools is in its build.log. @throws as `prepare` */
export async function checkModules(sdk: string, scratch: string, folder: string, order: Order): Promise<void> {
	rmSync(folder, { recursive: true, force: true });
	const { chip, manifest, variables } = await prepare(sdk, scratch, folder, order);
	for (const line of findSmallHeap({ ...order, manifest }, chip)) order.warn(line);
	const build = configure(sdk, scratch, manifest, folder, order.target, variables.BALSA_SDKCONFIG, order.environment);
	const header = join(build.sdkconfig, "../build/config");
	mkdirSync(header, { recursive: true });
	// ESP-IDF's own configuration step would write this file; the script's part of the build only waits for it.
	writeFileSync(join(header, "sdkconfig.h"), "");
	for (const assigns of [true, false]) compileTypeScript(build, assigns);
	// Otherwise idf.py would fetch the components that drivers need.
	const options = [JOBS, "-f", build.makefile, "BUILD_DEPENDENCIES=true", build.linked];
	const printed = run("make", options, build.environment, dirname(build.makefile));
	writeFileSync(join(folder, "build.log"), printed);
}
