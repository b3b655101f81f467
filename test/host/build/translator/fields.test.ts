/** Fields that move into the constructor give the same objects. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "@babel/parser";
import { type Class, type Identifier, isClass, traverseFast } from "@babel/types";
import { importsOf } from "../../../../host/build/moddable/imports.ts";
import { assignFields } from "../../../../host/build/toolchain/fields.ts";
import { ROOT } from "../../../../host/paths.ts";

const BASE = "const top = 5; class Base { constructor(base) { this.base = base; } m() {} }\n";
const MOVED = {
	"no constructor": "class A { a = top;\n b;\n c = [\nthis.a];\n m() {} }",
	"copies in another order": "class A { a;\n c = 0;\n b;\n constructor(b, a = 3) {\n this.b = b;\n this.a = a; } }",
	"a base class": "class A extends Base { a = this.base;\n constructor(p) {\n super(p + 1);\n this.a++; } }",
	"a field that is read before its copy": "class A { a; b = this.a; constructor(p) { this.a = p; } }",
	"a parameter that changes": "class A { a; constructor(p) { p++; this.a = p; } }",
	"two copies to one field": "class A { a; constructor(p, q = 2) { this.a = p; this.a = q; } }",
};
const KEPT = {
	"a field that hides a method": "class A extends Base { m = 1; constructor() { super(); } }",
	"a field that hides one of Object": "class A { valueOf = 1; }",
	"an accessor in a subclass": "class A { a = 1; } class B extends A { get a() {} }",
	"a method in a mixin": "class A { a = 1; } const mix = (Any) => class extends Any { a() {} };",
	"a method in a subclass of the program": "class A { foreign = 1; }",
	"an unknown base class": "class A extends Error { name = 1; constructor() { super(); } }",
	"a late call of super": "class A extends Base { a; constructor(p) { p++; super(p); } }",
	"a shadowed variable": "class A { a = top; constructor() { const top = 1; } }",
	"a default that reads a field": "class A { a = 1; constructor(p = this.a) {} }",
	"a function that gets its name": "class A { a = () => 1; }",
	"a private name": "class A { #a = 1; b = 2; }",
	"a method between its fields": "class A { a; m() {} b; }",
};

describe("the fields of a class", () => {
	const { overrides } = importsOf("main", "class Mine extends Cluster { foreign() {} } class Other { a() {} }");
	const entriesOf = (code: string) => new Function(`${code}; return Object.entries(new A(7));`)();

	for (const [title, text] of Object.entries(MOVED))
		it(`move into the constructor, with ${title}`, () => {
			const [before, after] = [BASE + text, assignFields(BASE + text, overrides)];
			assert.match(after, /class A[\w ]*\{ constructor/);
			assert.deepEqual(entriesOf(after), entriesOf(before));
			assert.equal(after.split("\n").length, before.split("\n").length);
		});

	it("get a parameter at once", () =>
		assert.doesNotMatch(assignFields(MOVED["copies in another order"], []), /undefined/));

	for (const [title, text] of Object.entries(KEPT))
		it(`stay, with ${title}`, () => assert.equal(assignFields(BASE + text, overrides), BASE + text));
});

describe("the fields of the core's classes, which the plain image assigns", () => {
	const nameOf = (node: unknown) => (node as Identifier | null)?.name;
	const membersOf = ({ body }: Class, type: string) =>
		body.body.flatMap((each) =>
			each.type === type && "key" in each && !each.static && !Object(each).declare ? `${nameOf(each.key)}` : [],
		);

	function classesIn(folder: string): Class[] {
		const found: Class[] = [];
		for (const file of readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" })) {
			if (!/(?<!\.d)\.ts$/.test(file)) continue;
			const tree = parse(readFileSync(join(ROOT, folder, file), "utf8"), {
				sourceType: "module",
				sourceFilename: folder === "application" ? folder : file.split("/")[0],
				plugins: ["typescript"],
			});
			traverseFast(tree, (node) => void (isClass(node) && found.push(node)));
		}
		return found;
	}

	/** Two layers may use the same name, and then the class's own layer counts. */
	function parentsOf({ loc, superClass }: Class, all: readonly Class[]): Class[] {
		const named = all.filter(({ id }) => superClass && nameOf(id) === nameOf(superClass));
		const near = named.filter((other) => other.loc?.filename === loc?.filename);
		return near.length > 0 ? near : named;
	}

	it("hide nothing of a prototype, because that is frozen on a chip", () => {
		const core = [...classesIn("core"), ...classesIn("application")];
		const all = [...core, ...classesIn("firmware"), ...classesIn("platform/moddable")];
		const hidden = all.flatMap((node) => {
			const line = new Set([node]);
			for (const each of line) for (const parent of parentsOf(each, all)) line.add(parent);
			const builtIn = [...line].some(({ superClass }) => nameOf(superClass)?.endsWith("Error")) ? Error : Object;
			const methods = [...line].flatMap((each) => membersOf(each, "ClassMethod"));
			return [...line]
				.flatMap((each) => (core.includes(each) ? membersOf(each, "ClassProperty") : []))
				.filter((field) => methods.includes(field) || field in builtIn.prototype)
				.map((field) => `${nameOf(node.id)}.${field}`);
		});
		assert.ok(core.length > 200);
		assert.deepEqual(hidden, []);
	});
});
