/** The natives of two boards in one XS machine, which hear each other only by ESP-NOW. They allocate nothing. */
import { copy, fill } from "../../../core/bytes.ts";
import { native as loneNative, state } from "../../../firmware/emulated/chip/stand-ins.ts";
import { flashErase, flashProgram, flashRead, flashSize } from "../../../platform/qemu/board";

const ROWS = 8;
const ROW_BYTES = 256;
const rowOf = (count: number): number => (count % ROWS) * ROW_BYTES;

export class Antenna {
	/** 0 or 1. It is each byte of the MAC address, and chooses a half of the flash. */
	readonly number: number;
	other: Antenna = this;
	/** A ring of frames for the other board: label, length and bytes. */
	readonly rows = new Uint8Array(ROWS * ROW_BYTES);
	queued = 0;
	sent = 0;
	taken = 0;
	scans = 0;
	onEvent: (() => void) | null = null;

	constructor(number: number) {
		this.number = number;
	}

	get isSending(): boolean {
		return this.taken < this.sent;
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
	espNowQueue(_mac, buffer, length, label) {
		const antenna = own();
		if (antenna.queued - antenna.taken === ROWS || length > ROW_BYTES - 2) return false;
		const at = rowOf(antenna.queued++);
		antenna.rows[at] = label;
		antenna.rows[at + 1] = length;
		copy(antenna.rows, at + 2, buffer, 0, length);
		return true;
	},
	espNowSend: () => own().rows[rowOf(own().sent++)],
	espNowSent: () => (own().isSending ? -1 : 1),
	espNowReceive(buffer, mac) {
		const { other } = own();
		if (!other.isSending) return 0;
		const at = rowOf(other.taken++);
		copy(buffer, 0, other.rows, at + 2, other.rows[at + 1]);
		fill(mac, 0, 6, other.number);
		return other.rows[at + 1];
	},
};

/** As `native` of stand-ins.ts. */
export function native(name: keyof typeof NATIVES): unknown {
	return NATIVES[name] ?? loneNative(name);
}
