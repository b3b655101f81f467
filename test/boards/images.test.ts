/** The files that `balsa esp32 build` hands to the SDK, run in XS by `balsa esp32 memory` of the installed package. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Memory, measureMemory } from "../../host/build/chip/memory.ts";
import { targetIn } from "../../host/build/project.ts";
import { BUILD, ROOT, VERSION } from "../../host/paths.ts";
import { addTools, BALSA, installPackage, PROJECTS, writeProject } from "../../scripts/build/package/projects.ts";

const MORE_ON_C6_BYTES = 43_776;
/** Their programs are those of other projects, at most in another language. */
const LIKE_OTHERS = ["pump", "new-typescript", "new-site-javascript", "tickets", "new-machine-typescript"];
/** By project: the pins that its program switches on. */
const PINS = {
	"new-javascript": [4],
	"new-site-typescript": [4],
	"new-machine-javascript": [4],
	chargers: [5, 4],
	door: [4],
	greenhouse: [5],
	sump: [4],
	well: [4],
};
/** By example whose work the command does not show: what its board prints. Those with only the library need a journal. */
const PRINTS = {
	sensor: { line: /^chip: writes 1$/m },
	moddable: { line: /^trace: .*: leads/m, journal: { profile: "M", hasKey: true } },
	"moddable/led": { line: /^chip: pin 2/m, journal: { profile: "A", hasKey: false } },
};

/** Every pump has all of them, and runs one. Programs with the same names share their compact code, which saves a compilation. */
const FLAWS = {
	leak: "let last; Clock.repeat(() => (last = { last }), 5000);",
	buffer: "Clock.set(() => { const held = new ArrayBuffer(8000); Clock.set(() => held, 5); }, 20_300);",
	readings: "new Float32Array(86_400);",
	failure: "return new Cluster().ready().then(() => sensor.read());",
	hang: "return new Promise(() => {});",
};

describe("the image for a chip", () => {
	let folder = "";
	before(() => {
		folder = mkdtempSync(join(tmpdir(), "balsa-images-"));
		installPackage(folder);
		addTools(folder);
		// The cache begins with the checkout's sources and objects: a first build takes a minute.
		mkdirSync(join(folder, "cache/balsa", VERSION), { recursive: true });
		mkdirSync(join(BUILD, "objects"), { recursive: true });
		for (const name of ["vendor", "objects"])
			symlinkSync(join(BUILD, name), join(folder, "cache/balsa", VERSION, name));
	});
	afterEach(() => rmSync(join(folder, "projects"), { recursive: true, force: true }));
	after(() => rmSync(folder, { recursive: true, force: true }));

	function memory(cwd: string, ...options: string[]) {
		const env = { ...process.env, XDG_CACHE_HOME: join(folder, "cache") };
		return spawnSync(BALSA, ["esp32", "memory", "--minutes", "1", ...options], { cwd, env, encoding: "utf8" });
	}

	/** @returns a project with the pump, whose `main` begins with this flaw */
	function pumpWith(flaw: keyof typeof FLAWS): string {
		const cases = Object.entries(FLAWS).map(([name, code]) => `if (FLAW === "flaw ${name}") { ${code} }`);
		const project = writeProject(folder, "pump");
		const main = readFileSync(join(project, "main.js"), "utf8").replace("main() {", `main() { ${cases.join(" ")}`);
		writeFileSync(join(project, "main.js"), `${main}import Clock from "timer"; let FLAW = "flaw ${flaw}";`);
		return project;
	}

	it("is run here for each project", () =>
		assert.deepEqual([...LIKE_OTHERS, ...Object.keys({ ...PINS, ...PRINTS })].sort(), [...PROJECTS].sort()));

	for (const [name, pins] of Object.entries(PINS))
		it(`of ${name} switches its output on, and keeps its memory`, () => {
			const project = writeProject(folder, name);
			// The command pulls the plug every ten seconds, which is before the contactor's rest ends.
			const main = join(project, "main.js");
			if (name === "chargers")
				writeFileSync(main, readFileSync(main, "utf8").replace("restMs: 30_000", "restMs: 2000"));
			// Nobody presses the dispenser's button.
			if (name.includes("machine"))
				writeFileSync(
					main,
					readFileSync(main, "utf8")
						.replace("button.read() === 0", "cluster.isReady && !wasPressed")
						.replace(", 50)", ", 1000)"),
				);
			const { status, stderr, stdout } = memory(project, "--json");
			assert.equal(status, 0, stderr);
			assert.doesNotMatch(stderr, /STACK_TIGHT/);
			const { freeBytes, outputs, shrinksBytesPerHour }: Memory = JSON.parse(stdout);
			assert.deepEqual([outputs, shrinksBytesPerHour], [pins, 0]);
			// The page and the alerts are not for a C3, and a state machine leaves the room of the store.
			if (/sump|well|site|machine/.test(name)) return assert.ok(freeBytes > 32_768, stdout);
			const freeOnC3 = freeBytes - (targetIn(project)?.chip === "esp32c6" ? MORE_ON_C6_BYTES : 0);
			assert.ok(freeOnC3 > 11_264 && freeOnC3 < 35_840, stdout);
		});

	for (const [name, { line, ...options }] of Object.entries(PRINTS))
		it(`of ${name} does its work`, async () => {
			const { output } = await measureMemory(join(ROOT, "examples", name, "manifest.json"), { minutes: 1, ...options });
			assert.match(output, line);
		});

	it("of a pump that leaks runs, and gets a warning with the rate", () => {
		const { status, stderr, stdout } = memory(pumpWith("leak"));
		assert.match(`${status} ${stderr}`, /^0 .*simulated 1 of 1 minutes.*MEMORY_SHRINKS/s);
		assert.match(stdout, /pin 4 went on/);
		// An object with one property takes two slots.
		assert.match(stdout, new RegExp(`shrinks by ${(2 * 16 * 3600) / 5} bytes an hour`));
	});

	it("of a pump that holds a buffer for a few milliseconds is charged for it", () => {
		const { stdout } = memory(pumpWith("buffer"), "--json");
		assert.ok(JSON.parse(stdout).freeChunkBytes < 8000, stdout);
	});

	it("of a pump with a day of readings does not fit", () => {
		const { status, stderr } = memory(pumpWith("readings"));
		assert.match(`${status} ${stderr}`, /^1 .*OUT_OF_MEMORY: .*main\.js:\d/s);
	});

	it("of a pump whose main has failed gets no figure", () => {
		const { status, stderr } = memory(pumpWith("failure"));
		assert.match(`${status} ${stderr}`, /^1 .*CRASHED: .*ReferenceError: .*sensor/s);
	});

	it("of a pump that never makes its Cluster gets no figure, although its member runs", () => {
		const { status, stderr } = memory(pumpWith("hang"));
		assert.match(`${status} ${stderr}`, /^1 .*CRASHED: .*has not called new Cluster\(\)/s);
	});

	it("is refused if its pools are larger than its chip's RAM", () => {
		const project = writeProject(folder, "pump");
		const manifest = {
			include: "./node_modules/balsa/manifest-application-m.json",
			balsa: { target: "esp32/esp32c3" },
		};
		writeFileSync(join(project, "manifest.json"), JSON.stringify(manifest));
		assert.match(memory(project).stderr, /BAD_MANIFEST: an esp32c3 has too little RAM/);
	});
});
