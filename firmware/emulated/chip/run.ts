/**
 * Stands in for the SDK's event loop under a chip's image, in simulated time, and measures the free memory.
 * host/build/chip/memory.ts reads the lines that begin with "chip: ".
 */

import { collectGarbage, lookForRejections, runJobs } from "../../../platform/qemu/application/natives";
import {
	CHUNK_BYTES_CAPACITY,
	CHUNK_BYTES_USED,
	counter,
	exit,
	flashSetTimes,
	print,
	SLOTS_CAPACITY,
	SLOTS_USED,
	stopWatchdog,
} from "../../../platform/qemu/board";
import plan from "../../../platform/qemu/chip/plan";
import wiring, { INPUT_MS, rewire } from "../../../platform/qemu/chip/wiring.ts";
import LocalDate from "../../../platform/simulated/modules/date.ts";
import { fromArrayBuffer, fromString } from "../../../platform/simulated/modules/text.ts";
import { SimulatedTimeServer } from "../../../platform/simulated/time-server.ts";
import type { Timers } from "../../../platform/simulated/timers.ts";
import type { Connections } from "../../../platform/simulated/wiring.ts";
import { COPY_MS } from "../../application/postponed.ts";
import type { Supervisor } from "../../application/supervisor.ts";
import type { AbortHook } from "../../board/abort.ts";
import "../built-ins.js";
import type { ServingMember } from "./member.ts";
import { native as loneNative, SDK as SMALL_SDK, state } from "./stand-ins.ts";

const SLOT_BYTES = 16;
/** It is a prime, so that the samples do not always meet the same phase of a program's timers. */
const SAMPLE_MS = 997;
/** The most further samples in a period. Each takes a collection, and a program may leave garbage in every turn. */
const PEAK_SAMPLES = 100;

/** Modules are in flash, so these are globals. */
interface Globals extends AbortHook {
	chipRun: Run;
	balsa?: object;
	balsaSupervisor?: Supervisor;
}

const globals = (): Globals => globalThis as never;

const freeSlots = (): number => counter(SLOTS_CAPACITY) - counter(SLOTS_USED);
const freeChunkBytes = (): number => counter(CHUNK_BYTES_CAPACITY) - counter(CHUNK_BYTES_USED);

function fail(reason: string): void {
	print(reason);
	exit(1);
}

class Run {
	member: ServingMember | undefined;
	/** The periods count from here, because a member runs ahead of its program for a while. */
	startMs = 0;
	readonly timeServer = new SimulatedTimeServer({ dateMs: () => wiring.platform.dateMs() });
	private revision = 0;
	private ballast: object | undefined;
	/** The least free bytes in all samples. */
	private leastOfSlots = Infinity;
	private leastOfChunks = Infinity;
	/** The most free bytes in the samples of this period. */
	private most = 0;
	private peakSamples = 0;

	/** Takes memory until so much is free. Then the image has exactly its chip's pools, whatever the stand-ins have taken. */
	leave(slots: number, chunkBytes: number): void {
		this.revision = this.member?.revision ?? 0;
		collectGarbage();
		if (freeSlots() < slots || freeChunkBytes() < chunkBytes) throw new Error("the simulated devices are too large");
		this.ballast = new ArrayBuffer(freeChunkBytes() - chunkBytes);
		// A balanced tree, because the collector would follow a long list by recursion.
		const tree = (count: number): object | undefined =>
			count === 0 ? undefined : { left: tree(count >> 1), right: tree((count - 1) >> 1) };
		do {
			this.ballast = { left: this.ballast, right: tree(Math.max(0, freeSlots() - slots - 3) >> 2) };
			collectGarbage();
		} while (freeSlots() > slots);
	}

	sample(): void {
		collectGarbage();
		this.leastOfSlots = Math.min(this.leastOfSlots, SLOT_BYTES * freeSlots());
		this.leastOfChunks = Math.min(this.leastOfChunks, freeChunkBytes());
		this.most = Math.max(this.most, SLOT_BYTES * freeSlots() + freeChunkBytes());
	}

	/** Takes a sample if it could be the lowest so far. A call holds its memory only for a few turns. */
	samplePeak(): void {
		const mayBeLeast = SLOT_BYTES * freeSlots() < this.leastOfSlots || freeChunkBytes() < this.leastOfChunks;
		if (mayBeLeast && this.peakSamples++ < PEAK_SAMPLES) this.sample();
	}

	endPeriod(): void {
		// The board goes on after some failures, but its program would no longer take the memory that it needs.
		const failure = globals().balsaSupervisor?.failure;
		if (failure !== undefined) fail(failure.error);
		this.sample();
		print(`chip: period ${wiring.clock.nowMs - this.startMs} ${this.leastOfSlots} ${this.leastOfChunks} ${this.most}`);
		this.most = this.peakSamples = 0;
	}

