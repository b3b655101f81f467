/** Lists what is compiled for the board, for the host and for the bytecode compiler, and with which options. */
import { dirname, join } from "node:path";
import { BUILD, LWIP, MBEDTLS, NATIVE, QEMU, ROOT, XS } from "../../paths.ts";
import type { EngineMemory } from "./memory.ts";
import { engineFile } from "./mended.ts";
import { compileObjects, type Source } from "./objects.ts";
import type { Processor } from "./processors.ts";

export const HOST_COMPILER = "gcc";

/** The engine without its parser. */
const ENGINE_FILES =
	"xsAll xsAPI xsArguments xsArray xsAtomics xsBigInt xsBoolean xsCommon xsDataView xsDate xsDebug xsError xsFunction xsGenerator xsGlobal xsJSON xsLockdown xsMapSet xsMarshall xsMath xsModule xsNumber xsObject xsProfile xsPromise xsProxy xsRegExp xsRun xsString xsSymbol xsType xsdtoa xsmc xsre".split(
		" ",
	);
/** Our wrappers, and the file of the engine that each includes. */
const ENGINE_WRAPPERS = { memory: "xsMemory", defaults: "xsDefaults", builders: "xsProperty" };
const ENGINE_OWN = ["engine", "run", "stack", "preload", "colors", "natives"];
const BYTECODE_COMPILER_FILES =
	"xsBigInt xsCode xsCommon xsdtoa xsLexical xsre xsScope xsScript xsSourceMap xsSyntaxical xsTree".split(" ");

export const MBEDTLS_FILES = "aes ccm cipher cipher_wrap constant_time hkdf md platform platform_util sha256".split(
	" ",
);

const SECTIONS = ["-fno-common", "-ffunction-sections", "-fdata-sections"];
const PLATFORM = [...["-DINCLUDE_XSPLATFORM", '-DXSPLATFORM="platform.h"', "-DmxCESU8=1"], `-I${join(QEMU, "engine")}`];
const XS_HEADERS = ["includes", "platforms", "sources"].flatMap((folder) => ["-isystem", join(XS, folder)]);
const MBEDTLS_HEADERS = [
	...['-DMBEDTLS_CONFIG_FILE="parts.h"', `-I${join(QEMU, "mbedtls")}`],
	...["-isystem", join(MBEDTLS, "include")],
];
/** The bounds checks stay on: without them, a stack overflow in JavaScript overwrites memory. */
const ENGINE_DEFINES = ["-DmxRun=1", "-DmxBoundsCheck=1", "-DmxHostFunctionPrimitive=1", "-DmxUseDefaultCStackLimit=0"];
/** The emulated board runs some of the C of a chip. */
const CHIP = join(ROOT, "platform/moddable");
const STRICT = ["-std=gnu11", "-Wall", "-Wextra", "-Werror"];

export type Report = (line: string) => void;

export const ownSources = (paths: readonly string[], flags: readonly string[]): Source[] =>
	paths.map((path) => ({ path, flags: [...STRICT, ...flags], includes: [XS, QEMU, NATIVE, CHIP] }));

/**
 * xsBigInt.c passes an `unsigned long *` for an `unsigned *`, which have the same size on the board. GCC 14 takes that
 * for an error, in spite of -w.
 */
const LENIENT = ["-w", "-Wno-incompatible-pointer-types"];

/** Code by other authors, and our wrappers that include it, is compiled without warnings. */
const vendorSources = (paths: readonly string[], flags: readonly string[], headers: readonly string[] = []): Source[] =>
	paths.map((path) => ({
		path,
		flags: [...flags, ...LENIENT],
		includes: [XS, join(QEMU, "engine/platform.h"), ...headers],
	}));

/** @returns mbed TLS, if the program uses it */
const cryptoSources = (natives: readonly string[], flags: readonly string[]): Source[] =>
	natives.some((path) => path.endsWith("crypto.c"))
		? [
				...ownSources([join(QEMU, "mbedtls/memory.c")], [...flags, ...MBEDTLS_HEADERS]),
				...vendorSources(
					MBEDTLS_FILES.map((name) => join(MBEDTLS, "library", `${name}.c`)),
					[...flags, "-O3", ...MBEDTLS_HEADERS],
					[join(MBEDTLS, "include"), join(MBEDTLS, "library"), join(QEMU, "mbedtls")],
				),
			]
		: [];

