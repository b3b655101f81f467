/** The file of `--entities`: the keys that Home Assistant shows, and the values that a command may give them. */

import { readText } from "../system/text-file";
import { usage } from "../terminal/exit";
import { isOfJob } from "./jobs";

export type Entity = { readonly key: string; readonly name: string } & (
	| { readonly type: "switch"; readonly on: string; readonly off: string }
	| {
			readonly type: "number";
			readonly min: number;
			readonly max: number;
			readonly step: number;
			readonly unit?: string;
	  }
	| { readonly type: "select"; readonly options: readonly string[] }
	| { readonly type: "sensor"; readonly unit?: string }
);

/** The smallest step that Home Assistant accepts. */
const STEP_MIN = 0.001;
const DECIMAL = /^-?\d+(\.\d+)?$/;

type Rule = readonly [holds: (value: unknown) => boolean, must: string];

const isText = (value: unknown): value is string => typeof value === "string" && value.trim() !== "";
/** Home Assistant trims a state, and takes "None" for an unknown one. */
const isState = (value: unknown) => isText(value) && value === value.trim() && value.toLowerCase() !== "none";

const TEXT: Rule = [isText, "a text"];
const UNIT: Rule = [(value) => value === undefined || isText(value), "a text"];
const STATE: Rule = [isState, 'a text other than "none", without spaces around it'];
const NUMBER: Rule = [Number.isFinite, "a number"];
const STEP: Rule = [(value) => Number.isFinite(value) && Number(value) >= STEP_MIN, `a number of at least ${STEP_MIN}`];
const OPTIONS: Rule = [
	(value) => Array.isArray(value) && value.length > 1 && value.every(isState) && new Set(value).size === value.length,
	`a list of two or more different options, each ${STATE[1]}`,
];

const TYPES: Readonly<Record<string, { rules: Record<string, Rule>; defaults?: object }>> = {
	switch: { rules: { on: STATE, off: STATE }, defaults: { on: "on", off: "off" } },
	number: { rules: { min: NUMBER, max: NUMBER, step: STEP, unit: UNIT }, defaults: { step: 1 } },
	select: { rules: { options: OPTIONS } },
	sensor: { rules: { unit: UNIT } },
};

function isObject(value: unknown): value is Record<string, unknown> {
	return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** @throws Error that says what is wrong */
function entityOf(key: string, declared: unknown): Entity {
	const { type, ...given } = isObject(declared) ? declared : { type: undefined };
	if (typeof type !== "string" || !Object.hasOwn(TYPES, type))
		throw new Error(`give it an object whose "type" is one of ${Object.keys(TYPES).join(", ")}`);
	const rules = { name: TEXT, ...TYPES[type].rules };
	const fields: Record<string, unknown> = { name: key, ...TYPES[type].defaults, ...given };
	for (const field of Object.keys(given))
		if (!Object.hasOwn(rules, field))
			throw new Error(`a ${type} has no "${field}"; its fields are ${Object.keys(rules).join(", ")}`);
	for (const [field, [holds, must]] of Object.entries(rules))
		if (!holds(fields[field])) throw new Error(`"${field}" must be ${must}`);
	const entity = { ...fields, key, type } as Entity;
	if (entity.type === "number" && entity.min >= entity.max) throw new Error('"max" must be above "min"');
	if (entity.type === "switch" && entity.on === entity.off) throw new Error('"on" and "off" must differ');
	return entity;
}

function entitiesOf(declared: unknown, prefix: string): Entity[] {
	if (!isObject(declared)) throw new Error('it must be like { "pump/mode": { "type": "switch" } }');
	return Object.entries(declared).map(([key, fields]) => {
		try {
			if (key === "" || isOfJob(Buffer.from(key))) throw new Error("name a key of your program");
			if (!key.startsWith(prefix)) throw new Error(`it does not begin with "${prefix}"; change it or --prefix`);
			return entityOf(key, fields);
		} catch (error) {
			throw new Error(`the key "${key}": ${(error as Error).message}`);
		}
	});
}

/** @param prefix that each key must have @throws CommandFailure that names the file, the key and the field */
export function readEntities(path: string, prefix: string): Entity[] {
	try {
		return entitiesOf(JSON.parse(readText(path, "a list of entities")), prefix);
	} catch (error) {
		const kind = error instanceof SyntaxError ? "it is not JSON: " : "";
		throw usage(`--entities ${path}: ${kind}${(error as Error).message} (docs/mqtt.md)`);
	}
}

/** @returns why a command must not give the entity this value; undefined if it may */
export function objectionTo(entity: Entity, value: string): string | undefined {
	if (entity.type === "sensor") return "the key is declared as a sensor, which takes no commands";
	if (entity.type === "number") {
		const isValid = DECIMAL.test(value) && Number(value) >= entity.min && Number(value) <= entity.max;
		return isValid ? undefined : `send a number from ${entity.min} to ${entity.max}`;
	}
	const values = entity.type === "switch" ? [entity.on, entity.off] : entity.options;
	return values.includes(value) ? undefined : `send one of ${values.join(", ")}`;
}
