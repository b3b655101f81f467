/** A project includes only the manifest of its profile. The build adds what the program imports, and chooses the pools. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { writeCompleted } from "../../../host/build/completion/completed.ts";
import { needsOf } from "../../../host/build/completion/needs.ts";
import { poolsBeside } from "../../../host/build/completion/pools.ts";
import { PROFILE_MANIFESTS, type Profile, readManifest } from "../../../host/build/moddable/manifest.ts";
import { ROOT } from "../../../host/paths.ts";
import { Boards } from "../../../host/testing/boards.ts";
import { projects } from "../testing/project.ts";

const balsas = (name: string) => join(ROOT, "firmware/manifests", name);
const PAGE = 'import { servePage } from "balsa/page"; trace(typeof servePage);';
const ALERTS = 'import { sendAlerts } from "balsa/alerts"; trace(typeof sendAlerts);';
const ANALOG = 'import Analog from "embedded:io/analog"; trace(typeof Analog);';

describe("the manifest of a build", () => {
	const project = projects();
	const manifestOf = (main: string) => join(dirname(main), "manifest.json");

	/** @param files further modules, which the manifest names */
	function added(code: string, files: Record<string, string> = {}, more: string[] = []): string[] {
		const modules = { "*": ["./main", ...Object.keys(files).map((name) => `./${name}`)] };
		const main = project(code, { include: [PROFILE_MANIFESTS.A, ...more].map(balsas), modules });
		for (const [name, text] of Object.entries(files)) writeFileSync(join(dirname(main), name), text);
		const { additions, ofSdk } = needsOf(manifestOf(main));
		return [...ofSdk, ...additions].map((path) => basename(path, ".json").replace("manifest-", ""));
	}

	/** @returns the slots and the bytes of chunks, on which a chip's image agrees with tests and emulated boards */
	function pools(profile: Profile, chip: string, code: string, creation = {}, more: string[] = []): number[] {
		const include = [PROFILE_MANIFESTS[profile], ...more].map(balsas);
		const target = `esp32/${chip}`;
		const main = project(code, { include, creation, modules: { "*": "./main" }, balsa: { target } });
		const built = writeCompleted(join(dirname(main), "built"), needsOf(manifestOf(main), target), chip);
		const [ofChip, simulated] = [readManifest(built, target).creation, poolsBeside(main, profile)].map(
			({ chunk, heap }) => [heap.initial, chunk.initial],
		);
		assert.deepEqual(simulated, ofChip);
		return ofChip;
	}

	it("gets the page, the alerts and the hardware that the program uses", () => {
		assert.deepEqual(added(PAGE + ALERTS), ["alerts", "page"]);
		assert.deepEqual(added(ANALOG + PAGE, {}, ["manifest-page.json"]), ["analog"]);
		assert.deepEqual(added('import("embedded:io/i2c"); import "embedded:io/smbus";'), ["i2c"]);
		assert.deepEqual(added('import "sntp"; import "embedded:io/socket/udp";'), ["socket", "sntp"]);
		for (const code of ["trace(device.pin)", "trace(globalThis.device)", 'import "embedded:provider/builtin";'])
			assert.deepEqual(added(code), ["$(IO)", "system"], code);
	});

	it("gets nothing for Digital, for a variable that is named device, or for a comment", () => {
		const code = `import "embedded:io/digital"; const device = { io: "device" }; trace(device.io);\n// ${PAGE}`;
		assert.deepEqual(added(code), []);
	});

	it("follows imports through the project's modules, but not to types or to a module that nobody loads", () => {
		const native = `${ANALOG} export function read() @ "xs_read";`;
		assert.deepEqual(added('import "one";', { "one.ts": 'export * from "./two";', "two.js": native }), ["analog"]);
		assert.deepEqual(added('import "one";', { "one.ts": 'import type Pwm from "embedded:io/pwm";' }), []);
		assert.deepEqual(added("", { "unused.js": PAGE }), []);
		assert.deepEqual(added("import(trace.name);", { "late.js": PAGE }), ["page"]);
	});

	it("is the project's own if that lacks nothing, and keeps the project's settings otherwise", () => {
		const fields = { include: balsas(PROFILE_MANIFESTS.A), modules: { "*": "./main" }, config: { sntp: "own" } };
		const built = (manifest: string) => writeCompleted(join(manifest, "../built"), needsOf(manifest), "esp32c3");
		const [whole, withIo] = ["trace({ radio: 1 });", ANALOG].map((code) => manifestOf(project(code, fields)));
		assert.equal(built(whole), whole);
		assert.deepEqual(JSON.parse(readFileSync(built(withIo), "utf8")).include, [
			"$(MODDABLE)/examples/manifest_base.json",
			"$(IO)/analog",
			withIo,
		]);
	});

	it("tells a member that its program is plain, unless a module of it may give the option radio or machine", () => {
		const isPlain = (code: string, other = "", include: unknown[] = [balsas(PROFILE_MANIFESTS.A)]) => {
			const main = project(code, { include, modules: { "*": ["./main", "./other"] } });
			writeFileSync(join(dirname(main), "other.js"), other);
			const built = writeCompleted(join(dirname(main), "built"), needsOf(manifestOf(main)), "esp32c3");
			return Reflect.get(readManifest(built).config, "plainProgram") === "1";
		};
		const options = "export default { machine: {} };";
		assert.ok(isPlain('// without a radio\ntrace("machine/mode", "washing-machine");', options));
		for (const code of ['import "other";', "import(trace.name);", 'trace({ "radio": 1 });', "trace.radio = 1;"])
			assert.ok(!isPlain(code, options), code);
		assert.ok(!isPlain("", "", [balsas(PROFILE_MANIFESTS.A), { git: "../options.git" }]));
	});

	it("has pools that follow the profile, the chip and the imports", () => {
		assert.deepEqual(pools("A", "esp32s3", ""), [5000, 76_928]);
		assert.deepEqual(pools("A", "esp32s3", PAGE), [5760, 88_064]);
		assert.deepEqual(pools("A", "esp32c6", PAGE), [6400, 98_304]);
		assert.deepEqual(pools("A", "esp32s3", PAGE + ALERTS), [5760, 88_064]);
		assert.deepEqual(pools("A", "esp32c6", ALERTS), [6400, 88_064]);
		assert.deepEqual(pools("F", "esp32c6", PAGE + ALERTS), [6400, 110_592]);
	});

	it("keeps a larger pool, and does not let those of another profile shrink its own", () => {
		const ofSite = { heap: { initial: 5760 }, chunk: { initial: 88_064 } };
		const extras = ["manifest-alerts.json", "manifest-page.json"];
		assert.deepEqual(pools("A", "esp32c6", ALERTS, { heap: { initial: 7000 } }), [7000, 88_064]);
		assert.deepEqual(pools("A", "esp32c6", ALERTS, ofSite, extras), [6400, 88_064]);
		assert.deepEqual(pools("A", "esp32c6", ALERTS, {}, extras), [6400, 98_304]);
		assert.deepEqual(pools("F", "esp32c6", ALERTS, ofSite, extras), [6400, 110_592]);
	});

	it("lets a small chip trade one pool for the other", () => {
		const trade = { heap: { initial: 5400 }, chunk: { initial: 70_000 } };
		assert.deepEqual(pools("A", "esp32c3", "", trade), [5400, 70_000]);
	});

	it("is not missed by a test, which refuses a chip that the build refuses", async () => {
		const program = (target: string) =>
			project(ANALOG + PAGE + ALERTS, { include: balsas(PROFILE_MANIFESTS.A), balsa: { target } });
		await Boards.start({ program: program("esp32/esp32c6"), boards: 1 });
		await assert.rejects(Boards.start({ program: program("esp32/esp32c3"), boards: 1 }), /SMALL_CHIP/);
	});
});
