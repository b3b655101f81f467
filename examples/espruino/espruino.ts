/** What the client uses of Espruino. A string there is a row of bytes, one for each character. */
declare const E: {
	hwRand(): number;
	toString(bytes: Uint8Array): string;
	toUint8Array(text: string): Uint8Array;
};

export interface Socket {
	on(event: "message", hear: (text: string) => void): void;
	send(text: string, port: number, address: string): void;
}

export function createSocket(recvBufferSize: number): Socket {
	// biome-ignore lint/style/useNodejsImportProtocol: this is Espruino's module
	return require("dgram").createSocket({ type: "udp4", recvBufferSize });
}

/**
 * On some ports `hwRand` gives the same numbers after each start, so the clock's microseconds are mixed in. With the nonce
 * of an earlier start, the client would get that start's session, and the store would take a new write for a copy.
 */
export function random32(): number {
	return (E.hwRand() ^ Math.imul((Date.now() * 1000) % 0x80000000, 0x9e3779b9)) >>> 0;
}

export function wallMs(): number {
	return Math.floor(Date.now());
}

export function bytesOf(text: string): Uint8Array {
	return E.toUint8Array(text);
}

export function textOf(bytes: Uint8Array, offset: number, length: number): string {
	// Espruino takes a length of 0 for all the rest.
	return length === 0 ? "" : E.toString(new Uint8Array(bytes.buffer, offset, length));
}
