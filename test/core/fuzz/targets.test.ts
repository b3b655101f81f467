/**
 * Every decoder with some thousands of inputs (`npm run check -- fuzz` runs without an end), and mistakes that fuzzing must
 * find.
 */
import assert from "node:assert/strict";
import { readIntegers } from "../../../core/bytes.ts";
import { cases } from "../../cases.ts";
import { Random } from "./mutation.ts";
import { decodeShapes, type Shape } from "./shape.ts";
import { commands, configurations, integers } from "./shapes.ts";
import { SEALED_TARGETS, TARGETS } from "./targets.ts";

const INPUTS = cases(40_000);

describe("fuzz", () => {
	for (const { name, run, share } of TARGETS)
		it(`${name}: accepts valid input, refuses the rest, and gives the same result again`, () => {
			const inputs = share === 1 ? 400 : INPUTS;
			const outcome = run(inputs, 1);
			assert.equal(outcome.accepted + outcome.refused, inputs);
			const least = inputs / 10;
			assert.ok(outcome.accepted > least && outcome.refused > least, JSON.stringify(outcome));
			assert.deepEqual(run(inputs, 1), outcome);
			assert.notEqual(run(inputs, 2).digest, outcome.digest);
		});

	it("sealed datagrams: a node obeys none, and gives the same result again", () => {
		const [{ run }] = SEALED_TARGETS;
		const outcome = run(INPUTS, 1);
		assert.equal(outcome.refused, INPUTS);
		assert.deepEqual(run(INPUTS, 1), outcome);
		assert.notEqual(run(INPUTS, 2).digest, outcome.digest);
	});

	it("divides all inputs among the targets", () =>
		assert.equal(
			TARGETS.reduce((sum, { share }) => sum + share, 0),
			1000,
		));
});

describe("fuzz of a decoder with a mistake", () => {
	function failureOf(make: (random: Random) => Shape, mistake: (right: Shape) => Partial<Shape>): string {
		const random = new Random(5);
		const right = make(random);
		try {
			decodeShapes({ ...right, ...mistake(right) }, INPUTS, random);
		} catch (error) {
			return ((error as Error).cause as Error).message;
		}
		return "the fuzzer noticed nothing";
	}

	it("notices a decoder that throws", () => {
		const read: Shape["read"] = (bytes, offset, length) => {
			if (length > 0 && bytes[offset] === 0x5f) throw new RangeError("out of bounds");
			return false;
		};
		assert.equal(
			failureOf(commands, () => ({ read })),
			"out of bounds",
		);
	});

	it("notices a decoder that accepts a second encoding: an extra byte at the end", () => {
		const failure = failureOf(configurations, (right) => ({
			read: (bytes, offset, length) =>
				right.read(bytes, offset, length) || (length > 0 && right.read(bytes, offset, length - 1)),
		}));
		assert.equal(failure, "accepted, but not the canonical encoding");
	});

	it("notices a decoder that reads past the end", () => {
		const row = new DataView(new ArrayBuffer(8 * 12));
		const failure = failureOf(integers, () => ({
			read: (bytes, offset, length) => readIntegers(bytes, offset, offset + length + 9, row, 0, 12) === offset + length,
		}));
		assert.match(failure, /^(bytes around the input were read|accepted, but not the canonical encoding)$/);
	});

	it("notices a decoder that changes its input", () => {
		const failure = failureOf(commands, (right) => ({
			read: (bytes, offset, length) => {
				if (length > 40) bytes[offset + length] ^= 1;
				return right.read(bytes, offset, length);
			},
		}));
		assert.equal(failure, "the input was changed");
	});
});
