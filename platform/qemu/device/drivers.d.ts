/** The drivers that a chip's firmware needs besides those of ../board.d.ts. */

/** @returns undefined if the key has no text */
export function settingRead(key: string): string | undefined;
/** The text lasts when this returns. "" removes the key. @throws Error if the settings are full */
export function settingWrite(key: string, text: string): void;

/** As `set` and `schedule` of the SDK's `Timer`. Only a timer that repeats can be scheduled in its own call. */
export function timerSet(callback: () => void, delayMs?: number, repeatMs?: number): number;
export function timerSchedule(timer: number, delayMs: number, repeatMs?: number): void;
/** Calls each timer that is due. A timer that is set meanwhile waits for the next call. */
export function fireTimers(): void;
/** @returns milliseconds until the next timer is due */
export function timersIdleMs(): number;

/** @returns true if datagrams wait. It drops them if nobody has read one for many calls, so that the board can sleep */
export function hasDatagrams(): boolean;

/** Stands still for this time, and then boots as from deep sleep. */
export function sleepAndRestart(milliseconds: number): never;
/** As in platform/moddable/sleep/natives.d.ts. */
export function sleepNoteRead(note: Uint8Array): void;
export function sleepNoteWrite(note: Uint8Array): void;
