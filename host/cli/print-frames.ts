/** `net record -`. The launcher records in a file, so that a slow reader cannot hold up the boards' network. */
import { createReadStream, mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { control } from "../connect/control.ts";
import type { Output } from "../terminal/output.ts";
import { untilEnded } from "./keys/watch-command.ts";

const LOOK_MS = 100;

/** Prints a file as it grows. */
async function follow(path: string, output: Output, signal: AbortSignal): Promise<void> {
	for (let start = 0; !signal.aborted;) {
		await sleep(LOOK_MS);
		for await (const bytes of createReadStream(path, { start })) {
			output.out(bytes);
			start += bytes.length;
		}
	}
}

export function printFrames(output: Output): Promise<void> {
	return untilEnded(async (signal) => {
		using folder = mkdtempDisposableSync(join(tmpdir(), "balsa-frames-"));
		const path = join(folder.path, "frames.pcap");
		await control({ command: "net", action: "record", path });
		await follow(path, output, signal);
		output.error(await control({ command: "net", action: "stop-recording" }));
	});
}
