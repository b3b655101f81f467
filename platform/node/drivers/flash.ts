/**
 * Flash in a file, with the rules of NOR: a program can only clear bits. The partition is at the start of the file. The
 * flash file of an emulated board is the same, so each can continue where the other stopped.
 *
 * The file is opened with O_DSYNC. So each program and erase is on the disk when the call returns, before anything is
 * acknowledged and in the journal's order, unless the disk lies. On macOS, O_DSYNC leaves the bytes in the drive's cache,
 * so an fsync follows each write, for which Node.js uses F_FULLFSYNC. With `durable: false` the bytes are only handed to
 * the operating system: they survive a killed process, but not a power cut of the host.
 */
import { closeSync, constants, fstatSync, fsyncSync, readSync } from "node:fs";
import { dirname } from "node:path";
import type { Flash } from "../../../core/ports.ts";
import { bytesWriter, realPath, syncFolder, writeAll, writeWhole } from "../files/durable-file.ts";
import { openLocked } from "../files/locked-file.ts";
import { Refusal } from "../refusal.ts";

const BLANK = 0xff;

export interface NodeFlashOptions {
	/** Bytes of the partition. The file may be larger. */
	readonly size?: number;
	readonly sectorSize?: number;
	readonly durable?: boolean;
}

/** 1 MiB in sectors of 4 KiB, as on an ESP32. */
export const PARTITION_BYTES = 1024 * 1024;
export const SECTOR_BYTES = 4096;

export class NodeFlash implements Flash {
	readonly size: number;
	readonly sectorSize: number;
	/** An upper bound for one synchronous write to a disk. */
	readonly stallMsMax = 400;
	/** Each write waits for the disk. With pages of 256 bytes, a snapshot of profile L would take half a minute. */
	readonly pageBytes = 64 * 1024;
	/** The smallest sector that disks have. */
	readonly atomicBytes = 512;

	programs = 0;
	programmedBytes = 0;
	erases = 0;

	private readonly file: number;
	private readonly needsSync: boolean;
	private readonly sector: Uint8Array;
	private readonly blank: Uint8Array;

	/**
	 * Opens an existing file, for this process alone.
	 * @throws Refusal LOCKED, or BAD_FLASH for a file that was cut short; Error when it is missing
	 */
	constructor(path: string, options: NodeFlashOptions = {}) {
		this.size = options.size ?? PARTITION_BYTES;
		this.sectorSize = options.sectorSize ?? SECTOR_BYTES;
		if (this.size % this.sectorSize !== 0) throw new RangeError("the partition does not hold whole sectors");
		this.sector = new Uint8Array(this.sectorSize);
		this.blank = new Uint8Array(this.sectorSize).fill(BLANK);
		this.needsSync = options.durable !== false && process.platform === "darwin";
		this.file = openLocked(path, constants.O_RDWR | (options.durable === false ? 0 : constants.O_DSYNC));
		try {
			const { size } = fstatSync(this.file);
			// The missing part may hold votes and acknowledged entries.
			if (size < this.size)
				throw new Refusal(
					"BAD_FLASH",
					`${path} has ${size} bytes, and a flash has ${this.size}: it was cut short. Formatting erases the keys that it still has, so copy it first. Then format a later incarnation and let \`balsa member replace\` take it in`,
				);
			if (options.durable !== false) {
				// The program that made the file may not have synced it and its name.
				fsyncSync(this.file);
				syncFolder(dirname(realPath(path)));
			}
		} catch (error) {
			closeSync(this.file);
			throw error;
		}
	}

	/** Makes a file of blank flash, which is on the disk when this returns. @throws Refusal EXISTS when there is one already */
	static create(path: string, size = PARTITION_BYTES): void {
		writeWhole(path, bytesWriter(new Uint8Array(size).fill(BLANK)), false);
	}

	close(): void {
		closeSync(this.file);
	}

	read(offset: number, target: Uint8Array, targetOffset: number, length: number): void {
		this.demand(offset, length);
		let done = 0;
		while (done < length) {
			const part = readSync(this.file, target, targetOffset + done, length - done, offset + done);
			if (part === 0) throw new Error("the flash file is shorter than its partition");
			done += part;
		}
	}

	program(offset: number, source: Uint8Array, sourceOffset: number, length: number): void {
		this.demand(offset, length);
		const before = this.sector;
		for (let done = 0; done < length; done += before.length) {
			const part = Math.min(before.length, length - done);
			this.read(offset + done, before, 0, part);
			for (let i = 0; i < part; i++) {
				const after = source[sourceOffset + done + i];
				if ((before[i] & after) !== after) throw new RangeError(`a program raises a bit at ${offset + done + i}`);
			}
		}
		this.programs++;
		this.programmedBytes += length;
		this.write(offset, source, sourceOffset, length);
	}

	erase(offset: number): void {
		this.demand(offset, this.sectorSize);
		if (offset % this.sectorSize !== 0) throw new RangeError("not the start of a sector");
		this.erases++;
		this.write(offset, this.blank, 0, this.sectorSize);
	}

	private write(offset: number, source: Uint8Array, sourceOffset: number, length: number): void {
		writeAll(this.file, source, sourceOffset, length, offset);
		if (this.needsSync) fsyncSync(this.file);
	}

	private demand(offset: number, length: number): void {
		if (!(offset >= 0 && length >= 0 && offset + length <= this.size)) throw new RangeError("outside the partition");
	}
}
