/** A simulated ESP32 that runs the real firmware. Its power can fail in the middle of any write to flash or settings. */

import type { Poster } from "../../../application/alerts/post.ts";
import type { Limits } from "../../../core/limits.ts";
import { FIRMWARE_RUNNING } from "../../../core/ports.ts";
import { atOnce } from "../../../core/slices.ts";
import { RESET_DEEP_SLEEP, RESET_POWER_ON, RESET_SOFTWARE, RESET_TASK_WATCHDOG } from "../../../core/text/resets.ts";
import type { AbortHook } from "../../../firmware/board/abort.ts";
import { formatMember } from "../../../firmware/board/format.ts";
import { parseKey } from "../../../firmware/board/key.ts";
import { NEW_BOARD, Settings } from "../../../firmware/board/settings.ts";
import type * as Natives from "../../../platform/moddable/natives";
import type * as Page from "../../../platform/moddable/page/natives";
import type * as Sleep from "../../../platform/moddable/sleep/natives";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { PARTITION_BYTES } from "../../../platform/node/drivers/flash.ts";
import type { SimulatedOutputs } from "../../../platform/simulated/outputs.ts";
import { SimulatedTimeServer } from "../../../platform/simulated/time-server.ts";
import { Timers } from "../../../platform/simulated/timers.ts";
import { PowerCut } from "../../../sim/flash/memory-flash.ts";
import { cutsErase, SimulatedFlash, TORN_FAULTS } from "../../../sim/flash/simulated-flash.ts";
import { Random } from "../../../sim/random.ts";
import { type Air, type Datagram, TICK_MS } from "./air.ts";
import { type FirmwareName, type Modules, startFirmware } from "./firmware.ts";
import { NvsPages } from "./nvs.ts";
import { PostServer } from "./posts.ts";
import { Radio } from "./radio.ts";

/** As in console.c. */
const INPUT_BYTES = 1024;
const ERASE_MS = 45;
/** The namespace in NVS. It must not change, because boards with released firmware have their settings there. */
const NAMESPACE = "balsa";

export class Chip {
	readonly mac: string;
	readonly flash: SimulatedFlash;
	readonly nvs = new Map<string, string>();
	/** @internal */
	readonly nvsPages = new NvsPages();
	readonly server = new PostServer();
	/** The level of each pin. A pin that nothing drives is pulled up. */
	readonly pins: number[] = [];
	/** As ESP-IDF names the kind of chip. */
	name = "esp32c3";
	/** The values of the build. On a first member it also has `cluster`, `node`, `members` and `key`, for `format`. */
	config: Record<string, string> = {};
	/** The id of the image that runs. */
	image = 0;
	/** Of the firmware that the next boot starts. */
	profile: FirmwareName = "M";
	/** Starts the firmware. */
	start = (modules: Modules) => startFirmware(this.profile, modules);
	/** How fast the clock runs from the next boot on; 1 is right. */
	clockRate = 1;
	/** The timers of this boot. */
	timers = this.newTimers();
	/** The outputs of this boot's jobs, on a chip with a program. Their timer also runs while the script is blocked. */
	outputs: SimulatedOutputs | null = null;
	/** The chip's own clock, since its boot. */
	uptimeMs = 0;
	/**
	 * The simulated time that this chip has reached. It is ahead of the network's time after the program has stalled the
	 * chip.
	 */
	turnMs = 0;
	/** How many more writes succeed. The power fails during the next write after them. */
	writesLeft = Infinity;
	/** When the chip wakes from deep sleep; Infinity while it is not in it. */
	wakeMs = Infinity;
	/** True if the chip keeps its note through deep sleep and takes its address unchecked, as a client's image does. */
	wakesQuickly = false;
	private readonly sleepNote = new Uint8Array(8);
	/** How often the firmware has asked a time server. */
	timeRequests = 0;
	/** Gets the output of the serial line. */
	onOutput: (bytes: Buffer) => void = () => {};
	/** Is called before each boot, while the chip is off. */
	beforeBoot = () => {};
	/** Is called when the script has blocked for more than a second, and so has outlasted a lease (application/job/stop-guard.ts). */
	onOverdue = () => {};
	radio: Radio;
	private readonly air: Air;
	private readonly random: Random;
	private input: number[] = [];
	/** The last byte of the address that the router gives. */
	private host: number;
	private rate = 1;
	private bootMs = 0;
	/** Nothing runs until then, because the flash works or the script is held up. */
	busyUntilMs = 0;
	private isRestarting = false;
	/** When a hang restarts the chip, by the chip's own clock. */
	private overdueMs = Infinity;

