/**
 * Local time by a `TZ` string (POSIX.1-2024, Base Definitions §8.3):
 *
 *   CET-1CEST,M3.5.0,M10.5.0/3
 *   │  │ │    │      └ summer time ends in month 10, on its last (5) Sunday (0), at 3:00
 *   │  │ │    └ summer time begins, by default at 2:00
 *   │  │ └ the name of summer time, which by default is one hour ahead
 *   │  └ hours WEST of UTC
 *   └ the name of standard time
 */
import { DAY_MS, firstDayOf, weekdayOf, yearOf } from "./calendar.ts";

const HOUR_MS = 3_600_000;
const OFFSET_HOURS_MAX = 24;
const CHANGE_HOURS_MAX = 167;

/** A moment, with its date and time in the time zone that was passed to `timeOfDay`. */
export interface LocalTime {
	/** Milliseconds since 1970, the same in all zones. */
	readonly utcMs: number;
	/** The year, such as 2026. */
	readonly year: number;
	/** The month, from 1 for January to 12. */
	readonly month: number;
	/** The day of the month, from 1 to 31. */
	readonly day: number;
	/** The day of the week, from 0 for Sunday to 6 for Saturday. */
	readonly weekday: number;
	/** The hour, from 0 to 23. */
	readonly hour: number;
	/** The minute, from 0 to 59. */
	readonly minute: number;
	/** The second, from 0 to 59. */
	readonly second: number;
}

/** Gives the moment in a year at which summer time begins or ends, in UTC. */
type Change = (year: number) => number;

class Parser {
	private readonly text: string;
	private rest: string;

	constructor(text: string) {
		this.text = this.rest = text;
	}

	get isAtEnd(): boolean {
		return this.rest === "";
	}

	fail(expected: string): never {
		const { rest, text } = this;
		const advice = /^\w+\/\D/.test(text)
			? `A board has no list of places; \`tail -n 1 /usr/share/zoneinfo/${text}\` prints the string`
			: `It needs ${expected} at ${rest === "" ? "its end" : `"${rest}"`}`;
		throw new RangeError(`the zone "${text}" is no POSIX TZ string, such as "CET-1CEST,M3.5.0,M10.5.0/3". ${advice}`);
	}

	sees(token: string): boolean {
		return this.rest.startsWith(token);
	}

	private skips(token: string): boolean {
		if (!this.sees(token)) return false;
		this.rest = this.rest.slice(token.length);
		return true;
	}

	name(): void {
		this.skips(/^([A-Za-z]{3,}|<[-+\dA-Za-z]{3,}>)/.exec(this.rest)?.[0] ?? this.fail("a name of 3 or more letters"));
	}

	private number(what: string, least: number, most: number, before = ""): number {
		const digits = this.skips(before) && /^\d+/.exec(this.rest)?.[0];
		if (!digits || Number(digits) < least || Number(digits) > most) this.fail(`${what} from ${least} to ${most}`);
		this.skips(digits);
		return Number(digits);
	}

	/** Parses a UTC offset or a time of day in the `TZ` string, written [+|-]hh[:mm[:ss]], into milliseconds. */
	milliseconds(hoursMax: number): number {
		const sign = !this.skips("+") && this.skips("-") ? -1 : 1;
		const hours = this.number("hours", 0, hoursMax);
		const minutes = this.skips(":") ? this.number("minutes", 0, 59) : 0;
		const seconds = this.skips(":") ? this.number("seconds", 0, 59) : 0;
		return sign * (HOUR_MS * hours + 60_000 * minutes + 1000 * seconds);
	}

	/** Parses the rule for the start or end of summer time. @param westMs the offset from UTC before that change */
	change(westMs: number): Change {
		// Require the dates of summer time. A C library would silently assume the dates of the USA if they were missing.
		if (!this.skips(",")) this.fail("the dates of summer time");
		const dayIn = this.skips("M") ? this.dayOfMonth() : this.dayOfYear();
		const timeMs = westMs + (this.skips("/") ? this.milliseconds(CHANGE_HOURS_MAX) : 2 * HOUR_MS);
		return (year) => DAY_MS * dayIn(year) + timeMs;
	}

