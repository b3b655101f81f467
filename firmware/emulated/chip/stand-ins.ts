/** The natives of an ESP32 and the modules of its SDK, on the emulated board. They take as little memory as they can. */

import { FREE } from "../../../application/page/server.ts";
import type * as Natives from "../../../platform/moddable/natives";
import type * as Page from "../../../platform/moddable/page/natives";
import { flashErase, flashProgram, flashRead, flashSize, print, random32 } from "../../../platform/qemu/board";
import { bytesOf } from "../../board/text.ts";

interface Alarm {
	readonly callback: () => void;
	dueMs: number;
	repeatMs: number;
}

class State {
	nowMs = 0;
	/** Empty when the firmware has asked for a restart. */
	alarms: Alarm[] = [];
	readonly settings: Record<string, string> = {};
	/** The console gets `typed`, repeated until it has `length` bytes. */
	typed = "";
	length = 0;
	at = 0;
	multicast = "";
	/** What was written last to the pin of examples/pump. */
	pumpLevel = 0;
	/** Starts the firmware. */
	boot!: () => void;
}

/** Modules are in flash, so the state is a global. */
export function state(): State {
	return ((globalThis as { chip?: State }).chip ??= new State());
}

function nothing(): number {
	return 0;
}

function yes(): boolean {
	return true;
}

class WiFi {
	readonly connection = 500;
	readonly address = "192.168.100.101";
	readonly options: unknown;
	constructor(options: unknown) {
		this.options = options;
	}
	connect(): void {}
	disconnect(): void {}
}

class Digital {
	readonly isPump: boolean;
	constructor(pin: number) {
		this.isPump = pin === 4;
	}
	read(): void {}
	write(level: number): void {
		if (this.isPump) state().pumpLevel = level;
	}
}

const STORAGE = {
	read: (key: string) => state().settings[key],
	write: (key: string, value: string) => (state().settings[key] = value),
	delete: (key: string) => delete state().settings[key],
};

/** The default exports, by module. */
export const SDK = {
	"embedded:network/interface/wifi": WiFi,
	"embedded:storage/key-value": { open: () => STORAGE },
	"mc/config": { ledPin: "2", buttonPin: "0" },
	"pins/digital": Digital,
	timer: {
		set(callback: () => void, delayMs = 0, repeatMs = 0): Alarm {
			const alarm = { callback, dueMs: state().nowMs + delayMs, repeatMs };
			state().alarms.push(alarm);
			return alarm;
		},
		schedule(alarm: Alarm, delayMs: number): void {
			alarm.dueMs = state().nowMs + delayMs;
		},
	},
};

const NATIVES: Partial<typeof Natives & typeof Page> = {
	milliseconds: () => state().nowMs,
	random32,
	chipName: () => "esp32",
	keepRadioAwake: yes,
	restart: () => (state().alarms = []),
	outputOpen: yes,
	outputDrive(_pin, untilMs) {
		state().pumpLevel = state().nowMs < untilMs ? 1 : 0;
		return true;
	},
	consoleOpen: yes,
	consoleRead(target) {
		const chip = state();
		let count = 0;
		while (count < target.length && chip.at < chip.length)
			target[count++] = chip.typed.charCodeAt(chip.at++ % chip.typed.length);
		return count;
	},
	consoleWrite(text) {
		// Without the echo.
		if (text.length > 2) print(text);
		return true;
	},
	partitionOpen: flashSize,
	partitionSectorSize: () => 4096,
	partitionRead: flashRead,
	partitionProgram: flashProgram,
	partitionErase: flashErase,
	espNowOpen: yes,
	multicastJoin: yes,
	pageListen: yes,
	pageRead: () => FREE,
	multicastReceive: () => (state().multicast === "" ? undefined : (bytesOf(state().multicast).buffer as ArrayBuffer)),
};

/** @returns a native; those that are not above do nothing */
export function native(name: keyof typeof NATIVES): unknown {
	return NATIVES[name] ?? nothing;
}