	/**
	 * The chip is off until `boot`.
	 * @param number 1 to 240. It is the last byte of the MAC address, and the IP address ends in `number + 10`
	 */
	constructor(air: Air, number: number, seed = number, partitionBytes = PARTITION_BYTES) {
		this.flash = new SimulatedFlash(partitionBytes, 4096);
		this.air = air;
		this.host = 10 + number;
		this.mac = `240ac4000${String(number).padStart(3, "0")}`;
		this.random = new Random(seed);
		this.radio = new Radio(air, 0, this.mac);
		this.flash.eraseMs = ERASE_MS;
		this.flash.onOperation = (isErase) => {
			if (this.writesLeft-- !== 0) return;
			const [fault] = this.random.shuffle(TORN_FAULTS.filter((one) => cutsErase(one) === isErase));
			this.flash.arm(this.random, fault, 0);
		};
		this.cutPower();
		air.devices.push(this);
		air.antennas.push(this);
	}

	get isOn(): boolean {
		return !this.flash.isOff;
	}

	/** In dotted form; "" while the chip is in no network. */
	get address(): string {
		return this.isOn ? this.radio.address : "";
	}

	/** True if the chip can reach a server by its name. */
	get isOnline(): boolean {
		return (
			this.address !== "" && this.radio.nameServer !== "" && this.air.hasInternet && this.radio.association.isServed
		);
	}

	get channel(): number {
		const { channel, isDeaf } = this.radio.association;
		return this.isOn && !isDeaf ? channel : 0;
	}

	/** Makes a new chip the first member that `config` names, as `balsa adopt` would. Call it before the first boot. */
	format(limits: Limits): void {
		const { config, flash, mac, nvs } = this;
		const { cluster, key, members, node } = config;
		const settings = new Settings({ read: (name) => nvs.get(name) ?? "", write: (name, text) => nvs.set(name, text) });
		if (!cluster || settings.admit(null, mac) !== NEW_BOARD) return;
		flash.powerOn();
		const secrets = key ? [parseKey(key)] : [];
		atOnce(formatMember({ flash, limits, mac, settings }, cluster, node, members, secrets));
		flash.busyMs = 0;
		this.cutPower();
	}

	/** Ends the connection to the access point. @param host the last byte of the address that the chip gets next */
	disconnect(host = this.host): void {
		this.host = this.radio.host = host;
		this.radio.disconnect();
		this.radio.onChanged();
	}

	/** Lets the access point forget the chip without telling it. */
	forget(): void {
		this.radio.isForgotten = true;
	}

	/** Restarts the chip as a crash does. */
	crash(): void {
		this.boot(RESET_SOFTWARE);
	}

	/**
	 * Handles an exception that nobody has caught, as `fxAbort` of the SDK does (firmware/board/abort.ts).
	 * @param onStop is called unless the boot goes on
	 */
	abort({ abort: hook }: AbortHook, thrown: unknown, onStop: () => void): void {
		let goesOn = false;
		this.untilCut(() => {
			goesOn = hook?.("unhandled exception", thrown) === false;
		});
		if (goesOn) return;
		this.output("XS abort: JavaScript stack overflow\n");
		onStop();
		if (this.isOn || this.isRestarting) this.crash();
	}

	cutPower(): void {
		this.flash.isOff = true;
		this.wakeMs = Infinity;
	}

