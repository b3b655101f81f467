/**
 * Writes random programs with all that the translator to compact code takes. random-runs.ts runs them on any engine.
 *
 * A variable keeps to one sort of value, because XS's own interpreter has faults in arithmetic on strings and objects:
 * `a` to `d` and the fields `x` and `y` hold numbers, booleans, null or undefined; `o`, `p` and `link` hold objects or
 * nothing; `row` is a typed array and `list` an array. Constructors and fields compute nothing, for the same reason.
 */
import { Random } from "../../../../sim/random.ts";

const words = (text: string) => text.split(" ");
const ARITHMETIC = words("+ + - - * / % & | ^ << >> >>>");
const COMPARISONS = words("< <= > >= === !== ==");
const LOGICAL = words("&& || ??");
/** The edges of the small constants, of the instructions SHORT and INTEGER, and of int32, uint32 and 2^53. */
const LITERALS = words(
	"0 0 1 1 2 3 7 31 32 58 59 255 256 (-1) (-2) (-0) 0.5 (-1.5) 32767 32768 (-32768) 65536 2147483647 2147483648 " +
		"(-2147483648) (-2147483649) 4294967295 4294967296 9007199254740991 9007199254740992 NaN Infinity true false null undefined",
);
const ROWS = words("Uint8 Uint8Clamped Int8 Uint16 Int16 Uint32 Int32 Float32 Float64").map((kind) => `${kind}Array`);
/** Each may use only those before it, so all calls end. A `g` is a getter, an `m` a method and an `f` a function. */
const CALLABLES = words("g0 f0 m0 g1 f1 m1 f2");
const CLASSES = words("A B C D");

/** `note` is the runner's: it records a side effect, and throws when a run has had too many. */
const SHARED = `
let note;
export function begin(given) { note = given; }
const TABLE = Object.freeze([3, -0, 0.25, 4294967295]);
const FROZEN = Object.freeze({ x: 5, y: -2.5, row: TABLE, list: TABLE, g0: 1, g1: 2 });
class Short extends Uint8Array { get length() { return note(1); } }`;

type Form = () => string;

/** Writes the body of one function. */
class Writer {
	private readonly random: Random;
	/** It ends the names of the program's functions and classes. */
	private readonly suffix: string;
	private readonly callables: readonly string[];
	private readonly objects: readonly string[];
	private variables = words("a b c d");

	constructor(random: Random, suffix: string, name: string) {
		this.random = random;
		this.suffix = suffix;
		this.callables = CALLABLES.slice(0, CALLABLES.indexOf(name));
		this.objects = name.startsWith("f") ? words("o o p") : words("o p this this");
	}

	private pick<T>(choices: readonly T[]): T {
		return choices[this.random.below(choices.length)];
	}

	private one(...forms: Form[]): string {
		return this.pick(forms)();
	}

	private object(depth: number): string {
		if (depth === 0 || this.random.chance(850)) return this.pick(this.objects);
		const inner = () => this.object(depth - 1);
		return this.one(
			() => `(${inner()}.link ?? ${inner()})`,
			() => `(${this.value(depth - 1)} ? ${inner()} : ${inner()})`,
			() => `(${this.pick(["o", "p"])} = ${inner()})`,
			() => `new ${this.pick(CLASSES)}${this.suffix}(${this.value(depth - 1)}, ${inner()})`,
		);
	}

	/** Few of them are no index, because each such key takes one of the engine's names. */
	private index(depth: number): string {
		if (this.random.chance(100)) return this.pick(words("-1 -0 0.5 4 5"));
		return this.random.chance(500) ? this.pick(words("0 1 2 3")) : `${this.value(depth)} & 3`;
	}

	private place(depth: number): string {
		if (depth === 0 || this.random.chance(400)) return this.pick(this.variables);
		const object = this.object(depth - 1);
		return this.one(
			() => `${object}.${this.pick(words("x y x y z"))}`,
			() => `${object}.${this.pick(words("x y x y late"))}`,
			() => `${object}.row[${this.index(depth - 1)}]`,
			() => `${object}.${this.pick(words("row list"))}[${this.index(depth - 1)}]`,
		);
	}

	private call(depth: number): string {
		if (this.callables.length === 0) return this.place(depth);
		const name = this.pick(this.callables);
		const object = this.object(depth);
		const values = Array.from({ length: this.pick([0, 1, 2, 2, 2, 3]) }, () => this.value(depth));
		if (name[0] === "f") return `${name}${this.suffix}(${[object, ...values]})`;
		const member = `${object}${this.pick([".", ".", ".", "?.", ".link?."])}${name}`;
		return name[0] === "g" ? member : `${member}${this.pick(["", "", "?."])}(${values})`;
	}

