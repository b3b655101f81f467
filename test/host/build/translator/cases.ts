/** Bodies of functions with the parameters `a` and `b`, for operands.ts. Together they have every row of the translator. */
import { Random } from "../../../../sim/random.ts";

const BINARY = "+ - * / % & | ^ << >> >>> < <= > >= === !==".split(" ");
/** Operands whose type the translator knows in different ways, or does not know. */
const PAIRS = [
	["a", "b"],
	["(a | 0)", "(b | 0)"],
	["(a - 0)", "(b | 0)"],
	["a", "(b - 0)"],
	["a", "1"],
	["-0.0", "a"],
	["a", "undefined"],
	["null", "a"],
	["!a", "a"],
	["a.field", "2"],
];

/** What the cases may use. Object literals exit to the interpreter, so `fresh` makes the objects. */
const HELPERS = `
	let calls;
	calls = 0;
	function fresh(field) { return { field, total: 0, list: [1, 2], row: new Float64Array(2) }; }
	function same(a) { const kept = a; return kept; }
	function noted(a) { calls++; return a; }
	function second(a, b = 7) { return b; }
	function fails(a) { if (a > 0) throw new RangeError("positive"); return a; }
	function caught(a) { try { return halves(a); } catch { return -1; } }
	function halves(a) { const half = a / 2, third = a / 3; return half * 4 + third + fails(a) + half + third; }
	function churn() { for (let i = 0; i < 400; i++) fresh(i); return 1; }
	function down(depth) { return depth > 0 ? down(depth - 1) + 1 : 0; }
	function loop(depth) { if (depth === 0) return 5; return loop(depth - 1); }
	function shorten(a) { delete a.field; return 0; }
	function Made(field) { this.field = field; }
	class Counter {
		count = 0;
		constructor() { this.step = () => this.count += 2; }
		get total() { return this.count + 100; }
		add(step) { return this.count += step; }
	}
	function counter() { return new Counter(); }
	function imitation() { return { count: 5, add(step) { return this.count - step; }, other: () => 9 }; }
	function orFresh(o = fresh(6)) { return o.field; }
	class Wide { ${Array.from({ length: 52 }, (_, i) => `w${i} = ${i};`).join(" ")} }
	export function through(run, a, b) { return run(a, b); }`;

const UNARY = ["-a", "+a", "~a", "!a", "void a", "++a", "--a", "a++", "a--", "-(a | 0)", "a ? 1 : 2", "a?.field"];
const VALUES = ["a && b", "a || b", "a ?? b", "(a && b) || 3", "!(a || b) && 1", "(a || b) && a", "a[b]", "a[b | 0]"];
const PROPERTIES = ["a.field", "a.total", "a.length", "a.missing", "a.method(3)", "a(1)", "a.field === a.total"];

/** Each has a side effect or an alias that the translator could get wrong. */
const HAZARDS = [
	"a.field = b; return a.field;",
	"a[1] = b; return a[1];",
	"if (!(b > 99)) a[b] = 3; return a[b];",
	"return a[0]++ + ++a[1] + (a[0] += 0.5);",
	"return a.field++ + a.field--;",
	"const { field, total } = a; return field === total;",
	"return a + (a = 1) + a;",
	"let x = a; return x + (x = b) + x++ + x;",
	"const o = fresh(a); return o.field + (o.field = 2) + o.field;",
	"const o = fresh(fresh(1)), p = fresh(a); const x = o.field.field; o.field = p; return x + o.field.field;",
	"let o = fresh(1); const x = o.field; o = fresh(a); return x + o.field;",
	"const o = fresh(a); const x = o.field; shorten(o); return o.field === x;",
	"const o = fresh(0); o.field++; o.row[0]++; o.list[0]++; return o.field + o.row[0] + o.list[0] + a;",
	"const o = fresh(0); o.row[0]++; return a + o.row[0];",
	"const o = fresh(0); o.field++; return a + o.field;",
	"let x = 1; if (a) x = 2; x++; return x + a;",
	"a++; return a + b;",
	"calls = 0; return second(1, 2);",
	"noted(1); return noted(a) + noted(b) + calls;",
	"const x = a - 0; return x + (typeof b).length;",
	"{ const x = same(0); same(0); if (x) return 9; } { const y = a; return y + y; }",
	"const o = fresh(0); o[a] = same(3); return o[a];",
	"let x = 0; for (let i = 0; i < 4; i++) x = i === 2 ? a : x + 1; return x;",
	"let x = 1; for (let i = 0; i < 3; i++) { const y = x | 0; x = y + 0.5; } return x * a;",
	"let x = a; if (b) x = x - 1; return x * 2;",
	"const o = fresh(1), p = fresh(a); let q = o; let x = q.field; for (let i = 0; i < 2; i++) { x += q.field; q = p; } return x;",
	"switch (a) { case 1: return 2; case undefined: break; default: return 3; }",
	"return second(a) + second(a, undefined) + second(a, 1, 2) + same();",
	"return same(a > 0 ? a : b, b && a, 3);",
	"return a.field.field;",
	"return a.method?.(b);",
	"const kind = typeof a; return kind && a?.field;",
	"const { field = 4, total } = same(a); return field + total;",
	"return Math.min(a, 2) + Math.floor(a);",
	"return Number(a) + Math.missing;",
	"return unknownName;",
	"unknownName = a;",
	"const half = a / 2; return caught(a) + half;",
	"const o = fresh(a); return fresh(o).field.field + churn() + o.total + same(fresh(2), churn()).field;",
	"const c = counter(); c.step(); c.step(); return c.total + c.add(a);",
	"return new Made(a).field;",
	"return down(30) + loop(3);",
	// biome-ignore lint/suspicious/noTemplateCurlyInString: it is the text of a function.
	'const text = `"\\0é€\\u{1f600}${a === 1}`; return text + text.length + typeof unknownName;',
	"return a ** 2 + (a instanceof Array);",
	"let x = 0; for (let i = 0; i < 3; i++) switch (typeof a) { case 'number': continue; default: x++; } return x;",
	"return [3, a, 1].map((x) => x - 1)[1];",
];

