/**
 * The identity of a node: its id and incarnation in a cluster. It seeds every checksum of the journal, so bytes of
 * another node, another cluster or an earlier incarnation are always rejected.
 */
import { crc32c } from "../bytes.ts";

export interface Identity {
	/** The high half of the cluster's id, which is 64 random bits; unsigned. */
	readonly clusterHigh: number;
	/** The low half of the cluster's id; unsigned. */
	readonly clusterLow: number;
	/** 1 to 255. */
	readonly id: number;
	/** 1 to 65535, one more each time that the node's flash is formatted again. */
	readonly incarnation: number;
}

/** @returns the CRC that seeds every checksum of this node */
export function identitySeed(identity: Identity): number {
	const bytes = new Uint8Array(12);
	const view = new DataView(bytes.buffer);
	view.setUint32(0, identity.clusterHigh, true);
	view.setUint32(4, identity.clusterLow, true);
	view.setUint16(8, identity.id, true);
	view.setUint16(10, identity.incarnation, true);
	return crc32c(0, bytes, 0, bytes.length);
}
