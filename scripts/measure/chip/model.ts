/**
 * A model of the time that a chip needs: a cycle for each instruction, and a read of the flash for each miss of its cache.
 * The settings are those that the SDK 10.5.0 gives each chip (build/devices/esp32/xsProj-CHIP/sdkconfig.defaults), or else
 * the defaults of ESP-IDF 6.0. Balsa changes none of them. Paths without a folder are below ESP-IDF's `components`.
 */

export interface Cache {
	readonly kibibytes: number;
	readonly ways: number;
}

export interface ChipModel {
	readonly name: string;
	readonly megahertz: number;
	/** Of the bus to the flash: 4 for QIO, and 2 for DIO. */
	readonly wires: 2 | 4;
	readonly code: Cache;
	/** Without it, constants go through the cache for code. */
	readonly data?: Cache;
}

/** On all four chips. The sources below name it. */
export const LINE_BYTES = 32;
/** spi_flash/CHIP/Kconfig.flash_freq, and the SDK's setting for the plain ESP32. */
const FLASH_MEGAHERTZ = 80;

export const CHIP_MODELS: readonly ChipModel[] = [
	// esp_rom/esp32c3/include/esp32c3/rom/cache.h; DIO is the default of esptool_py/Kconfig.projbuild.
	{ name: "C3", megahertz: 160, wires: 2, code: { kibibytes: 16, ways: 8 } },
	// ESP32-C6 Series Datasheet, "Cache". Its rom/cache.h has the line, but repeats the C3's size and ways.
	{ name: "C6", megahertz: 160, wires: 4, code: { kibibytes: 32, ways: 4 } },
	// ESP32 Series Datasheet, 4.1.5 "Cache".
	{ name: "ESP32", megahertz: 240, wires: 4, code: { kibibytes: 32, ways: 2 } },
	// esp_system/port/soc/esp32s3/Kconfig.cache. It names 8 ways for data, but the chip's rom/cache.h allows only 4.
	{ name: "S3", megahertz: 240, wires: 4, code: { kibibytes: 16, ways: 8 }, data: { kibibytes: 32, ways: 4 } },
];

/** A command of 8 clocks, an address of 24 bits, idle clocks, and the line: esp_rom/esp32c3/include/esp32c3/rom/spi_flash.h. */
function clocksOfMiss(wires: 2 | 4): number {
	return 8 + 24 / wires + (wires === 4 ? 6 : 4) + (8 * LINE_BYTES) / wires;
}

export function millisecondsOf({ megahertz, wires }: ChipModel, instructions: number, misses: number): number {
	return (instructions / megahertz + (misses * clocksOfMiss(wires)) / FLASH_MEGAHERTZ) / 1000;
}
