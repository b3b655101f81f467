/** Lists what is compiled for the board, for the host and for the bytecode compiler, and with which options. */
import { dirname, join } from "node:path";
import { BUILD, LWIP, MBEDTLS, NATIVE, QEMU, XS } from "../../paths";
import { interpreterSource } from "./interpreter";
import { type EngineMemory, FOUND_ROWS } from "./memory";
import { compileObjects, type Source } from "./objects";

export const BOARD_COMPILER = "arm-none-eabi-gcc";
export const HOST_COMPILER = "gcc";

/** The engine without its parser. */
const ENGINE_FILES =
	"xsAll xsAPI xsArguments xsArray xsAtomics xsBigInt xsBoolean xsCommon xsDataView xsDate xsDebug xsError xsFunction xsGenerator xsGlobal xsJSON xsLockdown xsMapSet xsMarshall xsMath xsModule xsNumber xsObject xsProfile xsPromise xsProxy xsRegExp xsString xsSymbol xsdtoa xsmc xsre".split(
		" ",
	);
/** Our wrappers, and the file of the engine that each includes. */
const ENGINE_WRAPPERS = { memory: "xsMemory", forget: "xsType", defaults: "xsDefaults", builders: "xsProperty" };
const ENGINE_OWN = ["engine", "run", "stack", "preload", "colors", "natives"];
const BYTECODE_COMPILER_FILES =
	"xsBigInt xsCode xsCommon xsdtoa xsLexical xsre xsScope xsScript xsSourceMap xsSyntaxical xsTree".split(" ");
const BOARD_OWN = [
	"start",
	"console",
	"copy",
	"clock",
	"watchdog",
	"entropy",
	"flash",
	"slots",
	"loader",
	"ethernet",
	"datagrams",
	"main",
	"profile",
];
const LWIP_FILES = [
	"core/def core/inet_chksum core/init core/ip core/mem core/memp core/netif core/pbuf core/timeouts core/udp",
	"core/ipv4/etharp core/ipv4/icmp core/ipv4/ip4 core/ipv4/ip4_addr netif/ethernet",
]
	.join(" ")
	.split(" ");

export const MBEDTLS_FILES = "aes ccm cipher cipher_wrap constant_time hkdf md platform platform_util sha256".split(
	" ",
);

const PROCESSOR = ["-mcpu=cortex-m7", "-mthumb", "-mfpu=fpv5-d16", "-mfloat-abi=hard"];
const SECTIONS = ["-fno-common", "-ffunction-sections", "-fdata-sections"];
const PLATFORM = [...["-DINCLUDE_XSPLATFORM", '-DXSPLATFORM="platform.h"', "-DmxCESU8=1"], `-I${join(QEMU, "engine")}`];
const XS_HEADERS = ["includes", "platforms", "sources"].flatMap((folder) => ["-isystem", join(XS, folder)]);
const LWIP_HEADERS = [`-I${join(QEMU, "board/lwip")}`, "-isystem", join(LWIP, "src/include")];
const MBEDTLS_HEADERS = [
	...['-DMBEDTLS_CONFIG_FILE="parts.h"', `-I${join(QEMU, "mbedtls")}`],
	...["-isystem", join(MBEDTLS, "include")],
];
/** The bounds checks stay on: without them, a stack overflow in JavaScript overwrites memory. */
const ENGINE_DEFINES = ["-DmxRun=1", "-DmxBoundsCheck=1", "-DmxHostFunctionPrimitive=1", "-DmxUseDefaultCStackLimit=0"];
const STRICT = ["-std=gnu11", "-Wall", "-Wextra", "-Werror"];

export type Report = (line: string) => void;

export const ownSources = (paths: readonly string[], flags: readonly string[]): Source[] =>
	paths.map((path) => ({ path, flags: [...STRICT, ...flags], includes: [XS, QEMU, NATIVE] }));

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

/**
 * A file of platform/qemu/engine/interpreter: our interpreter; the same with samples of the line that runs, which the
 * image prints at its exit (profile.ts); or the engine's own, as an ESP32 has it. "sdk-run" is that too, but the engine
 * and the natives are compiled as the SDK does it.
 */
export type Interpreter = "interpreter" | "profiled-run" | "plain-run" | "sdk-run";

export interface BoardOptions {
	/** Modules and built-ins go to a read-only heap in flash. */
	preload: boolean;
	interpreter: Interpreter;
	memory: EngineMemory;
}

