/** The window against replays, compared with a plain model: the set of all numbers that came. */
import assert from "node:assert/strict";
import { Sessions } from "../../../core/secure/sessions.ts";
import { Random } from "../../../sim/random.ts";
import { cases } from "../../cases.ts";
import { pair } from "./sealed-ends.ts";

const WINDOW = 64;
/** Steps at which the window's two words meet or end. */
const EDGES = [1, 2, 31, 32, 33, 63, 64, 65, 95, 96, 97, 128];

class Model {
	highest = 0;
	private readonly seen = new Set<number>();

	isFresh(sequence: number): boolean {
		return sequence > this.highest - WINDOW && !this.seen.has(sequence);
	}

	note(sequence: number): void {
		this.seen.add(sequence);
		this.highest = Math.max(this.highest, sequence);
	}
}

/** @returns the next number that arrives: the next in order, a late one, or one after a gap */
function nextAfter(highest: number, random: Random): number {
	const kind = random.below(10);
	if (kind < 2) return highest + 1;
	if (kind < 8) return Math.max(1, highest - random.below(WINDOW + 4));
	return highest + (kind === 8 ? EDGES[random.below(EDGES.length)] : random.between(1, 70));
}

describe("the window against replays", () => {
	it("knows after each frame what the model knows of every number, in each row and each session", () => {
		for (let seed = 1; seed <= cases(100); seed++) {
			const random = new Random(seed);
			const sessions = new Sessions(2);
			const models = [new Model(), new Model()];
			for (let frame = 0; frame < 400; frame++) {
				const row = random.below(2);
				if (random.below(100) === 0) {
					sessions.begin(row);
					models[row] = new Model();
				}
				const model = models[row];
				// Some sessions go on where the numbers need all 32 bits.
				const isLeap = model.highest < 2 ** 30 && random.below(100) === 0;
				const sequence = isLeap ? [2 ** 31 - 40, 2 ** 32 - 2 ** 16][random.below(2)] : nextAfter(model.highest, random);
				if (model.isFresh(sequence)) {
					model.note(sequence);
					sessions.note(row, sequence);
				}
				for (let number = Math.max(1, model.highest - 2 * WINDOW); number <= model.highest + 2; number++)
					if (sessions.isFresh(row, number) !== model.isFresh(number))
						assert.fail(`seed ${seed}, frame ${frame}: number ${number} after ${sequence}`);
			}
		}
	});

	it("lets a node hear the frames that the model takes, also after long runs in order", () => {
		for (let seed = 1; seed <= cases(20); seed++) {
			const random = new Random(seed);
			const { a, b } = pair();
			const model = new Model();
			// The question of `pair` was frame 1.
			model.note(1);
			const frames: Uint8Array[] = [];
			const deliver = (sequence: number) => {
				while (frames.length < sequence - 1) {
					a.send(2, `${frames.length + 2}`);
					frames.push(...a.take());
				}
				const expected = model.isFresh(sequence) ? `${sequence}` : "";
				assert.equal(b.hear(1, frames[sequence - 2]), expected, `seed ${seed}, number ${sequence}`);
				if (expected !== "") model.note(sequence);
			};
			for (let frame = 0; frame < 150; frame++) {
				// A window without a gap takes a shorter way.
				if (random.below(15) === 0) for (let run = random.between(30, 70); run > 0; run--) deliver(model.highest + 1);
				deliver(Math.max(2, nextAfter(model.highest, random)));
			}
		}
	});
});
