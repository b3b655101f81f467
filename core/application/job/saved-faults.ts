/**
 * Keeps the faults of a board's jobs through a restart (fitness.ts). One setting has a line for each: the number of the
 * image, a checksum of the job's name, and a text. Another image ignores the line, because its program may never clear it.
 */
import { crc32c } from "../../bytes";
import { FIRMWARE_RUNNING } from "../../ports";
import type { Host } from "../host";

const SETTING = "faults";
/** The oldest line gives way, so those of other images and of forgotten jobs cannot fill the settings. */
const LINES_MAX = 8;
const TEXT_LENGTH_MAX = 120;

function headOf({ firmware }: Host, name: Uint8Array): string {
	return `${firmware?.state(FIRMWARE_RUNNING)} ${crc32c(0, name, 0, name.length)} `;
}

function linesOf({ memos }: Host): string[] {
	const text = memos?.read(SETTING);
	return text ? text.split("\n") : [];
}

/** @returns what `saveFault` has got last for this job */
export function savedFault(host: Host, name: Uint8Array): string | undefined {
	const head = headOf(host, name);
	return linesOf(host)
		.find((line) => line.startsWith(head))
		?.slice(head.length);
}

/** @param text undefined if the job has no fault any more */
export function saveFault(host: Host, name: Uint8Array, text: string | undefined): void {
	const head = headOf(host, name);
	const lines = linesOf(host).filter((line) => !line.startsWith(head));
	if (text !== undefined) lines.push(head + text.slice(0, TEXT_LENGTH_MAX).split("\n").join(" "));
	host.memos?.write(SETTING, lines.slice(-LINES_MAX).join("\n"));
}
