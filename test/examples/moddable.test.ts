/** The examples for the library, on simulated ESP32 boards that were prepared as their comments say. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { TICK_MS } from "../../host/testing/esp32/air.ts";
import type { Chip } from "../../host/testing/esp32/chip.ts";
import { compileFirmware } from "../../host/testing/esp32/firmware.ts";
import { Bench, CLUSTER } from "../firmware/board/bench.ts";

const MEMBERS = "1=192.168.1.11 2=192.168.1.12 3=192.168.1.13";

describe("the examples for Moddable", () => {
	let lines: string[];
	beforeEach(() => {
		lines = [];
		Object.assign(globalThis, { trace: (line: string) => lines.push(line) });
	});
	afterEach(() => Reflect.deleteProperty(globalThis, "trace"));

	/** Writes an example to each chip, and leaves journal and settings there. @returns by chip, the levels of its pins */
	function flash({ air, chips }: Bench, folder: string): Map<Chip, number[]> {
		const load = compileFirmware(`${folder}/main.js`);
		const { config } = JSON.parse(readFileSync(new URL(`../../${folder}/manifest.json`, import.meta.url), "utf8"));
		const all = new Map(chips.map((chip) => [chip, [] as number[]]));
		for (const [chip, pins] of all) {
			chip.config = { ...config, ssid: air.ssid, password: air.password };
			function digital({ pin }: { pin: number }) {
				return { write: (level: number) => (pins[pin] = Number(level)) };
			}
			chip.start = (modules) => (load({ ...modules, digital }, {})["default"] as () => void)();
			chip.boot();
		}
		return all;
	}

	async function until({ air }: Bench, holds: () => unknown, withinMs = 60_000): Promise<void> {
		for (const endMs = air.nowMs + withinMs; !holds(); air.advance(TICK_MS)) {
			assert.ok(air.nowMs < endMs, `${holds}\n${lines.slice(-10).join("")}`);
			await new Promise((resolve) => process.nextTick(resolve));
		}
	}

	it("runs a member on boards that have got journal and key from the firmware", async () => {
		const bench = new Bench(3).form();
		flash(bench, "examples/moddable");
		const leads = () => lines.find((line) => line.endsWith(": leads\n"));
		await until(bench, leads);
		bench.chips.find(({ address }) => leads()?.startsWith(`${address}:`))?.cutPower();
		const first = leads();
		await until(bench, () => lines.some((line) => line.endsWith(": leads\n") && line !== first));
	});

	it("drives one LED after a network that comes late, and on another board when the first one dies", async () => {
		const bench = new Bench(3);
		const application = compileFirmware("firmware/application/profile-a.js");
		for (const [at, chip] of bench.chips.entries()) {
			chip.start = (modules) => new (application(modules, {})["default"] as new () => object)();
			chip.boot();
			assert.match(bench.type(chip, `format ${CLUSTER} ${at + 1} ${MEMBERS} --no-key`, 4000), /restart to begin/);
		}
		const pins = flash(bench, "examples/moddable/led");
		const lit = () => bench.chips.filter((chip) => chip.isOn && pins.get(chip)?.[2] === 1);
		const isOne = () => {
			assert.ok(lit().length <= 1);
			return lit().length === 1;
		};
		const endMs = bench.air.nowMs + 45_000;
		bench.air.isolates = true;
		await until(bench, () => bench.air.nowMs >= endMs);
		bench.air.isolates = false;
		await until(bench, isOne);
		lit()[0].cutPower();
		await until(bench, isOne);
	});
});
