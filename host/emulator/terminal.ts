/**
 * The serial console of an emulated board, as a pseudo-terminal. Each QEMU gets a new one from the system, so a link in the
 * cluster's folder gives it a lasting name. Like a USB port, the link exists while the board has power.
 */
import type { ChildProcess } from "node:child_process";
import { existsSync, mkdirSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";

/** QEMU prints this before the board begins. */
const TERMINAL_LINE = /^char device redirected to (\S+) \(label \w+\)\n/m;
/** A response to `balsa adopt`, and to the control key with which that begins each request (host/cli/boards/adopt). */
export const ADOPTION_LINE = /^(@[0-9a-f]{8} |refused: the line has a cursor or control key)/;

/** @param output a piece of what QEMU prints @returns the part that belongs in the board's log */
export function withoutTerminalLine(output: Buffer): Buffer {
	return Buffer.from(output.toString("latin1").replace(TERMINAL_LINE, ""), "latin1");
}

export function consolesIn(folder: string): string {
	return join(folder, "console");
}

export function consolePath(folder: string, id: number): string {
	return join(consolesIn(folder), String(id));
}

/** @returns QEMU's options for the second UART. In a sandbox without terminals, a board runs without its console */
export function terminalOptions(): string[] {
	return existsSync("/dev/ptmx") ? ["-serial", "pty"] : [];
}

/** Keeps a link to the terminal of this QEMU while it runs. The system gives the terminal to others afterwards. */
export function linkTerminal(qemu: ChildProcess, link: string): void {
	const look = (data: Buffer) => {
		const [, terminal] = TERMINAL_LINE.exec(data.toString()) ?? [];
		if (terminal === undefined) return;
		qemu.stdout?.off("data", look);
		try {
			mkdirSync(dirname(link), { recursive: true });
			symlinkSync(terminal, link);
		} catch {
			// Some file systems have no links. The board runs without its console then.
		}
	};
	qemu.stdout?.on("data", look);
	qemu.once("exit", () => {
		qemu.stdout?.off("data", look);
		rmSync(link, { force: true });
	});
}
