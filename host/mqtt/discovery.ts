/** The messages by which Home Assistant discovers the cluster: https://www.home-assistant.io/integrations/mqtt/ */

import type { Entity } from "../overview/entities";
import { VERSION } from "../paths";
import { escaped } from "../terminal/terminal-text";
import { idOf, type Topics } from "./topics";

export type Message = readonly [topic: string, payload: string | Uint8Array];

/** A deleted key has an empty payload, which Home Assistant would ignore. "None" makes its state unknown. */
const UNKNOWN_IF_EMPTY = "{{ value or 'None' }}";

/** @returns the fields that only this type of entity has */
function fieldsOf(entity: Entity): object {
	switch (entity.type) {
		case "switch":
			return { payload_on: entity.on, payload_off: entity.off };
		case "number":
			return { min: entity.min, max: entity.max, step: entity.step, unit_of_measurement: entity.unit };
		case "select":
			return { options: entity.options };
		case "sensor":
			return { unit_of_measurement: entity.unit };
	}
}

export class Discovery {
	/** Matches the messages of this bridge, and no others. */
	readonly filter: string;
	readonly #prefix: string;
	readonly #topics: Topics;

	constructor(prefix: string, topics: Topics) {
		this.filter = `${prefix}/+/${topics.id}/+/config`;
		this.#prefix = prefix;
		this.#topics = topics;
	}

	key(entity: Entity): Message {
		const key = Buffer.from(entity.key);
		return this.#message(entity.type, `key-${idOf(key)}`, {
			name: entity.name,
			state_topic: this.#topics.state(key),
			value_template: UNKNOWN_IF_EMPTY,
			...(entity.type === "sensor" ? {} : { command_topic: this.#topics.command(key), qos: 1 }),
			...fieldsOf(entity),
		});
	}

	lead(name: Uint8Array): Message {
		return this.#message("sensor", `lead-${idOf(name)}`, {
			name: `Holder of ${escaped(name)}`,
			state_topic: this.#topics.lead(name),
		});
	}

	board(id: number): Message {
		return this.#message("binary_sensor", `board-${id}`, {
			name: `Board ${id}`,
			device_class: "problem",
			entity_category: "diagnostic",
			state_topic: this.#topics.board(id),
			value_template: "{{ 'OFF' if value_json.isHealthy else 'ON' }}",
			json_attributes_topic: this.#topics.board(id),
			// The health matters most while the cluster does not serve.
			availability: [{ topic: this.#topics.status }],
		});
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
