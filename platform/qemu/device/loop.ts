/** The SDK's event loop. It calls the firmware for datagrams, timers and promises, and hands it what nobody has caught. */
import { runJobs } from "../application/natives";
import { counter, datagramOpen as openSocket, print, setTurn, TRANSLATED_FUNCTIONS } from "../board";
import { fireTimers, hasDatagrams, timerSet, timersIdleMs } from "./drivers";
import { pollRadio } from "./radio";

/** What a program adds to each turn. */
export interface Guest {
	/** Calls the program for its timers and inputs. */
	begin(): void;
	/** @returns milliseconds until the next turn at the latest */
	end(): number;
}

let onDatagrams: (() => void) | undefined;

export function datagramOpen(port: number, onReadable: () => void): void {
	openSocket(port);
	onDatagrams = onReadable;
}

/** The board goes on only if the firmware's hook returns false (firmware/board/abort.ts). */
function abort(reason: string, thrown: unknown): void {
	const { abort: hook } = globalThis as { abort?: (reason: string, thrown: unknown) => unknown };
	if (hook?.(reason, thrown) !== false) throw thrown;
}

function onRejection(reason: unknown): void {
	abort("unhandled rejection", reason);
}

/** @returns milliseconds until the next turn at the latest */
function turn(guest: Guest | undefined): number {
	pollRadio();
	if (hasDatagrams()) onDatagrams?.();
	fireTimers();
	runJobs(onRejection);
	if (guest === undefined) return timersIdleMs();
	guest.begin();
	runJobs(onRejection);
	return Math.min(guest.end(), timersIdleMs());
}

/** Boots a chip's firmware. @param start does what its first module does on a chip */
export function boot(start: () => void, guest?: Guest): void {
	print(`firmware: ${counter(TRANSLATED_FUNCTIONS)} functions run as compact code`);
	// The engine restarts the board for a rejection in a job that it runs itself. So all jobs must run within the turns.
	timerSet(start);
	setTurn(() => {
		try {
			return turn(guest);
		} catch (thrown) {
			abort("unhandled exception", thrown);
			runJobs(onRejection);
			return 0;
		}
	});
}