	private reading(depth: number): string {
		const object = this.object(depth);
		return this.one(
			() => `${object}.${this.pick(words("row list"))}.length`,
			() => `${object}.link?.${this.pick(words("x y missing link?.x row.length"))}`,
			() => `${object}.link?.row?.[${this.index(depth)}]`,
			() => `${object}[${this.value(depth)} ? "x" : "y"]`,
			() => `${object}.missing?.(${this.value(depth)})`,
			() => `TABLE[${this.index(depth)}]`,
			() => `(${object} instanceof ${this.pick(CLASSES)}${this.suffix})`,
			() => `("${this.pick(words("late z m1"))}" in ${object})`,
			() => `(${object} === ${this.object(depth)})`,
			() => `(typeof (0, ${this.value(depth)}) === "number")`,
			() => `note(\`\${${this.value(depth)}}.\`).length`,
		);
	}

	private change(depth: number): string {
		const place = this.place(depth);
		return this.one(
			() => `(${place} = ${this.value(depth - 1)})`,
			() => `(${place} ${this.pick([...ARITHMETIC, ...LOGICAL])}= ${this.value(depth - 1)})`,
			() => `(${this.pick([`${place}++`, `${place}--`, `++${place}`, `--${place}`])})`,
		);
	}

	value(depth: number): string {
		if (depth === 0) return this.random.chance(650) ? this.pick(this.variables) : this.pick(LITERALS);
		const inner = () => this.value(this.random.below(depth));
		const binary = (operators: readonly string[]) => () => `(${inner()} ${this.pick(operators)} ${inner()})`;
		return this.one(
			...[ARITHMETIC, ARITHMETIC, ARITHMETIC, COMPARISONS, [...LOGICAL, ","]].map(binary),
			() => `(${this.pick(words("- - + ~ ! void"))} ${inner()})`,
			() => `(${inner()} ? ${inner()} : ${inner()})`,
			() => `Math.${this.pick(words("min max imul"))}(${inner()}, ${inner()})`,
			() => this.pick([`Math.floor(${inner()})`, `Math.floor(${inner()} / ${inner()})`, `((${inner()} & 7) ** 2)`]),
			() => this.place(depth),
			() => this.change(depth),
			() => this.call(depth - 1),
			() => this.call(depth - 1),
			() => this.reading(depth - 1),
			() => `note(${inner()})`,
		);
	}

	private condition(): string {
		const comparison = () => `${this.value(1)} ${this.pick(COMPARISONS)} ${this.value(1)}`;
		return this.one(
			comparison,
			() => this.value(2),
			() => `!(${comparison()})`,
			() => `${comparison()} ${this.pick(["&&", "||"])} ${this.pick(["", "!"])}(${comparison()})`,
		);
	}

	/** @returns what `write` writes while it does not see a variable, which is not yet initialized */
	without(names: readonly string[], write: Form): string {
		const { variables } = this;
		this.variables = variables.filter((name) => !names.includes(name));
		const text = write();
		this.variables = variables;
		return text;
	}

	/** The inner variables hide outer ones. */
	private declaration(): string {
		const value = () => this.without(["c", "d"], () => this.value(2));
		const object = () => this.without(["c", "d"], () => this.object(1));
		return this.one(
			() => `let c = ${value()}, d;`,
			() => `const kept = ${this.value(2)}; note(kept);`,
			() => `let { x: c, late: d = ${value()} } = ${object()};`,
		);
	}

	private loop(depth: number): string {
		const [i, body] = [`i${depth}`, this.statements(depth - 1, ["break", "continue"])];
		return this.pick([
			`for (let ${i} = 0; ${i} < 3; ${i}++) { ${body} c ^= ${i}; }`,
			`{ let ${i} = 2; while (${i}-- > 0 && (${this.condition()})) { ${body} } }`,
			`{ let ${i} = 0; do { ${body} } while (++${i} < 2); }`,
			`{ let ${i} = 0; for (;;) { if (${i}++ === 2) break; ${body} } }`,
		]);
	}

	private switch(depth: number, exits: readonly string[]): string {
		const labels = this.random.shuffle(["case 0", "case 1", `case ${this.value(1)}`, this.pick(["default", "case 3"])]);
		const body = () => `${this.statement(depth - 1, [...exits, "break"])} ${this.pick(["break;", ""])}`;
		return `switch (${this.value(1)}${this.pick(["", " & 3"])}) { ${labels.map((label) => `${label}: ${body()}`).join(" ")} }`;
	}

	/** @param exits the jumps that are allowed here */
	private statement(depth: number, exits: readonly string[]): string {
		if (depth === 0 || this.random.chance(300))
			return `${this.one(
				() => this.change(3),
				() => `note(${this.value(3)})`,
				() => `${this.place(2)} = ${this.call(1)}`,
			)};`;
		const inner = () => this.statements(depth - 1, exits);
		const leave = () => this.pick([...exits, ...exits, `return ${this.value(2)}`, "return"]);
		const thrown = () => this.pick([this.value(1), "new RangeError()"]);
		return this.one(
			() => `if (${this.condition()}) { ${inner()} }${this.pick(["", ` else { ${inner()} }`])}`,
			() => `if (${this.condition()}) ${leave()};`,
			() => this.pick([`if (${this.value(1)} === 1) throw ${thrown()};`, `(${this.condition()}) || note(false);`]),
			() => `{ ${this.declaration()} ${inner()} }`,
			() => this.loop(depth),
			() => this.switch(depth, exits),
		);
	}

