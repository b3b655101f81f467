/** ESP-NOW on a simulated chip: frames that take air time, a send queue that fills, and the natives of radio.c. */
import { type Air, TICK_MS } from "./air.ts";
import type { Association } from "./association.ts";

const EVERYBODY = "ffffffffffff";
const FRAME_BYTES_MAX = 1470;
/** CONFIG_ESP_WIFI_DYNAMIC_TX_BUFFER_NUM of the SDK. UDP and ESP-NOW share them. */
const SEND_BUFFERS = 16;
/** How often the radio repeats a frame that is not acknowledged. */
const RETRIES = 5;
/** At 1 Mbit/s, with the preamble and the head of an action frame. */
const FRAME_MS = 0.6;
const BYTE_MS = 0.008;
/** Espressif's driver tries a datagram 33 times if the access point does not acknowledge it. */
const IN_VAIN_MS = 26;
/** As in radio.c. */
const RING_BYTES = 2048;
const RECORD_BYTES = 8;
const OUTBOX_BYTES = 2048;
const OUTGOING_BYTES = 10;

interface Frame {
	/** The MAC address at the other end; "" for a datagram to an access point that is gone. */
	readonly mac: string;
	readonly bytes: Uint8Array;
}

function airTimeMs({ bytes }: Frame): number {
	return FRAME_MS + BYTE_MS * bytes.length;
}

export class EspNow {
	/** Faults of the driver: it answers each send with NO_MEM, or never calls back after one. */
	hasNoMemory = false;
	losesCallbacks = false;
	/** The frames that the driver has accepted in this boot. */
	sentFrames = 0;
	/** True while the script has yet to learn of a frame, or of the end of a send. */
	hasEvent = false;
	private onEvent: (() => void) | null = null;
	private readonly outbox: (Frame & { readonly label: number })[] = [];
	private readonly sending: Frame[] = [];
	private readonly received: Frame[] = [];
	/** When the first frame of `sending` has left, or its last retry; -1 before it has begun. */
	private endMs = -1;
	private isRetrying = false;
	private outcome = -1;
	private readonly air: Air;
	private readonly mac: string;
	private readonly association: Association;

	constructor(air: Air, mac: string, association: Association) {
		this.air = air;
		this.mac = mac;
		this.association = association;
	}

	hear(mac: string, bytes: Uint8Array): void {
		const usedBytes = this.received.reduce((sum, frame) => sum + RECORD_BYTES + frame.bytes.length, 0);
		if (bytes.length < 1 || bytes.length > FRAME_BYTES_MAX) return;
		if (this.onEvent === null || usedBytes + RECORD_BYTES + bytes.length > RING_BYTES) return;
		this.received.push({ mac, bytes });
		this.hasEvent = true;
	}

	/** Takes a datagram to an access point that is gone. Its retries hold up the frames behind it. */
	sendInVain(bytes: Uint8Array): void {
		if (this.sending.length < SEND_BUFFERS) this.sending.push({ mac: "", bytes });
	}

	/** Sends what the air has time for in this tick. The radio does that while the script is blocked, too. */
	transmit(): void {
		while (this.sending.length > 0) {
			const [frame] = this.sending;
			if (this.endMs < 0) this.occupy(frame.mac === "" ? IN_VAIN_MS : airTimeMs(frame));
			if (this.endMs >= this.air.nowMs + TICK_MS) return;
			if (frame.mac === "" || this.isRetrying || this.deliver(frame)) this.finish(frame);
			else {
				// A link's loss is what remains after all retries, so they only take time.
				this.isRetrying = true;
				this.occupy(RETRIES * airTimeMs(frame));
			}
		}
	}

	/** Tells the script. A tick has time for several short frames, each sent after the end of the last. */
	run(): void {
		while (this.hasEvent) {
			this.hasEvent = false;
			this.onEvent?.();
			this.transmit();
		}
	}

	private occupy(durationMs: number): void {
		this.endMs = this.air.occupy(this.association.channel, durationMs);
	}

	/** @returns false if the frame needs an acknowledgement, and none has come */
	private deliver({ bytes, mac }: Frame): boolean {
		const { air, association } = this;
		for (const antenna of association.isDeaf ? [] : air.antennas) {
			if (antenna.mac === this.mac || antenna.channel !== association.channel) continue;
			if (mac !== EVERYBODY && mac !== antenna.mac) continue;
			const arrives = air.carry(antenna, () => antenna.hearFrame(this.mac, bytes));
			if (mac !== EVERYBODY) return arrives && air.reachesSender(antenna);
		}
		return mac === EVERYBODY;
	}

	private finish({ mac }: Frame): void {
		if (mac !== "" && !this.losesCallbacks) {
			this.outcome = this.isRetrying ? 0 : 1;
			this.hasEvent = true;
		}
		this.sending.shift();
		this.endMs = -1;
		this.isRetrying = false;
	}

	natives() {
		return {
			espNowOpen: (onEvent: () => void) => {
				this.onEvent = onEvent;
				return true;
			},
			espNowQueue: (mac: Uint8Array, buffer: Uint8Array, length: number, label: number) => {
				if (length < 1 || length > buffer.length) throw new RangeError("outside the bytes");
				const usedBytes = this.outbox.reduce((sum, frame) => sum + OUTGOING_BYTES + frame.bytes.length, 0);
				const fits = length <= FRAME_BYTES_MAX && usedBytes + OUTGOING_BYTES + length <= OUTBOX_BYTES;
				if (this.onEvent === null || !fits) return false;
				this.outbox.push({ mac: Buffer.from(mac).toString("hex"), bytes: buffer.slice(0, length), label });
				return true;
			},
			espNowSend: () => {
				const frame = this.outbox.shift();
				if (frame === undefined || this.hasNoMemory || this.sending.length === SEND_BUFFERS) return -1;
				this.sending.push(frame);
				this.sentFrames++;
				this.outcome = -1;
				return frame.label;
			},
			espNowSent: () => this.outcome,
			espNowReceive: (buffer: Uint8Array, mac: Uint8Array) => {
				for (let frame = this.received.shift(); frame; frame = this.received.shift()) {
					if (frame.bytes.length > buffer.length) continue;
					buffer.set(frame.bytes);
					mac.set(Buffer.from(frame.mac, "hex"));
					return frame.bytes.length;
				}
				return 0;
			},
		};
	}
}
