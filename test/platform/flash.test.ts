import { join } from "node:path";
import { SparedFlash } from "../../core/journal/medium/spared-flash.ts";
import { NodeFlash, PARTITION_BYTES } from "../../platform/node/drivers/flash.ts";
import { SimulatedFlash } from "../../sim/flash/simulated-flash.ts";
import { temporaryFolder } from "../folders.ts";
import { FLASH_CASES } from "./flash-cases.ts";

const SECTOR_BYTES = 4096;

describe("Flash", () => {
	for (const [name, run] of Object.entries(FLASH_CASES)) {
		it(`of the simulator ${name}`, () => run(new SimulatedFlash(PARTITION_BYTES, SECTOR_BYTES)));

		it(`with a spare sector ${name}`, () => {
			const chip = new SimulatedFlash(PARTITION_BYTES, SECTOR_BYTES);
			chip.stuck.add(1);
			run(new SparedFlash(chip, SECTOR_BYTES));
		});

		it(`in a file ${name}`, () => {
			using folder = temporaryFolder();
			NodeFlash.create(join(folder.path, "flash"));
			const flash = new NodeFlash(join(folder.path, "flash"));
			try {
				run(flash);
			} finally {
				flash.close();
			}
		});
	}
});
