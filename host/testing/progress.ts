/** Tells a person who waits for a long test that simulated time still passes. */

/** Of processor time, so that a busy computer prints no more lines than another. */
const INTERVAL_MICROSECONDS = 5_000_000;

/** Of all boards' runs in this process. */
let simulatedMs = 0;
let dueMicroseconds: number | undefined;

/** It prints only on a terminal, and under `node --test`, which passes the lines on. */
export function noteProgress(milliseconds: number): void {
	if (!process.stderr.isTTY && process.env["NODE_TEST_CONTEXT"] === undefined) return;
	const { user } = process.cpuUsage();
	simulatedMs += milliseconds;
	dueMicroseconds ??= user + INTERVAL_MICROSECONDS;
	if (user < dueMicroseconds) return;
	dueMicroseconds = user + INTERVAL_MICROSECONDS;
	process.stderr.write(`the boards have run for ${Math.round(simulatedMs / 60_000)} simulated minutes so far\n`);
}
