/** The Gregorian calendar, in days since 1 January 1970. */

export const DAY_MS = 86_400_000;

/**
 * @param month from 1 for January to 12, or 13 for January of the next year
 * @returns the first day of that month, in days since 1 January 1970
 */
export function firstDayOf(year: number, month: number): number {
	// In a year that begins with March the leap day comes last, and each five months have 153 days.
	const years = month > 2 ? year : year - 1;
	const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
	return 365 * years + leapDays + Math.floor((153 * ((month + 9) % 12) + 2) / 5) - 719_468;
}

export function yearOf(day: number): number {
	let year = 1970 + Math.floor(day / 365);
	while (firstDayOf(year, 1) > day) year--;
	return year;
}

/** @returns the day of the week, from 0 for Sunday to 6 for Saturday */
export function weekdayOf(day: number): number {
	return (day + 4) % 7;
}
