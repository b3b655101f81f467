/** One simulated ESP32 with an application, as a test sees it. */
import { inspect } from "node:util";
import type { Post } from "../../application/alerts/post.ts";
import type { Cluster } from "../../application/cluster.ts";
import type { Campaign } from "../../application/job/campaign.ts";
import { checkOptions } from "../../application/runtime/data.ts";
import { type ClusterError, troubleOf } from "../../application/runtime/errors.ts";
import type { Runtime } from "../../application/runtime/runtime.ts";
import * as machine from "../../core/define-machine.ts";
import type { Member } from "../../core/replica/member.ts";
import { RESET_SOFTWARE } from "../../core/text/resets.ts";
import { consolePinNote } from "../../firmware/application/console-pins.ts";
import type { Supervisor } from "../../firmware/application/supervisor.ts";
import { SimulatedOutputs } from "../../platform/simulated/outputs.ts";
import { provided } from "../../platform/simulated/provided.ts";
import type { Connections, DS18B20, I2CDevice, SerialDevice } from "../../platform/simulated/wiring.ts";
import { PowerCut } from "../../sim/flash/memory-flash.ts";
import type { Random } from "../../sim/random.ts";
import { isPlainProgram } from "../build/project.ts";
import { TICK_MS } from "./esp32/air.ts";
import type { Chip } from "./esp32/chip.ts";
import type { Modules } from "./esp32/firmware.ts";
import { strappingPinNote } from "./esp32/strapping-pins.ts";
import { updateNatives } from "./esp32/trial.ts";
import { AMBIGUOUS_DATE, noteAt } from "./language/differences.ts";
import { boardScope, explainGlobals } from "./language/globals.ts";
import { Flash } from "./language/preloading.ts";
import { type Boot, enter, type LibraryName, libraryOf, on } from "./library.ts";
import { LooseWiring, type OnDevice } from "./loose-wiring.ts";
import { checkingEntities, type Observer, observed, observedRecipes, shortened } from "./observed.ts";
import { asTest, isOfTest } from "./own-calls.ts";
import type { Program } from "./program.ts";
import { Monitor } from "./usage/monitor.ts";
import { override } from "./usage/outputs.ts";
import { type Call, type Place, placeOf, reportCalls } from "./usage/places.ts";
import type { Usage } from "./usage/usage.ts";

const LINES_MAX = 1000;
/** The clock advances by a millisecond after this many readings in one turn, so that a busy-wait loop ends. */
const READINGS_PER_MS = 100;
/** The line with which the supervisor announces a restart that has waited. */
const RESTART = /the board restarts, because (its program has (read|crashed).*)/;

/** The faults of a board's radio link, for `Board.setLink`. A field that is left out means no such fault. */
export interface Link {
	/** The delay of each datagram from and to the board, in milliseconds. */
	readonly delayMs?: number;
	/** The share of datagrams that is lost, from 0 to 1. */
	readonly loss?: number;
	/** The board sends, but receives nothing. */
	readonly isDeaf?: boolean;
	/** The board receives, but nothing that it sends arrives. */
	readonly isMute?: boolean;
}

/** The error of `Board.cluster` on a board whose program does not run. */
export class NoCluster extends Error {}

