/** Words the value of an entity, and tells whether it means trouble. */

import { expectedInstead, isSensor, recordedJob } from "../../../../application/page/entity.ts";
import { outputReading, recordOf } from "../../../../application/record/value.ts";
import { type EntityRow, type KeysReply, visible } from "../../../entities/model.ts";
import { isHeard, type Site } from "./site.ts";

type Meaning = readonly [on: string, off: string, trouble?: "on" | "off"];

/** By device class: the words for the states of a binary sensor, and the state that means trouble wherever it occurs. */
const MEANINGS: Readonly<Record<string, Meaning>> = {
	battery: ["Low", "Normal", "on"],
	carbon_monoxide: ["Carbon monoxide detected", "Clear", "on"],
	cold: ["Cold", "Normal", "on"],
	connectivity: ["Connected", "Disconnected", "off"],
	door: ["Open", "Closed"],
	garage_door: ["Open", "Closed"],
	gas: ["Gas detected", "Clear", "on"],
	glass_break: ["Glass broken", "Clear", "on"],
	heat: ["Hot", "Normal", "on"],
	lock: ["Unlocked", "Locked"],
	moisture: ["Wet", "Dry", "on"],
	opening: ["Open", "Closed"],
	problem: ["Problem", "OK", "on"],
	running: ["Running", "Not running"],
	safety: ["Unsafe", "Safe", "on"],
	smoke: ["Smoke detected", "Clear", "on"],
	tamper: ["Tampering detected", "Clear", "on"],
	window: ["Open", "Closed"],
};

const OUTPUT_STATES = { on: "Running", off: "Off", resting: "Resting", unknown: "Unknown" };

const meaningOf = ({ device_class = "" }: EntityRow): Meaning => MEANINGS[device_class] ?? ["On", "Off"];

/** @returns the value that means trouble, if the entity has one */
function troubleOf(row: EntityRow): string | undefined {
	const state = meaningOf(row)[2];
	return row.type === "binary_sensor" && state ? row[state] : undefined;
}

export function isInTrouble(row: EntityRow): boolean {
	return row.value !== undefined && row.value === troubleOf(row);
}

/** @returns true for a sensor of trouble that has no reading, and so cannot tell that all is well */
export function isBlind(row: EntityRow): boolean {
	return row.value === undefined && troubleOf(row) !== undefined;
}

export function isUnexpected(row: EntityRow): boolean {
	return row.type !== "button" && row.value !== undefined && expectedInstead(row, row.value) !== undefined;
}

/** @returns the hours and the starts of an output */
export function totalsOf({ value }: EntityRow): string {
	const { hours, starts } = outputReading(value);
	return hours === undefined
		? "No record"
		: `${hours.toFixed(2)} hours, ${starts} ${starts === 1 ? "start" : "starts"}`;
}

function stateWord({ front, value }: EntityRow): string {
	const { state } = outputReading(value, front);
	return state === "on" && recordOf(value)?.state === "starting" ? "Starting" : OUTPUT_STATES[state];
}

/** @returns what the store says, however old that is */
export function storedReading(row: EntityRow): string {
	if (row.type === "output") return stateWord(row);
	if (row.type === "button") return "";
	if (row.value === undefined) return isSensor(row) ? "No reading" : "Not set";
	const value = visible(row.value);
	if (isUnexpected(row)) return `“${value}”`;
	if ("on" in row) return meaningOf(row)[row.value === row.on ? 0 : 1];
	return row.unit === undefined ? value : `${value} ${row.unit}`;
}

/** @returns the present reading. A dead board's record of an output stays in the store until its lease runs out */
export function readingOf(row: EntityRow, { jobs }: KeysReply, site: Site): string {
	const holder = jobs.find(({ name }) => name === recordedJob(row))?.holder;
	return row.front && !isHeard(holder, site) ? OUTPUT_STATES.unknown : storedReading(row);
}
