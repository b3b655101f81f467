/** Lengths of time, for messages. */
export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;
export const YEAR_MS = 365 * DAY_MS;

const UNITS = Object.entries({ years: YEAR_MS, days: DAY_MS, hours: HOUR_MS, minutes: 60_000 });

export function seconds(milliseconds: number): string {
	return `${(milliseconds / 1000).toFixed(2)} s`;
}

/** @returns a rounded time in a unit that suits it */
export function duration(milliseconds: number): string {
	const [unit, unitMs] = UNITS.find(([, each]) => milliseconds >= 2 * each) ?? ["s", 1000];
	return `${Number((milliseconds / unitMs).toPrecision(2))} ${unit}`;
}
