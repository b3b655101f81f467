/** Runs two boards without and with the spare path, and counts what they allocate while only that path connects them. */
import { PROFILE_A } from "../../../core/limits.ts";
import { Replica } from "../../../core/replica/replica.ts";
import { Board } from "../../../firmware/board/board.ts";
import { state } from "../../../firmware/emulated/chip/stand-ins.ts";
import { IDLE } from "../../../platform/moddable/backoff.ts";
import {
	CHUNK_BYTES_ALLOCATED,
	counter,
	exit,
	flashSetTimes,
	print,
	SLOTS_ALLOCATED,
	stopWatchdog,
} from "../../../platform/qemu/board";
import { report } from "../firmware/footprint.firmware.ts";
import { CLUSTER, KEY, membersText, run, STEP_MS } from "./budget.firmware.ts";
import { Antenna } from "./spare-natives.ts";

type Chip = ReturnType<typeof state> & { antenna: Antenna; board: Board | null };

/** Chooses the chip for which the natives work. */
function enter(chip: Chip | undefined): void {
	(globalThis as { chip?: Chip | undefined }).chip = chip;
}

function makeChip(number: number): Chip {
	enter(undefined);
	const chip: Chip = Object.assign(state(), { antenna: new Antenna(number), board: null });
	chip.boot = () => (chip.board = new Board(Replica, PROFILE_A)).start();
	return chip;
}

function runAll(chips: Chip[], milliseconds: number): void {
	for (let step = 0; step < (chips.length * milliseconds) / STEP_MS; step++) {
		const chip = chips[step % chips.length];
		enter(chip);
		run(STEP_MS);
		if (chip.antenna.other.isSending) chip.antenna.onEvent?.();
	}
}

function type(chips: Chip[], textOf: (id: number) => string): void {
	for (const chip of chips) {
		const typed = textOf(chip.antenna.number + 1);
		Object.assign(chip, { typed, length: typed.length, at: 0 });
	}
	runAll(chips, 10_000);
	for (const chip of chips) chip.typed = "";
}

function countQuiet(chips: Chip[], stage: string): void {
	const allocated = () => 16 * counter(SLOTS_ALLOCATED) + counter(CHUNK_BYTES_ALLOCATED);
	const { antenna, board } = chips[0];
	runAll(chips, 20_000);
	const { sent } = antenna;
	antenna.scans = 0;
	const before = allocated();
	runAll(chips, 60_000);
	const allocatedBytes = allocated() - before;
	print(
		JSON.stringify({ stage, allocatedBytes, frames: antenna.sent - sent, scans: antenna.scans, leader: board?.leader }),
	);
}

export default function main(): void {
	stopWatchdog();
	flashSetTimes(0, 0);
	const chips = [makeChip(0), makeChip(1)];
	for (const { antenna } of chips) antenna.other = chips[1 - antenna.number].antenna;
	type(chips, (id) => `wifi barn\rformat ${CLUSTER} ${id} ${membersText(2)}\rkey ${KEY}\rrestart\r`);
	report("two boards without the spare path");
	type(chips, () => "spare 6\rrestart\r");
	report("two boards with it");
	countQuiet(chips, "a minute in which the router forwards nothing");
	for (const { board } of chips)
		Object.assign(board?.station?.["wifi"] ?? {}, { connection: IDLE, address: undefined });
	countQuiet(chips, "a minute without a router");
	exit(0);
}
