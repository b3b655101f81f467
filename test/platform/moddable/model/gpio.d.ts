/** The natives of gpio.c. */

export function stateOf(pin: number): string;
/** @returns true if the pin has been driven low since the boot, however briefly */
export function wasLow(pin: number): boolean;
/** @returns true if a hook of the tick's interrupt is registered */
export function hasTick(): boolean;
/** Lets time pass, in which only the timer runs. */
export function runUntil(milliseconds: number): void;
/** Lets time pass in which not even the timer runs, as during an erase. */
export function jumpTo(milliseconds: number): void;
/** Does what `esp_restart` does before it resets the processor. */
export function shutDown(): void;
/** Opens pin 4 as a plain output that is high, and pin 5 as a PWM. */
export function openLoads(): void;
/** Lets the task of esp_timer run. @returns the reason of the reset that it has caused, or 0 */
export function runTask(): number;
