/**
 * Each board asks for an ordinary job and for one that also runs without a majority. Both switch their outputs at random,
 * with a rest time. The boards also write a reading, and ask for its age.
 */
import assert from "node:assert/strict";
import type { Board, Boards } from "../../host/exports/testing";
import { Random } from "../../sim/random";
import type { Imports } from "../release/behaviour/site";
import { underFaults } from "./faults";

const [COMPRESSOR, PUMP] = [5, 6];

class ColdRoom {
	starts = 0;
	knownAges = 0;
	readonly #random: Random;
	readonly #restMs: number;
	/** By load: when it went off; Infinity while it is on. */
	readonly #offMs = new Map<string, number>();
	/** By reading: when the first board saw it, which was after its write. */
	readonly #seenMs = new Map<string, number>();
	#readings = 0;
	#nowMs = 0;

	constructor(seed: number) {
		this.#random = new Random(seed);
		this.#restMs = this.#random.between(1000, 9000);
	}

	main({ Cluster, recipes, Timer }: Imports): void {
		const random = this.#random;
		const cluster = new Cluster();
		const ask = (name: string, pin: number, options: object) => {
			const job = cluster.lead(name, options);
			return { job, output: job.output(pin, { restMs: this.#restMs }) };
		};
		const askers = [
			() => ask("cold", COMPRESSOR, {}),
			() => ask("sump", PUMP, { allowManyHoldersAfterMs: random.below(8000) }),
		];
		const loads = askers.map((asker) => asker());
		Timer.repeat(() => {
			for (const [at, { job, output }] of loads.entries()) {
				output.write(random.chance(900));
				if (!random.chance(20)) continue;
				job.close();
				loads[at] = askers[at]();
			}
			if (random.chance(30)) cluster.put("reading", String(this.#readings++)).catch(() => {});
			this.#checkAge(cluster.get("reading"), recipes.ageOf(cluster, "reading"));
		}, 500);
	}

	#checkAge(reading: string | undefined, ageMs: number): void {
		if (reading === undefined) return assert.equal(ageMs, Infinity);
		const seenMs = this.#seenMs.get(reading) ?? this.#nowMs;
		this.#seenMs.set(reading, seenMs);
		if (ageMs < Infinity) this.knownAges++;
		// The time of the rule is up to 100 ms old.
		assert.ok(ageMs >= this.#nowMs - seenMs - 100, `an age of ${ageMs} ms is too low`);
	}

	rule(boards: Boards): void {
		this.#nowMs = boards.nowMs;
		const compressors = boards.high(COMPRESSOR).length;
		assert.ok(compressors <= 1, "the ordinary job has two holders");
		this.#checkRest("the compressor", compressors === 1);
		for (const board of boards.all as Board[]) this.#checkRest(`pump ${board.id}`, board.pin(PUMP) === 1);
	}

	#checkRest(load: string, isOn: boolean): void {
		const offMs = this.#offMs.get(load) ?? -Infinity;
		if (isOn === (offMs === Infinity)) return;
		assert.ok(!isOn || this.#nowMs - offMs >= this.#restMs, `${load} has rested for only ${this.#nowMs - offMs} ms`);
		if (isOn) this.starts++;
		this.#offMs.set(load, isOn ? Infinity : this.#nowMs);
	}
}

export async function tryColdRoom(seed: number): Promise<{ starts: number; knownAges: number }> {
	const room = new ColdRoom(seed);
	await underFaults(seed, (imports) => room.main(imports), { rule: (boards) => room.rule(boards) });
	return { starts: room.starts, knownAges: room.knownAges };
}
