/** The stacks of an ESP32's script. `npm run footprint -- --stack` prints the figures. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { RISCV } from "../../../host/build/toolchain/processors.ts";
import { ROOT } from "../../../host/paths.ts";
import { measureStack } from "../../../scripts/measure/esp32/stack/measure.ts";
import { describeRiscv } from "../../xs-tools.ts";

const TASK_BYTES = 10_240;
/**
 * For what the emulator lacks: the SDK's event loop below the script, and ESP-IDF's drivers and an interrupt above it.
 * XS also stops the board if it finds less than 1,024 bytes left.
 */
const MARGIN_BYTES = 2_560;
const MANIFESTS: Record<string, string> = {
	A: "firmware/manifests/manifest-application.json",
	F: "firmware/manifests/manifest-application-f.json",
};

describeRiscv("the whole firmware of an ESP32 on RV32IMC, with a user's callbacks on top", () => {
	let measured: Awaited<ReturnType<typeof measureStack>>;

	before(async () => {
		measured = await measureStack();
	});

	it("leaves 2,560 of the task's 10,240 bytes of machine stack, even with a collection in its deepest call", () => {
		assert.ok(measured.stages.every(({ callBytes, collectionBytes }) => callBytes > 0 && collectionBytes > 0));
		assert.ok(measured.peakBytes <= TASK_BYTES - MARGIN_BYTES, JSON.stringify(measured, null, 1));
	});

	it("fits the stack of XS that an application's manifest gives it", () => {
		for (const use of measured.stages) {
			const { creation } = JSON.parse(readFileSync(join(ROOT, MANIFESTS[use.profile]), "utf8"));
			assert.ok(use.stackSlots <= creation.stack, JSON.stringify(use));
		}
	});

	it("is measured with a jmp_buf as large as that of Espressif's newlib", () => {
		const input = '#include <setjmp.h>\n_Static_assert(sizeof(jmp_buf) == 304, "");';
		const { status, stderr } = spawnSync(`${RISCV.tools}gcc`, [...RISCV.flags, "-fsyntax-only", "-xc", "-"], { input });
		assert.equal(status, 0, String(stderr));
	});
});
