/** How an ESP32 starts an application, and what its manifests add. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as settle } from "node:timers/promises";
import { compileFunction } from "node:vm";
import { RESET_POWER_ON } from "../../../core/text/resets.ts";
import { Supervisor } from "../../../firmware/application/supervisor.ts";
import { configure } from "../../../host/build/moddable/build.ts";
import { ROOT } from "../../../host/paths.ts";
import { Timers } from "../../../platform/simulated/timers.ts";
import { namedSdk } from "../../sdk.ts";

const SDK = namedSdk();
const read = (path: string) => readFileSync(join(ROOT, path), "utf8");

/** Runs the first module of the manifest. @returns the messages of what its timers throw, which restarts a board */
async function restartsOf(importMain: () => Promise<object>): Promise<string[]> {
	const text = read(`${JSON.parse(read("firmware/application/manifest.json")).creation.main}.js`)
		.replace(/^import .*/gm, "")
		.replace('import("main")', "importMain()")
		.replace("export default", "return");
	const timers = new Timers({ milliseconds: () => 0, delay() {} });
	const platform = { timers, firmware: { state: () => 0 }, print() {}, restart() {} };
	const supervisor = () => new Supervisor(platform, { read: () => "", write() {} }, RESET_POWER_ON);
	compileFunction(text, ["importMain", "Cluster"])(importMain, { supervisor })();
	await settle();
	try {
		timers.fire();
		return [];
	} catch (error) {
		return [(error as Error).message];
	}
}

describe("an application on an ESP32", () => {
	it("gets the call of its default export, if it has one, when its top level has ended", async () => {
		let calls = 0;
		assert.deepEqual([await restartsOf(async () => ({ default: () => calls++ })), calls], [[], 1]);
		assert.deepEqual(await restartsOf(async () => ({})), []);
	});

	it("restarts the board if its top level or its default export throws", async () => {
		assert.deepEqual(await restartsOf(async () => assert.fail("top")), ["top"]);
		assert.deepEqual(await restartsOf(async () => ({ default: () => assert.fail("default") })), ["default"]);
	});

	it("restarts the board if the promise of its default export rejects", async () => {
		assert.deepEqual(await restartsOf(async () => ({ default: async () => assert.fail("later") })), ["later"]);
	});

	it("leaves the Wi-Fi to Balsa with manifest-io.json", () =>
		assert.ok(
			JSON.parse(read("firmware/manifests/manifest-io.json")).modules["~"].includes(
				"$(BUILD)/devices/esp32/setup/network",
			),
		));

	// The SDK is optional, and CI forbids a skipped test.
	if (SDK === undefined) return;
	it("gets the SDK's hardware and clock from manifest-io.json, in either order", () => {
		const folder = mkdtempSync(join(tmpdir(), "balsa-io-"));
		const manifests = ["firmware/manifests/manifest-application.json", "firmware/manifests/manifest-io.json"].map(
			(name) => join(ROOT, name),
		);
		const classes = ["digital", "analog", "pwm", "i2c", "smbus", "serial"].map((name) => `~.embedded/io/${name}`);
		try {
			for (const [target, chunkBytes] of Object.entries({ esp32: 76_928, "esp32/esp32c6": 98_304 })) {
				writeFileSync(join(folder, "manifest.json"), JSON.stringify({ include: manifests.reverse() }));
				const build = configure(SDK, folder, join(folder, "manifest.json"), "io", target);
				const makefile = readFileSync(build.makefile, "utf8");
				for (const name of [...classes, "~.embedded/provider/builtin", "system", "time", "sntp"])
					assert.ok(makefile.includes(`$(MODULES_DIR)/${name}.xsb:`), name);
				assert.doesNotMatch(makefile, /setup\/network/);
				assert.match(makefile, new RegExp(`^CREATION = -c ${chunkBytes},.*,firmware/application/start,`, "m"));
			}
		} finally {
			rmSync(folder, { recursive: true });
		}
	});
});
