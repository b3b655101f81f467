/**
 * What the SDK's linker does to the modules that a manifest preloads. It runs their top level on the build machine, where no
 * hardware is, and puts what they made into flash. A board copies a plain object or an array to RAM when it changes one, but
 * it cannot change a map, a set, a date, a buffer, a function or a regular expression (xslSlot.c).
 */
import { basename, dirname, extname, join } from "node:path";
import { type Plugin, transform } from "esbuild";
import { readModule } from "../../system/text-file.ts";
import { preloadedBeside } from "./manifest.ts";

const ADVICE = "make it in the default export, or take the module out of `preload` in manifest.json";

/** esbuild prints each declaration of the top level at the start of a line. */
const DECLARATION = /^(?:export )?(?:const|let|var|class|(?:async )?function\*?) ([\w$]+)/gm;

/** @returns the text of a module that tells `$flash` when it begins and what it has made. No line moves */
async function marked(path: string): Promise<string> {
	const text = readModule(path);
	const loader = extname(path) === ".ts" ? "ts" : "js";
	const { code } = await transform(text, { loader });
	const awaits = await transform(text, { loader, supported: { "top-level-await": false } }).then(
		() => "",
		() => '$flash.refuse("await");',
	);
	// A line of a long text may look like a declaration.
	const made = [...code.matchAll(DECLARATION)].map(([, name]) => `${name}: typeof ${name} !== "undefined" && ${name}`);
	return `$flash.begin(${JSON.stringify(basename(path))});${awaits}${text}\n;$flash.end({ ${made.join(", ")} });`;
}

/** @returns a plugin of esbuild that marks the preloaded modules of a program, and the files that they import */
export function preloading(mainFile: string): Plugin {
	const folder = dirname(mainFile);
	const names = preloadedBeside(mainFile);
	const stemOf = (path: string) => path.replace(/\.[jt]s$/, "");
	const stems = new Set(names.map((name) => join(folder, name)));
	return {
		name: "preloading",
		setup(builder) {
			builder.onResolve({ filter: /./ }, ({ importer, path }) => {
				if (stems.has(stemOf(importer)))
					stems.add(stemOf(join(path.startsWith(".") ? dirname(importer) : folder, path)));
				return undefined;
			});
			builder.onLoad({ filter: /\.[jt]s$/, namespace: "file" }, async ({ path }) => {
				try {
					return stems.has(stemOf(path)) ? { contents: await marked(path), loader: "default" } : undefined;
				} catch {
					// esbuild has the better message for a syntax error.
					return undefined;
				}
			});
		},
	};
}

/** The objects that one boot has in flash. */
export class Flash {
	/** The file whose top level runs now; "" for none. */
	#module = "";
	/** The variables that have been declared since `begin`, also inside functions. */
	readonly #declared = new Map<string, () => unknown>();
	readonly #seen = new Set<unknown>();
	/** V8 cannot freeze the bytes of a buffer, so `check` compares them with a copy. */
	readonly #buffers: { readonly name: string; readonly bytes: Uint8Array; readonly copy: Uint8Array }[] = [];

	get isPreloading(): boolean {
		return this.#module !== "";
	}

	has(value: unknown): boolean {
		return this.#seen.has(value);
	}

	begin(module: string): void {
		this.#module = module;
	}

	declare(name: string, read: () => unknown): void {
		if (this.isPreloading) this.#declared.set(name, read);
	}

	end(variables: Readonly<Record<string, unknown>>): void {
		for (const [name, value] of Object.entries(variables)) this.#freeze(value, `${name} of ${this.#module}`);
		for (const [name, read] of this.#declared) this.#freeze(read(), name);
		this.#declared.clear();
		this.#module = "";
	}

	/** @throws Error at the top level of a preloaded module */
	refuse(what: string): void {
		if (this.#module === "") return;
		throw new Error(
			`${this.#module} is preloaded, so its top level runs at the build and cannot use ${what}; ${ADVICE}`,
		);
	}

	/** @returns the object for the program, which a preloaded module cannot use at its top level */
	guarded<Target extends object>(target: Target, what: string): Target {
		const get = (_: Target, name: string | symbol) => {
			const member = Reflect.get(target, name);
			if (typeof member !== "function") {
				if (name !== "calendar") this.refuse(what);
				return member;
			}
			return (...given: unknown[]) => {
				this.refuse(what);
				return member.apply(target, given);
			};
		};
		return new Proxy(target, { get });
	}

	/** @throws TypeError if the program has changed a buffer */
	check(): void {
		for (const { bytes, copy, name } of this.#buffers) if (Buffer.compare(bytes, copy) !== 0) throw readOnly(name);
	}

	#freeze(value: unknown, name: string): void {
		if (!value || this.#seen.has(value)) return;
		this.#seen.add(value);
		if (Object(value) !== value) return;
		if (value instanceof ArrayBuffer || ArrayBuffer.isView(value)) {
			const bytes = new Uint8Array(value instanceof ArrayBuffer ? value : value.buffer);
			this.#seen.add(bytes.buffer);
			this.#buffers.push({ name, bytes, copy: bytes.slice() });
			return;
		}
		const properties = Object.values(Object.getOwnPropertyDescriptors(value));
		const items = value instanceof Map || value instanceof Set ? [...value.values()] : [];
		for (const inner of [...properties.map((property) => property.value), ...items]) this.#freeze(inner, name);
		for (const method of mutatorsOf(value))
			Reflect.defineProperty(value as object, method, {
				value() {
					throw readOnly(name);
				},
			});
		if (typeof value === "function" || value instanceof RegExp) Object.freeze(value);
	}
}

function mutatorsOf(value: unknown): string[] {
	if (value instanceof Date) return Object.getOwnPropertyNames(Date.prototype).filter((name) => name.startsWith("set"));
	return [Map, Set, WeakMap, WeakSet].some((kind) => value instanceof kind) ? ["set", "add", "delete", "clear"] : [];
}

function readOnly(name: string): TypeError {
	return new TypeError(`${name} is preloaded into flash, where a board cannot change it; ${ADVICE}`);
}
