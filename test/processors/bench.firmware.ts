/** The benchmark as a program for an emulated processor, where a thousand instructions take a microsecond. */
import { NATIVE_CIPHER } from "../../platform/native/cipher.ts";
import { exit, microseconds, print } from "../../platform/qemu/board";
import { runBench } from "./bench.ts";

export default function main(): void {
	print(`${Math.round(1000 * runBench(NATIVE_CIPHER, microseconds, print))} instructions for an entry`);
	exit(0);
}
