/** The messages by which Home Assistant discovers the cluster: https://www.home-assistant.io/integrations/mqtt/ */

import { isSensor } from "../../application/page/entity.ts";
import { PRESS } from "../../application/recipes/press.ts";
import { QUANTITIES } from "../entities/device-classes.ts";
import type { BoardNames, Entity } from "../entities/model.ts";
import { VERSION } from "../paths.ts";
import { escaped } from "../terminal/terminal-text.ts";
import { EXPIRY_SECONDS, idOf, type Topics } from "./topics.ts";

export type Message = readonly [topic: string, payload: string | Uint8Array];

/** Home Assistant ignores a value that it does not expect, and keeps showing the old one. "None" makes the state unknown. */
const onlyIf = (condition: string) => `{{ value if ${condition} else 'None' }}`;
const among = (values: readonly string[]) => onlyIf(`value in ${JSON.stringify(values)}`);
const between = (min: number, max: number) =>
	onlyIf(`value | float(none) is number and ${min} <= value | float <= ${max}`);
const ANY_NUMBER = between(-1e308, 1e308);
/** A deleted key has an empty payload. */
const ANY_TEXT = "{{ value or 'None' }}";
/** A broker does not tell its subscribers that a message has expired, so Home Assistant must keep the time itself. */
const EXPIRING = { expire_after: EXPIRY_SECONDS };

/** @returns the fields that depend on the type of the entity */
function fieldsOf(entity: Entity): object {
	switch (entity.type) {
		case "switch":
		case "binary_sensor":
			return { payload_on: entity.on, payload_off: entity.off, value_template: among([entity.on, entity.off]) };
		case "number":
			return { min: entity.min, max: entity.max, step: entity.step, value_template: between(entity.min, entity.max) };
		case "button":
			// With a higher quality of service, a client repeats the message after a lost connection, however late.
			return { state_topic: undefined, payload_press: PRESS, qos: 0 };
		case "select":
			return { options: entity.options, value_template: among(entity.options) };
		case "output":
			return {
				device_class: "enum",
				options: ["on", "off", "resting"],
				value_template: "{{ 'None' if value_json.state == 'unknown' else value_json.state }}",
			};
		case "sensor": {
			const { device_class = "", state_class, unit } = entity;
			const isNumber = (unit ?? state_class) !== undefined || QUANTITIES.includes(device_class);
			return { state_class, value_template: isNumber ? ANY_NUMBER : ANY_TEXT };
		}
	}
}

export class Discovery {
	/** Matches the messages of this bridge, and no others. */
	readonly filter: string;
	readonly #prefix: string;
	readonly #topics: Topics;
	readonly #names: BoardNames;

	constructor(prefix: string, topics: Topics, names: BoardNames = {}) {
		this.#names = names;
		this.filter = `${prefix}/+/${topics.id}/+/config`;
		this.#prefix = prefix;
		this.#topics = topics;
	}

	key(entity: Entity): Message {
		const key = Buffer.from(entity.key);
		const isOutput = entity.type === "output";
		return this.#message(isOutput ? "sensor" : entity.type, `key-${idOf(key)}`, {
			name: entity.name,
			state_topic: isOutput ? this.#topics.output(key) : this.#topics.state(key),
			unit_of_measurement: entity.unit,
			device_class: entity.device_class,
			icon: entity.icon,
			...(isSensor(entity) ? {} : { command_topic: this.#topics.command(key), qos: 1 }),
			...fieldsOf(entity),
		});
	}

	/** The hours and the starts of an output. */
	totals(entity: Entity): Message[] {
		const key = Buffer.from(entity.key);
		return ["hours", "starts"].map((field) =>
			this.#message("sensor", `${field}-${idOf(key)}`, {
				name: `${entity.name} ${field}`,
				state_topic: this.#topics.output(key),
				state_class: "total_increasing",
				value_template: `{{ value_json.get('${field}') }}`,
				...(field === "hours" && { device_class: "duration", unit_of_measurement: "h" }),
			}),
		);
	}

	/** The topic has the holder's label, such as "board 3". Home Assistant shows the name of that board. */
	lead(name: Uint8Array): Message {
		const labels = Object.entries(this.#names).map(([id, board]) => [`board ${id}`, board]);
		const lookUp = `{{ ${JSON.stringify(Object.fromEntries(labels))}.get(value, value) }}`;
		return this.#message("sensor", `lead-${idOf(name)}`, {
			name: `Holder of ${escaped(name)}`,
			state_topic: this.#topics.lead(name),
			value_template: labels.length === 0 ? undefined : lookUp,
		});
	}

	board(id: number): Message {
		return this.#message("binary_sensor", `board-${id}`, {
			name: this.#names[id] ?? `Board ${id}`,
			device_class: "problem",
			entity_category: "diagnostic",
			state_topic: this.#topics.board(id),
			value_template: "{{ 'OFF' if value_json.isHealthy else 'ON' }}",
			json_attributes_topic: this.#topics.board(id),
			// A board's health must stay visible while the cluster is down, so it depends only on the bridge's status.
			availability: [{ topic: this.#topics.status }],
			...EXPIRING,
		});
	}

	/** The texts of problems are only ever the data of a template, so Home Assistant does not evaluate them. */
	problems(): Message[] {
		const { problems, status } = this.#topics;
		const common = { state_topic: problems, availability: [{ topic: status }], ...EXPIRING };
		return [
			this.#message("binary_sensor", "problems", {
				...common,
				name: "Problems",
				device_class: "problem",
				value_template: "{{ 'ON' if value_json.problems else 'OFF' }}",
				json_attributes_topic: problems,
			}),
			this.#message("sensor", "first-problem", {
				...common,
				name: "First problem",
				value_template: "{{ value_json.first }}",
			}),
		];
	}

	#message(component: string, object: string, fields: object): Message {
		const { base, cluster, id, status } = this.#topics;
		const config = {
			unique_id: `${id}-${object}`,
			device: { identifiers: [id], name: base, model: "Balsa cluster" },
			origin: { name: "balsa mqtt", sw_version: VERSION },
			availability: [{ topic: status }, { topic: cluster }],
			availability_mode: "all",
			...fields,
		};
		return [`${this.#prefix}/${component}/${id}/${object}/config`, JSON.stringify(config)];
	}
}
