/** The modules that come with a manifest of their own. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { writeCompleted } from "../../../../host/build/completion/completed.ts";
import { needsOf } from "../../../../host/build/completion/needs.ts";
import { errorsOf } from "../../../../host/build/moddable/build.ts";
import { chipOf } from "../../../../host/build/moddable/chips.ts";
import { checkSlots } from "../../../../host/build/moddable/extras.ts";
import { findSmallHeap, freeHeapBytes } from "../../../../host/build/moddable/heap.ts";
import { readManifest } from "../../../../host/build/moddable/manifest.ts";
import { mergeSdkconfig } from "../../../../host/build/moddable/sdkconfig.ts";
import { ROOT } from "../../../../host/paths.ts";
import { Boards } from "../../../../host/testing/boards.ts";
import { suiteFolder } from "../../../folders.ts";

const SUMP = join(ROOT, "examples/sump/manifest.json");

describe("a program with balsa/alerts", () => {
	const folder = suiteFolder();
	before(() => {
		writeFileSync(join(folder, "main.js"), 'import { sendAlerts } from "balsa/alerts";\nexport default sendAlerts;');
	});

	function manifest(...names: string[]): string {
		const include = names.map((name) => join(ROOT, `firmware/manifests/manifest-${name}.json`));
		writeFileSync(join(folder, "manifest.json"), JSON.stringify({ include, modules: { "*": "./main" } }));
		return join(folder, "manifest.json");
	}

	const completed = (path: string, chip: string) => writeCompleted(join(folder, "completed"), needsOf(path), chip);

	it("is refused as a client, with --flash 4, and for a small chip", async () => {
		assert.throws(() => needsOf(manifest("client")), /NOT_A_MEMBER: balsa\/alerts/);
		await assert.rejects(Boards.start({ program: join(folder, "main.js") }), /NOT_A_MEMBER/);
		const needs = needsOf(manifest("application"));
		assert.throws(() => checkSlots(needs.extras, "4"), /NO_LAYOUT.*--flash 8/);
		checkSlots(needs.extras, "8");
		for (const chip of ["esp32", "esp32c3"]) assert.throws(() => completed(needs.manifest, chip), /SMALL_CHIP/);
	});

	it("is warned if the heap of its chip cannot hold a post", () => {
		const warning = (path: string, chip: string, heapBytes?: number) =>
			findSmallHeap({ manifest: completed(path, chip), target: `esp32/${chip}` }, chip, heapBytes).join();
		// With the code of Wi-Fi in RAM.
		assert.match(warning(SUMP, "esp32s3", 349_844), /^SMALL_HEAP: an esp32s3 .* Choose profile A/);
		assert.match(warning(manifest("application-m"), "esp32s3"), /^SMALL_HEAP/);
		assert.equal(warning(SUMP, "esp32s3"), "");
		assert.equal(warning(manifest("application-f"), "esp32c6"), "");
		assert.equal(findSmallHeap({ manifest: manifest("application-m"), target: "esp32" }, "esp32s3").join(), "");
	});

	it("leaves a C6 45,000 bytes for packets beside a post and four replies of the page, as the sump", () => {
		const free = freeHeapBytes(
			Number(chipOf("esp32c6").usualHeapBytes),
			readManifest(completed(SUMP, "esp32c6"), "esp32/esp32c6").creation,
		);
		assert.ok(free - 38_000 - 13_000 >= 45_000, `${free}`);
	});

	it("alone gets the settings, the C and the modules, all of them preloaded", () => {
		const path = completed(manifest("application"), "esp32s3");
		const merged = (extras = needsOf(path).extras) =>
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
		assert.match(advice('### ReferenceError: module "./window.js" not found'), /add "\.\/window" .* manifest\.json\.$/);
		assert.match(
			advice('### ReferenceError: module "embedded:sensor/Probe" not found'),
			/manifest for embedded:sensor/,
		);
		assert.match(advice("/a/entities.json:2: error: invalid character 47!"), /remove the comments/);
	});
});
