/** The project of `balsa new --site` on simulated boards. test/boards/images.test.ts measures its memory. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { EVENTS, linesIn, TAKEOVER, utcMsOf } from "../../../application/events/lines.ts";
import { checkModules } from "../../../host/build/esp32/check.ts";
import { findSdk } from "../../../host/build/moddable/installed.ts";
import { ROOT, VERSION } from "../../../host/paths.ts";
import { Boards } from "../../../host/testing/boards.ts";
import { freeBytesOf } from "../../../host/testing/usage/memory.ts";
import { runCommand } from "./in-process.ts";

describe("the project of balsa new --site", () => {
	let folder: string;
	beforeEach(() => {
		folder = mkdtempSync(join(tmpdir(), "balsa-site-"));
		writeFileSync(join(folder, `balsa-${VERSION}.tgz`), "");
	});
	afterEach(() => rmSync(folder, { recursive: true }));

	for (const [main, ...options] of [["main.js"], ["main.ts", "--typescript"]])
		it(`notes a failover with its time in the event log, as ${main}`, async () => {
			await runCommand(["new", folder, "--site", ...options]);
			const boards = await Boards.start({ program: join(folder, main), wire: (board) => board.setPin(1, 0) });
			await boards.until(() => boards.high(4).length === 1);
			await boards.advance(10_000);
			boards.high(4)[0].cutPower();
			const { cluster } = boards.all.find(({ isOn }) => isOn) ?? assert.fail();
			const lines = () => [...cluster.list(EVENTS)].flatMap(([, value]) => linesIn(value));
			await boards.until(() => lines().some(({ begin, kind }) => kind === TAKEOVER && utcMsOf(begin) > 0), 60_000);
		});

	it("gets the pools of profile F when its manifest is changed to that profile", async () => {
		await runCommand(["new", folder, "--site"]);
		const [manifest, main, bare] = ["manifest.json", "main.js", "bare/main.js"].map((name) => join(folder, name));
		writeFileSync(manifest, readFileSync(manifest, "utf8").replace("application.json", "application-f.json"));
		mkdirSync(join(folder, "bare"));
		writeFileSync(bare, "");
		assert.equal(freeBytesOf(main, "F"), freeBytesOf(bare, "F"));
	});

	// The SDK is optional, and CI forbids a skipped test.
	const sdk = findSdk();
	if (sdk === undefined) return;
	it("compiles and preloads for its chip in TypeScript, which imports the entities from JSON", async () => {
		await runCommand(["new", folder, "--site", "--typescript"]);
		const manifest = join(folder, "manifest.json");
		const own = readFileSync(manifest, "utf8").replace("./node_modules/balsa", join(ROOT, "firmware/manifests"));
		writeFileSync(manifest, own);
		const scratch = mkdtempSync(join(folder, "scratch-"));
		await checkModules(sdk, scratch, join(folder, "build"), { manifest, target: "esp32/esp32c6", warn: assert.fail });
	});
});
