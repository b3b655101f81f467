/** Why a board started, in words. */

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
