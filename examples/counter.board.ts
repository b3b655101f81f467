/**
 * The firmware of an emulated board that counts with the others (counter.ts). It has no LEDs, so it prints them: `**......`
 * for 3 presses.
 */
import { bootNode } from "../firmware/qemu-node.ts";
import { print, setTurn } from "../platform/qemu/board";
import { Counter } from "./counter.ts";

const LEDS = 8;

export default function main(): void {
	const counter = new Counter();
	const replica = bootNode(counter);
	let shown = -1;
	setTurn(() => {
		const idleMs = replica.turn();
		const { pattern } = counter;
		if (pattern !== shown) {
			let leds = "";
			for (let led = 0; led < LEDS; led++) leds += (pattern >> led) & 1 ? "*" : ".";
			print(`LEDs ${leds}`);
			shown = pattern;
		}
		return idleMs;
	});
}
