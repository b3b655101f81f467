/** Local time, with the C library as the oracle: GNU `date` reads the same `TZ` strings. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { Zone } from "../../application/time/zone.ts";
import { Random } from "../../sim/random.ts";

const ZONES = {
	Berlin: "CET-1CEST,M3.5.0,M10.5.0/3",
	"New York": "EST5EDT,M3.2.0,M11.1.0",
	Sydney: "AEST-10AEDT,M10.1.0,M4.1.0/3",
	Chatham: "<+1245>-12:45<+1345>,M9.5.0/2:45,M4.1.0/3:45",
	"Lord Howe": "<+1030>-10:30<+11>-11,M10.1.0,M4.1.0",
	Dublin: "IST-1GMT0,M10.5.0,M3.5.0/1",
	Nuuk: "<-02>2<-01>,M3.5.0/-1,M10.5.0/0",
	Santiago: "<-04>4<-03>,M9.1.6/24,M4.1.6/24",
	Gaza: "EET-2EEST,M3.4.4/50,M10.4.4/50",
	"St. John's": "NST3:30NDT,M3.2.0,M11.1.0",
	Kathmandu: "<+0545>-5:45",
	Kiritimati: "<+14>-14",
	"around a leap day": "AAA+0:00:01BBB,J59,J60/12",
	"on a leap day": "AAA0BBB,59,M12.5.3/-100",
	UTC: "UTC",
};

function textOf(zone: Zone, seconds: number): string {
	return Object.values(zone.localTime(1000 * seconds))
		.slice(1)
		.join(" ");
}

function oracle(TZ: string, moments: number[]): string[] {
	const input = moments.map((seconds) => `@${seconds}\n`).join("");
	const options = { env: { ...process.env, TZ }, input, encoding: "utf8" } as const;
	return `${spawnSync("date", ["-f", "-", "+%Y %-m %-d %w %-H %-M %-S"], options).stdout}`.trim().split("\n");
}

/** @returns a moment of each day of a year, and the seconds on both sides of each change of the offset */
function momentsOf(zone: Zone, year: number): number[] {
	const offsetAt = (seconds: number) => {
		const local = zone.localTime(1000 * seconds);
		return Date.UTC(local.year, local.month - 1, local.day, local.hour, local.minute, local.second) - local.utcMs;
	};
	return Array.from({ length: 380 }, (_, step) => {
		let low = Date.UTC(year, 0) / 1000 + 85_000 * step;
		let high = low + 85_000;
		while (high - low > 1 && offsetAt(low) !== offsetAt(high)) {
			const middle = Math.floor((low + high) / 2);
			if (offsetAt(middle) === offsetAt(low)) low = middle;
			else high = middle;
		}
		return high - low > 1 ? low : [low, high];
	}).flat();
}

function compare(text: string, years: number[]): void {
	const zone = new Zone(text);
	const moments = years.flatMap((year) => momentsOf(zone, year));
	const expected = oracle(text, moments);
	for (const [at, seconds] of moments.entries())
		assert.equal(textOf(zone, seconds), expected[at], `${text} @${seconds}`);
}

describe("a POSIX time zone", () => {
	const withOracle = oracle("UTC0", [0])[0] === "1970 1 1 4 0 0 0" ? it : it.skip;

	for (const [place, text] of Object.entries(ZONES))
		withOracle(`agrees with the C library: ${place}`, () => compare(text, [2026, 2028, 2038, 2100]));

	withOracle("agrees with the C library for random rules", () => {
		const random = new Random(1);
		const any = (least: number, most: number) => random.between(least, most);
		const time = (hours: number) => `${any(-hours, hours)}:${any(0, 59)}:${any(0, 59)}`;
		const change = () =>
			`${[`M${any(2, 11)}.${any(1, 5)}.${any(0, 6)}`, `J${any(12, 350)}`, any(12, 350)][any(0, 2)]}/${time(167)}`;
		for (let round = 0; round < 40; round++)
			compare(`AAA${time(14)}BBB${time(14)},${change()},${change()}`, [any(2020, 2149)]);
	});

	it("has summer time all year with the rule of RFC 8536 §3.3.1", () => {
		const zone = new Zone("EST5EDT,0/0,J365/25");
		for (let hour = 0; hour < 24; hour++)
			assert.equal(zone.localTime(Date.UTC(2027, 0, 1, hour)).hour, (hour + 20) % 24);
	});

	it("says what is wrong with a text", () => {
		const mistakes = {
			"Europe/Berlin": /no POSIX TZ string.*tail -n 1 \/usr\/share\/zoneinfo\/Europe\/Berlin/,
			"": /a name/,
			"+01:00": /a name/,
			CET: /hours from 0 to 24 at its end/,
			"IST-530": /hours from 0 to 24 at "530"/,
			"CET-1CEST": /the dates of summer time/,
			"CET-1CEST,M3.5.0": /the dates of summer time/,
			"CET-1CEST,M3.5.7,M10.5.0": /a weekday from 0 to 6/,
			"CET-1CEST,M13.5.0,M10.5.0": /a month/,
			"CET-1CEST,J0,J9": /a day from 1/,
			"CET-1CEST,M3.5.0,M10.5.0/3 ": /needs to end at " "/,
		};
		for (const [text, message] of Object.entries(mistakes))
			assert.throws(() => new Zone(text), { name: "RangeError", message });
	});
});
