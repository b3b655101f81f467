/** Erases the whole flash in one go, as a node does that formats itself. */
import { exit, flashErase, flashSize, print } from "../../../platform/qemu/board";

export default function main(): void {
	for (let offset = 0; offset < flashSize(); offset += 4096) flashErase(offset);
	print("erased");
	exit(0);
}
