/** Why a board started, in words. */

export const RESET_POWER_ON = 1;
export const RESET_PIN = 2;
export const RESET_SOFTWARE = 3;
export const RESET_TASK_WATCHDOG = 6;
export const RESET_DEEP_SLEEP = 8;
export const RESET_USB = 11;

/** Indexed by `esp_reset_reason_t` of ESP-IDF, on all boards. XS restarts by software after an uncaught exception. */
export const RESETS: readonly string[] = Object.freeze([
	"unknown",
	"power-on",
	"reset pin",
	"software",
	"panic",
	"interrupt watchdog",
	"task watchdog",
	"watchdog",
	"deep sleep",
	"brown-out",
	"SDIO",
	"USB",
	"JTAG",
	"eFuse",
	"power glitch",
	"lock-up",
]);
