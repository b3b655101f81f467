/** The C of an ESP32 compiles without a warning, has each native that JavaScript names, and refuses a wrong sdkconfig. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { ROOT } from "../../../scripts/build/firmware/paths";
import { RISCV_COMPILER, RISCV_FLAGS } from "../../../scripts/build/moddable/riscv";
import { describeXs } from "../../xs-tools";
import { espHeaders } from "./esp-headers";

const FOLDERS = ["platform/moddable", "platform/native"].map((folder) => join(ROOT, folder));
const WARNINGS = ["-Wall", "-Wextra", "-Wshadow", "-Wconversion", "-Werror"];
const WATCHDOG = ["ESP_TASK_WDT_EN", "ESP_TASK_WDT_PANIC", "ESP_TASK_WDT_TIMEOUT_S=10"];
const ESP32 = [
	...WATCHDOG,
	"IDF_TARGET_ESP32",
	"BOOTLOADER_APP_ROLLBACK_ENABLE",
	"ESP_BROWNOUT_DET_LVL=7",
	"ESP_CONSOLE_UART_NUM=0",
];
const C3_WITH_USB = [...WATCHDOG, "IDF_TARGET_ESP32C3", "ESP_BROWNOUT_DET_LVL=5", "ESP_CONSOLE_USB_SERIAL_JTAG"];
/** The lwIP of an ESP32-C3 and C6 has IPv6. The headers of mbed TLS are Debian's. */
const RISCV = [...RISCV_FLAGS, "-DLWIP_IPV6=1", "-idirafter", "/usr/include"];

function filesOf(suffix: string): string[] {
	return FOLDERS.flatMap((folder) =>
		readdirSync(folder)
			.filter((name) => name.endsWith(suffix))
			.map((name) => join(folder, name)),
	);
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
	let folder = "";
	before(() => {
		folder = mkdtempSync(join(tmpdir(), "balsa-esp32-"));
	});
	after(() => rmSync(folder, { recursive: true }));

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

	(RISCV_COMPILER === undefined ? it.skip : it)(
		"compiles for RISC-V, and needs only atomics of four bytes there",
		() => {
			for (const sdkconfig of [ESP32, C3_WITH_USB]) {
				const symbols = compile(sdkconfig, ".c", [RISCV_COMPILER ?? "", ...RISCV]);
				assertNatives(symbols);
				// ESP-IDF has the others for some chips only.
				assert.deepEqual(new Set(symbols.match(/(?<=__atomic_\w+_)\d+$/gm)), new Set("4"));
			}
		},
	);

	it("does not compile without Balsa's watchdog, level of brown-out, or console", () => {
		const lacking = (name: string) => C3_WITH_USB.filter((setting) => !setting.includes(name));
		assert.throws(() => compile(lacking("WDT_EN"), "device.c"), /no task watchdog.*npm run sdkconfig/);
		assert.throws(() => compile([...lacking("BROWNOUT"), "ESP_BROWNOUT_DET_LVL=7"], "device.c"), /below 2.7 V/);
		assert.throws(() => compile(lacking("CONSOLE"), "console.c"), /no console/);
	});
});
