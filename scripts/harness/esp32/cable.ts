/** The USB cable of a simulated chip: its power, and a pseudo-terminal that loses, doubles, changes and delays bytes. */
import { execFileSync } from "node:child_process";
import { closeSync, constants, openSync, readSync, rmSync, symlinkSync, writeSync } from "node:fs";
import { join } from "node:path";
import { HOST_COMPILER } from "../../../host/build/toolchain/engine.ts";
import { compileObjects, linkTool } from "../../../host/build/toolchain/objects.ts";
import { ROOT } from "../../../host/paths.ts";
import type { Chip } from "../../../host/testing/esp32/chip.ts";
import type { Random } from "../../../sim/random.ts";

/** How often each fault has happened. */
export type Faults = Record<"lost" | "doubled" | "changed" | "late" | "unplugged", number>;

const BYTE_FAULTS = ["lost", "doubled", "changed", "late"] as const;
const LATE_STEPS_MAX = 40;

/** @returns the path of the program that a `Cable` needs */
export async function buildPtyTool(): Promise<string> {
	const sources = [
		{ path: join(ROOT, "scripts/harness/esp32/pty.c"), flags: ["-Wall", "-Wextra", "-Werror"], includes: [] },
	];
	return linkTool(
		"pty",
		HOST_COMPILER,
		await compileObjects({ title: "pty", compiler: HOST_COMPILER, sources, report: () => {} }),
	);
}

/** The bytes on their way in one direction. */
class Wire {
	readonly bytes: number[] = [];
	lateSteps = 0;
}

/** @returns 0 if the terminal has no bytes or no room, or if no program has it open */
function transfer(call: () => number): number {
	try {
		return call();
	} catch (error) {
		if (!["EAGAIN", "EIO"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
		return 0;
	}
}

export class Cable {
	/** A link to the terminal. It exists while the cable is plugged in. */
	readonly path: string;
	readonly chip: Chip;
	readonly faults: Faults = { lost: 0, doubled: 0, changed: 0, late: 0, unplugged: 0 };
	/** Faults in a thousand bytes. */
	permille = 0;
	private readonly random: Random;
	private readonly tool: string;
	private readonly buffer = Buffer.alloc(4096);
	private master: number | null = null;
	private toChip = new Wire();
	private toHost = new Wire();

	constructor(chip: Chip, path: string, tool: string, random: Random) {
		this.chip = chip;
		this.path = path;
		this.tool = tool;
		this.random = random;
		chip.onOutput = (bytes) => this.toHost.bytes.push(...bytes);
	}

	plug(): void {
		if (this.master !== null) return;
		this.master = openSync("/dev/ptmx", constants.O_RDWR | constants.O_NOCTTY | constants.O_NONBLOCK);
		symlinkSync(execFileSync(this.tool, { stdio: ["ignore", "pipe", "inherit", this.master] }), this.path);
		this.toChip = new Wire();
		this.toHost = new Wire();
		this.chip.boot();
	}

	unplug(): void {
		if (this.master === null) return;
		rmSync(this.path);
		closeSync(this.master);
		this.master = null;
		this.chip.cutPower();
	}

	/** Moves bytes in both directions. A chip without power takes its port with it. */
	step(): void {
		const { buffer, master } = this;
		if (master === null) return;
		if (!this.chip.isOn) {
			this.faults.unplugged++;
			return this.unplug();
		}
		this.toChip.bytes.push(
			...buffer.subarray(
				0,
				transfer(() => readSync(master, buffer)),
			),
		);
		this.chip.type(this.deliver(this.toChip));
		const output = this.deliver(this.toHost);
		if (output.length > 0) transfer(() => writeSync(master, output));
	}

	private deliver(wire: Wire): Uint8Array {
		const { random } = this;
		const arrived: number[] = [];
		wire.lateSteps--;
		while (wire.lateSteps <= 0 && wire.bytes.length > 0) {
			const byte = wire.bytes.shift() as number;
			const fault = random.chance(this.permille) ? BYTE_FAULTS[random.below(BYTE_FAULTS.length)] : null;
			if (fault !== null) this.faults[fault]++;
			if (fault !== "lost") arrived.push(fault === "changed" ? byte ^ (1 << random.below(8)) : byte);
			if (fault === "doubled") arrived.push(byte);
			if (fault === "late") wire.lateSteps = random.between(1, LATE_STEPS_MAX);
		}
		return Uint8Array.from(arrived);
	}
}