	private statements(depth: number, exits: readonly string[]): string {
		return Array.from({ length: this.random.between(1, 2) }, () => this.statement(depth, exits)).join(" ");
	}

	/** @param start declares what the parameters do not */
	body(start: string, depth: number): string {
		const rest = `${this.statements(depth, [])} ${this.statement(depth, [])}`;
		return `{ ${start} ${rest} note(a); note(b); note(c); note(d); return ${this.value(2)}; }`;
	}
}

function functionOf(random: Random, suffix: string, name: string): string {
	const writer = new Writer(random, suffix, name);
	const [parameters, start] = [
		["o, a, b", "let c = 1, d = o.y, p = o.link ?? o;"],
		["o, a = 2, b = note(a) + 1", "let c = o.x, d, p = o.link ?? o;"],
		["{ x: c, late: d = c, link: p, self: o }, a, b = d", "p ??= o;"],
	][random.below(3)];
	return `function ${name}${suffix}(${parameters}) ${writer.body(start, name === "f2" ? 3 : 1)}`;
}

/** @returns a method or a getter; in a derived class, maybe something that hides the inherited one, or nothing */
function memberOf(random: Random, suffix: string, name: string, isDerived: boolean): string {
	const isGetter = name.startsWith("g");
	const start = `let ${isGetter ? "a = this.x, b = 2, " : ""}c = this.y, d = -1, o = this.link ?? this, p = this;`;
	const body = () => new Writer(random, suffix, name).body(start, isGetter ? 0 : 1);
	const form = isDerived ? random.below(10) : 0;
	if (form < 3) return isGetter ? `get ${name}() ${body()}` : `${name}(a, b = 3) ${body()}`;
	if (form === 3) return isGetter ? `${name} = 9;` : `${name} = (a) => note(a);`;
	if (form === 4) return isGetter ? `set ${name}(a) {}` : `${name}(a, b) { return note(super.${name}(b, a)); }`;
	return "";
}

function classOf(random: Random, suffix: string, number: number): string {
	const members = CALLABLES.flatMap((name) => (name[0] === "f" ? [] : memberOf(random, suffix, name, number > 0)));
	// Fields stand at other places in each class, so the translator's guesses are often wrong.
	const padding = Array.from({ length: random.below(4) ** 3 }, (_, i) => `pad${number}_${i};`);
	const name = `${CLASSES[number]}${suffix}`;
	if (number > 0) {
		const z = random.chance(500) ? "z = 4;" : "";
		return `class ${name} extends ${CLASSES[random.below(number)]}${suffix} {\n${[...padding, z, ...members].join("\n")}\n}`;
	}
	const row = random.chance(100) ? "Short" : ROWS[random.below(ROWS.length)];
	const fields = [
		"x;",
		"y = 1;",
		"link;",
		"self = this;",
		`row = new ${row}(6).subarray(1, 5);`,
		"list = [1, , 0.5, -7];",
	];
	const shared = [
		"constructor(x, link) { this.x = x; this.link = link; }",
		"get z() { return note(this.y); } set z(a) { this.y = note(a); }",
	];
	return `class ${name} {\n${[...random.shuffle([...padding, ...fields]), ...shared, ...members].join("\n")}\n}`;
}

/** @returns the declarations of a program, which depend only on its seed */
function programOf(seed: number): string {
	const [random, suffix] = [new Random(seed), `_${seed}`];
	return [
		...CLASSES.map((_, number) => classOf(random, suffix, number)),
		...CALLABLES.flatMap((name) => (name[0] === "f" ? functionOf(random, suffix, name) : [])),
	].join("\n");
}

/**
 * @param seed of the first program, a whole number from 0. The others have the next seeds, so `randomModule(seed, 1)` is
 * the text of a program that has failed
 * @returns the text of a module whose exports are the `RandomModule` of random-runs.ts
 */
export function randomModule(seed: number, count: number): string {
	const seeds = Array.from({ length: count }, (_, i) => seed + i);
	const rowOf = (each: number) =>
		`{ seed: ${each}, classes: [${CLASSES.map((name) => `${name}_${each}`)}], run: (o, a, b) => f2_${each}(o, a, b) },`;
	const exported = [
		"export const frozen = () => FROZEN;",
		"export const programs = () => [",
		...seeds.map(rowOf),
		"];\n",
	];
	return [SHARED, ...seeds.map(programOf), ...exported].join("\n");
}
