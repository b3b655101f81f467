/** The natives that a program needs: its promises, its pins and the time. */

/**
 * Runs the jobs of promises until none is left. After a turn the engine would do that itself, but it would restart the board
 * for a rejection that nobody has caught.
 * @param onUnhandled gets such a rejection as late as on a chip: after a collection, or after `lookForRejections`
 */
export function runJobs(onUnhandled: (reason: unknown) => void): void;

/** As in platform/moddable/natives.d.ts. */
export function lookForRejections(): void;

/** Without it, `Math.random` gives the same numbers on each board and after each boot. */
export function seedRandom(): void;

/** @returns the level that the host gives a pin: 0 or 1; -1 while it gives none */
export function inputLevel(pin: number): number;

/** @returns the millivolts that the host gives a pin; -1 while it gives none */
export function inputMillivolts(pin: number): number;

/** @returns the host's time in seconds since 1970, up to a second old */
export function hostSeconds(): number;

/** @returns the word of that name in board/control.h */
export function postAnswer(): number;

/** As `OutputDriver` of application/access/host.ts. */
export function outputOpen(pin: number, offLevel: number): void;
export function outputDrive(pin: number, untilMs: number): boolean;
export function outputsRestartAt(atMs: number): void;
/** @returns the level of such an output; 0 for any other pin */
export function outputLevel(pin: number): number;

/** Collects both pools, so that their counters show what is alive. */
export function collectGarbage(): void;
