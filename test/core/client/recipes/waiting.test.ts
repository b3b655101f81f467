/** Recipes that wait for others: cached values and barriers. */
import assert from "node:assert/strict";
import { Barrier } from "../../../../core/client/recipes/barrier.ts";
import { CachedValue } from "../../../../core/client/recipes/cached-value.ts";
import type { Driver } from "../../../../core/client/recipes/driver.ts";
import { DONE } from "../../../../core/reasons.ts";
import { cut } from "../../replica/asked-world.ts";
import { bytesOf } from "../../store/machine.ts";
import { later, RecipeWorld } from "./recipe-world.ts";

const textOf = (bytes: Uint8Array | undefined) => bytes && Buffer.from(bytes).toString();

async function write(driver: Driver, key: string, value?: string): Promise<void> {
	const [k, v] = [bytesOf(key), bytesOf(value ?? "")];
	const { reason } = await driver.call(undefined, (client, call) =>
		value === undefined ? client.delete(call, k, 0, k.length) : client.put(call, k, 0, k.length, v, 0, v.length),
	);
	assert.equal(reason, DONE);
}

describe("a cached value", () => {
	it("follows the key in another program, also when it is deleted", async () => {
		const w = new RecipeWorld(2);
		const [writer, reader] = w.programs;
		const seen: (string | undefined)[] = [];
		const cached = await w.result(CachedValue.open(reader, "colour", (value) => seen.push(textOf(value))));
		for (const value of ["red", "green", undefined, "blue"]) {
			await w.result(write(writer, "colour", value));
			await w.result(write(writer, "other", "x"));
			await w.run(200);
			assert.equal(textOf(cached.value), value);
		}
		assert.deepEqual(seen, [undefined, "red", "green", undefined, "blue"]);
		cached.close();
		await w.result(write(writer, "colour", "late"));
		await w.run(200);
		assert.equal(textOf(cached.value), "blue");
	});

	it("reports what its callback throws, and goes on with the next value", async () => {
		const w = new RecipeWorld(2);
		const [writer, reader] = w.programs;
		const seen: unknown[] = [];
		reader.report = (error) => seen.push((error as Error).name);
		await w.result(write(writer, "speed", "{"));
		await w.result(CachedValue.open(reader, "speed", (value) => seen.push(JSON.parse(textOf(value) ?? ""))));
		const parse = async (value?: Uint8Array) => void JSON.parse(textOf(value) ?? "");
		(await w.result(CachedValue.open(reader, "speed", parse))).close();
		for (const value of ["1", "two", "3"]) {
			await w.result(write(writer, "speed", value));
			await w.run(200);
		}
		assert.deepEqual(seen, ["SyntaxError", "SyntaxError", 1, "SyntaxError", 3]);
	});

	it("says how old it may be, and is soon fresh although a member is cut off from the others", async () => {
		const w = new RecipeWorld(2);
		const [writer, reader] = w.programs;
		const cached = await w.result(CachedValue.open(reader, "colour"));
		await w.run(60_000);
		assert.ok(cached.ageMs() < 13_000, `${cached.ageMs()} ms`);
		for (const node of w.world.nodes) {
			cut(w.world, node, true);
			await w.run(5000);
			await w.result(write(writer, "colour", `without ${node.id}`));
			await w.run(8000);
			assert.equal(textOf(cached.value), `without ${node.id}`);
			cut(w.world, node, false);
			await w.run(3000);
		}
		reader.cutOff();
		await w.run(60_000);
		assert.ok(cached.ageMs() > 60_000);
		assert.equal(textOf(cached.value), "without 3");
	});
});

describe("a barrier", () => {
	it("lets all pass that wait when it is opened, also if it is closed again at once", async () => {
		const w = new RecipeWorld(4);
		const [gate, ...others] = w.programs.map((program) => new Barrier(program, "gate"));
		assert.equal(await w.result(gate.pass()), true);
		await w.result(gate.close());
		const passed = others.map((barrier) => later(barrier.pass()));
		await w.run(5000);
		assert.deepEqual(passed, [[], [], []]);
		assert.equal(await w.result(gate.pass({ waitMs: 500 })), false);
		await w.result(gate.open());
		await w.result(gate.close());
		await w.run(500);
		assert.deepEqual(passed, [[true], [true], [true]]);
		assert.equal(await w.result(others[0].pass({ waitMs: 0 })), false);
	});
});
