/**
 * A program that prints a line of JSON from time to time: the number of states and steps, and the violation if there is
 * one.
 */
import { SCOPES } from "../../../sim/explore/bounds.ts";
import { explore } from "../../../sim/explore/explore.ts";
import { HUNT_BOUNDS, Hunt } from "../../../sim/explore/hunt.ts";

/** Makes random walks after the scopes that are searched completely. */
const WALKS = 2000;

function look(): void {
	let count = 0;
	const say = (more: number, caught: string | null) => {
		console.log(JSON.stringify({ count: count + more, caught }));
		return true;
	};
	for (const { name, bounds } of SCOPES) {
		const { states, violation } = explore(bounds, (seen) => say(seen, null));
		count += states;
		say(0, violation === null ? null : `${name}: ${violation}`);
		if (violation !== null) return;
	}
	const { steps, violation, walks } = new Hunt(HUNT_BOUNDS, 1).run(WALKS, (_walked, seen) => say(seen, null));
	say(steps, violation === null ? null : `walk ${walks}: ${violation}`);
}

look();
