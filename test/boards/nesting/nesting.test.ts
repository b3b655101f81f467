/** The machine stack of each chip, as `balsa esp32 memory` judges it. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { measureMemory } from "../../../host/build/chip/memory.ts";
import { judgeStack } from "../../../host/build/chip/stack.ts";
import { defaultCreation } from "../../../host/build/moddable/manifest.ts";

describe("nested async functions in Balsa's callbacks", () => {
	let output = "";
	before(async () => {
		({ output } = await measureMemory(join(import.meta.dirname, "manifest.json"), { minutes: 1 }));
	});
	const until = (name: string) => output.slice(0, output.indexOf(`nested in ${name}`));

	it("have room for eight levels on a C6, an S3 and an ESP32", () => {
		for (const name of ["work", "watch", "onStart", "onStop", "share", "fairShare", "lastKnown", "problems", "update"])
			assert.ok(output.includes(`nested in ${name}`), name);
		for (const chip of ["esp32c6", "esp32s3", "esp32"])
			for (const profile of ["A", "M", "F", "client"])
				assert.equal(judgeStack(output, defaultCreation(profile, `esp32/${chip}`), chip).stackWarning, undefined);
	});

	it("overflow a C3 with five levels in a worker, but not with the stack that the error advises", () => {
		const judge = (nativeStack = 0) => judgeStack(until("five"), { ...defaultCreation("A"), nativeStack }, "esp32c3");
		assert.throws(judge, ({ message }) => {
			assert.match(message, /^STACK_OVERFLOW: .* has 10240 .* at nest \(\.\/main\.js:\d+\)/s);
			return judge(Number(/"nativeStack": (\d+)/.exec(message)?.[1])).stackWarning === undefined;
		});
	});

	it("get only a warning if they just fit, or if the project names no chip", () => {
		const { stackBytes, stackWarning } = judgeStack(output, defaultCreation("A"));
		const tight = judgeStack(output, { ...defaultCreation("A"), nativeStack: stackBytes }, "esp32c3");
		for (const warning of [stackWarning, tight.stackWarning]) assert.match(String(warning), /^STACK_TIGHT/);
	});

	it("each take what they took on an emulated C3 and ESP32, within 5 %", () => {
		for (const [chip, bytes] of Object.entries({ esp32c3: 848, esp32: 336 })) {
			const [five, eight] = ["five", "work"].map(
				(name) => judgeStack(until(name), { ...defaultCreation("A"), nativeStack: 20_000 }, chip).stackBytes,
			);
			assert.ok(Math.abs((eight - five) / (3 * bytes) - 1) < 0.05, `${chip}: ${five}, ${eight}`);
		}
	});
});
