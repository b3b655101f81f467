/** Ethernet II frames with ARP (RFC 826), and with UDP (RFC 768) and TCP (RFC 9293) in IPv4 (RFC 791), as far as the switch needs them. */

/** Shorter frames are padded (IEEE 802.3 §4.2.3.3). */
export const FRAME_BYTES_MIN = 60;
/** The largest payload of an unfragmented datagram: 1,500 bytes minus the IPv4 and the UDP header. */
export const PAYLOAD_BYTES_MAX = 1472;

const ETHERNET_BYTES = 14;
const IPV4_BYTES = 20;
const UDP_BYTES = 8;
const ETHER_TYPE_IPV4 = 0x0800;
const ETHER_TYPE_ARP = 0x0806;
const TCP_BYTES = 20;
const PROTOCOL_TCP = 6;
const PROTOCOL_UDP = 17;
const ARP_BYTES = 28;
const ARP_REQUEST = 1;
const ARP_REPLY = 2;
const NETWORK = [10, 77, 0] as const;
const MAC_PREFIX = [0x52, 0x54, 0, 0, 0] as const;

export interface Datagram {
	readonly sourcePort: number;
	readonly destinationPort: number;
	/** A view of the frame. */
	readonly payload: Buffer;
}

export interface Segment extends Datagram {
	readonly sequence: number;
	readonly acknowledged: number;
	readonly flags: number;
}

/** A frame with several receivers: broadcast or multicast. */
export function isBroadcast(frame: Buffer): boolean {
	return (frame[0] & 1) === 1;
}

/** @returns the endpoint of the destination MAC address, or undefined if it is not in this network */
export function destinationOf(frame: Buffer): number | undefined {
	for (let i = 0; i < MAC_PREFIX.length; i += 1) if (frame[i] !== MAC_PREFIX[i]) return undefined;
	return frame[MAC_PREFIX.length];
}

/** @returns bytes of the IPv4 packet in the frame, or 0 if there is none */
export function packetBytes(frame: Buffer): number {
	const isPacket = frame.length >= ETHERNET_BYTES + IPV4_BYTES && frame.readUInt16BE(12) === ETHER_TYPE_IPV4;
	return isPacket ? frame.readUInt16BE(16) : 0;
}

/**
 * Replaces the sender's address in Ethernet, ARP and IPv4, because the sender does not know its address on the network.
 */
export function renameSender(frame: Buffer, endpoint: number): void {
	writeMac(frame, 6, endpoint);
	if (isArp(frame)) {
		writeMac(frame, 22, endpoint);
		writeAddress(frame, 28, endpoint);
	} else if (packetBytes(frame) > 0) rename(frame, 26, endpoint);
}

/** Replaces the receiver's address in the same way. */
export function renameReceiver(frame: Buffer, endpoint: number): void {
	if (!isBroadcast(frame)) writeMac(frame, 0, endpoint);
	if (isArp(frame)) {
		if (frame.readUInt16BE(20) === ARP_REPLY) writeMac(frame, 32, endpoint);
		writeAddress(frame, 38, endpoint);
	} else if (packetBytes(frame) > 0 && !isBroadcast(frame)) rename(frame, 30, endpoint);
}

function isArp(frame: Buffer): boolean {
	return frame.length >= ETHERNET_BYTES + ARP_BYTES && frame.readUInt16BE(12) === ETHER_TYPE_ARP;
}

/** Changes the last byte of an IPv4 address, and the checksums that cover it. */
function rename(frame: Buffer, offset: number, endpoint: number): void {
	const before = frame[offset + 3];
	writeAddress(frame, offset, endpoint);
	correct(frame, 24, before, endpoint);
	const hasChecksum = frame[14] === 0x45 && frame[23] === PROTOCOL_UDP && frame.readUInt16BE(40) !== 0;
	if (hasChecksum) correct(frame, 40, before, endpoint);
	if (isTcp(frame)) correct(frame, 50, before, endpoint);
}

/** Updates a checksum after a word that it covers has changed (RFC 1624, equation 3). */
function correct(frame: Buffer, offset: number, before: number, after: number): void {
	let sum = 0xffff - frame.readUInt16BE(offset) + (0xffff - before) + after;
	while (sum > 0xffff) sum = (sum % 0x10000) + Math.floor(sum / 0x10000);
	frame.writeUInt16BE(0xffff - sum === 0 && offset !== 24 ? 0xffff : 0xffff - sum, offset);
}

/** @returns the endpoint that an ARP request asks for, or undefined for any other frame */
export function arpRequestTarget(frame: Buffer): number | undefined {
	if (frame.length < ETHERNET_BYTES + ARP_BYTES || frame.readUInt16BE(12) !== ETHER_TYPE_ARP) return undefined;
	if (frame.readUInt16BE(20) !== ARP_REQUEST) return undefined;
	for (let i = 0; i < NETWORK.length; i += 1) if (frame[38 + i] !== NETWORK[i]) return undefined;
	return frame[41];
}

/** @returns the answer of endpoint `own` to an ARP request */
export function arpReply(request: Buffer, own: number): Buffer {
	const frame = Buffer.alloc(FRAME_BYTES_MIN);
	request.copy(frame, 0, 6, 12);
	writeMac(frame, 6, own);
	request.copy(frame, 12, 12, 20);
	frame.writeUInt16BE(ARP_REPLY, 20);
	writeMac(frame, 22, own);
	writeAddress(frame, 28, own);
	request.copy(frame, 32, 22, 32);
	return frame;
}

