/** Makes projects of the examples in docs/sensors.md. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { HIGHEST_LEVEL } from "../../core/level";
import { ROOT } from "../../host/paths";

const IMPORT = /^import .*\n/gm;

/**
 * Writes a project whose program prints its readings each second, as in "readings 40,1500".
 * @param readings the variables of the examples to take
 * @returns the path of its main file
 */
export function writeSensorProject(folder: string, readings: readonly string[]): string {
	const page = readFileSync(join(ROOT, "docs/sensors.md"), "utf8");
	const [shared, include, ...blocks] = Array.from(page.matchAll(/^```js(?:on)?\n(.*?)^```/gms), ([, code]) => code);
	const code = shared + readings.map((name) => blocks.find((block) => block.includes(name))).join("");
	const manifest = {
		include: JSON.parse(include),
		modules: { "*": "./main" },
		preload: ["main"],
		config: { clusterLevel: String(HIGHEST_LEVEL) },
		balsa: { target: "esp32/esp32c6" },
	};
	const main = `import Cluster from "balsa"; ${code.match(IMPORT)?.join("")} export default function main() {
		const cluster = new Cluster(); ${code.replace(IMPORT, "")}
		Timer.repeat(() => trace("readings " + [${readings}] + "\\n"), 1000);
	}`;
	mkdirSync(folder, { recursive: true });
	writeFileSync(join(folder, "manifest.json"), JSON.stringify(manifest));
	writeFileSync(join(folder, "main.devices.js"), blocks[blocks.length - 1]);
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
