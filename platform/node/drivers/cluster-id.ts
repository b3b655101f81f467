/** The id of a cluster: 64 random bits, which people see as 16 hexadecimal digits. */
import { randomBytes } from "node:crypto";

export interface ClusterId {
	/** The two halves of the id, as unsigned 32-bit numbers. */
	readonly clusterHigh: number;
	readonly clusterLow: number;
}

export function randomClusterId(): ClusterId {
	const random = randomBytes(8);
	return { clusterHigh: random.readUInt32LE(0), clusterLow: random.readUInt32LE(4) };
}

/** @returns undefined when the text is not 16 hexadecimal digits */
export function parseClusterId(text: string): ClusterId | undefined {
	if (!/^[0-9a-fA-F]{16}$/.test(text)) return undefined;
	return { clusterHigh: Number.parseInt(text.slice(0, 8), 16), clusterLow: Number.parseInt(text.slice(8), 16) };
}

export function clusterIdText({ clusterHigh, clusterLow }: ClusterId): string {
	return hex32(clusterHigh) + hex32(clusterLow);
}

/** @returns an unsigned 32-bit number as eight hexadecimal digits */
export function hex32(value: number): string {
	return value.toString(16).padStart(8, "0");
}
