/** Leads the ESP32's firmware through what takes most memory. A node takes all of its own at its start, so it stays empty. */

import { Board } from "../../../firmware/board/board.ts";
import { checkedLine } from "../../../firmware/board/serial/checked-line.ts";
import { LINE_BYTES_MAX } from "../../../firmware/board/serial/line.ts";
import { state } from "../../../firmware/emulated/chip/stand-ins.ts";
import { exit, flashSetTimes, stopWatchdog } from "../../../platform/qemu/board";
import { report } from "../firmware/footprint.firmware.ts";

export const CLUSTER = "5d1c0a7be2f94c36";
export const KEY = "ab".repeat(32);
export const STEP_MS = 20;

export function run(milliseconds: number): void {
	const chip = state();
	for (const endMs = chip.nowMs + milliseconds; chip.nowMs < endMs; chip.nowMs += STEP_MS) {
		if (chip.alarms.length === 0) chip.boot();
		for (let at = 0; at < chip.alarms.length; at++) {
			const alarm = chip.alarms[at];
			if (alarm.dueMs > chip.nowMs) continue;
			if (alarm.repeatMs === 0) chip.alarms.splice(at--, 1);
			alarm.dueMs = chip.nowMs + alarm.repeatMs;
			alarm.callback();
		}
	}
}

function type(typed: string, length = typed.length): void {
	Object.assign(state(), { typed, length, at: 0 });
	run(5 * STEP_MS);
}

function request(...words: string[]): void {
	type(`${checkedLine(["1", "", ...words])}\r`);
}

/** @returns the members 1 to `count`, as the console takes them */
export function membersText(count: number): string {
	return Array.from({ length: count }, (_, at) => `${at + 1}=192.168.100.10${at + 1}`).join();
}

/** Makes a blank board node 1 of a cluster with a key, and boots it. */
export function adopt(members: number): void {
	stopWatchdog();
	flashSetTimes(0, 0);
	type("wipe 000000000000\rsyslog 192.168.100.2\rrestart\r");
	request("wifi", "s".repeat(32), "p".repeat(63));
	request("prepare", CLUSTER, "1", membersText(members), KEY);
	report("a blank board is prepared");
	request("commit", CLUSTER);
	run(6000);
}

/** Leaves a node that hears no leader. */
export function runBoard(members = 7): void {
	state().settings["spare"] = "6";
	adopt(members);
	report("a node with a key and the spare path looks for six others");

	state().multicast = "\0\0\0\0\0\x01\0\0\0\0\0\0\x06_balsa\x04_udp\x05local\0\0\x0c\0\x01";
	request("state");
	type("show\rhelp\rrecover\rIMPROV\x01\x03\x02\x03\x00\xe6");
	for (const piece of ["a ", "%", "\xc3\xa9", "@\xff\xff\xff", "IMPROV\x01\x03\xff"]) {
		type(piece, LINE_BYTES_MAX);
		run(1000);
		type("\r");
	}
	report("it has answered mDNS, Improv and the longest lines");
}

export default function main(): void {
	state().boot = () => new Board().start();
	runBoard();
	type(`recover force ${CLUSTER}\r`);
	run(6000);
	report("it was recovered by force, and leads");
	exit(0);
}
