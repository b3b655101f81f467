/**
 * Sends frames by ESP-NOW, one at a time, because a burst can use up the radio's buffers until Wi-Fi is restarted
 * (espressif/esp-idf#18682). A frame that finds no room, or that the radio refuses, is lost as on any network.
 */
import { copy, fill } from "../../core/bytes.ts";
import { CLIENT_ID, RECEIVER_AT } from "../../core/wire/frame.ts";
import { espNowQueue, espNowSend, espNowSent, milliseconds } from "../../platform/moddable/natives";

export const MAC_BYTES = 6;
/** The radio may never report the end of a send (espressif/esp-idf#7496). */
const SEND_MS_MAX = 100;
/** The radio repeats each frame for a dead board, which holds up the others. So after so many, it gets broadcasts. */
const MISSES_MAX = 4;
/** After so many broadcasts, one frame asks for an acknowledgement again. */
const BROADCASTS = 8;

/** In place of a slot, for a broadcast. */
const EVERYBODY = 0xff;
const IDLE = -1;

export class SpareQueue {
	/** Frames since boot that the radio has taken, and that it has not. */
	sent = 0;
	dropped = 0;
	/** While true, frames wait. */
	isHeld = false;
	private readonly mac = new Uint8Array(MAC_BYTES);
	private waiting = 0;
	/** By slot: frames since the member last acknowledged one. */
	private readonly misses: Uint8Array;
	/** The slot of the frame in the air, or IDLE. */
	private inAir = IDLE;
	private deadlineMs = 0;

	constructor(slots: number) {
		this.misses = new Uint8Array(slots);
	}

	/** Sends to the member in `slot`, whose MAC address is at `macs[macAt]`. Other boards may get the frame too. */
	send(slot: number, macs: Uint8Array, macAt: number, frame: Uint8Array, length: number): void {
		const { misses } = this;
		// Every board's program would take a broadcast to a client for its own.
		if (misses[slot] >= MISSES_MAX && frame[RECEIVER_AT] !== CLIENT_ID) {
			if (++misses[slot] >= MISSES_MAX + BROADCASTS) misses[slot] = MISSES_MAX - 1;
			this.broadcast(frame, length);
			return;
		}
		copy(this.mac, 0, macs, macAt, MAC_BYTES);
		this.append(slot, frame, length);
	}

	broadcast(frame: Uint8Array, length: number): void {
		fill(this.mac, 0, MAC_BYTES, 0xff);
		this.append(EVERYBODY, frame, length);
	}

	private append(slot: number, frame: Uint8Array, length: number): void {
		if (espNowQueue(this.mac, frame, length, slot)) this.waiting++;
		else this.dropped++;
		this.flush();
	}

	/** Gives the radio the next frame, if it has finished the last one. */
	flush(): void {
		if (this.inAir !== IDLE && !this.settle()) return;
		if (this.waiting === 0 || this.isHeld) return;
		this.waiting--;
		this.inAir = espNowSend();
		this.deadlineMs = milliseconds() + SEND_MS_MAX;
		if (this.inAir === IDLE) this.dropped++;
		else this.sent++;
	}

	/** @returns true if the send has ended, or has had its time */
	private settle(): boolean {
		const { inAir, misses } = this;
		const outcome = espNowSent();
		if (outcome < 0 && milliseconds() < this.deadlineMs) return false;
		if (inAir !== EVERYBODY) misses[inAir] = outcome > 0 ? 0 : misses[inAir] + 1;
		this.inAir = IDLE;
		return true;
	}
}
