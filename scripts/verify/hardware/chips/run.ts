/** `run.ts FOLDER IMAGE`: the part of `npm run check -- chips` that runs in the network namespace. */
import { once } from "node:events";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { Image } from "../../../../host/build/esp32/firmware.ts";
import { type Bench, describeImage, targetByAddresses } from "../bench.ts";
import { check, IDS } from "../main.ts";
import { Chip, WIFI } from "./chip.ts";
import { Clock } from "./clock.ts";

const PIN = 4;

/** @param note the path of the image's image.json */
function chipBench(chips: readonly Chip[], clock: Clock, note: string): Bench {
	return {
		name: "EMULATED ESP32-C6 chips, whose times are not those of real ones",
		// The watchdogs of esp32sim never fire, and only unicast datagrams cross its NAT.
		lacks: ["a watchdog", "a radio between the boards", "a time server", "a real network"],
		nowMs: () => clock.nowMs,
		slowness: 30,
		async install() {
			const image: Image = JSON.parse(readFileSync(note, "utf8"));
			for (const chip of chips) chip.write(dirname(note), image.files);
			await Promise.all(chips.map((chip) => chip.powerOn()));
			return describeImage(image);
		},
		target: targetByAddresses,
		stop(board) {
			board.close();
			return chips[board.id - 1].cutPower();
		},
		start: ({ id }) => chips[id - 1].powerOn(),
		router: async () => {},
	};
}

const [folder, note] = process.argv.slice(2);
// The path of a socket must be short.
using scratch = mkdtempDisposableSync(join(tmpdir(), "balsa-chips-"));
const socket = join(scratch.path, "clock");
const clock = new Clock();
await using server = clock.server.listen(socket);
await once(server, "listening");
const chips = IDS.map((id) => new Chip(id, folder, socket));
const ports = chips.map(({ port }) => port);
try {
	if (!(await check(chipBench(chips, clock, note), ports, { ...WIFI, pin: PIN, brief: true, folder })))
		process.exitCode = 1;
} finally {
	await Promise.all(chips.map((chip) => chip.cutPower()));
}
