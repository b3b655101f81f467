/** The cases of `npm run check -- moddable` that run the SDK's drivers of sensors. Each returns what is wrong. */
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { measureMemory } from "../../host/build/chip/memory.ts";
import { driversOf, needsC } from "../../host/build/drivers.ts";
import { setUpBoards } from "../../host/build/emulated/set-up.ts";
import { Boards, tryFaults } from "../../host/exports/testing.ts";
import { ROOT } from "../../host/paths.ts";
import { writeEntryPoints } from "./package/entry-points.mjs";
import { readingsOf, writeSensorProject } from "./sensors-page.ts";

const SENSORS = "modules/drivers/sensors";
const [HEATER, FAN] = [18, 19];

/** What an SHT3x sends at 25 °C and 95 %, each with its checksum. */
const DAMP = [0x66, 0x66, 0x93, 0xf3, 0x33, 0x22];

const problemsOf = (work: Promise<unknown>) =>
	work.then(
		() => [],
		(error) => [String(error)],
	);

/** Imports each driver on a simulated board. Only those with parts in C, or that import such a module, may fail. */
export async function loadEach(sdk: string, folder: string): Promise<string[]> {
	const [manifest, program] = [join(folder, "manifest.json"), join(folder, "main.js")];
	const include = readdirSync(join(sdk, SENSORS), { recursive: true, encoding: "utf8" })
		.filter((path) => basename(path) === "manifest.json")
		.map((path) => `$(MODDABLE)/${SENSORS}/${path}`);
	mkdirSync(folder);
	writeFileSync(manifest, JSON.stringify({ include }));
	const all = [...driversOf(manifest).modules].filter(([, path]) => path.includes(SENSORS));
	const inC = all.flatMap(([name, path]) => (needsC(path) ? name : []));
	const problems = all.length < include.length ? ["some manifests of drivers give no module"] : [];
	for (const [name] of all.filter(([name]) => !inC.includes(name))) {
		writeFileSync(program, `import Driver from "${name}"; trace(typeof Driver, "\\n");`);
		const started = Boards.start({ program, boards: 1, key: false });
		const loaded = started.then((boards) => boards.until(() => boards.all[0].lines.includes("function"), 5000));
		const [problem] = await problemsOf(loaded);
		if (problem?.includes("has functions in C")) inC.push(name);
		else if (problem !== undefined) problems.push(`${name}: ${problem}`);
	}
	const count = all.length - inC.length - problems.length;
	console.log(
		`  ${count} of ${all.length} drivers load; these need C: ${inC.map((name) => basename(name)).join(", ")}`,
	);
	return problems;
}

async function play(program: string): Promise<void> {
	const goal = ({ all }: Boards) => all.every((board) => !board.isOn || readingsOf(board) === "-2.5,0.4");
	const boards = await Boards.start({ program, boards: 1, key: false, strict: true });
	const [board] = boards.all;
	await boards.until(() => goal(boards) && board.pin(HEATER) && !board.pin(FAN));
	board.attachI2C(0x44, { read: () => DAMP });
	await boards.until(() => readingsOf(board)?.startsWith("-2.5,0.95") === true && board.pin(FAN));
	board.attachOneWire(2, [{ celsius: 20, holdsBus: true }]);
	board.attachI2C(0x44, null);
	await boards.until(() => readingsOf(board) === "," && !board.pin(HEATER) && board.pin(FAN));
	await tryFaults({ program, seeds: 1, extraMs: 0, goal });
}

/** Runs the manual's examples with the DS18B20 and the SHT3x on simulated boards, under all faults. */
export function testExamples(folder: string): Promise<string[]> {
	return problemsOf(play(writeSensorProject(folder, ["celsius", "humidity"])));
}

/** Runs them in XS, as `balsa esp32 memory` does. */
export async function measureExamples(folder: string): Promise<string[]> {
	setUpBoards(process.stderr);
	writeSensorProject(folder, ["celsius", "humidity", "watts"]);
	mkdirSync(join(folder, "node_modules"));
	writeEntryPoints(ROOT);
	symlinkSync(ROOT, join(folder, "node_modules/balsa"));
	const { freeBytes, output } = await measureMemory(join(folder, "manifest.json"), { minutes: 1 });
	console.log(`  ${freeBytes} bytes stay free`);
	return output.includes("readings -2.5,0.4,1500") ? [] : [`the readings are wrong:\n${output}`];
}
