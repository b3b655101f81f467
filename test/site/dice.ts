/** The random choices of a site. */
import { Random } from "../../sim/random.ts";

export class Dice extends Random {
	/** Each part of a run has dice of its own, so that a change of one part leaves the others as they were. */
	constructor(seed: number, part: string) {
		super([...part].reduce((hash, letter) => (Math.imul(hash, 0x01000193) ^ letter.charCodeAt(0)) >>> 0, seed));
	}

	pick<const Choice>(...choices: readonly Choice[]): Choice {
		return choices[this.below(choices.length)];
	}

	maybe<Value>(perMille: number, value: Value): Value | undefined {
		return this.chance(perMille) ? value : undefined;
	}
}
