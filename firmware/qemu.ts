/** The firmware of the emulated board: a node with the key-value store. */
import { runNode } from "./qemu-node";

export default function main(): void {
	runNode();
}
