/** `Date` with the board's clock and time zone, in place of those of the machine that runs the program. */
import { nowMs, zoneMs } from "./clock";

const EngineDate = globalThis.Date;
const FIELDS = ["FullYear", "Month", "Date", "Day", "Hours", "Minutes", "Seconds", "Milliseconds"] as const;
/** A date with a time and without a zone, which means local time. */
const LOCAL_TEXT = /^[-+\d]+T[\d:.]+$/;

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
		if (given.length === 0) super(nowMs());
		else if (given.length > 1) super(unshifted(EngineDate.UTC(...(given as [number, number]))));
		else super(typeof given[0] === "string" ? LocalDate.parse(given[0]) : (given[0] as number));
	}

	static override now(): number {
		return nowMs();
	}

	static override parse(text: string): number {
		return LOCAL_TEXT.test(text) ? unshifted(EngineDate.parse(`${text}Z`)) : EngineDate.parse(text);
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

	override toString(): string {
		return Number.isNaN(this.getTime()) ? "Invalid Date" : `${this.toDateString()} ${this.toTimeString()}`;
	}
}

function define(name: string, value: (this: Date, ...values: number[]) => unknown): void {
	Object.defineProperty(LocalDate.prototype, name, { value });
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
// XS has no locales.
for (const part of ["", "Date", "Time"] as const)
	define(`toLocale${part}String`, LocalDate.prototype[`to${part}String`]);

/** Without `new`, `Date()` gives a text. */
export default new Proxy(LocalDate, { apply: () => new LocalDate().toString() });
