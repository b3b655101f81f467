/**
 * The frames between the switch and a board's radio (platform/qemu/device/station.c). They have a type of their own:
 *
 *   destination 6 | source 6 | 88 b5 | outcome | channel | length 2 | payload of ESP-NOW
 *
 * A board sends one for each frame of ESP-NOW, and one without a payload whenever it tunes its radio. The switch answers each
 * with a report, which has no payload. Its outcome stands for the receiver's acknowledgement, and its channel is the router's.
 * In place of the payload, a board that tunes says which router it wants: name 32 | password 64 | 1 during a scan.
 */
import { FRAME_BYTES_MIN, writeMac } from "./frames.ts";

/** IEEE 802 keeps this type for local experiments. */
const ETHER_TYPE_RADIO = 0x88b5;
const TYPE_AT = 12;
const OUTCOME_AT = 14;
const CHANNEL_AT = 15;
const LENGTH_AT = 16;
const HEAD_BYTES = 18;
const PASSWORD_AT = 50;
const SCAN_AT = 114;
const OUTCOMES = ["none", "acknowledged", "lost"] as const;

/** In place of a channel: a radio that scans or joins, or a router that is off. */
export const DEAF = 0;

export type RadioOutcome = (typeof OUTCOMES)[number];

export function isRadioFrame(frame: Buffer): boolean {
	return frame.length >= HEAD_BYTES && frame.readUInt16BE(TYPE_AT) === ETHER_TYPE_RADIO;
}

export function parseRadioFrame(frame: Buffer): { readonly channel: number; readonly hasPayload: boolean } {
	return { channel: frame[CHANNEL_AT], hasPayload: frame.readUInt16BE(LENGTH_AT) > 0 };
}

/** The network that a radio looks for. A scan needs no password. */
export interface Wanted {
	readonly ssid: string;
	readonly password?: string;
}

/** @param frame one without a payload */
export function wantedIn(frame: Buffer): Wanted {
	const textOf = (from: number, to: number) => frame.toString("utf8", from, to).split("\0")[0];
	return { ssid: textOf(HEAD_BYTES, PASSWORD_AT), ...(!frame[SCAN_AT] && { password: textOf(PASSWORD_AT, SCAN_AT) }) };
}

/** @param outcome of the board's last frame of ESP-NOW */
export function radioReport(id: number, outcome: RadioOutcome, routerChannel: number): Buffer {
	const frame = Buffer.alloc(FRAME_BYTES_MIN);
	writeMac(frame, 0, id);
	frame.writeUInt16BE(ETHER_TYPE_RADIO, TYPE_AT);
	frame[OUTCOME_AT] = OUTCOMES.indexOf(outcome);
	frame[CHANNEL_AT] = routerChannel;
	return frame;
}
