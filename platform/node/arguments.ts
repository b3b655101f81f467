/** Checks what an application gives to the client, before a call is queued. No message shows a text, which may be secret. */
import { U48_MAX } from "../../core/command.ts";

/** A number is not one that its argument can have. A call answers BAD_REQUEST for it, with the message as `problem`. */
export class BadNumber extends RangeError {}

/** @returns what a wrong argument is, for a message */
export function describe(value: unknown): string {
	if (typeof value === "number" || value === undefined || value === null) return String(value);
	return Array.isArray(value) ? "an array" : typeof value === "object" ? "an object" : `a ${typeof value}`;
}

/** Programs often take a port or a token from the environment, so decimal digits count as their number. */
function numberOf(value: unknown): number {
	if (typeof value === "number") return value;
	return typeof value === "string" && /^\d+$/.test(value) ? Number(value) : Number.NaN;
}

/** @throws BadNumber unless the value is a whole number in the range, by default that of a revision */
export function wholeOf(value: unknown, name: string, least = 0, most = U48_MAX): number {
	const number = numberOf(value);
	if (Math.floor(number) === number && number >= least && number <= most) return number;
	const range = most === Infinity ? `from ${least} on` : `from ${least} to ${most}`;
	throw new BadNumber(`${name} must be a whole number ${range}, not ${describe(value)}`);
}

/** @throws BadNumber */
export function memberOf(value: unknown, name = "member"): number {
	return wholeOf(value, name, 1, 255);
}

/** A time that is over already is no mistake: it is often what is left of a longer one. @throws BadNumber */
export function timeoutOf(value: unknown, name = "timeoutMs"): number {
	const number = numberOf(value);
	if (!Number.isNaN(number)) return number;
	throw new BadNumber(`${name} must be a number of milliseconds, not ${describe(value)}`);
}

/** @throws TypeError unless the value is of that type */
export function checkType(value: unknown, name: string, type: "array" | "function" | "object"): void {
	if (type === "array" ? Array.isArray(value) : typeof value === type && value !== null) return;
	throw new TypeError(`${name} must be ${type === "function" ? "a" : "an"} ${type}, not ${describe(value)}`);
}
