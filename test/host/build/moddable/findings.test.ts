import assert from "node:assert/strict";
import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { PROFILE_F_PARTITION_BYTES } from "../../../../core/limits.ts";
import { EXTRAS } from "../../../../host/build/moddable/extras.ts";
import {
	creationOf,
	findDevice,
	findLink,
	findPartitions,
	findPreloads,
	findRainbow,
	ownModules,
	ownWarnings,
} from "../../../../host/build/moddable/findings.ts";
import { readManifest } from "../../../../host/build/moddable/manifest.ts";
import { modulesOf, preloadOf } from "../../../../host/build/moddable/preload.ts";
import { SMALL_PARTITION_BYTES } from "../../../../platform/node/member/profile.ts";

const ROOT = fileURLToPath(new URL("../../../../", import.meta.url));
const read = (path: string) => readFileSync(`${ROOT}${path}`, "utf8");

/** The lines of mcconfig's makefile that matter. */
function makefile(creation: string, preloads: readonly string[]): string {
	return [
		"MODULES = /sdk/modules",
		`CREATION = -c ${creation}`,
		"",
		"MODULES =\\",
		"	$(MODULES_DIR)/timer.xsb\\",
		"	$(MODULES_DIR)/core/raft/raft.xsb\\",
		"	$(MODULES_DIR)/firmware/main.xsb",
		"",
		"PRELOADS =\\",
		...preloads.map((preload) => `	-p ${preload}.xsb\\`),
		"",
		"",
	].join("\n");
}

const FIXED = "98304,0,3712,0,512,32,32,53,3,1024,17,0,firmware/main,0";
const ALL = ["timer", "core/raft/raft", "firmware/main"];
const SDKCONFIG = [
	"CONFIG_ESP_TASK_WDT_EN=y",
	"CONFIG_ESP_TASK_WDT_PANIC=y",
	"CONFIG_ESP_TASK_WDT_TIMEOUT_S=10",
	"CONFIG_ESP_SYSTEM_PANIC_PRINT_REBOOT=y",
	"CONFIG_ESP_CONSOLE_UART_DEFAULT=y",
	"CONFIG_ESP_WIFI_STATIC_RX_BUFFER_NUM=10",
	"CONFIG_ESP_WIFI_DYNAMIC_RX_BUFFER_NUM=12",
	"# CONFIG_ESP_WIFI_STA_DISCONNECTED_PM_ENABLE is not set",
	"CONFIG_BOOTLOADER_SKIP_VALIDATE_ALWAYS=",
].join("\n");

const BOARD = "firmware/manifest-board.json";
const APPLICATION = "firmware/application/manifest.json";

