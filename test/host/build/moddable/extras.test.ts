/** The modules that come with a manifest of their own. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { errorsOf } from "../../../../host/build/moddable/build";
import { chipOf } from "../../../../host/build/moddable/chips";
import { extrasOf } from "../../../../host/build/moddable/extras";
import { findSmallHeap, freeHeapBytes } from "../../../../host/build/moddable/heap";
import { readManifest } from "../../../../host/build/moddable/manifest";
import { mergeSdkconfig } from "../../../../host/build/moddable/sdkconfig";
import { ROOT } from "../../../../host/paths";
import { Boards } from "../../../../host/testing/boards";

const SUMP = join(ROOT, "examples/sump/manifest.json");

describe("a program with balsa/alerts", () => {
	let folder = "";
	before(() => {
		folder = mkdtempSync(join(tmpdir(), "balsa-extras-"));
		writeFileSync(join(folder, "main.js"), 'import { sendAlerts } from "balsa/alerts";\nexport default sendAlerts;');
	});
	after(() => rmSync(folder, { recursive: true }));

	function manifest(...names: string[]): string {
		const include = names.map((name) => join(ROOT, `firmware/manifests/manifest-${name}.json`));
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

	it("is warned if the heap of its chip cannot hold a post", () => {
		const warning = (path: string, chip: string, heapBytes?: number) =>
			findSmallHeap({ manifest: path, target: `esp32/${chip}` }, chip, heapBytes).join();
		// With the code of Wi-Fi in RAM.
		assert.match(warning(SUMP, "esp32s3", 349_844), /^SMALL_HEAP: an esp32s3 .* Lower heap.initial/);
		assert.match(warning(manifest("application-m", "alerts"), "esp32s3"), /^SMALL_HEAP/);
		assert.equal(warning(SUMP, "esp32s3"), "");
		assert.equal(warning(manifest("application-f", "alerts"), "esp32c6"), "");
		assert.equal(warning(manifest("application-m"), "esp32s3"), "");
	});

	it("leaves a C6 45,000 bytes for packets beside a post and four replies of the page, as the sump", () => {
		const free = freeHeapBytes(Number(chipOf("esp32c6").usualHeapBytes), readManifest(SUMP, "esp32/esp32c6").creation);
		assert.ok(free - 38_000 - 13_000 >= 45_000, `${free}`);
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
