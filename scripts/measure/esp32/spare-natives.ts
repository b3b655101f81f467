/** The natives of two boards in one XS machine, which hear each other only by ESP-NOW. They allocate nothing. */
import { copy, fill } from "../../../core/bytes";
import { native as loneNative, state } from "../../../firmware/emulated/chip/stand-ins";
import { flashErase, flashProgram, flashRead, flashSize } from "../../../platform/qemu/board";

export class Antenna {
	/** 0 or 1. It is each byte of the MAC address, and chooses a half of the flash. */
	readonly number: number;
	other: Antenna = this;
	/** The frame that this board has sent, until the other one takes it. */
	readonly frame = new Uint8Array(1470);
	length = 0;
	frames = 0;
	scans = 0;
	onEvent: (() => void) | null = null;

	constructor(number: number) {
		this.number = number;
	}
}

const own = (): Antenna => (state() as unknown as { antenna: Antenna }).antenna;
const start = (): number => (own().number * flashSize()) / 2;

const NATIVES: Partial<typeof import("../../../platform/moddable/natives")> = {
	macAddress: (target) => fill(target, 0, 6, own().number),
	partitionOpen: () => flashSize() / 2,
	partitionRead: (offset, target, at, length) => flashRead(start() + offset, target, at, length),
	partitionProgram: (offset, source, at, length) => flashProgram(start() + offset, source, at, length),
	partitionErase: (offset) => flashErase(start() + offset),
	radioSetChannel: () => true,
	radioScan: () => ++own().scans > 0,
	espNowOpen(onEvent) {
		own().onEvent = onEvent;
		return true;
	},
	espNowSend(_mac, buffer, offset, length) {
		copy(own().frame, 0, buffer, offset, length);
		own().length = length;
		own().frames++;
		return true;
	},
	espNowSent: () => (own().length === 0 ? 1 : -1),
	espNowReceive(buffer, mac) {
		const { other } = own();
		const { length } = other;
		copy(buffer, 0, other.frame, 0, length);
		fill(mac, 0, 6, other.number);
		other.length = 0;
		return length;
	},
};

/** As `native` of stand-ins.ts. */
export function native(name: keyof typeof NATIVES): unknown {
	return NATIVES[name] ?? loneNative(name);
}
