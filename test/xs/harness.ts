/**
 * The parts of mocha and node:assert that tests inside XS need. A test runs when it is declared; `finish` prints the
 * totals and ends the program. State at the top level is allowed here, because tests are loaded into memory and not
 * preloaded into flash.
 */
import { exit, microseconds, print, setTurn, stopWatchdog } from "../../platform/qemu/board";

stopWatchdog();

let passing = 0;
const failing: string[] = [];
const titles: string[] = [];

/** Groups the tests that `body` declares. */
export function describe(title: string, body: () => void): void {
	titles.push(title);
	body();
	titles.pop();
}

/** Runs a test: it fails when it throws. */
export function it(title: string, body: () => void): void {
	const name = [...titles, title].join(" › ");
	try {
		const start = microseconds();
		body();
		passing += 1;
		print(`✔ ${name}: ${Math.round((microseconds() - start) / 1000)}ms`);
	} catch (error) {
		if (error instanceof Error && error.name === "Unsupported") return print(`skipped: ${name}: ${error.message}`);
		failing.push(name);
		print(`failing: ${name}`);
		print(error instanceof Error ? (error.stack ?? error.message) : String(error));
	}
}

/** Tests that wait for promises: their names, and what lets time pass for them. */
const waiting: { readonly name: string; readonly step: () => void }[] = [];

/**
 * Runs a test that waits for promises. The engine continues them after each turn.
 * @param step lets time pass, once in each turn
 */
export function itWaits(title: string, body: () => Promise<void>, step: () => void): void {
	const test = { name: [...titles, title].join(" › "), step };
	const end = (error?: unknown): void => {
		waiting.splice(waiting.indexOf(test), 1);
		const told = () => {
			if (error !== undefined) throw error;
		};
		it(test.name, told);
	};
	waiting.push(test);
	body().then(() => end(), end);
}

/** Throws unless the value is truthy. */
export function ok(value: unknown, message = "expected a truthy value"): void {
	if (!value) throw new Error(message);
}

/** Throws unless both are the same value (Object.is). */
export function equal(actual: unknown, expected: unknown, message = ""): void {
	if (!Object.is(actual, expected)) throw new Error(`${message} expected ${String(expected)}, got ${String(actual)}`);
}

/** Throws unless the function throws an error whose text matches the pattern, if there is one. */
export function throws(body: () => unknown, pattern?: RegExp): void {
	try {
		body();
	} catch (error) {
		if (pattern !== undefined && !pattern.test(String(error)))
			throw new Error(`expected an error like ${String(pattern)}, got ${String(error)}`);
		return;
	}
	throw new Error("expected an error");
}

/**
 * Waits for the tests that wait. Then it prints the last line, which `scripts/harness/run-on-xs.ts` looks for, and ends with
 * an exit code.
 */
export function finish(): void {
	setTurn(() => {
		if (waiting.length === 0) end();
		for (const { step } of waiting) step();
		return 0;
	});
}

function end(): never {
	print(`xs: ${passing} passing, ${failing.length} failing`);
	exit(failing.length === 0 && passing > 0 ? 0 : 1);
}