	private dayOfMonth(): (year: number) => number {
		const month = this.number("a month", 1, 12);
		const week = this.number("a week", 1, 5, ".");
		const weekday = this.number("a weekday", 0, 6, ".");
		return (year) => {
			const earliest = week === 5 ? firstDayOf(year, month + 1) - 7 : firstDayOf(year, month) + 7 * (week - 1);
			return earliest + ((weekday + 7 - weekdayOf(earliest)) % 7);
		};
	}

	/**
	 * Parses a day of the year. After the prefix J, days count from 1 and leave out 29 February. Otherwise they count
	 * from 0.
	 */
	private dayOfYear(): (year: number) => number {
		const isJulian = this.skips("J");
		const day = isJulian ? this.number("a day", 1, 365) - 1 : this.number("a day", 0, 365);
		return (year) => (isJulian && day >= 59 ? firstDayOf(year, 3) - 59 : firstDayOf(year, 1)) + day;
	}
}

export class Zone {
	private readonly westMs: number;
	private readonly summer: { readonly westMs: number; readonly start: Change; readonly end: Change } | null = null;

	/** @throws RangeError that says what is wrong with the `TZ` string */
	constructor(text: string) {
		const parser = new Parser(text === "UTC" ? "UTC0" : text);
		parser.name();
		this.westMs = parser.milliseconds(OFFSET_HOURS_MAX);
		if (parser.isAtEnd) return;
		parser.name();
		const westMs = parser.isAtEnd || parser.sees(",") ? this.westMs - HOUR_MS : parser.milliseconds(OFFSET_HOURS_MAX);
		this.summer = { westMs, start: parser.change(this.westMs), end: parser.change(westMs) };
		if (!parser.isAtEnd) parser.fail("to end");
	}

	localTime(utcMs: number): LocalTime {
		const localMs = utcMs - this.westMsAt(utcMs);
		const days = Math.floor(localMs / DAY_MS);
		const seconds = Math.floor((localMs - days * DAY_MS) / 1000);
		const year = yearOf(days);
		let month = 12;
		while (firstDayOf(year, month) > days) month--;
		return {
			utcMs,
			year,
			month,
			day: days - firstDayOf(year, month) + 1,
			weekday: weekdayOf(days),
			hour: Math.floor(seconds / 3600),
			minute: Math.floor(seconds / 60) % 60,
			second: seconds % 60,
		};
	}

	private westMsAt(utcMs: number): number {
		const { summer, westMs } = this;
		if (summer === null) return westMs;
		const year = yearOf(Math.floor((utcMs - westMs) / DAY_MS));
		const startMs = summer.start(year);
		const endMs = summer.end(year);
		// South of the equator, a year begins and ends in summer.
		const isSummer = startMs > endMs ? utcMs < endMs || utcMs >= startMs : utcMs >= startMs && utcMs < endMs;
		return isSummer ? summer.westMs : westMs;
	}
}

/**
 * @returns a warning if the zone is written like "UTC+2", which POSIX reads as two hours behind UTC and not ahead;
 * otherwise ""
 */
export function zoneNote(text: string): string {
	const [, sign, hours, minutes = ""] = /^(?:UTC|GMT)([-+]?)(\d\d?)(?::(\d\d))?$/i.exec(text) ?? [];
	if (hours === undefined || Number(hours + minutes) === 0) return "";
	const isAhead = sign !== "-";
	const offset = Number(minutes) > 0 ? `${Number(hours)}:${minutes}` : `${Number(hours)}`;
	const name = `<${isAhead ? "+" : "-"}${hours.padStart(2, "0")}${Number(minutes) > 0 ? minutes : ""}>`;
	const is = isAhead ? "behind" : "ahead of";
	const meant = isAhead ? "ahead of" : "behind";
	return `the zone "${text}" is ${offset} h ${is} UTC, because POSIX counts westwards. For ${offset} h ${meant} UTC, write "${name}${isAhead ? "-" : ""}${offset}"`;
}
