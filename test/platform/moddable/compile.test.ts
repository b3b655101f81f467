/**
 * The C of an ESP32 compiles without a warning, has each native that JavaScript names, needs no symbol that its chip
 * lacks, and refuses a wrong sdkconfig.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { ROOT } from "../../../host/paths.ts";
import { RISCV_COMPILER, RISCV_FLAGS } from "../../../scripts/build/riscv.ts";
import { suiteFolder } from "../../folders.ts";
import { describeXs } from "../../xs-tools.ts";
import { espHeaders } from "./esp-headers.ts";

const FOLDERS = ["platform/moddable", "platform/moddable/sleep", "platform/native"].map((folder) => join(ROOT, folder));
const WARNINGS = ["-Wall", "-Wextra", "-Wshadow", "-Wconversion", "-Werror"];
const WATCHDOG = ["ESP_TASK_WDT_EN", "ESP_TASK_WDT_PANIC", "ESP_TASK_WDT_TIMEOUT_S=10"];
const UPDATES = "BOOTLOADER_APP_ROLLBACK_ENABLE";
const ESP32 = [...WATCHDOG, "IDF_TARGET_ESP32", UPDATES, "ESP_BROWNOUT_DET_LVL=7", "ESP_CONSOLE_UART_NUM=0"];
const C3_WITH_USB = [...WATCHDOG, "IDF_TARGET_ESP32C3", "ESP_BROWNOUT_DET_LVL=5", "ESP_CONSOLE_USB_SERIAL_JTAG"];
const C6 = [...WATCHDOG, "IDF_TARGET_ESP32C6", "ESP_BROWNOUT_DET_LVL=5", "ESP_CONSOLE_UART_NUM=0"];
/** What XS, its host, lwIP, mbed TLS, FreeRTOS, ESP-IDF and the C library have on every chip. */
const OF_LIBRARIES =
	/^(_?xs|fx|mod|pbuf_|udp_|dns_|igmp_|tcpip_|ip_addr_|lwip_|sys_now$|psa_|mbedtls_|ux|esp_|heap_caps_|gpio_|REG_READ$|vPort|uart_|usb_serial_jtag_|(mem(cmp|cpy|move|set)|strlen|malloc|setjmp)$)/;
/** The arithmetic of libgcc, such as `__adddf3`. */
const OF_COMPILER = /^__[a-z]+[sd][fi]\d?$/;
/** ESP-IDF has these functions only for a chip without atomic instructions (esp_libc/src/stdatomic.c). */
const ATOMICS = /^__atomic_(load|store|exchange|fetch_add|add_fetch)_4$/;
/** Our variables, and what ESP-IDF has in RAM. Code or constants in the flash would show as `.text` or `.rodata`. */
const REACHED_BY_TICK = [
	".bss",
	"REG_READ",
	"esp_timer_get_time",
	"esp_timer_start_once",
	"gpio_ll_output_disable",
	"gpio_ll_set_level",
	"gpio_ll_set_output_enable_ctrl",
	"vPortEnterCritical",
	"vPortExitCritical",
];
/** The lwIP of an ESP32-C3 and C6 has IPv6. The headers of mbed TLS are Debian's. */
const RISCV = [...RISCV_FLAGS, "-DLWIP_IPV6=1", "-idirafter", "/usr/include"];

function filesOf(suffix: string): string[] {
	return FOLDERS.flatMap((folder) => globSync(`*${suffix}`, { cwd: folder }).map((name) => join(folder, name)));
}

/** @returns the compiler with the SDK's flags for a chip */
function compilerFor(chip: string): string[] {
	return [RISCV_COMPILER ?? "", ...RISCV, ...(chip === "esp32c6" ? ["-march=rv32imac"] : [])];
}

/** @returns the symbols that our files need, and that not every chip has */
function undefinedIn(symbols: string): string[] {
	const defined = new Set(symbols.match(/(?<= [TDRB] )\w+/g));
	const isKnown = (name: string) => defined.has(name) || OF_LIBRARIES.test(name) || OF_COMPILER.test(name);
	return [...new Set(symbols.match(/(?<= U )\w+/g))].filter((name) => !isKnown(name));
}

function assertNatives(symbols: string): void {
	const named = filesOf(".js").flatMap((path) => readFileSync(path, "utf8").match(/(?<=@ ")\w+/g) ?? []);
	assert.deepEqual(symbols.match(/(?<= T )xs_\w+/g)?.sort(), named.sort());
	const declared = (suffix: string) =>
		readFileSync(join(FOLDERS[0], `natives${suffix}`), "utf8")
			.match(/(?<=^export function )\w+/gm)
			?.sort();
	assert.deepEqual(declared(".js"), declared(".d.ts"));
}

describeXs("the C of an ESP32", () => {
	const folder = suiteFolder();

	/** @returns the symbols of the files, as nm lists them */
	function compile(sdkconfig: readonly string[], suffix = ".c", [compiler, ...options]: string[] = ["gcc"]): string {
		const defines = ["-DESP_PLATFORM", ...sdkconfig.map((setting) => `-DCONFIG_${setting}`)];
		const flags = [...espHeaders(folder), "-O0", ...options, ...defines, ...WARNINGS];
		const files = filesOf(suffix);
		execFileSync(compiler, [...flags, "-c", ...files], { cwd: folder, stdio: "pipe" });
		return execFileSync(
			"nm",
			files.map((file) => `${basename(file, ".c")}.o`),
			{ cwd: folder, encoding: "utf8" },
		);
	}

	it("defines the natives that JavaScript names, and no others, with either console", () => {
		for (const sdkconfig of [ESP32, C3_WITH_USB]) assertNatives(compile(sdkconfig));
	});

	it("keeps the deadline of the outputs without the flash", () => {
		compile(ESP32, "job-outputs.c");
		const inRam = (option: string) =>
			execFileSync("objdump", [option, "--section=.iram1", "job-outputs.o"], { cwd: folder, encoding: "utf8" });
		assert.match(inRam("--syms"), / onTick$/m);
		assert.deepEqual([...new Set(inRam("--reloc").match(/(?<= R_\w+ +)\.?\w+/g))].sort(), REACHED_BY_TICK);
	});

	const forRiscv = RISCV_COMPILER === undefined ? it.skip : it;

	forRiscv("needs no symbol that an ESP32-C3 lacks", () => {
		const symbols = compile([...C3_WITH_USB, UPDATES], ".c", compilerFor("esp32c3"));
		assertNatives(symbols);
		const others = undefinedIn(symbols);
		assert.ok(others.length > 0, "a C3 has no atomic instructions");
		for (const name of others) assert.match(name, ATOMICS);
	});

	forRiscv("needs no symbol that an ESP32-C6 lacks", () => {
		for (const sdkconfig of [C6, [...C6, UPDATES]]) {
			const symbols = compile(sdkconfig, ".c", compilerFor("esp32c6"));
			assertNatives(symbols);
			assert.deepEqual(undefinedIn(symbols), []);
		}
	});

	it("does not compile without Balsa's watchdog, level of brown-out, or console", () => {
		const lacking = (name: string) => C3_WITH_USB.filter((setting) => !setting.includes(name));
		assert.throws(() => compile(lacking("WDT_EN"), "device.c"), /no task watchdog.*npm run sdkconfig/);
		assert.throws(() => compile([...lacking("BROWNOUT"), "ESP_BROWNOUT_DET_LVL=7"], "device.c"), /below 2.7 V/);
		assert.throws(() => compile(lacking("CONSOLE"), "console.c"), /no console/);
	});
});
