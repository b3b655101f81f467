/** How a user's program finds its modules, on an emulated board, in the test harness and in `balsa serve`. */
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { BuildOptions, OnLoadResult, Plugin } from "esbuild";
import * as recipes from "../../application/recipes/all.ts";
import * as machine from "../../core/define-machine.ts";
import { ANY_CHIP, CHIP_MODELS } from "../../platform/simulated/chips.ts";
import { provided } from "../../platform/simulated/provided.ts";
import { ROOT } from "../paths.ts";
import { readModule } from "../system/text-file.ts";
import { type Drivers, driversOf, isDriver, needsC, notSimulated } from "./drivers.ts";
import { targetIn } from "./project.ts";

/** By name of a module that the host provides: the names of its exports. */
export type Exported = Readonly<Record<string, readonly string[]>>;

const { "./wiring": _, ...NAMESPACES } = provided({
	Cluster: null,
	ClusterError: null,
	machine,
	recipes,
	sendAlerts: null,
	servePage: null,
	timers: null,
	wiring: null,
});
const PROVIDED: Exported = Object.fromEntries(
	Object.entries(NAMESPACES).map(([name, namespace]) => [name, Object.keys(namespace)]),
);

/** By name in the SDK: the file in platform/simulated/modules that is bundled with the program in its place. */
export const SIMULATED: Readonly<Record<string, string>> = Object.freeze({
	"pins/digital": "pins-digital",
	time: "time",
	sntp: "sntp",
	"embedded:provider/builtin": "provider",
	...Object.fromEntries(
		["analog", "digital", "i2c", "pulsecount", "pwm", "serial", "smbus"].map((name) => [`embedded:io/${name}`, name]),
	),
});

/** The SDK's modules in C below its drivers. Each is simulated by the file of its name, and has these exports. */
export const BELOW_DRIVERS: Exported = Object.freeze({
	crc: ["default", "CRC8", "CRC16", "CRC32"],
	onewire: ["default"],
});

/** A module of its own, so that the devices are connected before the top level of the program runs. */
const DEVICES = "./connect-devices";
const JOB_PINS = "balsa:job-pins";

/** What every program may import. */
export const BOARD_MODULES: readonly string[] = Object.keys({ ...PROVIDED, ...SIMULATED });

/** @returns the file beside a program with its simulated devices, such as main.devices.ts; undefined if it has none */
export function devicesOf(mainFile: string): string | undefined {
	return [".js", ".ts"].map((suffix) => `${mainFile.replace(/\.\w+$/, "")}.devices${suffix}`).find(existsSync);
}

/** @returns the text of a module that connects the devices, evaluates the program, and has its default export as `main` */
export function bootOf(mainFile: string): string {
	const devices = devicesOf(mainFile) === undefined ? "" : `import ${JSON.stringify(DEVICES)};`;
	const jobPins = targetIn(dirname(mainFile)) === undefined ? "" : `import "${JOB_PINS}";`;
	return `${jobPins}${devices} import * as program from ${JSON.stringify(`./${basename(mainFile)}`)};
		const { default: main } = { ...program };`;
}

/** esbuild would take a file of any size, and with any bytes. Source is left to the plugins that mark it. */
function checked(path: string): OnLoadResult | undefined {
	try {
		const contents = readModule(path);
		return path.endsWith(".json") ? { contents, loader: "json" } : undefined;
	} catch (error) {
		return { errors: [{ text: (error as Error).message }] };
	}
}

