/** The rules for an entity: its fields, and what Home Assistant accepts in them. */
import { completed, expectedInstead, recordedJob } from "../../application/page/entity.ts";
import { BINARY_CLASSES, QUANTITIES, STATE_CLASSES, SWITCH_CLASSES, TEXT_CLASSES, UNITS } from "./device-classes.ts";
import type { Declaration, Entity } from "./model.ts";

/** The smallest step that Home Assistant accepts. */
const STEP_MIN = 0.001;
const BOARD_NAME = /^[^\p{Cc}]{1,64}$/u;

type Rule = readonly [holds: (value: unknown) => boolean, must: string];

const isText = (value: unknown): value is string => typeof value === "string" && value.trim() !== "";
/** Home Assistant trims a state, and takes "None" for an unknown one. */
const isState = (value: unknown) => isText(value) && value === value.trim() && value.toLowerCase() !== "none";

const optional = ([holds, must]: Rule): Rule => [(value) => value === undefined || holds(value), must];
const oneOf = (names: string[]) => optional([(value) => names.includes(value as string), `one of ${names.join(", ")}`]);

const TEXT: Rule = [isText, "a text"];
const UNIT = optional(TEXT);
const ICON: Rule = [(value) => isText(value) && /^[\w-]+:\S+$/.test(value), 'like "mdi:pump"'];
const VALUE: Rule = [(value) => isText(value) || Number.isFinite(value), "a text or a number"];
const STATE: Rule = [isState, 'a text other than "none", without spaces around it'];
const NUMBER: Rule = [Number.isFinite, "a number"];
const STEP: Rule = [(value) => Number.isFinite(value) && Number(value) >= STEP_MIN, `a number of at least ${STEP_MIN}`];
const OPTIONS: Rule = [
	(value) => Array.isArray(value) && value.length > 1 && value.every(isState) && new Set(value).size === value.length,
	`a list of two or more different options, each ${STATE[1]}`,
];

const COMMON = { name: TEXT, default: optional(VALUE), job: optional(TEXT), icon: optional(ICON) };
const TYPES: Readonly<Record<string, Record<string, Rule>>> = {
	switch: { on: STATE, off: STATE, device_class: oneOf(SWITCH_CLASSES) },
	number: { min: NUMBER, max: NUMBER, step: STEP, unit: UNIT, device_class: oneOf(QUANTITIES) },
	button: { device_class: oneOf(["identify", "restart", "update"]) },
	select: { options: OPTIONS },
	sensor: { unit: UNIT, device_class: oneOf([...QUANTITIES, ...TEXT_CLASSES]), state_class: oneOf(STATE_CLASSES) },
	binary_sensor: { on: STATE, off: STATE, device_class: oneOf(BINARY_CLASSES) },
	output: { default: [(value) => value === undefined, "left out"] },
};

/** Its field is "" if the key itself is wrong. */
export type Mistake = Error & { readonly field: string };

function demand(holds: boolean, field: string, message: string): asserts holds {
	if (!holds) throw Object.assign(new Error(message), { field });
}

function isObject(value: unknown): value is Record<string, unknown> {
	return typeof value === "object" && value !== null && !Array.isArray(value);
}

function checkUnit({ device_class: kind = "", state_class, unit }: Entity): void {
	if (TEXT_CLASSES.includes(kind))
		demand(!unit && !state_class, "device_class", `the class ${kind} has neither "unit" nor "state_class"`);
	const [owner, units] = state_class === "measurement_angle" ? [state_class, ["°"]] : [kind, UNITS[kind]];
	if (units === undefined) return;
	// Home Assistant takes the micro sign for the Greek letter.
	const fits = unit === undefined ? units.length === 0 : units.includes(unit.replace("\u00b5", "\u03bc"));
	const must = units.length === 0 ? "left out" : `one of ${units.join(", ")}`;
	demand(fits, "unit", `for the class ${owner}, "unit" must be ${must}`);
}

/** Checks the fields against each other. */
function checkWhole(entity: Entity, prefix: string): void {
	if (entity.type === "number") demand(entity.min < entity.max, "max", '"max" must be above "min"');
	if ("on" in entity) demand(entity.on !== entity.off, "on", '"on" and "off" must differ');
	else checkUnit(entity);
	demand(entity.type !== "button" || !entity.default, "default", 'a button has no "default"');
	const expected = entity.default && expectedInstead(entity, entity.default);
	demand(!expected, "default", `"default" must be ${expected}`);
	const recorded = recordedJob(entity);
	demand(recorded !== "", "", 'give an output the key of its outputRecord, such as "pump/record"');
	if (recorded) demand(`${recorded}/`.startsWith(prefix), "", `its job is not under "${prefix}"; change --prefix`);
	if (entity.job !== undefined)
		demand(`${entity.job}/`.startsWith(prefix), "job", `its job is not under "${prefix}"; change "job" or --prefix`);
}

/** @param prefix that the key must have @throws Mistake */
export function entityOf(key: string, declared: unknown, prefix: string): Entity {
	demand(key !== "", "", "name a key of your program");
	const isMisspelled = /^\s*boards?\s*$/i.test(key) && !(isObject(declared) && "type" in declared);
	demand(!isMisspelled, "", 'name the boards like "boards": { "1": "Cellar" }, or give an entity a "type"');
	demand(key.startsWith(prefix), "", `it does not begin with "${prefix}"; change it or --prefix`);
	const { type, ...given } = isObject(declared) ? declared : { type: undefined };
	const isKnown = typeof type === "string" && Object.hasOwn(TYPES, type);
	demand(isKnown, "type", `give it an object whose "type" is one of ${Object.keys(TYPES).join(", ")}`);
	const rules = { ...COMMON, ...TYPES[type] };
	const names = Object.keys(rules);
	const fields = completed(key, { ...given, type });
	for (const field of Object.keys(given))
		demand(names.includes(field), field, `a ${type} has no "${field}"; its fields are ${names.join(", ")}`);
	for (const [field, [holds, must]] of Object.entries(rules))
		demand(holds(fields[field]), field, `"${field}" must be ${must}`);
	if ("default" in fields) fields["default"] = String(fields["default"]);
	const entity = fields as Entity;
	checkWhole(entity, prefix);
	return entity;
}

/** @throws Mistake */
export function boardOf(id: string, declared: unknown): Declaration {
	const isId = /^[1-9]\d{0,4}$/.test(id);
	demand(isId, id, `"${id}" is not the id of a board; write { "1": "Cellar" }, or give an entity a "type"`);
	const name = isText(declared) ? declared.trim() : "";
	const must = 'one line of at most 64 characters, other than "none"';
	demand(isState(name) && BOARD_NAME.test(name), id, `the name of board ${id} must be ${must}`);
	return { type: "board", key: id, name };
}
