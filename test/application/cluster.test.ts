/** The calls of `Cluster` besides `lead`. */
import assert from "node:assert/strict";
import type { Cluster } from "../../application/cluster.ts";
import { textFrom } from "../../core/bytes.ts";
import { EVENT_EXCEPTION } from "../../core/events.ts";
import { PROFILE_A } from "../../core/limits.ts";
import { CLIENT_ID, RECEIVER_AT } from "../../core/wire/frame.ts";
import { Counter } from "../../examples/counter.ts";
import { Random } from "../../sim/random.ts";
import { Plant } from "./plant.ts";

function told(cluster: Cluster, prefix: string): string[] {
	const events: string[] = [];
	cluster.watch(prefix, (key, value) => events.push(`${key}=${value}`));
	return events;
}

describe("Cluster", () => {
	for (const hasKey of [false, true])
		it(`writes and reads from the first moment on, ${hasKey ? "with" : "without"} a key`, async () => {
			const plant = new Plant(3, { hasKey });
			assert.equal(plant.stations[0].cluster.get("a"), undefined);
			for (const { cluster, id } of plant.stations) {
				await plant.wait(cluster.put("größe", `${id} €`).then(() => assert.equal(cluster.get("größe"), `${id} €`)));
				assert.equal(await plant.wait(plant.stations[id % 3].cluster.read("größe")), `${id} €`);
			}
			const { cluster } = plant.stations[0];
			await plant.wait(cluster.put("b", Uint8Array.of(0, 255).buffer));
			assert.deepEqual(cluster.get("b", { bytes: true }), Uint8Array.of(0, 255));
			assert.deepEqual(await plant.wait(Promise.all([cluster.delete("b"), cluster.delete("b")])), [true, false]);
			assert.equal(await plant.wait(cluster.read("b", { bytes: true })), undefined);
		});

	it("applies a transaction only if its conditions hold", async () => {
		const plant = new Plant(1);
		const { cluster } = plant.stations[0];
		const create = { when: { a: undefined }, put: { a: "1", b: "" } };
		assert.equal(await plant.wait(cluster.transaction(create)), true);
		assert.equal(await plant.wait(cluster.transaction(create)), false);
		assert.equal(await plant.wait(cluster.transaction({ when: { a: "2" }, delete: ["b"] })), false);
		assert.equal(await plant.wait(cluster.transaction({ when: { a: "1", b: "" }, delete: ["b"] })), true);
		assert.deepEqual([cluster.get("a"), cluster.get("b")], ["1", undefined]);
	});

	it("says whether a write may have happened", async () => {
		const plant = new Plant(3);
		const [leader, station] = await plant.elect();
		await plant.wait(station.cluster.put("a", "1"));
		plant.passes = ({ bytes }) => bytes[RECEIVER_AT] !== CLIENT_ID;
		await assert.rejects(plant.wait(station.cluster.put("a", "2")), { code: "OUTCOME_UNKNOWN", mayHaveHappened: true });
		plant.isolate(station);
		await plant.advance(3000);
		const refused = { name: "ClusterError", code: "NO_LEADER", mayHaveHappened: false };
		await assert.rejects(plant.wait(station.cluster.put("a", "3")), refused);
		const waiting = Array.from({ length: 8 }, () => station.cluster.put("a", "4").catch(({ code }) => code));
		await assert.rejects(station.cluster.put("a", "5"), { code: "BUSY", mayHaveHappened: false });
		station.cluster.close();
		plant.heal();
		assert.deepEqual([...new Set(await plant.wait(Promise.all(waiting)))], ["CLOSED"]);
		assert.throws(() => station.cluster.get("a"), { code: "CLOSED" });
		assert.equal(await plant.wait(leader.cluster.read("a")), "2");
	});

	it("writes although its session was evicted, and although dead sessions fill the table", async () => {
		const plant = new Plant(3, { limits: { ...PROFILE_A, sessions: 2 } });
		const [, idle, restless] = await plant.elect();
		await plant.wait(idle.cluster.put("a", "1"));
		for (let boot = 0; boot < 4; boot++) {
			restless.boot();
			await plant.wait(restless.cluster.put("b", "1"));
		}
		await plant.wait(idle.cluster.put("a", "2"));
	});

	it("names a wrong argument", async () => {
		const { cluster } = new Plant(1).stations[0];
		const lead = { onStart() {}, onStop() {} };
		await assert.rejects(cluster.put("k", 21.5 as never), /TypeError: the value must be a string/);
		await assert.rejects(cluster.put("", "v"), /the key must not be empty/);
		await assert.rejects(cluster.put("k", "\ud800"), /the value has half of a surrogate pair/);
		await assert.rejects(cluster.put("k", "v", { ttl: 5 } as never), /there is no option ttl; try ephemeral/);
		await assert.rejects(cluster.put("k", "v".repeat(257)), { code: "VALUE_TOO_LARGE", mayHaveHappened: false });
		await assert.rejects(cluster.read("k".repeat(65)), { code: "KEY_TOO_LARGE" });
		await assert.rejects(cluster.transaction({ leading: {} as never }), /what lead has returned/);
		await assert.rejects(cluster.propose("x"), /only with the option machine/);
		assert.throws(() => cluster.watch("k", undefined as never), /needs a function/);
		assert.throws(() => cluster.lead("k", { onStart() {} } as never), /needs the options onStart and onStop/);
		for (const seconds of [1, 2.5])
			assert.throws(() => cluster.lead("k", { ...lead, seconds }), /seconds must be a whole number from 2 to 300/);
		assert.throws(() => cluster.lead("k".repeat(51), lead), /at most 50 bytes/);
	});

	it("watches the present values and then each change, without the places of lead", async () => {
		const plant = new Plant(3);
		const [{ cluster: writer }, { cluster }] = await plant.elect();
		await plant.wait(writer.transaction({ put: { "p/a": "1", p0: "1", o: "1" } }));
		await plant.advance(300);
		const events = told(cluster, "p/");
		writer.lead("p", { onStart() {}, onStop() {} });
		await plant.wait(Promise.all([writer.put("p/a", "2"), writer.put("p/b", ""), writer.delete("p/a")]));
		await plant.advance(500);
		assert.deepEqual(events, ["p/a=1", "p/a=2", "p/b=", "p/a=undefined"]);
	});

	it("tells the difference, deletions too, when the history no longer has the changes", async () => {
		const plant = new Plant(3);
		const [{ cluster: writer, member }, station] = await plant.elect();
		await plant.wait(station.cluster.transaction({ put: { gone: "1", kept: "1", moved: "1" } }));
		const events = told(station.cluster, "");
		await plant.advance(10);
		station.isRunning = false;
		await plant.wait(writer.delete("gone"));
		for (let value = 0; value <= PROFILE_A.historyEvents; value++) await plant.wait(writer.put("moved", `${value}`));
		await plant.advance(300);
		while (station.member.store.revision < member.store.revision) {
			station.node?.turn();
			await plant.advance(10);
		}
		station.runtime.turn();
		assert.deepEqual(events, ["gone=1", "kept=1", "moved=1", "gone=undefined", "moved=32"]);
	});

	it("never shows half a revision", async () => {
		const plant = new Plant(1, { workPerTurn: 300 });
		const [station] = await plant.elect();
		const { cluster } = station;
		const names = [..."abcdefgh"];
		const seen = new Set<string>();
		const look = () => seen.add(names.map((name) => cluster.get(name) ?? "-").join(""));
		let midway = 0;
		cluster.watch("", look);
		plant.onStep = () => {
			if (station.member.work.isMidway) midway++;
			look();
		};
		for (const value of "12")
			await plant.wait(cluster.transaction({ put: Object.fromEntries(names.map((name) => [name, value])) }));
		assert.ok(midway > 0);
		assert.deepEqual([...seen], ["--------", "11111111", "22222222"]);
	});

	it("does not replay old values after a boot", async () => {
		const plant = new Plant(1, { workPerTurn: 300 });
		const [station] = await plant.elect();
		for (let value = 1; value <= 20; value++) await plant.wait(station.cluster.put("a", `${value}`));
		station.boot();
		const events = told(station.cluster, "");
		await plant.advance(5000);
		assert.deepEqual(events, ["a=20"]);
	});

	it("reports what a callback throws, and goes on", async () => {
		const plant = new Plant(1);
		const [{ cluster, lines }] = await plant.elect();
		const values: unknown[] = [];
		cluster.watch("a", (_, value) => values.push(JSON.parse(value ?? "")));
		const onStop = () => leadership.close();
		const leadership = cluster.lead("p", { onStart: () => Promise.reject(new Error("later")), onStop });
		for (const value of ["{", "7"]) await plant.wait(cluster.put("a", value));
		await plant.until(() => lines.some((line) => line.startsWith("onStart")));
		assert.deepEqual(values, [7]);
		const firstLines = lines.filter((line) => !line.startsWith("  at ")).sort();
		assert.match(firstLines.join("\n"), /^onStart has thrown Error: later\nthe watch of a has thrown SyntaxError.*$/);
		assert.match(lines[lines.indexOf(firstLines[0]) + 1], /^ {2}at .*onStart .*:\d+:\d+\)$/);
	});

	it("notes the first exceptions as events, and then one a minute", async () => {
		const plant = new Plant(1);
		const [{ cluster, events }] = await plant.elect();
		const counts = () => events.flatMap(([event, , , count]) => (event === EVENT_EXCEPTION ? count : []));
		cluster.watch("a", () => Promise.reject("no error"));
		for (let put = 1; put <= 12; put++) {
			if (put === 11) await plant.advance(60_000);
			await plant.wait(cluster.put("a", `${put}`));
		}
		assert.deepEqual(counts(), [1, 2, 3, 4, 5, 6, 7, 8, 11]);
	});

	it("ends an ephemeral key with its board, and puts it again when the board returns", async () => {
		const plant = new Plant(3);
		const [{ cluster: other }, station] = await plant.elect();
		const events = told(other, "");
		for (const key of ["here", "left"]) await plant.wait(station.cluster.put(key, "1", { ephemeral: true }));
		await plant.wait(station.cluster.delete("left"));
		await plant.advance(20_000);
		plant.isolate(station);
		await plant.advance(12_000);
		plant.heal();
		await plant.advance(4000);
		station.cluster.close();
		await plant.advance(500);
		assert.deepEqual(events, ["here=1", "left=1", "left=undefined", "here=undefined", "here=1", "here=undefined"]);
	});

	it("serves a state machine of the application", async () => {
		const plant = new Plant(3, { machine: () => new Counter() });
		const [leader, { cluster }] = await plant.elect();
		assert.equal(await plant.wait(cluster.propose(Uint8Array.of(2, 5, 0))), 5);
		assert.deepEqual(await plant.wait(leader.cluster.query(Uint8Array.of(2))), Uint8Array.of(5, 0));
		await assert.rejects(plant.wait(cluster.propose("x")), { code: "BAD_REQUEST" });
		assert.throws(() => cluster.get("a"), /only without the option machine/);
	});

	it("decodes UTF-8 as Node.js does, and any other bytes without an exception", () => {
		const random = new Random(1);
		for (let round = 0; round < 2000; round++) {
			const text = String.fromCodePoint(random.below(0x80), random.below(0xd800), random.between(0xe000, 0x10ffff));
			const bytes = Buffer.from(text);
			assert.equal(textFrom(bytes, 0, bytes.length), text);
			bytes[random.below(bytes.length)] = random.below(256);
			const cleaned = (decoded: string) => decoded.replaceAll("\ufffd", "");
			assert.equal(cleaned(textFrom(bytes, 0, bytes.length)), cleaned(bytes.toString()));
		}
	});
});
