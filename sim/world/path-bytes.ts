/**
 * The datagram length that a path must carry for everything to work across it. A single entry, one pair of a range
 * and one value are never divided. Batches of entries, chunks and pages can be made smaller.
 */
import { ENTRY_HEADER_BYTES } from "../../core/entry.ts";
import type { Limits } from "../../core/limits.ts";
import { CHUNK_BYTES_MIN } from "../../core/raft/data/paths.ts";
import { configurationBytesMax } from "../../core/wire/configuration.ts";
import { FRAME_BYTES } from "../../core/wire/frame.ts";

/** Most bytes that a frame is longer if the cluster has a key. */
export const SEAL_BYTES = 20;

/** Bytes of integers in CBOR, at their widest, by bits. */
const U8 = 2;
const U16 = 3;
const U32 = 5;
const U48 = 9;
/** An array's head and a kind; the head of a byte string; a flag. */
const BEGIN = 2;
const HEAD = 3;
const FLAG = 1;
const NONCE_AND_NUMBER = 3 * U32;

const APPEND = FRAME_BYTES + BEGIN + 3 * U32 + 2 * U48 + HEAD;
const SNAPSHOT = FRAME_BYTES + BEGIN + 6 * U32 + U48 + HEAD;
const REQUEST = FRAME_BYTES + BEGIN + NONCE_AND_NUMBER + U8 + 2 * U16 + 2 * HEAD;
const READ_REQUEST = REQUEST + 2 * U48 + U8;
const RESPONSE = FRAME_BYTES + BEGIN + NONCE_AND_NUMBER + U16 + U8 + 2 * U32 + 4 * U48 + FLAG + HEAD;
const READ_RESPONSE = RESPONSE + 2 * U48 - FLAG;
const COMMAND = BEGIN + 2 * U48 + U32 + 2 * HEAD;
const PAIR = 3 * U48 + U32 + 2 * HEAD;

/** @returns bytes of UDP payload that a path must carry for members to replicate, and for clients to write and read */
export function pathBytesMin({ keyBytes, members, snapshotChunkBytes, valueBytes }: Limits): number {
	const command = COMMAND + keyBytes + valueBytes;
	return Math.max(
		APPEND + ENTRY_HEADER_BYTES + Math.max(command, configurationBytesMax(members)),
		SNAPSHOT + Math.min(snapshotChunkBytes, CHUNK_BYTES_MIN),
		REQUEST + command,
		READ_REQUEST + 2 * (keyBytes + 1),
		READ_RESPONSE + PAIR + keyBytes + valueBytes,
	);
}