	end(): void {
		const { balsa, balsaSupervisor } = globals();
		if (balsaSupervisor && (!balsa || balsaSupervisor.isAhead)) fail("the program has not called new Cluster()");
		if (this.member !== undefined) print(`chip: writes ${this.member.revision - this.revision}`);
		print("chip: end");
		exit(0);
	}
}

const NATIVES: Readonly<Record<string, unknown>> = Object.freeze({
	milliseconds: () => wiring.clock.nowMs,
	lookForRejections,
	restart: () => exit(1),
	outputOpen(pin: number, offLevel: number) {
		wiring.openForJob(pin, offLevel);
		return true;
	},
	outputDrive(pin: number, untilMs: number) {
		wiring.drive(pin, Number(untilMs > wiring.clock.nowMs));
		return true;
	},
	// A chip wakes with a new heap, so one waking shows all.
	deepSleep() {
		globals().chipRun.endPeriod();
		globals().chipRun.end();
	},
	timeSend: (server: string, packet: DataView) => globals().chipRun.timeServer.send(server, packet),
	timeReceive: (packet: DataView) => globals().chipRun.timeServer.receive(packet),
	datagramOpen: (_port: number, onReadable: () => void) =>
		Object.assign(globals().chipRun.member ?? {}, { onReadable }),
	datagramReceive: (buffer: Uint8Array) => globals().chipRun.member?.socket.receive(buffer) ?? 0,
	datagramAddress: () => globals().chipRun.member?.socket.sourceAddress,
	datagramPort: () => globals().chipRun.member?.socket.sourcePort,
	datagramSend: (address: number, port: number, buffer: Uint8Array, length: number) =>
		globals().chipRun.member?.socket.send(address, port, buffer, length),
});

/** As `native` of stand-ins.ts. */
export function native(name: string): unknown {
	return NATIVES[name] ?? loneNative(name as never);
}

/** The default exports of the SDK's modules that platform/simulated lacks. */
export const SDK = Object.freeze({
	...SMALL_SDK,
	timer: Object.freeze({
		set: (...given) => wiring.platform.timers.set(...given),
		repeat: (...given) => wiring.platform.timers.repeat(...given),
		schedule: (timer, ...times) => wiring.platform.timers.setTimes(timer, times),
		clear: (timer) => wiring.platform.timers.clear(timer),
		delay: (delayMs) => wiring.platform.timers.delay(delayMs),
	} satisfies Partial<Timers>),
});

// What the SDK's engine has, and ours lacks.
Object.assign(globalThis, { trace: (...texts: unknown[]) => print(`trace: ${texts.join("").trimEnd()}`) });
Object.assign(ArrayBuffer, { fromString });
Object.assign(String, { fromArrayBuffer });

function onUnhandled(thrown: unknown): void {
	if (globals().abort?.("unhandled rejection", thrown) !== false) throw thrown;
}

/** Makes all stand-ins, before the image takes any memory. */
function setUp(connect?: (board: Connections) => void, Member?: typeof ServingMember): Run {
	stopWatchdog();
	flashSetTimes(0, 0);
	collectGarbage();
	const [slots, chunkBytes] = [freeSlots() - plan.room.slots, freeChunkBytes() - plan.room.chunkBytes];
	const run = new Run();
	rewire();
	Object.assign(globalThis, { chipRun: run, Date: LocalDate });
	Object.assign(state().settings, plan.settings);
	connect?.(wiring);
	run.member = Member && plan.record && new Member(wiring.clock, plan.record);
	run.leave(slots, chunkBytes);
	return run;
}

/**
 * @param first the name of the image's first module
 * @param connect the program's simulated devices
 * @param Member for a client board
 */
export function boot(first: string, connect?: (board: Connections) => void, Member?: typeof ServingMember): void {
	const run = setUp(connect, Member);
	const { clock, platform } = wiring;
	import(first).then((module) => platform.timers.set(() => module.default?.()));
	for (let period = 1, sampleMs = 0, inputMs = INPUT_MS; period <= plan.periods; period++) {
		for (const endMs = (60_000 * plan.minutes * period) / plan.periods; clock.nowMs < run.startMs + endMs;) {
			if (clock.nowMs < COPY_MS && globals().balsaSupervisor?.isAhead) run.startMs = clock.nowMs;
			runJobs(onUnhandled);
			platform.timers.fire();
			run.member?.turn();
			if (clock.nowMs >= run.startMs + inputMs) {
				inputMs += INPUT_MS;
				wiring.changeInputs();
			}
			if (clock.nowMs >= sampleMs) {
				sampleMs += SAMPLE_MS;
				run.sample();
			}
			runJobs(onUnhandled);
			run.samplePeak();
			// A chip's clock gives an integer of XS, and `Math.max` a double.
			clock.nowMs += Math.max(1, Math.min(platform.timers.idleMs, SAMPLE_MS)) | 0;
		}
		run.endPeriod();
	}
	run.end();
}
