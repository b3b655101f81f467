/** What a build must know of each chip. The sources are those of ESP-IDF 6. */
import { BuildFailed } from "./build.ts";

export interface Chip {
	/** In the head of an image (`esp_chip_id_t`). */
	readonly id: number;
	/** The level nearest to 2.80 V (Kconfig.power). Flash chips are specified from 2.7 V on. */
	readonly brownOutLevel: number;
	/** Where the heap above the static data would end if it were one range (`SOC_ROM_STACK_START`). */
	readonly heapEnd?: number;
	/** The heap of a linked site, for a program with the alerts that has not been linked (docs/esp32.md). */
	readonly usualHeapBytes?: number;
	/** False for Xtensa. */
	readonly isRiscv: boolean;
	/** True if it has room for an application with profile M or F. */
	readonly hasMoreRam?: boolean;
}

const CHIPS: { readonly [name: string]: Chip } = {
	esp32: { id: 0, brownOutLevel: 7, isRiscv: false },
	esp32c3: { id: 5, brownOutLevel: 5, isRiscv: true, heapEnd: 0x3fcde710 },
	esp32c6: {
		id: 13,
		brownOutLevel: 5,
		isRiscv: true,
		heapEnd: 0x4087e610,
		usualHeapBytes: 418_200,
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
