/** Makes projects of the examples in docs/sensors.md. */
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../host/paths.ts";

const IMPORT = /^import .*\n/gm;
/** By name of a reading: the heading of its example, and the expression that has it. */
const EXAMPLES = {
	celsius: ["A DS18B20", "thermometer.celsius"],
	humidity: ["A driver on I2C", "humidity"],
	flow: ["Pulses", "flow"],
	watts: ["A Modbus meter", "meter.value"],
} as const;

/** Copies the modules of examples/drivers into a project, as a user would. */
export function copyDrivers(folder: string): void {
	for (const file of ["ds18b20.ts", "modbus.ts"])
		copyFileSync(join(ROOT, "examples/drivers", file), join(folder, file));
}

/**
 * Writes a project whose program prints its readings each second, as in "readings 0.4,1500".
 * @param readings those of the examples to take
 * @returns the path of its main file
 */
export function writeSensorProject(folder: string, readings: readonly (keyof typeof EXAMPLES)[]): string {
	const page = readFileSync(join(ROOT, "docs/sensors.md"), "utf8");
	const blockOf = (heading: string) => page.slice(page.indexOf(`# ${heading}\n`)).split(/^```.*\n/m)[1];
	const code = ["Sensors", ...readings.map((name) => EXAMPLES[name][0])].map(blockOf).join("");
	const manifest = {
		...JSON.parse(blockOf("Drivers")),
		balsa: { target: "esp32/esp32c6" },
	};
	const main = `import Cluster from "balsa"; ${code.match(IMPORT)?.join("")} export default function main() {
		const cluster = new Cluster(); ${code.replace(IMPORT, "")}
		Timer.repeat(() => trace("readings " + [${readings.map((name) => EXAMPLES[name][1])}] + "\\n"), 1000);
	}`;
	mkdirSync(folder, { recursive: true });
	writeFileSync(join(folder, "manifest.json"), JSON.stringify(manifest));
	writeFileSync(join(folder, "main.devices.js"), blockOf("Their simulated devices"));
	copyDrivers(folder);
	writeFileSync(join(folder, "main.js"), main);
	return join(folder, "main.js");
}

/** @returns what a board with such a program has printed last */
export function readingsOf({ lines }: { readonly lines: readonly string[] }): string | undefined {
	return [...lines]
		.reverse()
		.find((line) => line.startsWith("readings "))
		?.slice("readings ".length);
}
