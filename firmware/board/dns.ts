/**
 * The part of the DNS format (RFC 1035 §4.1) that discovery.ts needs. The SDK's own mDNS queues each multicast of the network
 * without a bound. Texts of bytes have one character for each byte.
 */

export const TYPE_A = 1;
export const TYPE_PTR = 12;
export const TYPE_TXT = 16;
export const TYPE_SRV = 33;
export const TYPE_NSEC = 47;
export const TYPE_ANY = 255;
export const CLASS_INTERNET = 1;
export const HEADER_BYTES = 12;

const POINTER = 0xc0;
/** Labels and pointers of a name that the reader follows. Balsa's names have four labels, and pointers may form a loop. */
const NAME_STEPS_MAX = 8;
const NAME_LENGTH_MAX = 48;

/** @returns the bytes of 16-bit numbers */
export function shorts(...values: number[]): string {
	return values.map((value) => String.fromCharCode((value >>> 8) & 0xff, value & 0xff)).join("");
}

/** @returns each text after its length */
export function labels(texts: readonly string[]): string {
	return texts.map((text) => String.fromCharCode(text.length) + text).join("");
}

export function encodeName(name: string): string {
	return labels(`${name}.`.split("."));
}

/** A cursor over a message. Past the end it reads zeros, and `isWhole` turns false. */
export class DnsReader {
	at = 0;
	private readonly bytes: Uint8Array;

	constructor(bytes: Uint8Array) {
		this.bytes = bytes;
	}

	get isWhole(): boolean {
		return this.at <= this.bytes.length;
	}

	short(): number {
		return (this.bytes[this.at++] << 8) | this.bytes[this.at++];
	}

	/** @returns a name in lower case, with dots; "" for one that is longer than any of Balsa's */
	name(): string {
		const { bytes } = this;
		let at = this.at;
		while (bytes[this.at] > 0 && bytes[this.at] < POINTER) this.at += 1 + bytes[this.at];
		this.at += bytes[this.at] >= POINTER ? 2 : 1;
		let name = "";
		for (let step = 0; step <= NAME_STEPS_MAX && at < bytes.length; step++) {
			const length = bytes[at++];
			if (length === 0) return name.slice(1).toLowerCase();
			if (length >= POINTER) at = ((length - POINTER) << 8) | bytes[at];
			else if (name.length + length > NAME_LENGTH_MAX) break;
			else {
				name += ".";
				for (const end = at + length; at < end; at++) name += String.fromCharCode(bytes[at]);
			}
		}
		return "";
	}
}
