/** Chooses the values of a program's entities that a thorough test tries. */

import { type Entity, isSensor, namesBoards } from "../../../../application/page/entity.ts";
import { PRESS } from "../../../../application/recipes/press.ts";
import { entityOf } from "../../../entities/entities.ts";
import { readText } from "../../../system/text-file.ts";

const COMBINATIONS_MAX = 30;

/** By key: its value, or `undefined` for a missing key. */
export type Setting = ReadonlyMap<string, string | undefined>;
type Choice = readonly [key: string, value: string];

/** Reads an entities file, with its comments and trailing commas. Only the `balsa` command has the parser of `readEntities`. */
export function entitiesIn(path: string): Entity[] {
	const json = readText(path, "a list of entities")
		.replace(/("(?:\\.|[^"\\])*")|\/\/.*|\/\*[\s\S]*?\*\//g, "$1")
		.replace(/("(?:\\.|[^"\\])*")|,(?=\s*[\]}])/g, "$1");
	return Object.entries(JSON.parse(json)).flatMap(([key, one]) =>
		namesBoards(key, one) ? [] : entityOf(key, one, ""),
	);
}

function valuesOf(entity: Entity): readonly string[] {
	if (entity.type === "sensor" || entity.type === "output") return [];
	if (entity.type === "button") return [PRESS];
	if (entity.type === "select") return entity.options;
	if (entity.type !== "number") return [entity.on, entity.off];
	const { max, min } = entity;
	// The page takes no exponent.
	const decimal = (value: number) => value.toLocaleString("en-US", { useGrouping: false, maximumFractionDigits: 20 });
	return (min < 0 && max > 0 ? [min, 0, max] : [min, max]).map(decimal);
}

/** A number may be used in one mode only. @returns a few settings in which each two values meet */
function combinations(entities: readonly Entity[]): Setting[] {
	const choices = entities.flatMap((entity) => valuesOf(entity).map((value): Choice => [entity.key, value]));
	let pairs = choices.flatMap((one) => choices.filter(([key]) => key > one[0]).map((other) => [one, other]));
	const settings: Setting[] = [];
	while (pairs.length > 0 && settings.length < COMBINATIONS_MAX) {
		const setting = new Map<string, string>();
		const fits = ([key, value]: Choice) => (setting.get(key) ?? value) === value;
		for (const pair of pairs) if (pair.every(fits)) for (const choice of pair) setting.set(...choice);
		pairs = pairs.filter((pair) => !pair.every(fits));
		settings.push(setting);
	}
	return settings;
}

export function settingsOf(entities: readonly Entity[]): Setting[] {
	return [
		...entities.flatMap((entity) => [...valuesOf(entity), undefined].map((value) => new Map([[entity.key, value]]))),
		...combinations(entities.filter((entity) => !isSensor(entity))),
	];
}
