/** `Date` with the board's clock and time zone, in place of those of the machine that runs the program. */
import { nowMs, zoneMs } from "./clock.ts";
import wiring from "./wiring";

const EngineDate = globalThis.Date;
const DAY_MS = 86_400_000;
const FIELDS = ["FullYear", "Month", "Date", "Day", "Hours", "Minutes", "Seconds", "Milliseconds"] as const;

/** The program's last reading of the clock. */
const last = { readMs: Number.NaN };

/** Tells the platform if the program goes by the clock. It may have added a time zone of its own. */
function noteUse(date: Date): void {
	if (Math.abs(date.getTime() - last.readMs) < DAY_MS) wiring.calendar.onClock?.("read");
}

/** @returns a date whose UTC fields are the local fields of the given one */
function shifted(date: Date): Date {
	return new EngineDate(date.getTime() + zoneMs(date.getTime()));
}

/** @param localMs local fields that were read as UTC @returns the time that they mean */
function unshifted(localMs: number): number {
	return localMs - zoneMs(localMs - zoneMs(localMs));
}

class LocalDate extends EngineDate {
	constructor(...given: unknown[]) {
		if (given.length === 0) super(LocalDate.now());
		else if (given.length > 1) super(unshifted(EngineDate.UTC(...(given as [number, number]))));
		else super(typeof given[0] === "string" ? LocalDate.parse(given[0]) : (given[0] as number));
	}

	static override now(): number {
		last.readMs = nowMs();
		return last.readMs;
	}

	static override parse(text: string): number {
		if (/^\d\d?[-./]\d/.test(text)) wiring.calendar.onAmbiguousDate?.();
		// A date with a time and without a zone means local time.
		return /^[-+\d]+T[\d:.]+$/.test(text) ? unshifted(EngineDate.parse(`${text}Z`)) : EngineDate.parse(text);
	}

	override getTimezoneOffset(): number {
		return 0 - zoneMs(this.getTime()) / 60_000;
	}

	override toDateString(): string {
		return shifted(this)
			.toUTCString()
			.replace(/, (\S+) (\S+) (\S+) .*/, " $2 $1 $3");
	}

	override toTimeString(): string {
		if (Number.isNaN(this.getTime())) return "Invalid Date";
		const clockOf = (date: Date) => date.toUTCString().slice(-12, -4);
		const ahead = zoneMs(this.getTime());
		const zone = clockOf(new EngineDate(Math.abs(ahead))).replace(/:(..):../, "$1");
		return `${clockOf(shifted(this))} GMT${ahead < 0 ? "-" : "+"}${zone}`;
	}

	/** `JSON.stringify` of XS skips the engine's own method. A chip has firmware/application/built-ins.js for that. */
	override toJSON(): string {
		return super.toJSON();
	}

	override toString(): string {
		return Number.isNaN(this.getTime()) ? "Invalid Date" : `${this.toDateString()} ${this.toTimeString()}`;
	}
}

function define(name: string, value: (this: Date, ...values: number[]) => unknown): void {
	Object.defineProperty(LocalDate.prototype, name, { value, configurable: true });
}

for (const field of FIELDS) {
	define(`get${field}`, function () {
		return shifted(this)[`getUTC${field}`]();
	});
	if (field !== "Day")
		define(`set${field}`, function (...values) {
			return this.setTime(unshifted(shifted(this)[`setUTC${field}`](...(values as [number]))));
		});
}
// The year is not among these, because a program reads it to learn whether the clock is set.
for (const name of [
	...["Month", "Date", "Day", "Hours"].flatMap((field) => [`get${field}`, `getUTC${field}`]),
	...["setHours", "toISOString", "toDateString", "toTimeString"],
]) {
	const method = Reflect.get(LocalDate.prototype, name);
	define(name, function (...values) {
		noteUse(this);
		return method.apply(this, values);
	});
}
// XS has no locales.
for (const part of ["", "Date", "Time"] as const)
	define(`toLocale${part}String`, LocalDate.prototype[`to${part}String`]);

/** Without `new`, `Date()` gives a text. */
export default new Proxy(LocalDate, { apply: () => new LocalDate().toString() });
