/** Flash images in memory. `balsa format`, a recovery and the launcher of boards make one, and then write it to a file. */
import type { Configuration } from "../../../core/configuration.ts";
import type { Identity } from "../../../core/journal/identity.ts";
import type { Secrets } from "../../../core/journal/secret.ts";
import { type Limits, PROFILE_M } from "../../../core/limits.ts";
import type { Flash } from "../../../core/ports.ts";
import { formatNode } from "../../../core/replica/format.ts";
import { PARTITION_BYTES, SECTOR_BYTES } from "../drivers/flash.ts";

const BLANK = 0xff;

/** A partition in memory, blank at first. */
export class ImageFlash implements Flash {
	readonly size: number;
	readonly sectorSize: number;
	readonly stallMsMax = 0;
	readonly bytes: Uint8Array;

	/** @param content the first bytes of the partition; the rest is blank */
	constructor(content: Uint8Array = new Uint8Array(0), size = PARTITION_BYTES, sectorSize = SECTOR_BYTES) {
		this.size = size;
		this.sectorSize = sectorSize;
		this.bytes = new Uint8Array(size).fill(BLANK);
		this.bytes.set(content);
	}

	read(offset: number, target: Uint8Array, targetOffset: number, length: number): void {
		target.set(this.bytes.subarray(offset, offset + length), targetOffset);
	}

	program(offset: number, source: Uint8Array, sourceOffset: number, length: number): void {
		this.bytes.set(source.subarray(sourceOffset, sourceOffset + length), offset);
	}

	erase(offset: number): void {
		this.bytes.fill(BLANK, offset, offset + this.sectorSize);
	}
}

/**
 * @param flags of the superblock (core/journal/superblock.ts)
 * @param secrets the cluster's keys; empty if it has none
 * @returns the bytes of a partition with a new member that has applied nothing yet
 */
export function formattedImage(
	identity: Identity,
	configuration: Configuration,
	limits: Limits = PROFILE_M,
	partitionBytes = PARTITION_BYTES,
	flags = 0,
	secrets: Secrets = [],
): Uint8Array {
	const flash = new ImageFlash(undefined, partitionBytes);
	formatNode(flash, limits, identity, configuration, flags, secrets);
	return flash.bytes;
}
