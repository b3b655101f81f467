/**
 * Spells types out as lines, one for each place. The lines have no names of files, parameters or internal types, so
 * those may change.
 *
 *   X.a  a property     X#a  a member of an instance     X(1)  the first argument     X()  the result
 *
 * A place "gives" what Balsa hands to a program, and "takes" what a program hands to Balsa.
 */
import {
	type Checker,
	ModifierFlags,
	type Symbol as Name,
	type NodeHandle,
	type Signature,
	SignatureKind,
	SymbolFlags,
	type Type,
	TypeFlags,
} from "typescript/sync";

export type Way = "gives" | "takes";

/** Classes that public types lead to, but that are internal. Only the members that docs and examples use are public. */
const INTERNAL: { readonly [name: string]: readonly string[] } = {
	Attempts: [],
	Datagrams: [],
	Frame: [],
	Journal: ["clusterHigh", "clusterLow", "id", "incarnation"],
	Leader: [],
	Member: ["journal", "raft"],
	Raft: ["configuration", "role"],
	Runtime: [],
	StatusRow: [],
	Store: [],
};

/** Only `Boards.start` makes these. Their constructors take parts of the simulation that no export gives. */
const MADE_BY_BALSA = ["Board", "Boards"];

function reverse(way: Way): Way {
	return way === "gives" ? "takes" : "gives";
}

/** The compiler's library would ask its process each time. */
const knownParts = new WeakMap<Type, readonly Type[]>();

function partsOf(type: Type, kinds: TypeFlags): readonly Type[] {
	if (!(type.flags & kinds && (type.isUnionType() || type.isIntersectionType()))) return [type];
	if (!knownParts.has(type)) knownParts.set(type, type.getTypes());
	return knownParts.get(type)!;
}

function nodeOf(handle?: NodeHandle): { modifierFlags?: number; questionToken?: object; initializer?: object } {
	return (handle?.resolve() ?? {}) as object;
}

function isHidden(declaration?: NodeHandle): boolean {
	return ((nodeOf(declaration).modifierFlags ?? 0) & ModifierFlags.NonPublicAccessibilityModifier) !== 0;
}

export class Shapes {
	/** The ways in which each exported type is used, by its name's id. */
	readonly ways = new Map<number, Set<Way>>();
	/** Lines that follow from the others, as when a result has become a subtype. A release does not record them. */
	readonly implied = new Set<string>();
	readonly #checker: Checker;
	readonly #exported: ReadonlySet<number>;
	/** By place and way: the types there. */
	readonly #places = new Map<string, Set<string>>();
	/** Types that are being spelled out, to end a recursive one. */
	readonly #open = new Set<number>();

	/** @param exported ids of the names that have lines of their own */
	constructor(checker: Checker, exported: ReadonlySet<number>) {
		this.#checker = checker;
		this.#exported = exported;
	}

	lines(): string[] {
		return [...this.#places].map(([place, types]) => `${place} ${[...types].sort().join(" or ")}`);
	}

	/** Spells out a constant, a function, or a class with its instances. */
	value(place: string, name: Name): void {
		const type = this.#checker.getTypeOfSymbol(name)!;
		if ((name.flags & SymbolFlags.Class) === 0) return this.#add(place, "gives", type);
		this.#note(place, "gives", [this.#object(place, "gives", type)]);
		this.#members(`${place}#`, "gives", this.#checker.getDeclaredTypeOfSymbol(name));
	}

	/** Spells out an interface or an alias. */
	type(place: string, name: Name, way: Way): void {
		const type = this.#checker.getDeclaredTypeOfSymbol(name);
		this.#note(place, way, this.#names(place, way, type, name));
	}

	#note(place: string, way: Way, names: readonly string[]): void {
		const key = `${place} ${way}`;
		this.#places.set(key, new Set([...(this.#places.get(key) ?? []), ...names]));
	}

	#add(place: string, way: Way, type: Type): void {
		this.#note(place, way, this.#names(place, way, type));
		for (const name of way === "gives" ? this.#supertypes(type) : this.#subtypes(type))
			this.implied.add(`${place} ${way} ${name}`);
	}

