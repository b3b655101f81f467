/** Prepares an ESP32 for the user's program, which may fail or wait for good before it makes its `Cluster`. */
import config from "mc/config";
import Timer from "timer";
import type { TimeSocket } from "../../application/access/host.ts";
import { lookForRejections, resetReason, startIpStack, timeReceive, timeSend } from "../../platform/moddable/natives";
import { DeviceTextStore } from "../../platform/moddable/settings-store.ts";
import { NATIVE_FIRMWARE } from "../../platform/native/firmware.ts";
import { limitTrial } from "../../platform/native/update";
import { type AbortHook, printAbort, printLine, restartNow } from "../board/abort.ts";
import type { TextStore } from "../board/settings.ts";
import type { Platform } from "./failures.ts";
import { Supervisor } from "./supervisor.ts";

const DEAD_STRIP =
	"dead strip: the build left out a built-in function that no module names. Write view.getInt16, not view[name] (docs/debugging.md)";

/** The third look finds an uncaught rejection, so it crashes the program well within a second. */
const REJECTIONS_MS = 250;

/** Modules are frozen into flash, so these are globals. */
interface Globals extends AbortHook {
	balsaSupervisor?: Supervisor;
}

/** @returns a text of the program or about it, with the build's `programMark` before each line */
export function marked(text: string): string {
	const mark = config["programMark"];
	return mark === undefined ? text : mark + text.split("\n").join(`\r\n${mark}`);
}

export const CHIP: Platform = Object.freeze({
	timers: Timer,
	firmware: NATIVE_FIRMWARE,
	isPlain: () => config["plainProgram"] === "1",
	print: (line: string) => printLine(marked(line)),
	restart: restartNow,
});

/**
 * @param make is called only the first time
 * @returns the supervisor of this boot
 */
export function supervisorOfBoot<Kind extends Supervisor>(make: (store: TextStore, resetReason: number) => Kind): Kind {
	const globals = globalThis as Globals;
	if (globals.balsaSupervisor === undefined) {
		limitTrial();
		// Before the store opens, which fails if another firmware has left its own there.
		globals.abort = onAbort;
		startIpStack();
		Timer.set(onRejectionsDue, REJECTIONS_MS, REJECTIONS_MS);
		globals.balsaSupervisor = make(new DeviceTextStore(), resetReason());
	}
	return globals.balsaSupervisor as Kind;
}

export function memberSupervisor(): Supervisor {
	return supervisorOfBoot((store, reason) => new Supervisor(CHIP, store, reason));
}

export function timeSocketOf(board: { readonly address: string }): TimeSocket {
	return {
		send(server, packet) {
			if (!board.address) return false;
			timeSend(server, packet);
			return true;
		},
		receive: timeReceive,
	};
}

/** XS makes a native function a primitive, which the SDK's timer cannot call. */
function onRejectionsDue(): void {
	lookForRejections();
}

function onAbort(reason: string, thrown: unknown): boolean {
	const globals = globalThis as Globals;
	const supervisor = globals.balsaSupervisor;
	// If the lines below throw or find no memory, XS calls the hook again.
	globals.abort = restartNow;
	if (reason === "unhandled rejection") supervisor?.onUncaught(thrown);
	else if (reason !== "unhandled exception" || !supervisor?.survives(thrown)) {
		const explained = reason === "dead strip" ? DEAD_STRIP : reason;
		printAbort(supervisor ?? CHIP, explained, thrown);
		if (reason !== "unhandled exception") supervisor?.onCrash(explained);
		if (supervisor === undefined) restartNow();
		else supervisor.recover();
	}
	globals.abort = onAbort;
	return false;
}