	boot(resetReason = RESET_POWER_ON): void {
		this.flash.isOff = true;
		this.beforeBoot();
		this.flash.powerOn();
		this.wakeMs = Infinity;
		this.isRestarting = false;
		this.overdueMs = Infinity;
		this.bootMs = this.air.nowMs;
		this.input = [];
		this.timers = this.newTimers();
		this.uptimeMs = 0;
		this.turnMs = this.bootMs;
		// The flash may still be busy, but a pause has ended.
		this.busyUntilMs = Math.min(this.busyUntilMs, this.bootMs + this.flash.busyMs);
		this.radio = new Radio(this.air, this.host, this.mac);
		this.radio.association.checksAddress = !this.wakesQuickly;
		if (resetReason !== RESET_DEEP_SLEEP || !this.wakesQuickly) this.sleepNote.fill(0);
		this.rate = this.clockRate;
		this.untilCut(() => this.start({ ...this.modules(), natives: this.natives(resetReason) }));
	}

	/** Takes bytes from the serial line, and loses those for which it has no room. */
	type(bytes: Uint8Array): void {
		this.input.push(...bytes.subarray(0, INPUT_BYTES - this.input.length));
	}

	hear(datagram: Datagram): void {
		this.radio.hear(datagram);
	}

	hearFrame(fromMac: string, bytes: Uint8Array): void {
		this.radio.espNow.hear(fromMac, bytes);
	}

	/** Lets nothing run for a time. */
	pause(milliseconds: number): void {
		this.busyUntilMs = Math.max(this.busyUntilMs, this.air.nowMs + milliseconds);
	}

	/** Lets time pass within a turn, as a script does that computes or waits. */
	holdUp(milliseconds: number): void {
		const endMs = this.uptimeMs + milliseconds;
		while (this.uptimeMs < endMs) {
			const nextMs = Math.min(endMs, Math.max(this.uptimeMs, this.outputs?.dueMs ?? endMs));
			this.turnMs += (nextMs - this.uptimeMs) / this.rate;
			this.uptimeMs = nextMs;
			this.outputs?.expire();
		}
	}

	/** @returns false if nothing was due */
	run(): boolean {
		const { nowMs } = this.air;
		if (nowMs >= this.wakeMs) this.boot(RESET_DEEP_SLEEP);
		if (this.isOn && (nowMs - this.bootMs) * this.rate >= this.overdueMs) this.boot(RESET_TASK_WATCHDOG);
		if (!this.isOn || nowMs < this.turnMs) return false;
		this.uptimeMs = Math.max(this.uptimeMs, Math.floor((nowMs - this.bootMs) * this.rate));
		this.turnMs = nowMs;
		if (this.outputs !== null && this.uptimeMs >= this.outputs.dueMs) this.outputs.expire();
		this.radio.espNow.transmit();
		if (nowMs < this.busyUntilMs || (this.timers.idleMs > 0 && !this.radio.hasWork)) return false;
		this.flash.busyMs = 0;
		this.untilCut(() => {
			this.radio.run();
			this.timers.fire(TICK_MS);
		});
		this.busyUntilMs = this.turnMs + this.flash.busyMs;
		if (this.isRestarting) this.boot(RESET_SOFTWARE);
		return true;
	}

	private newTimers(): Timers {
		return new Timers({ milliseconds: () => this.uptimeMs, delay: (milliseconds) => this.delay(milliseconds) });
	}

	private delay(milliseconds: number): void {
		this.holdUp(milliseconds);
		// A shorter delay is allowed, so such a restart then has another cause.
		if (milliseconds > 1000 && this.uptimeMs >= this.overdueMs) this.onOverdue();
	}

	/**
	 * The firmware may catch the exception of a power cut and keep running, but it cannot write or print afterwards.
	 * Other exceptions fail the test.
	 */
	private untilCut(work: () => void): void {
		try {
			work();
		} catch (error) {
			if (this.isOn) throw error;
		}
	}

