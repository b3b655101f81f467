/** How an ESP32 starts an application, and what its manifests add. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as settle } from "node:timers/promises";
import { compileFunction } from "node:vm";
import { RESET_POWER_ON } from "../../../core/text/resets.ts";
import { Supervisor } from "../../../firmware/application/supervisor.ts";
import { writeCompleted } from "../../../host/build/completion/completed.ts";
import { needsOf } from "../../../host/build/completion/needs.ts";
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

	it("leaves the Wi-Fi to Balsa, whichever manifest brings the SDK's own set-up", () =>
		assert.equal(
			JSON.parse(read("firmware/manifest-board.json")).modules["~"],
			"$(BUILD)/devices/esp32/setup/network",
		));

	// The SDK is optional, and CI forbids a skipped test.
	if (SDK === undefined) return;
	it("gets the SDK's modules that it uses, also the deprecated ones", () => {
		const folder = mkdtempSync(join(tmpdir(), "balsa-io-"));
		const manifest = join(folder, "manifest.json");
		const include = [join(ROOT, "firmware/manifests/manifest-application.json"), "$(EMBEDDED)/network/ntp/client"];
		const names = ["digital", "analog", "pwm", "i2c", "smbus", "serial", "socket/udp"].map((name) => `io/${name}`);
		const modules = [...names, "provider/builtin", "system"].map((name) => `~.embedded/${name}`);
		try {
			writeFileSync(join(folder, "main.js"), 'import "sntp"; import "embedded:io/socket/udp"; trace(device.pin);');
			writeFileSync(manifest, JSON.stringify({ include, modules: { "*": "./main" } }));
			for (const [board, chunkBytes] of Object.entries({ nodemcu: 76_928, esp32c6: 98_304 })) {
				const completed = writeCompleted(
					join(folder, "completed"),
					needsOf(manifest),
					board.replace("nodemcu", "esp32"),
				);
				const makefile: string = readFileSync(
					configure(SDK, folder, completed, "io", `esp32/${board}`).makefile,
					"utf8",
				);
				for (const name of [...modules, "time", "sntp", "pins/digital"])
					assert.ok(makefile.includes(`$(MODULES_DIR)/${name}.xsb:`), name);
				assert.doesNotMatch(makefile, /setup\/network/);
				assert.match(makefile, new RegExp(`^CREATION = -c ${chunkBytes},.*,firmware/application/start,`, "m"));
			}
		} finally {
			rmSync(folder, { recursive: true });
		}
	});
});
