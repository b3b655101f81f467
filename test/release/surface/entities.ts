/** What the bridge publishes for an output and a button. */
import { Leases } from "../../../host/entities/jobs.ts";
import type { Entity } from "../../../host/entities/model.ts";
import { Discovery, type Message } from "../../../host/mqtt/discovery.ts";
import { Publisher } from "../../../host/mqtt/publisher.ts";
import { Topics } from "../../../host/mqtt/topics.ts";

const ENTITIES: readonly Entity[] = [
	{ key: "pump/record", name: "Motor", type: "output" },
	{ key: "pump/reset", name: "Reset", type: "button" },
];
const RECORD = "off     0000000012 starts 0000005400 s 00000000002a 00000000002f";
/** The fields on which an automation can depend. */
const FIELDS = /^(state|hours|starts|unique_id|payload_press|\w+_topic)$/;

export async function entityLines(): Promise<string[]> {
	const topics = new Topics("balsa");
	const discovery = new Discovery("homeassistant", topics);
	const messages = ENTITIES.map((entity) => discovery.key(entity));
	const retained = { replace: (_: string, more: Message[]) => messages.push(...more), set() {} };
	const publisher = new Publisher(retained as never, topics, discovery, ENTITIES, new Leases(undefined as never));
	const [key, value] = [ENTITIES[0].key, RECORD].map((text) => Buffer.from(text));
	await publisher.setKeys([{ key, value, createRevision: 1, modRevision: 1, version: 1, lease: 0 }]);
	return messages.flatMap(([topic, payload]) =>
		Object.entries(JSON.parse(`${payload}`))
			.filter(([field]) => FIELDS.test(field))
			.map(([field, content]) => `mqtt ${topic}: .${field} is ${JSON.stringify(content)}`),
	);
}
