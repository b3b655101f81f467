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
	target: "node20",
	// Puts the values of constants in their places.
	minifySyntax: true,
	// A field that is first defined as undefined hides its type from V8.
	tsconfigRaw: { compilerOptions: { useDefineForClassFields: false } },
};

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