const engineSources = (flags: readonly string[], interpreter: Interpreter, memory: EngineMemory): Source[] => [
	...vendorSources(
		ENGINE_FILES.map((name) => join(XS, "sources", `${name}.c`)),
		flags,
	),
	...vendorSources(
		[...Object.keys(ENGINE_WRAPPERS), `interpreter/${interpreter.replace("sdk", "plain")}`].map((name) =>
			join(QEMU, "engine", `${name}.c`),
		),
		[...flags, `-DBALSA_FOUND_ROWS=${memory.foundRows ?? FOUND_ROWS}`, `-I${dirname(interpreterSource())}`],
		[
			...[QEMU, NATIVE, join(QEMU, "engine/interpreter/interpreter.c"), interpreterSource()],
			...Object.values(ENGINE_WRAPPERS).map((name) => join(XS, "sources", `${name}.c`)),
		],
	),
];

const engineOwn = ENGINE_OWN.map((name) => join(QEMU, "engine", `${name}.c`));

/** The options of the SDK's make.esp32.mk that shape the code. */
const LIKE_SDK = ["-Os", "-fno-inline-functions", "-fno-jump-tables", "-falign-functions=4"];

export const boardFlags = (interpreter?: Interpreter): string[] => [
	...PROCESSOR,
	...(interpreter === "sdk-run" ? LIKE_SDK : ["-O2"]),
	...SECTIONS,
	...PLATFORM,
	...ENGINE_DEFINES,
	...XS_HEADERS,
	"-DBALSA_PRELOAD=1",
];

/** @param natives C files of native modules */
export function boardObjects(
	{ interpreter, memory, preload }: BoardOptions,
	natives: readonly string[],
	report: Report,
): Promise<string[]> {
	const flags = boardFlags();
	// Only our own code asks for the options, so all boards share the objects of the engine and of the network.
	const own = [
		...flags,
		`-DBALSA_PRELOAD_MODULES=${preload ? 1 : 0}`,
		...(interpreter === "profiled-run" ? ["-DBALSA_PROFILE=1"] : []),
	];
	return compileObjects({
		title: "the engine and the board",
		compiler: BOARD_COMPILER,
		report,
		sources: [
			...engineSources(boardFlags(interpreter), interpreter, memory),
			...ownSources(engineOwn, own),
			...ownSources(natives, [...boardFlags(interpreter), ...MBEDTLS_HEADERS]),
			...cryptoSources(natives, flags),
			...ownSources(
				BOARD_OWN.map((name) => join(QEMU, "board", `${name}.c`)),
				[...own, ...LWIP_HEADERS],
			),
			...vendorSources(
				LWIP_FILES.map((name) => join(LWIP, "src", `${name}.c`)),
				[...flags, ...LWIP_HEADERS],
				[LWIP, join(QEMU, "board/lwip")],
			),
		],
	});
}

export interface HostOptions {
	/** -fsanitize=address,undefined for our own C */
	sanitize: boolean;
	memory: EngineMemory;
}

export const hostFlags = (): string[] => ["-O2", "-g", ...SECTIONS, ...PLATFORM, ...ENGINE_DEFINES, ...XS_HEADERS];
export const SANITIZERS = ["-fsanitize=address,undefined", "-fno-sanitize-recover=all", "-fno-omit-frame-pointer"];

export function hostObjects(options: HostOptions, natives: readonly string[], report: Report): Promise<string[]> {
	const flags = hostFlags();
	const own = options.sanitize ? [...flags, ...SANITIZERS] : flags;
	return compileObjects({
		title: "the engine for this machine",
		compiler: HOST_COMPILER,
		report,
		sources: [
			...engineSources(flags, "interpreter", options.memory),
			...ownSources(engineOwn, own),
			...ownSources(natives, [...own, ...MBEDTLS_HEADERS]),
			...cryptoSources(natives, flags),
			...ownSources([join(QEMU, "host/main.c"), join(QEMU, "host/drivers.c")], own),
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

/** @param fuses false for bytecode without superinstructions */
export function bytecodeCompilerObjects(fuses: boolean, report: Report): Promise<string[]> {
	const flags = ["-O1", "-fno-common", ...PLATFORM, "-DmxCompile=1", "-DmxParse=1", ...XS_HEADERS];
	return compileObjects({
		title: "the bytecode compiler",
		compiler: HOST_COMPILER,
		report,
		sources: [
			...vendorSources(
				BYTECODE_COMPILER_FILES.map((name) => join(XS, "sources", `${name}.c`)),
				flags,
			),
			...ownSources(
				["compiler", "fuse", "operands"].map((name) => join(QEMU, "compiler", `${name}.c`)),
				[...flags, `-DBALSA_FUSES=${fuses ? 1 : 0}`],
			),
		],
	});
}

/** The board's linker line, without inputs. */
export const BOARD_LINK = [
	...PROCESSOR,
	"--specs=nano.specs",
	"-nostartfiles",
	"-Wl,--gc-sections",
	"-Wl,--no-warn-rwx-segments",
	"-T",
	join(QEMU, "board/link.ld"),
];

export const OUTPUTS = {
	board: join(BUILD, "firmware"),
	host: join(BUILD, "xs-host"),
};
