/** `npm run build:espruino`: makes one module in ES5 of examples/espruino and core/client. */
import { mkdirSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { type PluginObject, transformSync } from "@babel/core";
import { build, type Plugin, transform } from "esbuild";
import { inlineConstants } from "../../host/build/toolchain/rewrite.ts";
import { BUILD, ROOT } from "../../host/paths.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";

const FOLDER = join(ROOT, "examples/espruino");
const ENTRY = 'import { connect } from "./balsa"; EXPORTS.connect = connect;';

const REPLACEMENTS: Plugin = {
	name: "replacements",
	setup: ({ onResolve }) =>
		onResolve({ filter: /\/(assert|crc32c|short-copy)\.ts$/ }, ({ path }) => ({
			path: join(FOLDER, basename(path)),
		})),
};

/** What the client does not rely on. Without these, Babel adds helpers that Espruino has no room for. */
const ASSUMPTIONS = {
	constantSuper: true,
	ignoreFunctionLength: true,
	iterableIsArray: true,
	noClassCalls: true,
	noClassPrototypeAssign: true,
	noConstructorPrimitiveReturn: true,
	objectRestNoSymbols: true,
	setClassMethods: true,
	setComputedProperties: true,
	superIsCallableConstructor: true,
};

/** Espruino knows a function only after its declaration has run. */
const FUNCTIONS_FIRST: PluginObject = {
	visitor: {},
	post({ ast }) {
		ast.program.body.sort(
			(a, b) => Number(b.type === "FunctionDeclaration") - Number(a.type === "FunctionDeclaration"),
		);
	},
};

/** @returns the text of the module */
export async function espruinoModule(): Promise<string> {
	const { outputFiles } = await build({
		stdin: { contents: ENTRY, resolveDir: FOLDER },
		bundle: true,
		write: false,
		format: "cjs",
		target: "es2015",
		define: { "Number.MAX_SAFE_INTEGER": `${Number.MAX_SAFE_INTEGER}` },
		external: ["dgram"],
		inject: [join(FOLDER, "built-ins.ts")],
		tsconfigRaw: { compilerOptions: { useDefineForClassFields: false } },
		plugins: [REPLACEMENTS],
	});
	// Each name costs Espruino a variable, and time in each search for another name.
	const inlined = await inlineConstants(outputFiles[0].text, "{}");
	// esbuild lowers all but these to ES5.
	const lowerings = [
		"classes",
		"parameters",
		"destructuring",
		"for-of",
		"shorthand-properties",
		"computed-properties",
		"block-scoping",
	].map((name) => `@babel/plugin-transform-${name}`);
	const lowered = transformSync(inlined.code, {
		cwd: ROOT,
		sourceType: "script",
		assumptions: ASSUMPTIONS,
		plugins: [...lowerings, () => FUNCTIONS_FIRST],
	});
	const { code } = await transform(`(function (EXPORTS) {${lowered?.code}})(exports);`, {
		target: "es5",
		minify: true,
	});
	return code;
}

if (import.meta.main) {
	npmCommand("build:espruino", "Builds the client for Espruino (examples/espruino/README.md).").parse();
	const path = join(BUILD, "espruino", "balsa.js");
	const code = await espruinoModule();
	mkdirSync(join(BUILD, "espruino"), { recursive: true });
	writeFileSync(path, code);
	console.log(`${relative(ROOT, path)}: ${code.length} bytes`);
}
