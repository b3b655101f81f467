/** A plugin of esbuild for bundles that stay in this repository. */
import { readFileSync } from "node:fs";
import { dirname, relative } from "node:path";

/**
 * Lets each module find files beside its source, not beside the bundle.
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
