/** Keeps the latest datagrams and console lines of the boards for `balsa view`. It keeps no datagram's content. */
import { BODY_OFFSET, CLIENT_ID, RECEIVER_AT, SENDER_AT } from "../../core/wire/frame.ts";
import { Dissector } from "../../sim/stream/dissector.ts";
import type { DatagramKind } from "../../sim/stream/stream.ts";
import type { PinLevels } from "./application-lines.ts";
import type { MemberRecord } from "./state.ts";
import { parseUdp } from "./switch/frames.ts";

/** What fits one reply of the control socket. A busier cluster shows a sample of its datagrams. */
const DATAGRAMS_MAX = 200;
const LINES_MAX = 50;
/** Datagrams are kept only this long after the last question, so that they cost nothing without a viewer. */
const WATCHED_MS = 5000;
const KEY_ID_AT = 1;

interface Tapped {
	/** Counts datagrams and lines together, from 1. */
	readonly number: number;
	/** By the launcher's clock. */
	readonly ms: number;
}

export interface TappedDatagram extends Tapped {
	readonly from: number;
	readonly to: number;
	readonly kind: DatagramKind | "sealed";
	readonly bytes: number;
	readonly flightMs: number | null;
}

/** The launcher's answer to the request "tap". */
export interface TapReply extends Tapped {
	readonly datagrams: readonly TappedDatagram[];
	readonly lines: readonly (Tapped & { readonly id: number; readonly text: string })[];
	readonly members: readonly MemberRecord[];
	readonly cuts: readonly (readonly [from: number, to: number])[];
	/** By id: `ApplicationOutput.loads`. */
	readonly pins: Readonly<Record<number, PinLevels>>;
	readonly hasApplication: boolean;
}

export class Tap {
	readonly #dissector = new Dissector();
	readonly #datagrams: TappedDatagram[] = [];
	readonly #lines: TapReply["lines"][number][] = [];
	#number = 0;
	#askedMs = -Infinity;

	/** @param flightMs null if the frame is lost */
	frame(frame: Buffer, flightMs: number | null): void {
		const ms = Math.round(performance.now());
		const payload = ms - this.#askedMs < WATCHED_MS ? parseUdp(frame)?.payload : undefined;
		if (payload === undefined || payload.length <= BODY_OFFSET || payload.length > this.#dissector.message.bytes.length)
			return;
		const [from, to] = [payload[SENDER_AT], payload[RECEIVER_AT]];
		const isSealed = payload[KEY_ID_AT] !== 0 && from !== CLIENT_ID && to !== CLIENT_ID;
		const kind = isSealed ? "sealed" : this.#dissector.kindOf(payload);
		this.#datagrams.push({ number: ++this.#number, ms, from, to, kind, bytes: payload.length, flightMs });
		if (this.#datagrams.length > DATAGRAMS_MAX) this.#datagrams.shift();
	}

	line(id: number, text: string): void {
		this.#lines.push({ number: ++this.#number, ms: Math.round(performance.now()), id, text });
		if (this.#lines.length > LINES_MAX) this.#lines.shift();
	}

	/** @param after the `number` of the last reply, or 0 */
	since(after: number): Omit<TapReply, "members" | "cuts" | "pins" | "hasApplication"> {
		this.#askedMs = Math.round(performance.now());
		const isNew = ({ number }: Tapped) => number > after;
		return {
			number: this.#number,
			ms: this.#askedMs,
			datagrams: this.#datagrams.filter(isNew),
			lines: this.#lines.filter(isNew),
		};
	}
}
