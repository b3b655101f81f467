/**
 * Links the files of a chip's image for the emulated board. They are the very files that the SDK gets, each as a module of
 * its own, and are preloaded in the same order. Only the SDK's modules, and the natives that call ESP-IDF, have stand-ins.
 */
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Plugin } from "esbuild";
import type { Plan } from "../../../platform/qemu/chip/plan";
import { CHIP_MODELS } from "../../../platform/simulated/chips.ts";
import { NATIVE, QEMU, ROOT } from "../../paths.ts";
import { BELOW_DRIVERS, devicesOf, SIMULATED } from "../board-modules.ts";
import type { Needs } from "../completion/needs.ts";
import { PROVIDER } from "../completion/uses.ts";
import { driversOf } from "../drivers.ts";
import { linkBoard } from "../emulated/build.ts";
import { nativesOf } from "../moddable/imports.ts";
import { isBalsas, type Manifest } from "../moddable/manifest.ts";
import type { Target } from "../project.ts";
import { bundle, NATIVE_MODULES, type NativeModule } from "../toolchain/bundle.ts";
import { compileBytecode } from "../toolchain/bytecode.ts";
import type { Report } from "../toolchain/engine.ts";
import { CORTEX_M, type Processor } from "../toolchain/processors.ts";
import { loadedBy, type Module, onlyOnChip, translate } from "./modules.ts";

const HARDWARE = join(ROOT, "platform/simulated/modules");
const JOBS = join(QEMU, "application/natives");
/** The bundle of all stand-ins. No manifest has a name that begins like this. */
const CHIP = "$chip";
const NATIVES: readonly NativeModule[] = [
	...NATIVE_MODULES,
	{
		name: "jobs",
		javascript: `${JOBS}.js`,
		sources: [`${JOBS}.c`, join(QEMU, "application/outputs.c")],
		replaces: [JOBS],
	},
].map((module) => ({ ...module, name: `${CHIP}/${module.name}` }));
/** The SDK's event loop is C. The frames of its stand-in lie on the engine's stack. */
const LOOP_STACK_SLOTS = 64;
/** A chip gets more names as it needs them. Each takes slots too, so those run out first. */
const NAMES = 8192;

const withStackProbe = (): Processor => ({
	...CORTEX_M,
	drivers: [...CORTEX_M.drivers, join(QEMU, "chip/stack.c")],
	link: [...CORTEX_M.link, "-Wl,--wrap=fxCheckCStack,--wrap=fxRunPromiseJobs"],
});

const quoted = JSON.stringify;

function resolving(plan: Plan, target: Target | undefined): Plugin {
	return {
		name: "chip",
		setup({ onLoad, onResolve }) {
			onResolve({ filter: /^\.\/wiring$/ }, ({ importer }) =>
				dirname(importer) === HARDWARE ? { path: join(QEMU, "chip/wiring.ts") } : undefined,
			);
			onResolve({ filter: /\/plan$/ }, ({ importer }) =>
				isBalsas(importer) ? { namespace: "plan", path: "plan" } : undefined,
			);
			const model = target && { contents: `export default ${quoted(CHIP_MODELS[target.chip])};` };
			onLoad({ filter: /simulated.modules.chip\.ts$/ }, () => model);
			onLoad({ filter: /./, namespace: "plan" }, () => ({ contents: `export default ${quoted(plan)};` }));
		},
	};
}

const exportOf = (name: string): string => `$${name.replace(/\W/g, "_")}`;

/** @param ofSdk the names of the SDK's modules that the image loads @returns the text of the bundle's entry */
function chipEntry({ first, modules }: Manifest, ofSdk: readonly string[], { record }: Plan): string {
	const own = (name: string) => quoted(join(ROOT, "firmware/emulated/chip", name));
	const devices = devicesOf(modules.get("main") ?? "");
	const simulated = ofSdk.filter((name) => name in SIMULATED);
	return [
		`import { boot } from ${own("run")}; export { native, SDK } from ${own("run")};`,
		...simulated.map(
			(name) => `export { default as ${exportOf(name)} } from ${quoted(join(HARDWARE, SIMULATED[name]))};`,
		),
		...ofSdk.flatMap((name) =>
			(BELOW_DRIVERS[name] ?? []).map(
				(each) => `export { ${each} as ${exportOf(name + each)} } from ${quoted(join(HARDWARE, name))};`,
			),
		),
		devices === undefined ? "const connect = undefined;" : `import connect from ${quoted(devices)};`,
		record === undefined ? "const ServingMember = undefined;" : `import { ServingMember } from ${own("member")};`,
		`export default () => boot(${quoted(first)}, connect, ServingMember);`,
	].join("\n");
}