/** What all boards of a test share. */
export interface Bench {
	readonly profile: LibraryName;
	readonly program: Program;
	/** The memory that a chip leaves to the program. */
	readonly freeBytes: number;
	/** True if the clock begins in 1970 at power-on, as on a chip. */
	readonly isClockUnset: boolean;
	/** The chip that the project names, such as "esp32c6"; "" if it names none. */
	readonly chipName: string;
	/** True if the test begins with keys in its store. */
	readonly hasKeys: boolean;
	readonly usage: Usage;
	readonly modules: readonly (readonly [name: string, make: (board: Board) => unknown])[];
	readonly links: Map<Board | null, Link>;
	/** By pin: the level of a job's output while nothing drives it. Boards with one program are taken to be wired alike. */
	readonly restLevels: Map<number, number>;
	/** For `Math.random`. */
	readonly random: Random;
	/** The date at the start of the test. */
	readonly startMs: number;
	/** `Time.ticks` at each boot. */
	readonly ticks: number;
	nowMs(): number;
	onLine(board: Board, line: string): void;
	onPin(): void;
	/** A board is off, and is about to boot again. */
	onRestart(): void;
	reachesMajority(board: Board): boolean;
	/** Something has happened that belongs in the timeline of a failure. */
	onEvent(board: Board, text: string): void;
	/** As `Observer.onWrite`. */
	onWrite(board: Board, outcome: string): void;
	/** In a thorough test: the program is about to make a call. @returns true if the call is to be refused */
	onCall(board: Board, place: Place, call: Call): boolean;
	onDevice(board: Board, ...exchange: Parameters<OnDevice>): ReturnType<OnDevice>;
	/** A board is about to start a job. */
	onStart(job: string): void;
	/** A callback of the program has thrown, or a promise has rejected that nobody catches. */
	onThrown(where: string, thrown: unknown): void;
	/** The program has thrown an exception that would restart a real board, or has misused the hardware. */
	onCrash(error: unknown): void;
	/** True if the test allows this exception. */
	isExpected(thrown: unknown): boolean;
}

/** One simulated ESP32. A test gets its boards from `Boards.all` and `Boards.clients`. */
export class Board implements Connections {
	/** The member id, counted from 1. A client board has the id of its client key, counted from 101. */
	readonly id: number;
	/** The last thousand lines that the board has printed on its console, including those of `trace`. */
	readonly lines: string[] = [];
	/**
	 * What `tryFaults` is doing to this board's hardware, so that a rule can excuse it: a brown-out
	 * whenever an output goes on, a device that does not answer, an analog input at an end of its range, or digital inputs
	 * that bounce.
	 */
	readonly impairment: "brown-out" | "device" | "analog" | "bounce" | undefined = undefined;
	/**
	 * The simulated hardware.
	 * @internal
	 */
	readonly chip: Chip;
	/**
	 * By the name of each input that the test has set: its level, in the words of the timeline.
	 * @internal
	 */
	readonly inputs = new Map<string, string>();
	/**
	 * The root of the sources whose firmware the board boots, if those are not today's.
	 * @internal
	 */
	sources: string | undefined = undefined;
	/**
	 * If a test gives the board slots for its firmware, this chooses the image of each boot, and returns the natives of updates.
	 * @internal
	 */
	slots: ((restart: () => void) => object) | undefined = undefined;
	readonly #bench: Bench;
	readonly #wiring: LooseWiring;
	/** By name of each job that the program leads: its lease in milliseconds. */
	readonly #jobs = new Map<string, number>();
	readonly #campaigns = new Map<string, Campaign | undefined>();
	/** By pin: the level as the test sees it. A write after `Timer.delay` waits in `#writes` until that time has come. */
	readonly #levels = new Map<number, number>();
	#writes: { readonly dueMs: number; readonly pin: number; readonly level: number }[] = [];
	#boot: Boot = { modules: {}, globals: {} };
	#flash = new Flash();
	/** Starts the program; null once it has. */
	#begin: (() => void) | null = null;
	#monitor: Monitor | null = null;
	#boots = 0;
	#hungBoot = -1;
	#poweredMs = 0;
	#blockedMs = 0;
	#readings = 0;
	#partLine = "";
	#startsTrial = false;
	#isIdle = false;
	#hasStarted = false;
	/** The first failed call of this boot that nobody has caught, in the words of the timeline. Its crash may wait. */
	#crash = "";
	/** True from a call of `device.system.restart` until the boot. */
	#isRestarting = false;

