/** The modules that come with a manifest of their own. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { errorsOf } from "../../../../host/build/moddable/build";
import { extrasOf } from "../../../../host/build/moddable/extras";
import { readManifest } from "../../../../host/build/moddable/manifest";
import { mergeSdkconfig } from "../../../../host/build/moddable/sdkconfig";
import { ROOT } from "../../../../host/paths";
import { Boards } from "../../../../host/testing/boards";

describe("a program with balsa/alerts", () => {
	let folder = "";
	before(() => {
		folder = mkdtempSync(join(tmpdir(), "balsa-extras-"));
		writeFileSync(join(folder, "main.js"), 'import { sendAlerts } from "balsa/alerts";\nexport default sendAlerts;');
	});
	after(() => rmSync(folder, { recursive: true }));

	function manifest(...names: string[]): string {
		const include = names.map((name) => join(ROOT, `manifest-${name}.json`));
		writeFileSync(join(folder, "manifest.json"), JSON.stringify({ include, modules: { "*": "./main" } }));
		return join(folder, "manifest.json");
	}

	it("is told which include it lacks, by a build and by a test", async () => {
		const lack = /would lack balsa\/alerts: add ".\/node_modules\/balsa\/manifest-alerts.json"/;
		assert.throws(() => extrasOf(manifest("application", "io"), "esp32"), lack);
		await assert.rejects(Boards.start({ program: join(folder, "main.js") }), lack);
	});

	it("is refused as a client, with --flash 4, and for a small chip", () => {
		assert.throws(() => extrasOf(manifest("client", "alerts"), "esp32"), /NOT_A_MEMBER/);
		assert.throws(() => extrasOf(manifest("application", "alerts"), "esp32", "4"), /NO_LAYOUT.*--flash 8/);
		const extras = extrasOf(manifest("application", "alerts"), "esp32", "8");
		for (const chip of ["esp32", "esp32c3"])
			assert.throws(() => mergeSdkconfig({ chip, hasUsb: false, sdkconfig: "" }, 8, false, extras), /SMALL_CHIP/);
	});

	it("alone gets the settings, the C and the modules, all of them preloaded", () => {
		const path = manifest("application", "alerts");
		const merged = (extras = extrasOf(path, "esp32")) =>
			mergeSdkconfig({ chip: "esp32s3", hasUsb: false, sdkconfig: "" }, 8, false, extras);
		assert.deepEqual(
			[merged(), merged([])].map((text) => text.includes("DYNAMIC_BUFFER=y")),
			[true, false],
		);
		const { modules, preload, sources } = readManifest(path);
		const own = (names: Iterable<string>) => [...names].filter((name) => name.includes("alerts")).sort();
		assert.deepEqual(
			[own(preload), sources.some((name) => name.endsWith("alerts/post.c"))],
			[own(modules.keys()), true],
		);
		const plain = readManifest(manifest("application"));
		assert.deepEqual(own([...plain.modules.keys(), ...plain.sources].map((name) => name.replace(ROOT, ""))), []);
	});
});

describe("a build that the SDK refuses", () => {
	it("says what to do about a missing module, and about a comment in JSON", () => {
		const advice = (output: string) => errorsOf(output).split("\n").at(-1) ?? "";
		assert.match(advice('### ReferenceError: module "./entities.json" not found'), /add "\.\/entities".*as "entities"/);
		assert.match(advice('### ReferenceError: module "embedded:io/analog" not found'), /manifest-io\.json/);
		assert.match(advice("/a/entities.json:2: error: invalid character 47!"), /remove the comments/);
	});
});
