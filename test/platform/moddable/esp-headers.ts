/** Lets the C of an ESP32 compile without ESP-IDF. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { hostFlags } from "../../../host/build/toolchain/engine.ts";
import { LWIP } from "../../../host/paths.ts";

/** The headers for which esp-idf.h stands. */
const HEADERS = [
	"app_update/include/esp_ota_ops.h",
	"arch/cc.h",
	"arch/sys_arch.h",
	"lwipopts.h",
	"driver/gpio.h",
	"driver/uart.h",
	"esp_private/esp_gpio_reserve.h",
	"esp_private/system_internal.h",
	"hal/gpio_ll.h",
	"soc/gpio_reg.h",
	"soc/gpio_sig_map.h",
	"soc/io_mux_reg.h",
	"soc/uart_pins.h",
	"esp_driver_usb_serial_jtag/include/driver/usb_serial_jtag.h",
	"mc.defines.h",
	"mc.xs.h",
	"sdkconfig.h",
	"xsHost.h",
	...[
		"attr",
		"freertos_hooks",
		"heap_caps",
		"mac",
		"netif",
		"now",
		"partition",
		"random",
		"sleep",
		"system",
		"task_wdt",
		"timer",
		"wifi",
	].map((name) => `esp_${name}.h`),
];

/** Writes these headers into a folder. @returns the compiler's options for them, and for those of lwIP and XS */
export function espHeaders(folder: string): string[] {
	for (const path of HEADERS.map((header) => join(folder, header))) {
		mkdirSync(dirname(path), { recursive: true });
		writeFileSync(path, `#include "${join(import.meta.dirname, "esp-idf.h")}"\n`);
	}
	// Without the emulated board's own version of xsmc.h.
	const engine = hostFlags().filter((flag) => !flag.endsWith("/inline"));
	return [`-I${folder}`, "-isystem", join(LWIP, "src/include"), ...engine];
}
