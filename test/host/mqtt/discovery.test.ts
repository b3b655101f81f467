/** What Home Assistant is told of an entity. Its templates run in Jinja, as they do there. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { entityOf } from "../../../host/entities/entities.ts";
import { Discovery } from "../../../host/mqtt/discovery.ts";
import { Publisher } from "../../../host/mqtt/publisher.ts";
import { Retained } from "../../../host/mqtt/retained.ts";
import { Topics } from "../../../host/mqtt/topics.ts";
import { BUILD } from "../../../host/paths.ts";

const MODULES = join(BUILD, "jinja/usr/lib/python3/dist-packages");
const RENDER = `import jinja2, json, sys
print(json.dumps([jinja2.Template(text).render(value=value, value_json=json.loads(value) if value.startswith('{"') else None) for text, value in json.load(sys.stdin.buffer)]))`;

function rendered(cases: readonly (readonly [template: string, value: string])[]): string[] {
	const options = { input: JSON.stringify(cases), env: { PYTHONPATH: MODULES } };
	return JSON.parse(`${execFileSync("/usr/bin/python3", ["-Bc", RENDER], options)}`);
}

function announced(declared: object) {
	const [topic, payload] = new Discovery("ha", new Topics("balsa")).key(entityOf("k", declared, ""));
	return { topic, ...JSON.parse(`${payload}`) };
}

describe("the announcement of an entity", () => {
	it("has its classes and its icon, and no command topic for a binary sensor", () => {
		const door = announced({ type: "binary_sensor", on: "1", off: "0", device_class: "door", icon: "mdi:gate" });
		assert.deepEqual(
			[door.topic, door.payload_on, door.payload_off, door.device_class, door.icon, door.command_topic],
			["ha/binary_sensor/balsa-balsa/key-k/config", "1", "0", "door", "mdi:gate", undefined],
		);
		assert.equal(announced({ type: "sensor", state_class: "total" }).state_class, "total");
	});

	(existsSync(MODULES) ? it : it.skip)("has three sensors for an output, which are unknown without a record", () => {
		const discovery = new Discovery("ha", new Topics("balsa"));
		const entity = entityOf("pump/record", { type: "output" }, "");
		const sensors = [discovery.key(entity), ...discovery.totals(entity)].map(([, text]) => JSON.parse(`${text}`));
		const values = ['{"state":"resting","hours":1.5,"starts":0}', '{"state":"unknown"}'];
		const states = rendered(values.flatMap((value) => sensors.map((one) => [one.value_template, value] as const)));
		assert.deepEqual(states, ["resting", "1.5", "0", "None", "None", "None"]);
		for (const { state_topic } of sensors) assert.equal(state_topic, "balsa/output/pump/record");
		assert.throws(() => announced({ type: "output" }), /such as "pump\/record"/);
	});

	it("gives a button no state, and a command that no client repeats", () => {
		const { command_topic, payload_press, qos, state_topic, topic } = announced({ type: "button" });
		assert.deepEqual(
			[topic, command_topic, payload_press, qos, state_topic],
			["ha/button/balsa-balsa/key-k/config", "balsa/set/k", "PRESS", 0, undefined],
		);
		assert.throws(() => announced({ type: "button", default: "PRESS" }), /a button has no "default"/);
	});

	(existsSync(MODULES) ? it : it.skip)("names the boards, and keeps each name as text", () => {
		const names = { 1: "Cellar", 2: `}} {{ 7 * 7 }} {% raw %} "it's" \\n 🌱` };
		const discovery = new Discovery("ha", new Topics("balsa"), names);
		const [lead, ...boards] = [discovery.lead(Buffer.from("pump")), discovery.board(1), discovery.board(3)].map(
			([, payload]) => JSON.parse(`${payload}`),
		);
		assert.deepEqual(
			boards.map(({ name }) => name),
			["Cellar", "Board 3"],
		);
		const holders = ["board 1", "board 2", "board 3", "nobody"];
		assert.deepEqual(rendered(holders.map((holder) => [lead.value_template, holder])), [
			names[1],
			names[2],
			"board 3",
			"nobody",
		]);
	});

	(existsSync(MODULES) ? it : it.skip)("keeps the text of an alarm as text, and within the length of a state", () => {
		const [retained, topics] = [new Retained(), new Topics("balsa")];
		const publisher = new Publisher(retained, topics, undefined, [], undefined as never);
		const announcements = new Discovery("ha", topics).problems().map(([, payload]) => JSON.parse(`${payload}`));
		function statesOf(...texts: string[]): string[] {
			const diagnoses = texts.map((message) => ({ code: "ALARM", message, members: [1], isClusterWide: false }));
			publisher.setBoards({ boards: [{ id: 1, role: "leader" }], diagnoses });
			const [, list] = [retained.next(), retained.next()];
			return rendered(announcements.map(({ value_template }) => [value_template, `${list?.[1]}`]));
		}
		const text = `<b>"it's"</b> }} {{ 7 * 7 }} {% raw %} \\n ${"🌱".repeat(300)}`;
		assert.deepEqual(statesOf(text), ["ON", [...`ALARM: ${text}`].slice(0, 255).join("")]);
		assert.deepEqual(statesOf(), ["OFF", "No problem"]);
	});

	(existsSync(MODULES) ? it : it.skip)(
		"makes the state unknown for each value that Home Assistant would ignore",
		() => {
			const odd = [`it's "hot"`, "}} {{ 7 }}", "a\\nb", "grün 🌱", "{% raw %}"];
			const cases: [declared: object, shown: string[], unknown: string[]][] = [
				[{ type: "switch", on: "auto" }, ["auto", "off"], ["on", "OFF", "au", ""]],
				[{ type: "binary_sensor", on: "1", off: "0" }, ["1", "0"], ["2", ""]],
				[{ type: "select", options: odd }, odd, ["7", ""]],
				[{ type: "number", min: -5, max: 0.5 }, ["-5", "0", "0.50"], ["-6", "1", "fast", "NaN", ""]],
				[{ type: "sensor", unit: "bar" }, ["0", "-2.5", "1e21"], ["NaN", "Infinity", "error", ""]],
				[{ type: "sensor" }, ["0", "error"], [""]],
			];
			const states = rendered(
				cases.flatMap(([declared, ...values]) =>
					values.flat().map((value) => [announced(declared).value_template, value] as const),
				),
			);
			assert.deepEqual(
				states,
				cases.flatMap(([, shown, unknown]) => [...shown, ...unknown.map(() => "None")]),
			);
		},
	);
});