function sdkStandIn(name: string, { config }: Manifest): string {
	if (name === "mc/config") return `export default Object.freeze(${quoted({ sntp: "pool.ntp.org", ...config })});`;
	if (name in BELOW_DRIVERS)
		return `export { ${BELOW_DRIVERS[name].map((each) => `${exportOf(name + each)} as ${each}`)} } from "${CHIP}";`;
	const value = name in SIMULATED ? `chip.${exportOf(name)}` : `chip.SDK[${quoted(name)}]`;
	const global = name === PROVIDER ? `globalThis.device = ${value};` : "";
	return `import * as chip from "${CHIP}"; export default ${value}; ${global}`;
}

/** @param translated the folder with the compact code @throws Refusal BAD_PROGRAM */
function codeOf({ code, path }: Module, translated: string): string {
	if (nativesOf(path).length === 0 || [NATIVE, translated].includes(dirname(path))) return code;
	if (!isBalsas(path)) throw onlyOnChip(path);
	const replaced = code.replace(/function (\w+)\(.*\) @ "\w+"/g, 'const $1 = native("$1")');
	return `import { native } from "${CHIP}"; ${replaced}`;
}

/**
 * @param needs with the path of the completed manifest
 * @param folder an empty one, for the sources and the result
 * @returns the path of the ELF file
 */
export async function buildChipImage(
	{ hasDevice, manifest: completed }: Needs,
	target: Target | undefined,
	plan: Plan,
	folder: string,
	report: Report,
): Promise<string> {
	const translated = join(folder, "translated");
	const { manifest, natives } = await translate(completed, target?.target ?? "esp32", translated);
	const drivers = driversOf(completed, target?.target);
	const loaded = [
		...loadedBy({ ...manifest, preload: [...(hasDevice ? [PROVIDER] : []), ...manifest.preload] }, drivers),
	];
	const preloadedDrivers = loaded
		.map(([name]) => name)
		.filter((name) => !manifest.modules.has(name) && drivers.preload.includes(name));
	const ofSdk = loaded.flatMap(([name, module]) => (module === undefined ? name : []));
	writeFileSync(join(folder, "chip.js"), chipEntry(manifest, ofSdk, plan));
	const chip = await bundle(join(folder, "chip.js"), true, NATIVES, [resolving(plan, target)], true);
	const used = NATIVES.filter(({ name }) => chip.natives.includes(name));
	const written = [
		{ ...chip, name: CHIP },
		...loaded.map(([name, module]) => ({
			name,
			code: module === undefined ? sdkStandIn(name, manifest) : codeOf(module, translated),
			origin: module?.origin ?? (() => undefined),
		})),
	].map(({ code, name, origin }, at) => {
		writeFileSync(join(folder, `${at}.js`), code);
		return { name, origin, javascript: join(folder, `${at}.js`) };
	});
	const imports = [...ofSdk, ...preloadedDrivers, ...manifest.preload].map((name) => `import ${quoted(name)};`);
	const entry = { code: `export { default } from "${CHIP}"; ${imports.join("")}`, origin: () => undefined };
	const bytecode = await compileBytecode(entry, [...written, ...used], folder, report);
	const portable = manifest.sources.filter((path) => dirname(path) === NATIVE);
	const sources = [...new Set([...portable, ...used.flatMap((module) => module.sources)])];
	const { chunk, heap, stack } = manifest.creation;
	const memory = {
		slots: heap.initial + plan.room.slots,
		chunkBytes: chunk.initial + plan.room.chunkBytes,
		stackSlots: stack + LOOP_STACK_SLOTS,
		names: NAMES,
	};
	return linkBoard({ bytecode, natives, sources }, { memory, processor: withStackProbe(), report }, folder);
}
