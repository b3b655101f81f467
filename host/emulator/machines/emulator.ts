/** An emulated board: QEMU with the firmware. */
import { type ChildProcess, spawnSync } from "node:child_process";
import { closeSync, constants } from "node:fs";
import { openLocked } from "../../../platform/node/files/locked-file.ts";
import { Refusal } from "../../../platform/node/refusal.ts";
import { spawnTied } from "../../system/tied.ts";
import { writeSeed, writeTime } from "../flash-file.ts";
import { execute } from "../machine-protocol.ts";
import { ensureSettings, SETTINGS_FILE_BYTES, settingsPath } from "../settings-file.ts";
import { macText } from "../switch/addresses.ts";
import { linkTerminal, terminalOptions } from "../terminal.ts";
import { type Machine, memberOptions } from "./machine.ts";

const EMULATOR = "qemu-system-arm";

interface BoardFiles {
	readonly firmware: string;
	readonly flash: string;
	/** Unix sockets of the switch and of QEMU's machine protocol. */
	readonly network: string;
	readonly machine: string;
	/** The link to its serial console. */
	readonly console: string;
}

/** @throws Refusal with the name of the missing tool */
export function checkTools(): void {
	if (spawnSync(EMULATOR, ["--version"], { stdio: "ignore" }).status !== 0)
		throw new Refusal("MISSING_TOOL", `${EMULATOR} is missing (Debian package ${EMULATOR}; macOS: brew install qemu)`);
}

export function emulator(id: number, files: BoardFiles): Machine {
	return {
		name: "QEMU",
		boot() {
			// QEMU inherits the open file, so the lock lasts exactly as long as QEMU runs.
			const lock = openLocked(files.flash, constants.O_RDWR);
			try {
				ensureSettings(files.flash);
				writeSeed(files.flash);
				writeTime(files.flash);
				const qemu = spawnTied(EMULATOR, optionsOf(id, files), memberOptions(lock));
				linkTerminal(qemu, files.console);
				return keepingTime(qemu, files.flash);
			} finally {
				closeSync(lock);
			}
		},
		setFrozen: (isFrozen) => execute(files.machine, isFrozen ? "stop" : "cont"),
	};
}

/** A board may restart by itself, and then needs the time again. @returns the process */
function keepingTime(qemu: ChildProcess, flash: string): ChildProcess {
	const timer = setInterval(() => {
		try {
			writeTime(flash);
		} catch {
			// Somebody has removed the file. The board's next start says so.
		}
	}, 1000).unref();
	return qemu.once("close", () => clearInterval(timer));
}

function optionsOf(id: number, { firmware, flash, machine, network }: BoardFiles): string[] {
	return [
		...["-M", "mps2-an500,memory-backend=psram", "-kernel", firmware],
		...["-object", `memory-backend-file,id=psram,size=16M,share=on,mem-path=${optionValue(flash)}`],
		...["-drive", `if=none,id=settings,format=raw,file.driver=file,file.filename=${optionValue(settingsPath(flash))}`],
		...["-device", `at24c-eeprom,bus=i2c,address=0x50,rom-size=${SETTINGS_FILE_BYTES},drive=settings`],
		...["-netdev", `stream,id=switch,server=off,addr.type=unix,addr.path=${optionValue(network)}`],
		...["-net", `nic,netdev=switch,macaddr=${macText(id)}`],
		...["-qmp", `unix:${optionValue(machine)},server=on,wait=off`],
		...["-display", "none", "-monitor", "none", "-serial", "stdio", ...terminalOptions()],
	];
}

/** A comma ends a value in QEMU's options; a double comma stands for one. */
function optionValue(path: string): string {
	return path.replaceAll(",", ",,");
}