function providing(exported: Exported, hardware: string, mainFile: string): Plugin {
	const folder = dirname(mainFile);
	const chip = targetIn(folder)?.chip;
	const namespace = "board";
	// Without side effects, a module whose global the program never names stays out of the bundle.
	const simulated = (name: string) => ({ path: join(hardware, `${name}.ts`), sideEffects: false });
	return {
		name: namespace,
		setup(builder) {
			builder.onResolve({ filter: /./ }, ({ importer, path }) => {
				if (path === join(hardware, "globals")) return simulated("globals");
				if (path === JOB_PINS) return { ...simulated("job-pins"), sideEffects: true };
				if (path === DEVICES) return { namespace: "devices", path };
				if (dirname(importer) === hardware)
					return path === "./wiring" ? { namespace, path, sideEffects: false } : simulated(basename(path, ".ts"));
				if (Object.hasOwn(exported, path)) return { namespace, path };
				// The project's own time.js comes first, as it does in a manifest.
				const isOwn = [".js", ".ts"].some((suffix) => existsSync(join(folder, path + suffix)));
				return Object.hasOwn(SIMULATED, path) && !isOwn ? simulated(SIMULATED[path]) : undefined;
			});
			builder.onLoad({ filter: /simulated.modules.chip\.ts$/ }, () => ({
				contents: `export default ${JSON.stringify(chip ? CHIP_MODELS[chip] : ANY_CHIP)};`,
			}));
			builder.onLoad({ filter: /./, namespace: "file" }, ({ path }) => checked(path));
			builder.onLoad({ filter: /./, namespace: "devices" }, () => ({
				contents: `import connect from ${JSON.stringify(devicesOf(mainFile))}; connect($provided["./wiring"].default);`,
				resolveDir: folder,
			}));
			builder.onLoad({ filter: /./, namespace }, ({ path }) => ({
				contents: (exported[path] ?? ["default"])
					.map((name, at) => `const v${at} = $provided[${JSON.stringify(path)}].${name}; export { v${at} as ${name} };`)
					.join("\n"),
			}));
		},
	};
}

export function driversBeside(mainFile: string): Drivers {
	const folder = dirname(mainFile);
	return driversOf(join(folder, "manifest.json"), targetIn(folder)?.target);
}

/** Looks in the manifest for each module that is found nowhere else. So a program without drivers needs no SDK. */
function loadingDrivers(hardware: string, mainFile: string): Plugin {
	const namespace = "sdk";
	let drivers: Drivers | undefined;
	return {
		name: namespace,
		setup(builder) {
			builder.onResolve({ filter: /^[^./]/ }, async ({ kind, path: name, pluginData, resolveDir }) => {
				if (pluginData === namespace) return undefined;
				const { errors } = await builder.resolve(name, { kind, resolveDir, pluginData: namespace });
				if (errors.length === 0) return undefined;
				drivers ??= driversBeside(mainFile);
				const path = drivers.modules.get(name);
				if (path !== undefined && !needsC(path)) return isDriver(path) ? { namespace, path } : { path };
				if (Object.hasOwn(BELOW_DRIVERS, name)) return { path: join(hardware, `${name}.ts`) };
				// A program may catch the failure of `import()`.
				if (kind === "dynamic-import" || (path === undefined && !drivers.unsimulated.has(name))) return undefined;
				const why = path === undefined ? notSimulated(name) : `${name} has functions in C, which run only on a chip`;
				return { errors: [{ text: `${why}. In a test, give it a stand-in with the option modules` }] };
			});
			builder.onLoad({ filter: /./, namespace }, ({ path }) => ({
				contents: readFileSync(path),
				loader: "default",
				resolveDir: dirname(path),
			}));
		},
	};
}

/**
 * @param others further modules that the host provides; they replace those of the same name
 * @returns options of esbuild. The bundle takes the host's modules, and "./wiring", from a variable `$provided`
 */
export function resolving(
	mainFile: string,
	others: Exported = {},
): Required<Pick<BuildOptions, "define" | "inject" | "nodePaths" | "plugins">> {
	const hardware = join(ROOT, "platform/simulated/modules");
	return {
		define: { "ArrayBuffer.fromString": "$fromString", "String.fromArrayBuffer": "$fromArrayBuffer" },
		inject: [join(hardware, "globals")],
		// A manifest of Moddable names a module by its file, without "./".
		nodePaths: [dirname(mainFile)],
		plugins: [providing({ ...PROVIDED, ...others }, hardware, mainFile), loadingDrivers(hardware, mainFile)],
	};
}