	/** NVS writes a value completely or not at all. */
	private store(key: string, value: string): void {
		if (this.writesLeft-- === 0) this.cutPower();
		if (!this.isOn) throw new PowerCut();
		this.nvsPages.write(this.nvs, key, value);
		this.nvs.set(key, value);
	}

	private output(data: string | Uint8Array): boolean {
		if (this.isOn) this.onOutput(Buffer.from(data));
		return true;
	}

	private modules(): Record<string, unknown> {
		const { pins, radio } = this;
		const storage = {
			read: (key: string) => this.nvs.get(key),
			write: (key: string, value: string) => this.store(key, value),
			delete: (key: string) => this.store(key, ""),
		};
		function WiFi(options: { onChanged: () => void }) {
			return Object.assign(radio, options, { hasIpStack: true });
		}
		function Digital(pin: number) {
			return { read: () => pins[pin] ?? 1, write: (level: number) => (pins[pin] = level) };
		}
		return {
			config: this.config,
			crypto: NODE_CIPHER,
			// A chip with one application: it has no second slot, and no trial.
			update: { state: (which: number) => (which === FIRMWARE_RUNNING ? this.image : 0), limitTrial: () => {} },
			digital: Digital,
			"key-value": { open: ({ path }: { path: string }) => (path === NAMESPACE ? storage : undefined) },
			timer: this.timers,
			wifi: WiFi,
		};
	}

	private natives(resetReason: number): typeof Natives & typeof Sleep & typeof Page & Poster {
		const { flash, timers } = this;
		// What follows an `await` may still run after a restart, and must not reach the pins of the next boot.
		const outputs = () => (this.timers === timers ? this.outputs : null);
		const timeServer = new SimulatedTimeServer({
			dateMs: () => this.air.startMs + this.turnMs,
			isOnline: () => this.isOnline,
		});
		return {
			...this.radio.natives(),
			...this.server.natives(this),
			milliseconds: () => this.uptimeMs,
			random32: () => this.random.next(),
			macAddress: (target) => target.set(Buffer.from(this.mac, "hex")),
			chipName: () => this.name,
			restart: () => {
				this.isRestarting = true;
				this.cutPower();
				throw new PowerCut();
			},
			deepSleep: (milliseconds) => {
				this.cutPower();
				this.wakeMs = this.turnMs + milliseconds / this.rate;
				throw new PowerCut();
			},
			sleepNoteRead: (note) => note.set(this.sleepNote),
			sleepNoteWrite: (note) => this.sleepNote.set(note),
			timeSend: (server, packet) => {
				this.timeRequests++;
				timeServer.send(server, packet);
			},
			timeReceive: (packet) => timeServer.receive(packet),
			resetReason: () => resetReason,
			outputOpen: (pin, offLevel) => {
				outputs()?.open(pin, offLevel);
				return true;
			},
			outputDrive: (pin, untilMs) => outputs()?.drive(pin, untilMs) ?? false,
			outputsRestartAt: (atMs) => {
				// A script that has been held up for too long runs on ahead of the network's time, but cannot undo the restart.
				if (this.timers === timers && this.uptimeMs < this.overdueMs) this.overdueMs = atMs || Infinity;
			},
			freeBytes: () => 0,
			heapUsedBytes: () => 0,
			heapBytes: () => 0,
			// Only the client firmware of 0.9.0 asks for it, which the tests of an update run on this chip.
			...{ callbackCount: () => timers.count },
			// Node.js finds them (../promises.ts).
			lookForRejections() {},
			consoleOpen: () => true,
			consoleRead: (target) => {
				if (this.input.length === 0) return 0;
				const bytes = this.input.splice(0, target.length);
				target.set(bytes);
				return bytes.length;
			},
			consoleWrite: (text) => this.output(text),
			consoleWriteBytes: (bytes) => this.output(bytes),
			consoleFlush: () => {},
			partitionOpen: () => flash.size,
			partitionSectorSize: () => flash.sectorSize,
			partitionRead: flash.read.bind(flash),
			partitionProgram: flash.program.bind(flash),
			partitionErase: flash.erase.bind(flash),
		};
	}
}