	/** @internal */
	constructor(id: number, chip: Chip, bench: Bench) {
		this.id = id;
		this.chip = chip;
		this.#bench = bench;
		this.#wiring = new LooseWiring({
			onDevice: (device, part) => bench.onDevice(this, device, part),
			get timers() {
				return chip.timers;
			},
			restart: () => {
				chip.cutPower();
				this.#isRestarting = true;
				throw new PowerCut();
			},
			ticks: () => bench.ticks + this.#readClock().uptimeMs,
			dateMs: () => bench.startMs + this.#readClock().turnMs,
			isOnline: () => chip.isOnline,
			unsetMs: () => this.#readClock().turnMs + (bench.isClockUnset ? -this.#poweredMs : bench.startMs),
			onClock: (use) => (bench.usage.clock[use] = true),
			onAmbiguousDate: () => bench.usage.note(noteAt(bench.program.lineIn(new Error().stack ?? ""), AMBIGUOUS_DATE)),
			blockedMs: () => this.#blockedMs,
			onWarning: (explanation) => {
				this.#print(`warning: ${explanation}\n`);
				bench.usage.warn(explanation);
			},
			onNote: (explanation) => bench.usage.note(explanation),
			onPin(pin) {
				const note = strappingPinNote(bench.chipName, pin);
				if (note !== "") bench.usage.note(note);
			},
			onOutput: (pin, level) => this.#write(pin, level),
			onJobOutput: (pin, offLevel) => bench.restLevels.set(pin, offLevel),
			onMistake: (explanation) => bench.onCrash(new Error(`board ${id}: ${explanation}`)),
		});
		chip.name = bench.chipName;
		chip.onOutput = (bytes) => this.#print(bytes.toString());
		chip.onOverdue = () =>
			bench.usage.warn("a board restarts, because Timer.delay has outlasted a lease. Block for less than a second");
		chip.beforeBoot = () => {
			this.#isRestarting = false;
			if (this.#boots > 0) bench.onRestart();
			if (++this.#boots > 1) bench.onEvent(this, "boots");
		};
		chip.start = (modules) => this.#start(modules);
	}

	/** @internal */
	static wiringOf(board: Board): LooseWiring {
		return board.#wiring;
	}

	/** Whether the board has power and is awake. The `rule` sees `false` at least once in each restart. */
	get isOn(): boolean {
		return this.chip.isOn;
	}

	/**
	 * True while `tryFaults` lets the board's program hang, until the watchdog restarts the board. Plain
	 * pins and PWM outputs keep their levels meanwhile, and `isCutOff` is true.
	 */
	get isHanging(): boolean {
		return this.isOn && this.#hungBoot === this.#boots;
	}

	/** True while a board that is only a client is in deep sleep. `isOn` is false then. */
	get isAsleep(): boolean {
		return this.chip.wakeMs < Infinity;
	}

	/**
	 * The last thousand posts that `sendAlerts` has delivered from this board. A test sends nothing, and needs no URL. Posts
	 * fail while the board has no internet.
	 */
	get posts(): readonly Post[] {
		return this.chip.server.posts;
	}

	/** How often the board has booted. It is 1 at first, and rises with each restart and each waking from deep sleep. */
	get boots(): number {
		return this.#boots;
	}

	/**
	 * True while the board has no healthy path through the router to a majority of the members. That is the case in a split
	 * or an outage, on a slow, lossy or one-way link, and while the board is off or has not joined the network yet.
	 */
	get isCutOff(): boolean {
		return !this.#bench.reachesMajority(this);
	}

	/**
	 * The board's `Cluster`. It works before the program has started, and neither the test's reads nor its failed calls
	 * restart the board. Pass the promise of a call to `Boards.wait`, so that time passes.
	 * Reading this field throws while the board is off.
	 */
	get cluster(): Cluster {
		const boot = this.#boot;
		if (this.isOn) on(boot, () => this.#begin?.());
		const cluster = boot.globals["balsa"];
		if (!this.isOn || cluster === undefined)
			throw new NoCluster(`board ${this.id} is off, or has not made its Cluster`);
		return asTest(cluster as Cluster, boot, this.runtime);
	}

	/**
	 * Runs a function with the runtime behind the board's `Cluster`.
	 * @internal
	 */
	inside<Result>(act: (runtime: Runtime) => Result): Result {
		const Own = libraryOf(this.#bench.profile, this.sources)["default"] as typeof Cluster;
		return on(this.#boot, () => act(Own.runtimeOf(this.#boot.globals["balsa"] as Cluster, "the test", false)));
	}

	/** @internal */
	get program(): Program {
		return this.#bench.program;
	}

	/**
	 * Tests keep things of their own on a board, so a getter must not take a common name such as `devices`.
	 * @internal
	 */
	get deviceNames(): ReadonlySet<string> {
		return this.#wiring.devices;
	}

	/**
	 * True once the program has started in this boot. It starts when the board has its copy of the store, or after 15 s
	 * without one, and misses the pulses and commands that come earlier.
	 */
	get hasStarted(): boolean {
		return this.isOn && this.#hasStarted;
	}

	/**
	 * True in the moment between the arrival of the store's copy and the start of the program.
	 * @internal
	 */
	get isStarting(): boolean {
		const runtime = this.#hasStarted ? null : this.runtime;
		return runtime?.supervisor?.isAhead === true && runtime.isReady && !runtime.isWindingDown && !this.isHanging;
	}

	/** @internal */
	get monitor(): Monitor | null {
		return this.isOn ? this.#monitor : null;
	}

	/** @internal */
	get member(): Member | null {
		return this.runtime?.host.node?.member ?? null;
	}

	/** @internal */
	get runtime(): Runtime | null {
		// `inside` would throw for a `Cluster` that is closed or has a state machine of its own.
		const supervisor = this.#boot.globals["balsaSupervisor"] as Supervisor | undefined;
		return this.isOn ? (supervisor?.["runtime"] ?? null) : null;
	}

	/**
	 * The jobs that this board holds, from `lead` and `share`. It maps each job's name to the length of its lease in
	 * milliseconds.
	 */
	get jobs(): ReadonlyMap<string, number> {
		return this.isOn ? this.#jobs : new Map();
	}

	/**
	 * Returns the level of an output: 1 if the program drives the pin high or with a duty cycle above 0, otherwise 0. All
	 * pins are 0 while the board is off, and right after a boot, except that a job's output with `activeLow` is 1 then.
	 */
	pin(number: number): number {
		return this.duty(number) > 0 ? 1 : 0;
	}

	/** Returns the duty cycle of an output, from 0 to 1. A digital output has 0 or 1. */
	duty(number: number): number {
		if (typeof number !== "number") throw new TypeError(`a pin must be a number, not ${JSON.stringify(number)}`);
		// A serial device gets its bytes at the program's time, which `Timer.delay` puts ahead of the test's.
		const ahead = this.#wiring.isTransmitting && this.#writes.filter(({ pin }) => pin === number).pop();
		if (ahead) return ahead.level;
		return (this.isOn ? this.#levels.get(number) : undefined) ?? this.#bench.restLevels.get(number) ?? 0;
	}

	/** Sets a digital input to 0 or 1, as a button or a sensor would. The level stays until the next call. */
	setPin(number: number, level: number): void {
		this.#showInput(`input ${number}`, level ? "1" : "0");
		this.#wiring.setPin(number, level);
	}

	/**
	 * Sets the voltage at an analog input, from 0 to 3.3 V. The voltage stays until the next call.
	 * @example
	 * boards.all[0].setAnalog(1, 1.5);
	 * assert.equal(boards.all[0].volts(1), 1.5);
	 */
	setAnalog(number: number, volts: number): void {
		if (!(volts >= 0 && volts <= 3.3)) throw new RangeError("an analog input takes a level from 0 to 3.3 volts");
		this.#showInput(`analog input ${number}`, `${Number(volts).toFixed(2)} V`);
		this.#wiring.setAnalog(number, volts);
	}

	/** Returns the voltage that `setAnalog` has given to an analog input. */
	volts(number: number): number {
		return this.#wiring.volts(number);
	}

	/**
	 * Connects a simulated device to the board's I2C buses. It stays connected through power cuts.
	 * @param device the device, or `null` to disconnect it
	 */
	attachI2C(address: number, device: I2CDevice | null): void {
		this.#showInput(`input at I2C address ${address}`, device ? "connected" : "disconnected");
		this.#wiring.attachI2C(address, device, true);
	}

	/**
	 * Connects a simulated device to a serial port. It stays connected through power cuts.
	 * @param device the device, or `null` to disconnect it
	 */
	attachSerial(port: number, device: SerialDevice | null): void {
		this.#showInput(`input at serial port ${port}`, device ? "connected" : "disconnected");
		this.#wiring.attachSerial(port, device, true);
	}

	/**
	 * Connects simulated DS18B20 thermometers to the 1-Wire bus at a pin. They stay connected through power cuts.
	 * @param sensors all that the bus has from now on. `null` stands for one that is disconnected
	 * @example
	 * boards.all[0].attachOneWire(2, [{ celsius: 21.5 }]);
	 */
	attachOneWire(pin: number, sensors: readonly (DS18B20 | null)[]): void {
		this.#wiring.attachOneWire(pin, sensors, true);
		this.#showInput(`input at 1-Wire pin ${pin}`, sensors.some(Boolean) ? "connected" : "disconnected");
	}

	/** Sends bytes or ASCII text to a serial port of the board. They are lost unless the program has opened the port. */
	sendSerial(port: number, data: ArrayLike<number> | string): void {
		const what = typeof data === "string" ? shortened(data) : `${data.length} bytes`;
		this.#bench.onEvent(this, `input at serial port ${port} gets ${what}`);
		this.#wiring.sendSerial(port, data);
	}

	/**
	 * Makes the board's radio link slow, lossy or one-way, until the next call or `Boards.heal`.
	 * @example
	 * const [holder] = boards.high(4);
	 * holder.setLink({ isDeaf: true });
	 * await boards.until(() => holder.pin(4) === 0);
	 */
	setLink(link: Link = {}): void {
		checkOptions(link, { delayMs: "number", loss: "number", isDeaf: "boolean", isMute: "boolean" });
		const { delayMs = 0, loss = 0 } = link;
		if (!(delayMs >= 0 && loss >= 0 && loss <= 1)) throw new RangeError("delayMs must be 0 or more, and loss 0 to 1");
		if (Object.values(link).some(Boolean)) this.#bench.links.set(this, link);
		else this.#bench.links.delete(this);
	}

	/** Stalls the board's program and its member for a time, as a long computation would. Plain pins keep their levels. */
	pause(milliseconds: number): void {
		this.chip.pause(milliseconds);
	}

	/**
	 * Stalls the board until its next boot, and silences its link until `Boards.heal`.
	 * @internal
	 */
	hang(): void {
		this.#hungBoot = this.#boots;
		this.setLink({ isDeaf: true, isMute: true });
		this.pause(Infinity);
	}

	/**
	 * From its next boot on, the board makes a `Cluster` in place of running its program.
	 * @internal
	 */
	dropProgram(): void {
		this.#isIdle = true;
	}

	/**
	 * A board that hangs cannot call `onStop`, but it no longer holds a job that another board starts. Neither does a
	 * board whose turn is late, if the job has only outputs and their deadline has passed.
	 * @internal
	 */
	loseIfHanging(job: string): void {
		const { options, place } = this.#campaigns.get(job) ?? {};
		const hasLapsed = place?.graceMs && !options?.onStop && this.chip.uptimeMs >= place.firstUntilMs;
		if (this.isHanging || hasLapsed) this.#jobs.delete(job);
	}

	/**
	 * Types a line on the board's console. The answer appears in `lines` as time passes.
	 * @example
	 * const [board] = boards.all;
	 * board.type("help");
	 * await boards.until(() => board.lines.some((line) => line.includes("restart")));
	 */
	type(line: string): void {
		this.#bench.onEvent(this, `input at the console gets ${shortened(String(line))}`);
		this.chip.type(Buffer.from(`${line}\r`));
	}

	/**
	 * Switches the board off at once. No `onStop` runs, all outputs fall to 0, and the flash keeps its contents.
	 * @example
	 * const [holder] = boards.high(4);
	 * holder.cutPower();
	 * assert.equal(holder.pin(4), 0);
	 * holder.powerOn();
	 * await boards.until(() => holder.cluster.isReady);
	 */
	cutPower(): void {
		this.#isRestarting = false;
		this.chip.cutPower();
	}

	/**
	 * Boots the board. A board that is already on restarts.
	 * @param options with `isOnTrial`, the board boots as it does after `balsa update`, with its image on trial
	 */
	powerOn(options: { readonly isOnTrial?: boolean } = {}): void {
		this.#startsTrial = options.isOnTrial === true;
		this.#poweredMs = this.#bench.nowMs();
		this.chip.writesLeft = Infinity;
		this.chip.boot();
	}

	/**
	 * Disconnects the board from the access point. The board then rejoins by itself.
	 * @param host the last byte of the IP address that the board gets next
	 */
	disconnect(host?: number): void {
		enter(this.#boot);
		this.chip.disconnect(host);
	}

	/**
	 * Runs the board's timers that are due. `Boards` calls it.
	 * @returns false if nothing was due
	 * @internal
	 */
	run(): boolean {
		if (this.#isRestarting) this.chip.boot(RESET_SOFTWARE);
		const boot = this.#boot;
		enter(boot);
		if (this.#writes.length > 0) this.#showWrites();
		this.#readings = 0;
		if (this.#bench.nowMs() < this.chip.busyUntilMs) this.#blockedMs += TICK_MS;
		try {
			if (!this.chip.run()) return false;
		} catch (thrown) {
			this.#abort(thrown);
		}
		this.#flash.check();
		// If the board has restarted in this turn, the promises of its old boot must not reach the new one.
		enter(boot);
		return true;
	}

	/** An exception that nobody catches fails the test. If it is an outage's, or the test expects it, the firmware gets it as on a chip. */
	#abort(thrown: unknown): void {
		if (!troubleOf(thrown) && !this.#bench.isExpected(thrown)) throw thrown;
		this.#noteUncaught(thrown);
		const cause = this.#causeOf(thrown);
		this.chip.abort(this.#boot.globals, thrown, () => this.#bench.onEvent(this, `restarts, because ${cause}`));
	}

	#causeOf(thrown: unknown): string {
		return `nobody has caught ${troubleOf(thrown)?.code ?? inspect(Object(thrown).message ?? thrown)} at ${this.#lineOf(thrown)}`;
	}

	#lineOf(thrown: unknown): string {
		return this.program.lineIn(Object(troubleOf(thrown) ?? thrown).stack ?? "");
	}

	/** Warns if the error of an outage or a full store crashes the program. That is no crash on a board of release 0.9.0. */
	#noteUncaught(thrown: unknown): void {
		const code = troubleOf(thrown)?.code;
		const { closings = 0, isWindingDown } = this.runtime ?? {};
		// A client board that has called `sleep`, as in a `finally`, ends its waking anyway.
		const isEnding = isWindingDown || (closings > 0 && this.#bench.profile === "client");
		if (!code || code === "CLOSED" || code === "CANCELLED" || isEnding || this.sources) return;
		this.#crash ||= this.#causeOf(thrown);
		this.#bench.usage.noteUncaught(this.#lineOf(thrown), code);
	}

	/** The firmware knows best which errors have a rule of their own, so the test looks at those that reach the supervisor. */
	#watchSupervisor(supervisor: Supervisor): void {
		const onUncaught = supervisor.onUncaught.bind(supervisor);
		override(supervisor, "onUncaught", (thrown) => {
			if (isOfTest(thrown)) return true;
			this.#noteUncaught(thrown);
			return onUncaught(thrown);
		});
	}

	/** @returns a refusal, if a thorough test wants one in place of this call */
	#onCall(call: Call, Refusal: typeof ClusterError): Promise<never> | undefined {
		const place = this.program.writes && placeOf(call.caller, this.program);
		if (!place || !this.#bench.onCall(this, place, call)) return undefined;
		const error = new Refusal(call.reason, call.verb);
		this.#bench.onEvent(this, `the test refuses ${call.verb} at ${place.lines[0]}: ${error.code}`);
		return this.runtime?.refused(error);
	}

	#showInput(name: string, level: string): void {
		if (this.inputs.get(name) === level) return;
		this.inputs.set(name, level);
		this.#bench.onEvent(this, `${name} is ${level}`);
	}

	#readClock(): Chip {
		if (++this.#readings % READINGS_PER_MS === 0) this.chip.holdUp(1);
		return this.chip;
	}

	#write(pin: number, level: number): void {
		const { chipName, usage } = this.#bench;
		const note = usage.outputs.has(pin) ? "" : consolePinNote(chipName, pin);
		if (note !== "") usage.note(note);
		usage.noteOutput(pin, level);
		this.#writes.push({ dueMs: this.chip.turnMs, pin, level });
		this.#showWrites();
	}

	#showWrites(): void {
		const bench = this.#bench;
		while (this.#writes.length > 0 && this.#writes[0].dueMs < bench.nowMs() + TICK_MS) {
			const [{ level, pin }] = this.#writes.splice(0, 1);
			if (this.isOn && level !== this.duty(pin)) bench.onEvent(this, `pin ${pin} is ${Number(level.toFixed(3))}`);
			this.#levels.set(pin, level);
			bench.onPin();
		}
	}

	#start(modules: Modules): void {
		const { program, random } = this.#bench;
		const { timers } = this.chip;
		const { restart } = modules["natives"] as { restart(): void };
		const globals = {};
		this.chip.config["plainProgram"] = this.#isIdle || isPlainProgram(program.ownCode) ? "1" : "0";
		const update = this.slots?.(restart) ?? updateNatives(this.#startsTrial, timers, restart, globals);
		const flash = new Flash();
		this.#startsTrial = this.#hasStarted = false;
		this.#crash = "";
		this.#boot = { modules: { ...modules, update }, globals };
		this.#flash = flash;
		this.#writes = [];
		// A chip keeps its levels through a restart, until platform/moddable/job-outputs.c releases them before any script runs.
		for (const state of [this.#levels, this.#jobs, this.#campaigns]) state.clear();
		this.#wiring.reset();
		this.chip.outputs = new SimulatedOutputs(this.#wiring, () => this.chip.uptimeMs);
		enter(this.#boot);
		const provided = this.#provided(modules["config"], flash);
		const scope = boardScope(random, {
			trace: (...texts: unknown[]) => this.#print(texts.join("")),
			$flash: flash,
			$probe: this.#monitor,
		});
		const Own = provided["balsa"]["default"] as { new (): Cluster; supervisor(): Supervisor };
		const supervisor = Own.supervisor();
		this.#watchSupervisor(supervisor);
		// The test learns of a failure first, and the supervisor in the next turn of this board.
		const passOn = (thrown: unknown) => new Promise<never>((_, reject) => timers.set(() => reject(thrown)));
		const onEnd = (reason: unknown) => {
			this.#bench.onThrown("nobody has caught", reason);
			return passOn(reason);
		};
		const onCrash = (thrown: unknown) => {
			if (troubleOf(thrown)) return onEnd(thrown);
			if (!(thrown instanceof PowerCut || this.#bench.isExpected(thrown))) this.#bench.onCrash(thrown);
			return passOn(thrown);
		};
		const makeCluster = async () => ({ result: void new Own() });
		const run = () => {
			this.#hasStarted = true;
			return (this.#isIdle ? makeCluster() : program.run(provided, scope)).then(
				({ result }) => ({ result: Promise.resolve(result).catch(onEnd) }),
				onCrash,
			);
		};
		this.#begin = () => {
			this.#begin = null;
			supervisor.start(
				run,
				Own,
				(name) => new Promise((resolve) => timers.set(() => resolve(Reflect.get(provided, name)))),
			);
		};
		// In a turn of the board, so that what follows an `await` runs on this board too.
		timers.set(() => this.#begin?.());
	}

	#provided(config: unknown, flash: Flash): Record<string, Record<string, unknown>> {
		const bench = this.#bench;
		const library = libraryOf(bench.profile, this.sources);
		const standIns = bench.modules.map(([name, make]) => [name, { default: make(this) }]);
		this.#monitor = new Monitor(bench, this.chip.timers, flash, standIns);
		const observer: Observer = {
			onMake(options) {
				flash.refuse("new Cluster");
				if (options?.machine && bench.hasKeys)
					throw new TypeError("keys need the key-value store; with your own state machine, leave out the option keys");
			},
			onNote: (text) => bench.usage.note(text),
			onEvent: (text) => bench.onEvent(this, text),
			usage: bench.usage,
			onTimeOfDay: () => (bench.usage.clock.shared = true),
			onThrown: (callback, thrown) => bench.onThrown(`board ${this.id}: ${callback} has thrown`, thrown),
			onLead: (name, leaseMs, job) => {
				this.#campaigns.set(name, job);
				if (leaseMs > 0) bench.onStart(name);
				if (leaseMs > 0) this.#monitor?.noteStart(name, this.id);
				if (leaseMs > 0) this.#jobs.set(name, leaseMs);
				else this.#jobs.delete(name);
				bench.onEvent(this, `${leaseMs > 0 ? "onStart" : "onStop"} of ${name}`);
			},
			onApplied: () => bench.usage.applied.all++,
			onWrite: (call, outcome) => {
				if (outcome !== "") bench.onEvent(this, `${call}: ${outcome}`);
				bench.usage.noteWrite(call, outcome, bench.nowMs());
				bench.onWrite(this, outcome);
			},
		};
		const Cluster = observed(library["default"] as never, observer);
		const recipes = observedRecipes(library as never, observer);
		reportCalls(Cluster, recipes, (call) => this.#onCall(call, library["ClusterError"] as typeof ClusterError));
		return {
			...provided({
				Cluster,
				ClusterError: library["ClusterError"],
				machine,
				recipes,
				sendAlerts: library["sendAlerts"],
				servePage: checkingEntities(library["servePage"] as never, bench.usage.entities),
				config,
				timers: flash.guarded(this.#monitor.timers, "a timer"),
				wiring: flash.guarded(this.#wiring, "pins, buses or the clock"),
			}),
			...Object.fromEntries(standIns),
		};
	}

	#print(text: string): void {
		const lines = (this.#partLine + explainGlobals(this.#bench.program.locate(text))).split(/\r?\n/);
		this.#partLine = lines.pop() ?? "";
		for (const line of lines) {
			if (this.lines.push(line) > LINES_MAX) this.lines.shift();
			this.#bench.onLine(this, line);
			const [, cause] = RESTART.exec(line) ?? [];
			if (cause) this.#bench.onEvent(this, `restarts, because ${this.#crash || cause}`);
		}
	}
}
