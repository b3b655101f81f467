/** With a Moddable SDK whose engine is not checked, C reads no private structure of XS, or does not compile. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Plugin } from "esbuild";
import { buildHost } from "../../../host/build/emulated/build.ts";
import { compileObjects } from "../../../host/build/toolchain/objects.ts";
import { BUILD, NATIVE, QEMU, ROOT } from "../../../host/paths.ts";
import { must } from "../../../host/system/process.ts";
import { SUM } from "../../../scripts/harness/run-on-xs.ts";
import { describeXs } from "../../xs-tools.ts";
import { espHeaders } from "./esp-headers.ts";

const FOLDER = join(BUILD, "unchecked-sdk");
const CONFIG = ["ESP_TASK_WDT_EN", "ESP_TASK_WDT_PANIC", "ESP_TASK_WDT_TIMEOUT_S=10", "IDF_TARGET_ESP32"]
	.concat("BOOTLOADER_APP_ROLLBACK_ENABLE", "ESP_BROWNOUT_DET_LVL=7", "ESP_CONSOLE_UART_NUM=0")
	.map((setting) => `-DCONFIG_${setting}`);

const filesOf = (folder: string) =>
	readdirSync(join(ROOT, folder)).flatMap((name) => (name.endsWith(".c") ? join(ROOT, folder, name) : []));

/** @returns the compiler's options for the pinned engine, disguised as that of an SDK */
function sdkFlags(checked: number): string[] {
	mkdirSync(FOLDER, { recursive: true });
	writeFileSync(join(FOLDER, "sdk.h"), `#include "${join(QEMU, "engine/platform.h")}"\n#undef BALSA_PLATFORM_H\n`);
	const flags = espHeaders(FOLDER).map((flag) => flag.replace('"platform.h"', '"sdk.h"'));
	return [...flags, "-DESP_PLATFORM", ...CONFIG, `-DBALSA_SDK_CHECKED=${checked}`];
}

const gcc = (...words: string[]) => spawnSync("gcc", words, { encoding: "utf8" });

describeXs("the C of an ESP32, with an SDK that is not checked", () => {
	it("compiles without the private headers of XS, which it uses with a checked SDK", () => {
		const files = ["platform/moddable", "platform/native"].flatMap(filesOf);
		const warnings = ["-Wall", "-Wextra", "-Wshadow", "-Wconversion", "-Werror"];
		const { status, stderr } = gcc(...sdkFlags(0), ...warnings, "-fsyntax-only", ...files);
		assert.equal(status, 0, stderr);
		assert.doesNotMatch(gcc(...sdkFlags(0), "-M", ...files).stdout, /xs\/sources\//);
		assert.match(gcc(...sdkFlags(1), "-M", join(ROOT, "platform/native/bytes.c")).stdout, /xs\/sources\/xsAll.h/);
	});

	it("has natives that pass the cases of core/bytes", async () => {
		const flags = [...sdkFlags(0), "-O0"];
		const sources = ["bytes.c", "cbor.c"].map((name) => ({ path: join(NATIVE, name), flags, includes: [NATIVE] }));
		const entry = join(FOLDER, "entry.ts");
		const tests = join(ROOT, "test/xs");
		writeFileSync(entry, `import "${tests}/bytes.xs";\nexport { finish as default } from "${tests}/harness";\n`);
		// The module takes the place of the usual one, so that only these objects define its natives.
		const portable = join(FOLDER, "portable");
		const redirect: Plugin = {
			name: "portable",
			setup: ({ onResolve, resolve }) =>
				onResolve({ filter: /\/bytes\.ts$/ }, ({ kind }) => resolve("./portable", { kind, resolveDir: FOLDER })),
		};
		const { path } = await buildHost({
			entry,
			name: "test-unchecked-sdk",
			isInterpreted: true,
			plugins: [redirect],
			modules: [{ name: "portable", javascript: join(NATIVE, "bytes.js"), sources: [], replaces: [portable] }],
			link: await compileObjects({ title: "natives", compiler: "gcc", sources, report: () => {} }),
		});
		assert.match(await must(path, []), SUM);
	});

	it("refuses compact code, and says why", () => {
		for (const file of [...filesOf("platform/moddable/translated"), ...filesOf("platform/moddable/host")]) {
			const preprocess = (checked: number) => gcc(...sdkFlags(checked), "-E", "-o", join(FOLDER, "out.i"), file);
			assert.ok(preprocess(0).stderr.includes("whose engine is checked"), file);
			assert.equal(preprocess(1).status, 0, file);
		}
	});

	it("does not affect the emulated boards, which keep their fast paths", () => {
		assert.match(gcc(...espHeaders(FOLDER), "-M", join(ROOT, "platform/native/bytes.c")).stdout, /xsAll.h/);
	});
});
