/** What a build must know of each chip. The sources are those of ESP-IDF 6.0. */
import { BuildFailed } from "./build.ts";

export interface Chip {
	/** In the head of an image (`esp_chip_id_t`). */
	readonly id: number;
	/** The level nearest to 2.80 V (Kconfig.power). Flash chips are specified from 2.7 V on. */
	readonly brownOutLevel: number;
	/** Lines for its sdkconfig, beside those of all chips. */
	readonly settings?: readonly string[];
	/** For $C_FLAGS_SUBPLATFORM, which follows the SDK's own flags. */
	readonly compilerFlags?: string;
	/** Where the heap above the static data would end if it were one range (`SOC_ROM_STACK_START`). */
	readonly heapEnd?: number;
	/** The heap of examples/sump, for a program with the alerts that has not been linked (docs/esp32.md). */
	readonly usualHeapBytes?: number;
	/** False for Xtensa. */
	readonly isRiscv: boolean;
	/** True if it has room for an application with profile M or F. */
	readonly hasMoreRam?: boolean;
}

/**
 * The SDK gives PWM the channels 4 to 7, so a chip with six channels would have only two outputs. These flags give it 2 to 5.
 * The `defines` of a manifest cannot do that, because modules/io/pwm/esp32/_pwm.c does not include mc.defines.h.
 */
const SIX_CHANNELS = "-DMODDEF_PWM_LEDC_CHANNEL=2 -DMODDEF_PWM_LEDC_CHANNEL_MAP=0x3C";

const CHIPS: { readonly [name: string]: Chip } = {
	esp32: { id: 0, brownOutLevel: 7, isRiscv: false },
	esp32c3: {
		id: 5,
		brownOutLevel: 5,
		isRiscv: true,
		compilerFlags: SIX_CHANNELS,
		heapEnd: 0x3fcde710,
	},
	esp32c6: {
		id: 13,
		brownOutLevel: 5,
		isRiscv: true,
		// With the radio for Thread and Zigbee, Kconfig lets Wi-Fi sleep whatever sdkconfig.defaults says.
		settings: ["CONFIG_IEEE802154_ENABLED=n"],
		// The SDK compiles without atomic instructions, and ESP-IDF has no functions in their place for this chip.
		compilerFlags: `-march=rv32imac_zicsr_zifencei ${SIX_CHANNELS}`,
		heapEnd: 0x4087e610,
		usualHeapBytes: 409_400,
		hasMoreRam: true,
	},
	esp32s3: {
		id: 9,
		brownOutLevel: 4,
		isRiscv: false,
		// A second range is the half of the data cache that the SDK does not use.
		heapEnd: 0x3fceee34 + 32_768,
		usualHeapBytes: 367_600,
		hasMoreRam: true,
	},
};

/** @param name as ESP-IDF has it @throws BuildFailed for a chip that is not known here */
export function chipOf(name: string): Chip {
	if (!Object.hasOwn(CHIPS, name))
		throw new BuildFailed(
			`Balsa has no settings for an ${name}: choose a target with one of ${Object.keys(CHIPS).join(", ")}`,
		);
	return CHIPS[name];
}
