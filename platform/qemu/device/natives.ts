/** The natives of an ESP32 on the emulated board. platform/moddable/natives.d.ts and sleep/natives.d.ts document them. */
import { GAUGE_HEAP_BYTES, GAUGE_HEAP_USED_BYTES } from "../../../core/ports.ts";
import { collectGarbage } from "../application/natives";
import { say, wiring } from "../application/wiring.ts";
import {
	address,
	counter,
	DATAGRAMS_DROPPED_RECEIVING,
	DATAGRAMS_DROPPED_SENDING,
	NATIVE_STACK_PEAK,
	print,
	RESET_REASON,
} from "../board";
import { BoardGauges } from "../gauges.ts";
import { sleepAndRestart } from "./drivers";

export { lookForRejections, outputDrive, outputsRestartAt } from "../application/natives";
export {
	datagramAddress,
	datagramHear,
	datagramPort,
	datagramReceive,
	datagramRefused,
	datagramSend,
	datagramUnproven,
	flashErase as partitionErase,
	flashProgram as partitionProgram,
	flashRead as partitionRead,
	flashSize as partitionOpen,
	milliseconds,
	random32,
	restart,
} from "../board";
/** In the place of platform/moddable/gauges.ts, because this engine also counts what is allocated. */
export { BoardGauges as DeviceGauges } from "../gauges.ts";
export { sleepNoteRead, sleepNoteWrite } from "./drivers";
export { datagramOpen } from "./loop.ts";
export {
	espNowOpen,
	espNowQueue,
	espNowReceive,
	espNowSend,
	espNowSent,
	multicastAddress,
	multicastHear,
	multicastJoin,
	multicastPort,
	multicastReceive,
	multicastSend,
	radioAccessPoint,
	radioChannel,
	radioIsJoining,
	radioJoin,
	radioScan,
	radioScanResult,
	radioSetChannel,
} from "./radio";
export { consoleFlush, consoleOpen, consoleRead, consoleWrite, consoleWriteBytes } from "./serial";

/** As in board/link.ld. */
const STACK_BYTES = 16_384;

export function macAddress(target: Uint8Array): void {
	target.set([0x52, 0x54, 0, 0, 0, address() % 0x100]);
}

export function keepRadioAwake(): boolean {
	return true;
}

/** lwIP runs from the boot on. */
export function startIpStack(): void {}

/** The switch's network has no name server, and the board's time server needs none. */
export function setNameServer(): void {}

export function chipName(): string {
	return "qemu";
}

export function resetReason(): number {
	return counter(RESET_REASON);
}

/** This board has no heap for a radio, so only its stack has a figure. */
export function freeBytes(which: number): number {
	return which === 3 ? STACK_BYTES - counter(NATIVE_STACK_PEAK) : 0;
}

export function heapUsedBytes(): number {
	collectGarbage();
	return new BoardGauges().gauge(GAUGE_HEAP_USED_BYTES);
}

export function heapBytes(): number {
	return new BoardGauges().gauge(GAUGE_HEAP_BYTES);
}

export function partitionSectorSize(): number {
	return 4096;
}

/** The driver counts a datagram of a wrong size among those that found no room. */
export function datagramsDropped(cause: number): number {
	return cause === 1 ? 0 : counter(cause === 0 ? DATAGRAMS_DROPPED_RECEIVING : DATAGRAMS_DROPPED_SENDING);
}

// Only a firmware with a program calls the rest.

export function outputOpen(pin: number, offLevel: number): boolean {
	wiring.openForJob(pin, offLevel);
	return true;
}

export function timeSend(server: string, packet: DataView): void {
	wiring.timeServer.send(server, packet);
}

export function timeReceive(packet: DataView): boolean {
	return wiring.timeServer.receive(packet);
}

export function deepSleep(sleepMs: number): void {
	print("firmware: stops the application");
	say(`sleeps for ${sleepMs} ms`);
	sleepAndRestart(sleepMs);
}
