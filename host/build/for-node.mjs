/** How esbuild bundles our code for Node.js. */
import { readFileSync } from "node:fs";
import { dirname, relative } from "node:path";

/**
 * The options of esbuild with which Node.js runs our code fastest.
 * @type {import("esbuild").BuildOptions}
 */
export const FOR_NODE = {
	bundle: true,
	format: "esm",
	platform: "node",
	target: "node26",
	// Puts the values of constants in their places.
	minifySyntax: true,
	// A field that is first defined as undefined hides its type from V8.
	tsconfigRaw: { compilerOptions: { useDefineForClassFields: false } },
};

/** A module of core/ or application/ in a bundle: esbuild puts the path before each module. */
const CORE_MODULE = /^\/\/ (?:core|application)\/.*\n(?:(?!\/\/ |export ).*\n)*/gm;
/**
 * The variables of a module that something imports on demand, and the function that gives them their values. Not all of its
 * lines are indented, because esbuild writes a newline in a string as it is.
 */
const ON_DEMAND = /^var (?:[\w$]+, )*([\w$]+) = __esm\(\{\n.*\n((?:.*\n)*?) {2}\}\n\}\);$/m;
const FUNCTION = /^(?:async )?function\*? ([\w$]+)\(.*\n(?:(?!\}).*\n)*\}\n/gm;

/**
 * Declares all that stands at the top of those modules with `const`, where esbuild has written `var` or `function`.
 * Only then does V8 compile a table or a callee into its users. They have no variables there and import only each other
 * (test/architecture.test.ts), so they can also run at once, and not on demand.
 * @param {string} bundle with its white space, from esbuild in the repository's root
 * @returns {string}
 */
export function withConstants(bundle) {
	return bundle.replace(CORE_MODULE, (module) => {
		// The module's statements may call a function before its declaration.
		const functions = [...module.matchAll(FUNCTION)].map(([text, name]) => `const ${name} = ${text};\n`);
		const statements = module
			.replace(FUNCTION, "")
			.replace(ON_DEMAND, (_, name, body) => `${body.replace(/^ {4}(?=[\w$]+ = )/gm, "const ")}function ${name}() {}`)
			.replace(/^var /gm, "const ");
		return functions.join("") + statements;
	});
}

/**
 * A plugin for bundles that stay in this repository: each module finds files beside its source, not beside the bundle.
 * @param {string} folder of the bundle
 * @returns {import("esbuild").Plugin}
 */
export function beside(folder) {
	return {
		name: "beside",
		setup(builder) {
			builder.onLoad({ filter: /\.ts$/ }, ({ path }) => {
				const source = relative(folder, path);
				const contents = readFileSync(path, "utf8")
					.replaceAll("import.meta.url", `new URL(${JSON.stringify(source)}, import.meta.url).href`)
					.replaceAll("import.meta.dirname", `\`\${import.meta.dirname}/${dirname(source)}\``);
				return { contents, loader: "ts" };
			});
		},
	};
}
