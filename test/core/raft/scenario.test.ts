/**
 * Runs every text of test/scenarios; its outcome must match the text. After an intended change, BALSA_REGENERATE=1
 * writes the texts again: read the difference.
 */
import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import * as events from "../../../core/events.ts";
import { Scenario } from "./scenario.ts";

const folder = new URL("../../scenarios/", import.meta.url);
/** The beginning of the names that run first: `npm run check -- mutants` ends with the first scenario that fails. */
const first = process.env["BALSA_FIRST_SCENARIOS"] ?? "";
const names = readdirSync(folder)
	.filter((name) => name.endsWith(".txt"))
	.sort((one, other) => Number(other.startsWith(first)) - Number(one.startsWith(first)) || (one < other ? -1 : 1));

/** Events of whole replicas; the tests of core/replica and application/ cover them. */
const OF_REPLICAS: readonly number[] = [
	events.EVENT_ADDRESS,
	events.EVENT_AMNESIA,
	events.EVENT_RETURNS,
	events.EVENT_DIFFERS,
	events.EVENT_REFUSAL,
	events.EVENT_REBUILT,
	events.EVENT_EXCEPTION,
	events.EVENT_STATE_SIZE,
];

describe("scenarios", () => {
	const seen = new Set<number>();
	it("exist", () => assert.ok(names.length > 0));
	for (const name of names) {
		it(name.replace(".txt", ""), () => {
			const file = new URL(name, folder);
			const text = readFileSync(file, "utf8");
			const scenario = new Scenario();
			const told = scenario.run(text);
			for (const event of scenario.events) seen.add(event);
			if (process.env["BALSA_REGENERATE"] === "1") writeFileSync(file, told);
			else assert.equal(told, text);
		});
	}

	it("show every event of the trace, and each event has its own number", () => {
		const numbers = Object.values(events);
		assert.equal(new Set(numbers).size, numbers.length);
		for (const [name, event] of Object.entries(events)) {
			assert.ok(seen.has(event) || OF_REPLICAS.includes(event), `${name} happens in no scenario`);
		}
	});
});