describe("what a build for Moddable must hold", () => {
	it("preloads each module of the project", () => {
		assert.deepEqual(ownModules(makefile(FIXED, ALL)), ["core/raft/raft", "firmware/main"]);
		assert.deepEqual(findPreloads(makefile(FIXED, ALL)), []);
		assert.match(findPreloads(makefile(FIXED, ["timer", "firmware/main"]))[0], /not preloaded.*core\/raft\/raft$/);
		assert.equal(findPreloads("").length, 1);
		const withProgram = makefile(FIXED, ALL).replace("firmware/main.xsb", "main.xsb");
		assert.deepEqual([ownModules(withProgram), findPreloads(withProgram)], [["core/raft/raft", "main"], []]);
	});

	it("has a fixed memory size that fits an ESP32", () => {
		assert.deepEqual(findDevice(makefile(FIXED, ALL), SDKCONFIG), []);
		assert.match(creationOf(makefile(FIXED, ALL)), /165888 bytes in all/);
		const found = (creation: string) => findDevice(makefile(creation, ALL), SDKCONFIG).join();
		assert.match(found("98304,1024,3712,0,512,0"), /may grow/);
		assert.match(found("98304,0,3712,64,512,0"), /may grow/);
		assert.match(found("98308,0,64,0,512,0"), /larger than a free block/);
		assert.match(found("96000,0,4928,0,512,0"), /larger than 157,696/);
		assert.notEqual(findDevice("", SDKCONFIG).length, 0);
		assert.deepEqual(findDevice(makefile("131072,0,5120,0,512", ALL), SDKCONFIG, true), []);
	});

	it("has a watchdog period above the longest erase, and a console", () => {
		const found = (from: string, to: string) => findDevice(makefile(FIXED, ALL), SDKCONFIG.replace(from, to)).join();
		assert.match(found("WDT_EN=y", "WDT_EN=n"), /CONFIG_ESP_TASK_WDT_EN is n/);
		assert.match(found("TIMEOUT_S=10", "TIMEOUT_S=1"), /not above/);
		assert.match(found("CONFIG_ESP_CONSOLE_UART_DEFAULT=y", ""), /not set/);
	});

	it("has a radio that stays on, enough dynamic buffers, and a boot loader that checks the image", () => {
		const found = (from: string, to: string) => findDevice(makefile(FIXED, ALL), SDKCONFIG.replace(from, to)).join();
		assert.match(found("# CONFIG_ESP_WIFI_STA", "# CONFIG_OTHER"), /DISCONNECTED_PM_ENABLE is not set, not n/);
		assert.match(found("BUFFER_NUM=12", "BUFFER_NUM=6"), /fewer dynamic buffers/);
		assert.match(found("VALIDATE_ALWAYS=", "VALIDATE_ALWAYS=y"), /does not check the image/);
	});

	it("has no rainbow on the target's LED", () => {
		for (const manifest of ["manifest.json", "firmware/manifests/manifest-profile-f.json", APPLICATION])
			assert.deepEqual(readManifest(ROOT + manifest).config, { led: { rainbow: false } });
		assert.deepEqual([findRainbow('"rainbow": true').length, findRainbow('"rainbow": false').length], [1, 0]);
	});

	it("has no linker warnings about the project's modules; warnings about the SDK are ignored", () => {
		const output = [
			"# xsl modules",
			"### 1748 instances, 1809 keys, 81 colors, 0 holes",
			"### warning: embedded:network/dnssd: default() dnssd: no const",
			"### warning: core/replica/replica: Replica() 0() status: no const",
			"### warning: core/replica/replica: Replica.prototype.boot.prototype: not frozen",
			"### error: firmware/main: default(): generator",
		].join("\n");
		assert.equal(ownWarnings(output).length, 2);
	});

	it("has a report about the flash and RAM of the linked modules", () => {
		const linked = findLink("#define mxAliasCount 113\n#define mxHeapCount 11179\n#define mxKeysCount 1928\n");
		assert.deepEqual(linked, { slots: 11179, slotBytes: 178864, aliases: 113, aliasBytes: 452, keys: 1928 });
		assert.throws(() => findLink(""));
	});

	it("has partition tables that fit 4 MB and 8 MB, and hold the journal", () => {
		const table = read("platform/moddable/partitions.csv");
		assert.deepEqual(findPartitions(table, "factory"), []);
		assert.deepEqual(findPartitions(read("platform/moddable/partitions-ota.csv"), "ota_1", 8), []);
		const small = read("platform/moddable/partitions-ota-4mb.csv");
		assert.deepEqual(findPartitions(small, "ota_1", 4, SMALL_PARTITION_BYTES / 2 ** 20), []);
		const megabytes = PROFILE_F_PARTITION_BYTES / 2 ** 20;
		assert.deepEqual(findPartitions(read("platform/moddable/partitions-f.csv"), "factory", 8, megabytes), []);
		const found = (from: string, to: string) => findPartitions(table.replace(from, to), "factory").join();
		assert.match(found("0x2F0000", "0x300000"), /overlaps/);
		assert.match(found("0x10000, ", "0x11000, "), /not aligned/);
		assert.match(found("0x300000, 0x100000", "0x310000, 0x100000"), /larger than 4 MB/);
		assert.match(found("balsa, ", "other, "), /no data partition balsa/);
	});

	it("has NVS and the journal at the same place in both partition tables", () => {
		const row = (path: string, name: string) =>
			read(path)
				.split("\n")
				.filter((line) => line.startsWith(`${name},`))
				.map((line) => line.replaceAll(" ", ""));
		for (const name of ["nvs", "balsa"])
			assert.deepEqual(
				row("platform/moddable/partitions.csv", name),
				row("platform/moddable/partitions-ota.csv", name),
			);
	});

	it("preloads every module that the firmware imports (npm run check -- moddable --write-preload)", () => {
		const firmware = `${ROOT}manifest.json`;
		const library = `${ROOT}firmware/manifests/manifest-library.json`;
		const lsm = `${ROOT}firmware/manifests/manifest-lsm.json`;
		assert.ok(modulesOf(firmware).includes("firmware/main"));
		assert.ok(modulesOf(library).length > 50);
		assert.ok(modulesOf(library).includes("core/bytes"), "the native twin");
		const others = [
			"firmware/manifests/manifest-profile-f.json",
			BOARD,
			APPLICATION,
			...EXTRAS.map(({ manifest }) => `firmware/manifests/${manifest}`),
		];
		for (const manifest of [firmware, library, lsm, ...others.map((name) => ROOT + name)])
			assert.deepEqual(preloadOf(manifest), modulesOf(manifest));
		const files = globSync("{core,application}/**/*.ts", { cwd: ROOT });
		const all = ["firmware/manifests/manifest-library.json", "firmware/manifests/manifest-lsm.json", ...others]
			.map(read)
			.join();
		for (const folder of new Set(files.map(dirname)))
			assert.equal(
				all.includes(`"${folder}/*"`),
				folder !== "core/twin",
				`boards need ${folder}, unless it is C's twin`,
			);
	});

	it("leaves the LSM tree out of an image of profile M", () => {
		// Moddable links each module of a manifest, whether or not a program imports it.
		for (const manifest of ["manifest.json", BOARD, "firmware/manifests/manifest-library.json"]) {
			assert.doesNotMatch(read(manifest), /lsm/);
			for (const module of modulesOf(`${ROOT}${manifest}`).filter((name) => existsSync(`${ROOT}${name}.ts`)))
				assert.doesNotMatch(read(`${module}.ts`), /from "[^"]*\blsm\//, `${module} imports the tree`);
		}
	});

	it("has a library for applications without a program of its own, which the firmware includes", () => {
		const { include } = JSON.parse(read("manifest.json")) as { include: string[] };
		assert.ok(include.includes("./firmware/manifests/manifest-library.json"));
		const library = read("firmware/manifests/manifest-library.json");
		assert.doesNotMatch(library, /"(main|creation|NAME)"|"(firmware\/|\.\.\/\w)/);
		// A path that the application sets counts more than the library's.
		for (const name of ["PARTITIONS_FILE", "SDKCONFIGPATH"]) assert.ok(library.includes(`"${name} ?="`));
		const application = JSON.parse(read("examples/moddable/manifest.json")) as { include: string[] };
		assert.ok(application.include.includes("../../firmware/manifests/manifest-library.json"));
	});
});
