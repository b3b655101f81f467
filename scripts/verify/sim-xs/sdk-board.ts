/** What tests and simulator need of platform/qemu/board, for the Moddable SDK's engine. */

/** The SDK's linker runs this module before the global function exists. */
export const print = (line: string): void => (globalThis as unknown as { print: typeof print }).print(line);
export const [SLOTS_ALLOCATED, CHUNK_BYTES_ALLOCATED, COLLECTIONS] = [0, 0, 0];

const EXIT = Symbol("exit");

/** test/xs/harness.ts skips a test that asks. A constant would let it pass. */
export function counter(): never {
	throw Object.assign(new Error("xst does not count allocations"), { name: "Unsupported" });
}

export function microseconds(): number {
	return Date.now() * 1000;
}

export function stopWatchdog(): void {}

/** Ends the turns. The last line of the output tells the result. */
export function exit(): never {
	throw EXIT;
}

export function setTurn(turn: () => number): void {
	try {
		setTimeout(() => setTurn(turn), turn());
	} catch (error) {
		if (error !== EXIT) throw error;
	}
}
