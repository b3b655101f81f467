/** The C of an ESP32 compiles without a warning, has each native that JavaScript names, and refuses a wrong sdkconfig. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { hostFlags } from "../../../scripts/build/firmware/engine";
import { LWIP, ROOT } from "../../../scripts/build/firmware/paths";
import { describeXs } from "../../xs-tools";

const FOLDERS = ["platform/moddable", "platform/native"].map((folder) => join(ROOT, folder));
/** The headers for which esp-idf.h stands. */
const HEADERS = [
	"app_update/include/esp_ota_ops.h",
	"arch/cc.h",
	"arch/sys_arch.h",
	"lwipopts.h",
	"driver/uart.h",
	"esp_driver_usb_serial_jtag/include/driver/usb_serial_jtag.h",
	"mc.xs.h",
	"sdkconfig.h",
	"xsHost.h",
	...["heap_caps", "mac", "partition", "random", "system", "task_wdt", "timer", "wifi"].map((name) => `esp_${name}.h`),
];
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

function filesOf(suffix: string): string[] {
	return FOLDERS.flatMap((folder) =>
		readdirSync(folder)
			.filter((name) => name.endsWith(suffix))
			.map((name) => join(folder, name)),
	);
}

describeXs("the C of an ESP32", () => {
	let folder = "";
	before(() => {
		folder = mkdtempSync(join(tmpdir(), "balsa-esp32-"));
		for (const path of HEADERS.map((header) => join(folder, header))) {
			mkdirSync(dirname(path), { recursive: true });
			writeFileSync(path, `#include "${join(import.meta.dirname, "esp-idf.h")}"\n`);
		}
	});
	after(() => rmSync(folder, { recursive: true }));

	/** @returns the names of the natives that the files define */
	function compile(sdkconfig: readonly string[], suffix = ".c"): string[] {
		const defines = ["-DESP_PLATFORM", ...sdkconfig.map((setting) => `-DCONFIG_${setting}`)];
		const flags = [
			`-I${folder}`,
			"-isystem",
			join(LWIP, "src/include"),
			...hostFlags(),
			"-O0",
			...defines,
			...WARNINGS,
		];
		const object = join(folder, "all.o");
		execFileSync("gcc", [...flags, "-r", ...filesOf(suffix), "-o", object], { stdio: "pipe" });
		return execFileSync("nm", [object], { encoding: "utf8" }).match(/(?<= T )xs_\w+/g) ?? [];
	}

	it("defines the natives that JavaScript names, and no others, with either console", () => {
		const named = filesOf(".js").flatMap((path) => readFileSync(path, "utf8").match(/(?<=@ ")\w+/g) ?? []);
		for (const sdkconfig of [ESP32, C3_WITH_USB]) assert.deepEqual(compile(sdkconfig).sort(), named.sort());
	});

	it("does not compile without Balsa's watchdog, level of brown-out, or console", () => {
		const lacking = (name: string) => C3_WITH_USB.filter((setting) => !setting.includes(name));
		assert.throws(() => compile(lacking("WDT_EN"), "device.c"), /no task watchdog.*npm run sdkconfig/);
		assert.throws(() => compile([...lacking("BROWNOUT"), "ESP_BROWNOUT_DET_LVL=7"], "device.c"), /below 2.7 V/);
		assert.throws(() => compile(lacking("CONSOLE"), "console.c"), /no console/);
	});
});
