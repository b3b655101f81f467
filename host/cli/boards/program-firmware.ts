/** Lets `balsa update` take a program in place of a firmware. */
import { dirname } from "node:path";
import type { Target } from "../../connect/target";
import { usage } from "../../terminal/exit";

const PROGRAM = /\.m?[jt]s$/;

/** @returns the path of a firmware: the given one, or that of a program built for the emulated boards of the target */
export async function firmwareFor(path: string, { boards }: Target): Promise<string> {
	if (!PROGRAM.test(path)) return path;
	if (boards === undefined)
		throw usage(
			`BAD_IMAGE: ${path} is a program, which only the emulated boards of the local cluster take; for an ESP32, build it and give its xs_esp32.bin`,
		);
	const { buildUpdate } = await import("../../launcher/launcher");
	return buildUpdate(dirname(dirname(boards[0].flash)), path);
}
