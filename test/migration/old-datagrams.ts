/** Datagrams that members and a client of commit de8e51d sent to member 3 of the cluster "three". */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Frame } from "../../core/wire/frame";

export const OLD_DATAGRAMS: readonly Uint8Array[] = readFileSync(
	join(import.meta.dirname, "de8e51d/datagrams.txt"),
	"utf8",
)
	.trim()
	.split("\n")
	.map((line) => Uint8Array.from(Buffer.from(line.split(" ")[0], "hex")));

/** @returns today's end of that member */
export function oldReceiver(): Frame {
	const frame = new Frame(0x8f0c9a3b, 0x5d17e642, 3, 1, 7);
	frame.setShared(5, 6);
	frame.setMembers({ count: 3, ids: Uint8Array.of(1, 3, 4), incarnations: Uint16Array.of(1, 1, 1) });
	return frame;
}