/** @returns a function that changes its variables in loops and branches. It ends, and it uses no string. */
function randomBody(random: Random): string {
	const pick = (choices: readonly string[]) => choices[random.below(choices.length)];
	const place = () => pick(["a", "x", "y", "o.field", "o.total", "o.row[0]", "o.list[1]", "o.row[x & 1]"]);
	const value = (depth: number): string => {
		if (depth === 0) return random.chance(750) ? place() : pick(["0", "1", "3", "0.5", "2147483647", "true", "null"]);
		const inner = () => value(random.below(depth));
		const forms = [
			() => `(${inner()} ${pick(BINARY)} ${inner()})`,
			() => `(${inner()} ${pick(["&&", "||", "??", "-", ","])} ${inner()})`,
			() => `(${inner()} ? ${inner()} : ${inner()})`,
			() => `(${place()} ${pick(["=", "-=", "|="])} ${inner()})`,
			() => `(${place()}${pick(["++", "--"])})`,
			() => `${pick(["noted", "!", "-", "~"])}(${inner()})`,
			() => `second(${inner()}, ${inner()})`,
		];
		return forms[random.below(forms.length)]();
	};
	const statement = (depth: number): string => {
		if (depth === 0 || random.chance(400)) return `${place()} = ${value(3)};`;
		const [inner, i] = [() => statement(depth - 1), `i${depth}`];
		const forms = [
			() => `if (${value(2)}) { ${inner()} } else { ${inner()} }`,
			() =>
				`for (let ${i} = 0; ${i} < 3; ${i}++) { ${inner()} if (${value(1)}) ${pick(["break", "continue"])}; ${inner()} }`,
			() => `{ const kept = ${value(2)}; ${inner()} y = kept; }`,
		];
		return forms[random.below(forms.length)]();
	};
	const result = "(x - y) * 3 - o.field + o.total * 5 + o.row[0] - o.row[1] + o.list[1] * 7 + calls";
	return `const o = fresh(2); let x = 1, y = a; ${statement(2)} ${statement(2)} return ${result};`;
}

const RELATIONS = BINARY.slice(-6);
/** A statement of four bytes, so many times. */
const padding = (count: number) => "x++; ".repeat(count);