const engineSources = (flags: readonly string[]): Source[] => [
	...vendorSources(ENGINE_FILES.map(engineFile), flags),
	...Object.entries(ENGINE_WRAPPERS).flatMap(([wrapper, name]) => {
		const file = engineFile(name);
		return vendorSources([join(QEMU, "engine", `${wrapper}.c`)], [...flags, "-iquote", dirname(file)], [QEMU, file]);
	}),
];

const engineOwn = ENGINE_OWN.map((name) => join(QEMU, "engine", `${name}.c`));

/** The options of the SDK's make.esp32.mk that shape the code. */
const LIKE_SDK = ["-Os", "-fno-inline-functions", "-fno-jump-tables", "-falign-functions=4"];

export const boardFlags = ({ flags }: Processor): string[] => [
	...flags,
	...LIKE_SDK,
	...SECTIONS,
	...PLATFORM,
	...ENGINE_DEFINES,
	...XS_HEADERS,
	"-DBALSA_PRELOAD=1",
];

/**
 * @param preload true if modules and built-ins go to a read-only heap in flash
 * @param natives C files of native modules
 */
export function boardObjects(
	processor: Processor,
	preload: boolean,
	natives: readonly string[],
	report: Report,
): Promise<string[]> {
	const { drivers, library, tools } = processor;
	const flags = boardFlags(processor);
	return compileObjects({
		title: "the engine and the board",
		compiler: `${tools}gcc`,
		report,
		sources: [
			...engineSources(flags),
			...ownSources(engineOwn, flags),
			...ownSources(natives, [...flags, ...MBEDTLS_HEADERS, ...library.flags]),
			...cryptoSources(natives, flags),
			...ownSources(drivers, [...flags, "-O2", `-DBALSA_PRELOAD_MODULES=${preload ? 1 : 0}`, ...library.flags]),
			...vendorSources(library.sources, [...flags, "-O2", ...library.flags], [LWIP, join(QEMU, "board/lwip")]),
		],
	});
}

export const hostFlags = (): string[] => ["-O2", "-g", ...SECTIONS, ...PLATFORM, ...ENGINE_DEFINES, ...XS_HEADERS];
export const SANITIZERS = ["-fsanitize=address,undefined", "-fno-sanitize-recover=all", "-fno-omit-frame-pointer"];

/** @param sanitize true to compile our own C with SANITIZERS */
export function hostObjects(sanitize: boolean, natives: readonly string[], report: Report): Promise<string[]> {
	const flags = hostFlags();
	const own = sanitize ? [...flags, ...SANITIZERS] : flags;
	return compileObjects({
		title: "the engine for this machine",
		compiler: HOST_COMPILER,
		report,
		sources: [
			...engineSources(flags),
			...ownSources(engineOwn, own),
			...ownSources(natives, [...own, ...MBEDTLS_HEADERS]),
			...cryptoSources(natives, flags),
			...ownSources([join(QEMU, "host/main.c"), join(QEMU, "bare/drivers.c")], own),
		],
	});
}

/** @returns objects of the image's own tables: code, lines, and the engine's pools */
export function imageObjects(
	compiler: string,
	flags: readonly string[],
	tables: readonly string[],
	memory: EngineMemory,
): Promise<string[]> {
	const pools = [
		`-DBALSA_SLOT_COUNT=${memory.slots}`,
		`-DBALSA_CHUNK_BYTES=${memory.chunkBytes}`,
		`-DBALSA_STACK_COUNT=${memory.stackSlots}`,
		`-DBALSA_KEY_COUNT=${memory.names}`,
	];
	return compileObjects({
		title: "the image",
		compiler,
		report: () => {},
		sources: [...ownSources(tables, flags), ...ownSources([join(QEMU, "engine/pools.c")], [...flags, ...pools])],
	});
}

export function bytecodeCompilerObjects(report: Report): Promise<string[]> {
	const flags = ["-O1", "-fno-common", ...PLATFORM, "-DmxCompile=1", "-DmxParse=1", ...XS_HEADERS];
	return compileObjects({
		title: "the bytecode compiler",
		compiler: HOST_COMPILER,
		report,
		sources: [
			...vendorSources(BYTECODE_COMPILER_FILES.map(engineFile), flags),
			...ownSources([join(QEMU, "compiler/compiler.c")], flags),
		],
	});
}

export const OUTPUTS = {
	board: join(BUILD, "firmware"),
	host: join(BUILD, "xs-host"),
};