	/** @returns the interfaces that a type extends, and `Promise<void>` for a `Promise<X & void>` */
	#supertypes(type: Type): string[] {
		if (type.isTypeReference() && type.getSymbol()?.name === "Promise") {
			const parts = partsOf(this.#checker.getTypeArguments(type)[0], TypeFlags.Intersection);
			return parts.some(({ flags }) => flags & TypeFlags.Void) ? ["Promise<void>"] : [];
		}
		const bases = (type.isClassOrInterface() && this.#checker.getBaseTypes(type)) || [];
		return bases.flatMap((base) => [`${base.getSymbol()?.name}`, ...this.#supertypes(base)]);
	}

	/** @returns `X` for a type that has `X` or `Partial<X>` as a part, and still accepts an `X` */
	#subtypes(type: Type): string[] {
		return partsOf(type, TypeFlags.Union)
			.flatMap((part) => partsOf(part, TypeFlags.Intersection))
			.flatMap((part) =>
				part.getAliasSymbol()?.name === "Partial"
					? part.getAliasTypeArguments()
					: [part].filter((each) => this.#exported.has(each.getSymbol()?.id ?? -1)),
			)
			.filter((whole) => this.#checker.isTypeAssignableTo(whole, type))
			.map((whole) => `${whole.getSymbol()?.name}`);
	}

	/** @param self the exported name that is being spelled out @returns the name of each part of a union */
	#names(place: string, way: Way, type: Type, self?: Name): string[] {
		const parts = partsOf(type, TypeFlags.Union);
		const names = new Set(parts.map((part) => this.#name(place, way, part, self)));
		if (names.has("false") && names.delete("true") && names.delete("false")) names.add("boolean");
		return [...names].sort();
	}

	#name(place: string, way: Way, type: Type, self?: Name): string {
		if (type.isErrorType()) throw new Error(`${place} does not compile: run \`npm run typecheck\``);
		if (type.isTypeParameter()) return "generic";
		if (!type.isObjectType() && (type.flags & TypeFlags.Intersection) === 0) return this.#checker.typeToString(type);
		const name = type.getAliasSymbol() ?? type.getSymbol();
		if (name !== undefined && name !== self && this.#isExportedType(name)) {
			this.ways.set(name.id, (this.ways.get(name.id) ?? new Set<Way>()).add(way));
			return name.name;
		}
		const own = type.getSymbol();
		if (this.#checker.isTupleType(type)) return `[${this.#arguments(place, way, type)}]`;
		if (own?.flags && own.flags & SymbolFlags.Interface && own.declarations[0].path.includes("/node_modules/"))
			return /^(\w+\d+Array|Buffer|DataView|AbortSignal)$/.test(own.name)
				? own.name
				: `${own.name}<${this.#arguments(place, way, type)}>`;
		// A program gets such an instance from Balsa, and only hands it back.
		if (way === "takes" && own !== undefined && own.flags & SymbolFlags.Class) return "instance";
		return this.#object(place, way, type);
	}

	#isExportedType({ flags, id }: Name): boolean {
		return this.#exported.has(id) && (flags & SymbolFlags.Type) !== 0;
	}

	#arguments(place: string, way: Way, type: Type): string {
		const types = type.isTypeReference() ? this.#checker.getTypeArguments(type) : [];
		return types.map((each) => this.#names(place, way, each).join(" | ")).join(", ");
	}

	#object(place: string, way: Way, type: Type): string {
		if (this.#open.has(type.id)) return "object";
		this.#open.add(type.id);
		const calls = this.#checker.getSignaturesOfType(type, SignatureKind.Call);
		const isMade = MADE_BY_BALSA.includes(type.getSymbol()?.name ?? "");
		const constructors = isMade ? [] : this.#checker.getSignaturesOfType(type, SignatureKind.Construct);
		const signatures = [...calls, ...constructors].filter(({ declaration }) => !isHidden(declaration));
		this.#signatures(place, way, signatures);
		this.#members(`${place}.`, way, type);
		this.#open.delete(type.id);
		return signatures.length > 0 ? "function" : "object";
	}

	#members(prefix: string, way: Way, type: Type): void {
		const only = INTERNAL[type.getSymbol()?.name ?? ""];
		for (const member of this.#checker.getPropertiesOfType(type)) {
			const { declarations, flags, name } = member;
			if (/^(prototype$|#|__)/.test(name) || only?.includes(name) === false) continue;
			if (declarations[0]?.path.includes("/node_modules/") || isHidden(declarations[0])) continue;
			const isSetter = (flags & SymbolFlags.Accessor) === SymbolFlags.SetAccessor;
			this.#add(prefix + name, isSetter ? reverse(way) : way, this.#checker.getTypeOfSymbol(member)!);
			if (flags & SymbolFlags.Optional) this.#note(prefix + name, way, ["undefined"]);
		}
		for (const { valueType } of this.#checker.getIndexInfosOfType(type)) this.#add(`${prefix}*`, way, valueType);
	}

	/** Overloads share their places. */
	#signatures(place: string, way: Way, signatures: readonly Signature[]): void {
		const most = Math.max(0, ...signatures.map(({ parameters }) => parameters.length));
		for (const signature of signatures) {
			const parameters = signature.getParameters();
			for (let at = 0; at < most; at++) {
				const argument = `${place}(${at + 1})`;
				const { initializer, questionToken } = nodeOf(parameters[at]?.valueDeclaration);
				if (at < parameters.length) this.#add(argument, reverse(way), this.#checker.getTypeOfSymbol(parameters[at])!);
				if (at >= parameters.length || initializer || questionToken) this.#note(argument, reverse(way), ["undefined"]);
			}
			this.#add(`${place}()`, way, this.#checker.getReturnTypeOfSignature(signature)!);
		}
	}
}