/** Each is at the edge of a form that has shorter code. */
const SHORTCUTS = [
	...["+", "-", "*"].flatMap((sign) => [0, 127, 128, -1].map((byte) => `return a ${sign} ${byte};`)),
	"return (a >> 6) * 127;",
	...RELATIONS.map((sign) => `return (a ${sign} 0 ? 1 : 2) + (!(a ${sign} -1) ? 4 : 8) + (a ${sign} 128 ? 16 : 32);`),
	...RELATIONS.map((sign) => `return !(a ${sign} b) ? 1 : 2;`),
	"return a * (0 * -1);",
	"return a + (7 - 2 * 3) + (2147483647 + 1) + (4294967295 | 2) + -(1 - 3);",
	...[62, 63, 64, 65].map(
		(count) => `let x = 0; if (a < 1) { ${padding(count)} } do { ${padding(count)} } while (x < 99); return x;`,
	),
	`let x = 0; for (let i = 0; i < 2; i++) { if (a) { if (a > 1) break; ${padding(61)} } ${padding(9)} } return x;`,
	"return a > 0 && a < 3 && a;",
	"return a > 0 || a || a < 0;",
	"return (a > 0) ?? 4;",
	"const x = a > 0 ? false : true, y = (a && a < 2) || 7; return x + y;",
	"let x = a; x = x > 0 ? 1 - x : x && 2 - x; return x;",
	"const first = a?.field; a = fresh(8); a.total = 1; return first + a.field + a.total;",
	"return orFresh(a);",
	"const o = fresh(7); return o.field + a.field + (o.total = 2) + a.field + (o.missing ?? 1) + a.field + orFresh(o) + a.field;",
	"const o = new Wide(); o.w49 = a; o.w51 = 3; return o.w0 + o.w48 + o.w49 + o.w50 + o.w51 + (a?.w49 ?? 1);",
	"const o = a ? counter() : imitation(); return o.add(2) + o.add(3, a, a, a, a, a, a) + o.add(o.count);",
	"const o = imitation(); return o.add(o.add = o.other);",
	"return a.add(1);",
];

/** The forms that matter to a translator of syntax, and not to one of bytecode. */
export const FORMS = [
	...SHORTCUTS,
	...["min", "max", "imul"].map((name) => `return Math.${name}(a, b);`),
	"return Math.floor(a / b);",
	"return a == b;",
	"return 'field' in a;",
	"return a + 58 + 59 + -1 + -2 + 32767 + -32768 + 70000 + -2147483648 + 4294967296;",
	"return a[0] - a[1];",
	"if (!(a < b)) return 1; if (!(a >= b)) return 2; return 3;",
	"if (a <= b || a > b) return 1; return (a < b || a >= b) === false;",
	"let x = a; x ||= b; x &&= x + 1; x ??= 5; return x;",
	"const o = fresh(a); o.field ??= b; o.list[0] &&= a; return o.field === o.list[0];",
	"let x = a; x = b && x; return x;",
	"let x = a; x = x++; return second(x, x = 3) + x;",
	"const o = fresh(0); let i = 0; o.list[i++] = i; o.list[i] += i = 0; return o.list[0] * 10 + o.list[1] + a;",
	"let o = fresh(1); const first = o; o.field = (o = fresh(2)).field + a; return first.field;",
	"let x = 0; do { x++; if (x === 2) continue; if (a) break; } while (x < 3); while (x < 2) x += 5; return x;",
	"let x = 0; for (let i = 0; i < 2; i++) { let y; x += y === undefined; y = a; } for (;;) if (++x > 3) return x;",
	"let x = 0; switch (a) { case 0: x++; default: x += 2; case 1: x += 4; break; case 2: x = 9; } return x;",
	"const x = 1; { const x = a; same(x); } return x;",
	"return a?.field?.field.field ?? b?.[0] ?? a?.method(b);",
	"return picks(a, b);",
	"a || noted(false); return a && noted(false);",
	// biome-ignore lint/suspicious/noTemplateCurlyInString: it is the text of a function.
	"return `${typeof a}.${a === 1}`;",
];

export const PICKS = "function picks({ field, total: other = field }, last = other) { return field === last; }";

const returning = (expression: string) => `return ${expression};`;

/** @param randomCount number of random functions, which are the same in every run */
export function allCases(randomCount: number): string[] {
	const binary = BINARY.flatMap((operator) => PAIRS.map(([left, right]) => `${left} ${operator} ${right}`));
	const random = Array.from({ length: randomCount }, (_, seed) => randomBody(new Random(seed + 1)));
	return [...[...binary, ...UNARY, ...VALUES, ...PROPERTIES].map(returning), ...HAZARDS, ...random];
}

/**
 * Only the module's namespace leads to the cases. The translator would refuse a function that the module uses as a value,
 * and the bundler would inline a short one that the module calls.
 * @returns the text of a module whose exports are the `Cases` of operands.ts
 */
export function moduleOf(bodies: readonly string[]): string {
	const functions = bodies.map((body, i) => `export function case${i}(a, b) { ${body} }`);
	return [HELPERS, ...functions, `export const texts = () => ${JSON.stringify(bodies)};\n`].join("\n");
}
