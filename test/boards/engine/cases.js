/** Ordinary JavaScript that XS 13.3 gets wrong without host/build/toolchain/mends.ts. */

/** An image has these in flash. */
const FROZEN = Object.freeze([1, 2, 3]);
const LEVELS = [1, 2, 3];
const HOURS = [6, 18];

const range = (length) => Array.from({ length }, (_, at) => at);

/** Each must give the same as in Node.js. */
export const CASES = {
	"keeps arrays with gaps while it makes strings"() {
		const kept = [];
		let text = "";
		for (let round = 0; round < 1500; round++) {
			const readings = [];
			readings[0] = round;
			readings[1] = round + 1;
			text = `round ${round}`;
			readings[4] = text;
			kept[round % 16] = readings;
		}
		return [text, kept];
	},
	"flattens more elements than its stack has slots": () => [new Array(300).fill(1)].flat().length,
	"sorts an array with more gaps than its stack has slots"() {
		const slots = new Array(300);
		slots[7] = 2;
		slots[200] = 1;
		return Object.entries(slots.sort());
	},
	"shortens an array that `Array.from` has made from a length"() {
		const list = range(4);
		list.length = 2;
		list.push(9);
		return [list, Object.keys(range(3))];
	},
	"takes undefined for no mapper in `Array.from`": () => Array.from("ab", undefined),
	"gives the assigned value when an array's length is set"() {
		const list = [1, 2, 3];
		return [(list.length = "2"), list];
	},
	"fills a preloaded array": () => [...LEVELS.fill(0)],
	"changes a preloaded array"() {
		HOURS[1] = 7;
		return [...HOURS];
	},
	"refuses to fill a frozen array"() {
		const attempt = (list) => {
			try {
				return [...list.fill(0)];
			} catch (error) {
				return error.name;
			}
		};
		return [attempt(Object.freeze([1, 2])), attempt(FROZEN)];
	},
	"sorts only the window of a typed array"() {
		const samples = Int16Array.of(9, 8, 7, 6, 5);
		samples.subarray(2).sort();
		return [...samples];
	},
	"reads all 64 bits of an integer"() {
		const view = new DataView(BigInt64Array.of(-5n, 2n ** 40n, -(2n ** 63n)).buffer);
		return [view.getBigInt64(0, true), view.getBigUint64(8, true), view.getBigInt64(16, true)].map(String);
	},
	"normalizes a string that is in flash"() {
		const name = "pump".normalize();
		return `${name} ${name.length}`;
	},
	"takes the rest of a string with an infinite length": () => "pump/mode".substr(5, Infinity),
	"escapes a text with one accent": () => escape("café"),
	"rounds a small number to no decimals": () => [
		(0.3).toFixed(0),
		(0.04).toFixed(0),
		(0.04).toFixed(1),
		(0).toFixed(0),
	],
	"gives as many digits as `toPrecision` asks for": () =>
		[21.5, 1.25, 12, 100, 0.5, 0.05, 0].map((value) => value.toPrecision(5)),
	"negates a set of characters that begins with NUL": () => ["pump", "pü"].map((text) => /[^\0-~]/.test(text)),
	"counts a group's repetitions after it has backtracked": () =>
		["12,34", "12,34,56"].map((text) => /^(\d+,?){1,2}$/.test(text)),
	"gives the indices of a match behind an accent": () => [.../(b+)/d.exec("ééébb").indices],
	"indents no empty array or object in JSON": () =>
		JSON.stringify({ a: [], b: {}, c: [[]], d: { e: undefined } }, null, 1),
	"gives the fields to an instance that a static field makes"() {
		class Mode {
			level = 1;
			static usual = new Mode();
		}
		return Mode.usual.level;
	},
	"knows that a built-in is a function": async () => typeof (await Math.abs),
	"keeps the name of a method with a symbol in an error's stack"() {
		const texts = [range(40).join()];
		const key = Symbol(`read ${texts.length}`);
		const error = { [key]: () => new Error("dry") }[key]();
		texts[0] = "";
		return error.stack.includes("read 1");
	},
	async "ends an async generator with calls waiting"() {
		async function* readings() {
			yield 1;
			await null;
		}
		const all = readings();
		return [await Promise.all([all.next(), all.next(), all.next(5), all.return(6), all.next(7)]), await all.next(8)];
	},
};

class Link {
	#next;

	set(_, next) {
		this.#next = next;
	}

	get() {
		return this.#next;
	}
}

/** Joins the links without an allocation, so that `allocate` starts the first collection that meets the chain. */
function chain(make, allocate) {
	const links = range(400).map(make);
	for (let at = 1; at < links.length; at++) links[at - 1].set(0, links[at]);
	allocate(1);
	return links.length;
}

const newLink = () => new Link();

/** The collector follows these by recursion. Each must stop the board before the machine stack overwrites the heap. */
export const TOO_DEEP = {
	"a chain of private fields, when it needs a slot": () => chain(newLink, (length) => ({ length })),
	"a chain of private fields, when it needs a chunk": () => chain(newLink, String),
	"a chain of maps": () => chain(() => new Map().set(0, 0), String),
};
