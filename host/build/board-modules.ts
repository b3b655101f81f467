/** How a user's program finds its modules, on an emulated board, in the test harness and in `balsa serve`. */
import { dirname } from "node:path";
import type { BuildOptions, Plugin } from "esbuild";

/** By name of a module that the host provides: the names of its exports. */
export type Exported = Readonly<Record<string, readonly string[]>>;

export const BOARD_EXPORTS: Exported = Object.freeze({
	balsa: ["default", "ClusterError"],
	"mc/config": ["default"],
	"pins/digital": ["default"],
	timer: ["default"],
});

function providing(exported: Exported): Plugin {
	const namespace = "board";
	return {
		name: namespace,
		setup(builder) {
			builder.onResolve({ filter: /./ }, ({ path }) =>
				Object.hasOwn(exported, path) ? { namespace, path } : undefined,
			);
			builder.onLoad({ filter: /./, namespace }, ({ path }) => ({
				contents: exported[path]
					.map((name, at) => `const v${at} = $provided[${JSON.stringify(path)}].${name}; export { v${at} as ${name} };`)
					.join("\n"),
			}));
		},
	};
}

/** @returns options of esbuild. The bundle takes the host's modules from a variable `$provided` */
export function resolving(mainFile: string, exported: Exported): Pick<BuildOptions, "nodePaths" | "plugins"> {
	// A manifest of Moddable names a module by its file, without "./".
	return { nodePaths: [dirname(mainFile)], plugins: [providing(exported)] };
}
