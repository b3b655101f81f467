/** What a chip gets from manifest-io.json. The facts about the SDK are those of its release 8.2.3. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { runInNewContext } from "node:vm";
import { chipOf } from "../../../../host/build/moddable/chips.ts";
import { ROOT } from "../../../../host/paths.ts";

const read = (path: string) => readFileSync(join(ROOT, path), "utf8");
const INCLUDES: string[] = JSON.parse(read("firmware/manifests/manifest-io.json")).include;
const CLASSES = read("platform/moddable/io/classes.js")
	.replace(/^import device .*/m, "const { device } = globalThis;")
	.replace(/^import (\w+) from/gm, "const $1 =");

describe("the hardware of a chip", () => {
	it("has four channels for PWM", () => {
		// SOC_LEDC_CHANNEL_NUM of ESP-IDF.
		for (const [chip, count] of Object.entries({ esp32: 8, esp32c3: 6, esp32c6: 6, esp32s3: 8 })) {
			const flags = chipOf(chip).compilerFlags ?? "";
			// As in the SDK's _pwm.c, the map counts only if the channel is defined too.
			const map = flags.includes("_LEDC_CHANNEL=") ? Number(/_LEDC_CHANNEL_MAP=(\w+)/.exec(flags)?.[1]) : 0xf0;
			assert.equal(map, 0b1111 << (count - 4), chip);
		}
	});

	it("has device.io.PWM on a target that leaves it out, also if the SDK has frozen `device`", () => {
		assert.equal(INCLUDES[0], "../../platform/moddable/io/manifest.json");
		const provider = () => ({ io: { Digital: "the target's own" }, pin: { led: 10 } });
		for (const device of [provider(), Object.freeze(provider())]) {
			const { io, pin } = runInNewContext(`{ ${CLASSES} } device`, { device });
			assert.deepEqual([io.PWM, io.Digital, pin.led], ["embedded:io/pwm", "the target's own", 10]);
		}
	});

	it("lets the SDK add a class to device.io afterwards", () => {
		const { io } = runInNewContext(`"use strict"; { ${CLASSES} } device.io.SPI = "later"; device`, {
			device: { io: {} },
		});
		assert.deepEqual([io.PWM, io.SPI], ["embedded:io/pwm", "later"]);
	});

	it("names the manifests of sntp and pins/digital, and does not rely on another one to bring them", () => {
		assert.ok(INCLUDES.includes("$(MODDABLE)/modules/network/sntp/manifest.json"));
		assert.ok(read("firmware/application/manifest.json").includes("$(MODDABLE)/modules/pins/digital/manifest.json"));
	});
});