/** @param bytes of the packet behind its IPv4 header */
function ipFrame(source: number, destination: number, protocol: number, bytes: number): Buffer {
	// From the pool: `Buffer.alloc` would allocate memory for each frame.
	const frame = Buffer.allocUnsafe(Math.max(ETHERNET_BYTES + IPV4_BYTES + bytes, FRAME_BYTES_MIN)).fill(0);
	writeMac(frame, 0, destination);
	writeMac(frame, 6, source);
	frame.writeUInt16BE(ETHER_TYPE_IPV4, 12);

	frame[14] = 0x45; // version 4, five words of header
	frame.writeUInt16BE(IPV4_BYTES + bytes, 16);
	frame.writeUInt16BE(0x4000, 20); // do not fragment
	frame[22] = 64; // time to live
	frame[23] = protocol;
	writeAddress(frame, 26, source);
	writeAddress(frame, 30, destination);
	frame.writeUInt16BE(checksum(frame, 14, 34, 0), 24);
	return frame;
}

/** The window is always open, because the switch passes on at once what it gets. */
export function tcpFrame(source: number, destination: number, segment: Segment): Buffer {
	const bytes = TCP_BYTES + segment.payload.length;
	const frame = ipFrame(source, destination, PROTOCOL_TCP, bytes);
	frame.writeUInt16BE(segment.sourcePort, 34);
	frame.writeUInt16BE(segment.destinationPort, 36);
	frame.writeUInt32BE(segment.sequence, 38);
	frame.writeUInt32BE(segment.acknowledged, 42);
	frame[46] = (TCP_BYTES / 4) << 4;
	frame[47] = segment.flags;
	frame.writeUInt16BE(0xffff, 48);
	frame.set(segment.payload, 54);
	frame.writeUInt16BE(checksum(frame, 26, 34 + bytes, PROTOCOL_TCP + bytes), 50);
	return frame;
}

function isTcp(frame: Buffer): boolean {
	return packetBytes(frame) > 0 && frame.length >= 34 + TCP_BYTES && frame[14] === 0x45 && frame[23] === PROTOCOL_TCP;
}

/** @returns undefined for any other frame */
export function parseTcp(frame: Buffer): Segment | undefined {
	if (!isTcp(frame)) return undefined;
	return {
		sourcePort: frame.readUInt16BE(34),
		destinationPort: frame.readUInt16BE(36),
		sequence: frame.readUInt32BE(38),
		acknowledged: frame.readUInt32BE(42),
		flags: frame[47],
		payload: frame.subarray(34 + 4 * (frame[46] >> 4), ETHERNET_BYTES + packetBytes(frame)),
	};
}

/** @param payload at most PAYLOAD_BYTES_MAX bytes */
export function udpFrame(
	source: number,
	sourcePort: number,
	destination: number,
	destinationPort: number,
	payload: Uint8Array,
): Buffer {
	const length = ETHERNET_BYTES + IPV4_BYTES + UDP_BYTES + payload.length;
	const frame = ipFrame(source, destination, PROTOCOL_UDP, UDP_BYTES + payload.length);
	frame.writeUInt16BE(sourcePort, 34);
	frame.writeUInt16BE(destinationPort, 36);
	frame.writeUInt16BE(UDP_BYTES + payload.length, 38);
	frame.set(payload, 42);
	const sum = udpChecksum(frame, length);
	frame.writeUInt16BE(sum === 0 ? 0xffff : sum, 40); // 0 would mean that there is none (RFC 768)
	return frame;
}

/** @returns the datagram, or undefined for any other frame, a fragment or an invalid one */
export function parseUdp(frame: Buffer): Datagram | undefined {
	if (frame.length < ETHERNET_BYTES + IPV4_BYTES + UDP_BYTES || frame.readUInt16BE(12) !== ETHER_TYPE_IPV4)
		return undefined;
	const header = (frame[14] & 0x0f) * 4;
	const fragment = frame.readUInt16BE(20) & 0x3fff; // more fragments, or not the first one
	if (frame[14] >> 4 !== 4 || header < IPV4_BYTES || frame[23] !== PROTOCOL_UDP || fragment !== 0) return undefined;
	const start = ETHERNET_BYTES + header;
	const end = ETHERNET_BYTES + frame.readUInt16BE(16);
	if (end > frame.length || start + UDP_BYTES > end) return undefined;
	const length = frame.readUInt16BE(start + 4);
	if (length < UDP_BYTES || start + length > end || checksum(frame, ETHERNET_BYTES, start, 0) !== 0) return undefined;
	if (header === IPV4_BYTES && frame.readUInt16BE(start + 6) !== 0 && udpChecksum(frame, start + length) !== 0)
		return undefined;
	return {
		sourcePort: frame.readUInt16BE(start),
		destinationPort: frame.readUInt16BE(start + 2),
		payload: frame.subarray(start + UDP_BYTES, start + length),
	};
}

// The checksum covers the datagram and a pseudo header: both addresses, the protocol and the length.
function udpChecksum(frame: Buffer, end: number): number {
	return checksum(frame, 26, end, PROTOCOL_UDP + frame.readUInt16BE(38));
}

/** The Internet checksum (RFC 1071) over frame[start, end), beginning with `sum`. */
function checksum(frame: Buffer, start: number, end: number, sum: number): number {
	let at = start;
	for (; at + 1 < end; at += 2) sum += frame.readUInt16BE(at);
	if (at < end) sum += frame[at] * 0x100;
	while (sum > 0xffff) sum = (sum % 0x10000) + Math.floor(sum / 0x10000);
	return 0xffff - sum;
}

export function writeMac(frame: Buffer, offset: number, endpoint: number): void {
	frame.set(MAC_PREFIX, offset);
	frame[offset + MAC_PREFIX.length] = endpoint;
}

function writeAddress(frame: Buffer, offset: number, endpoint: number): void {
	frame.set(NETWORK, offset);
	frame[offset + NETWORK.length] = endpoint;
}
