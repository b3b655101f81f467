/** What alarms cost the flash of the settings. Weeks pass here, so the setting is used without a cluster. */
import assert from "node:assert/strict";
import type { Host } from "../../application/access/host.ts";
import { AlarmSetting } from "../../application/problems/alarm-setting.ts";
import type { Finding } from "../../core/wire/problems.ts";
import { NvsPages } from "../../host/testing/esp32/nvs.ts";

const DAYS = 10;
const STEP_MS = 30_000;
const ERASES_MAX = 100_000;
const TEXT = "the door of the freezer is open, ".repeat(3);

const alarmOf = (name: string, text = TEXT): Finding => ({ code: "ALARM", name, text });
const doors = (count: number) => Array.from({ length: count }, (_, at) => alarmOf(`door ${at}`));

function board() {
	// The board's other settings, and the radio's calibration.
	const settings = new Map(Array.from({ length: 30 }, (_, at) => [`other${at}`, "x".repeat(80)]));
	const pages = new NvsPages();
	const flash = { isFull: false };
	const write = (key: string, text: string) => {
		if (flash.isFull) return;
		pages.write(settings, key, text);
		settings.set(key, text);
	};
	const host = { memos: { read: (key: string) => settings.get(key) ?? "", write } } as Host;
	const setting = new AlarmSetting();
	const follow = (standing: Finding[], nowMs: number) => setting.follow(host, standing, nowMs);
	return { flash, follow, pages, saved: () => new AlarmSetting().read(host), settings, write };
}

const CHATTER: Record<string, (step: number) => Finding[]> = {
	"one that chatters each minute": (step) => doors(step % 2),
	"twelve whose every end lasts": (step) => doors(12).filter((_, at) => (step + at) % 23 === 0),
	"one with a reading in its text": (step) => [alarmOf("door", `${step} °C`)],
};
const NEW_NAMES: typeof CHATTER = {
	"names that never repeat": (step) => [alarmOf(`error ${step}`)],
	"such names beside 30 that stand": (step) => [alarmOf(`error ${step}`), ...doors(30)],
};

describe("the setting with a board's alarms", () => {
	for (const [kind, standingAt] of Object.entries({ ...CHATTER, ...NEW_NAMES }))
		it(`lasts ten years with ${kind}`, () => {
			const { pages, follow, write } = board();
			for (let step = 1; step * STEP_MS < DAYS * 86_400_000; step++) {
				follow(standingAt(step), step * STEP_MS);
				// `sendAlerts` saves its clock once a minute while there is a problem.
				if (step % 2 === 0) write("alertsClock", `${step * STEP_MS}`);
			}
			const erases = Math.ceil((pages.erases * 3653) / DAYS);
			assert.ok(erases < ERASES_MAX, `${erases} erases`);
		});

	for (const [kind, standingAt] of Object.entries(CHATTER))
		it(`takes a new alarm at once after a day of ${kind}, and each end in time`, () => {
			const { saved, follow } = board();
			let step = 1;
			for (; step < 2880; step++) follow(standingAt(step), step * STEP_MS);
			for (const last = step + 3; step < last; step++) {
				follow([...standingAt(step), alarmOf(`flood ${step}`)], step * STEP_MS);
				assert.deepEqual(
					saved().flatMap(({ name }) => (name.startsWith("flood") ? name : [])),
					[`flood ${step}`],
				);
			}
			for (const last = step + 240; step < last; step++) follow([], step * STEP_MS);
			assert.deepEqual(saved(), []);
		});

	it("keeps any name and text, in a string that NVS can hold", () => {
		const { saved, follow, settings } = board();
		const odd = [alarmOf("a\tb\nc", ""), alarmOf("Kühlraum 🧊", "−18 °C\n")];
		follow(odd, 1);
		assert.deepEqual(saved(), odd);
		const many = Array.from({ length: 64 }, (_, at) => alarmOf(`${"ü".repeat(15)}${10 + at}`));
		follow(many, 2);
		assert.equal(saved().length, 22);
		const text = settings.get("alarms") as string;
		assert.ok(Buffer.byteLength(text) <= 1600 && !text.includes("\0"));
	});

	it("is written again after the settings were full", () => {
		const { flash, saved, follow } = board();
		flash.isFull = true;
		follow(doors(1), 1000);
		flash.isFull = false;
		follow(doors(1), 2000);
		assert.deepEqual(saved(), doors(1));
	});
});
