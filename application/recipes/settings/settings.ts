/** The values of the controls of an entities file, in their types. It is `lastKnown` for exactly their keys. */
import type { Finding } from "../../../core/wire/problems.ts";
import { Cluster } from "../../cluster.ts";
import { SECONDS_MAX } from "../../job/lease.ts";
import { keyFrom } from "../../runtime/data.ts";
import { plus } from "../../runtime/findings.ts";
import type { Activity, Runtime } from "../../runtime/runtime.ts";
import { keep, type LastKnown } from "../last-known.ts";
import { completed, type Entity, expectedInstead } from "./entity.ts";

type Value = boolean | number | string;
/** The content of an entities file. */
type Declarations = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

/** The type of a setting. TypeScript gives the `type` in a JSON file the type `string`, so the other fields must tell the controls apart. */
type ValueOf<Declared> = Declared extends { readonly type: "sensor" | "binary_sensor" | "button" | "output" }
	? never
	: Declared extends { readonly min: number }
		? number
		: Declared extends { readonly options: readonly (infer Option)[] }
			? Option
			: Declared extends { readonly default: unknown }
				? boolean
				: never;

/** The keys of the switches, numbers and selects. */
type KeyOf<Entities> = {
	[Key in keyof Entities & string]: [ValueOf<Entities[Key]>] extends [never] ? never : Key;
}[keyof Entities & string];

/** The result of `settings`. */
export interface Settings<Entities> {
	/**
	 * Returns a setting at once, also without a majority: `true` or `false` for a switch, a number within its limits, or
	 * one of the options of a select. A missing key gives the entity's `default`. It allocates nothing until a setting changes.
	 *
	 * If the board's copy of the store comes later, and differs in a setting, the board restarts.
	 * @returns `undefined` if the stored value does not fit the entity. The board then lists the problem `BAD_SETTING`
	 * @throws `RangeError` if the key is no switch, number or select of the entities
	 */
	get<Key extends KeyOf<Entities>>(key: Key): ValueOf<Entities[Key]> | undefined;
}

function isSetting(declared: Declarations[string] | undefined): boolean {
	return declared?.["type"] === "switch" || declared?.["type"] === "number" || declared?.["type"] === "select";
}

/** @param text fits the entity */
function parsed(entity: Entity, text: string): Value {
	return entity.type === "number" ? Number(text) : entity.type === "switch" ? text === entity.on : text;
}

function checkDefault(entity: Entity): void {
	const expected = expectedInstead(entity, String(entity.default ?? ""));
	if (expected) throw new TypeError(`settings: give the entity ${entity.key} a "default" that is ${expected}`);
}

class Values implements Activity {
	isOver = false;
	private readonly runtime: Runtime;
	/** They stay in flash: to save RAM, their omitted fields are filled in only while they are used. */
	private readonly entities: Declarations;
	private readonly keys: readonly string[];
	private readonly known: LastKnown;
	/** In the order of `keys`. */
	private values: readonly (Value | undefined)[] = [];
	private findings: readonly Finding[] = [];
	private isStale = true;
	private hasHadCopy = false;

	constructor(runtime: Runtime, entities: Declarations) {
		this.runtime = runtime;
		this.entities = entities;
		this.keys = Object.keys(entities).filter((key) => isSetting(entities[key]));
		for (const key of this.keys) checkDefault(this.entityOf(key));
		const keys = this.keys.map((key) => keyFrom(key, runtime.host.limits));
		this.known = keep(runtime, keys, SECONDS_MAX, { onChange: () => (this.isStale = true) });
	}

	private entityOf(key: string): Entity {
		return completed(key, this.entities[key]) as Entity;
	}

	get(key: string): Value | undefined {
		const at = this.keys.indexOf(key);
		if (at < 0) throw new RangeError(`settings: ${key} is no switch, number or select of the entities`);
		// While the node rebuilds its store, all keys would seem to be missing.
		if (this.isStale && (!this.hasHadCopy || this.runtime.side.local())) this.read();
		return this.values[at];
	}

	private read(): void {
		const findings: Finding[] = [];
		this.values = this.keys.map((key) => {
			const entity = this.entityOf(key);
			const text = this.known.get(key) ?? String(entity.default);
			const expected = expectedInstead(entity, text);
			if (expected !== undefined) findings.push({ code: "BAD_SETTING", name: key, text: `it must be ${expected}` });
			return expected === undefined ? parsed(entity, text) : undefined;
		});
		this.findings = findings;
		this.isStale = false;
		this.hasHadCopy ||= this.runtime.isReady;
	}

	addProblems(found: readonly Finding[]): readonly Finding[] {
		// Without a copy, only the program may read, because a read may cost a restart.
		if (this.isStale && this.runtime.isReady) this.read();
		let all = found;
		for (let at = 0; at < this.findings.length; at++) all = plus(all, this.findings[at]);
		return all;
	}

	turn(): number {
		return Infinity;
	}

	close(): void {
		this.isOver = true;
	}
}

/**
 * Gives the switches, numbers and selects of an entities file (docs/page.md) to the program, each in its type and within
 * its limits. The values are kept as by `lastKnown`, so they are there after a boot without a majority too. Call it once,
 * at the start of the program. Nothing is written to the store.
 * @param entities the same object as for `servePage`. Its sensors, buttons and outputs are no settings
 * @throws `TypeError` on a client, and if a switch, number or select has no `default` that fits it
 * @example
 * import { settings } from "balsa/recipes";
 *
 * const set = settings(cluster, { "house/target": { type: "number", min: 5, max: 30, default: 20 } });
 * trace(set.get("house/target"), "\n"); // 20
 */
export function settings<const Entities extends Declarations>(
	cluster: Cluster,
	entities: Entities,
): Settings<Entities> {
	const runtime = Cluster.runtimeOf(cluster, "settings", false);
	if (!runtime.side.isMember) throw new TypeError("settings needs a copy of the store, which only a member has");
	if (Object(entities) !== entities) throw new TypeError("settings needs the entities as its second argument");
	return runtime.begin(new Values(runtime, entities)) as Settings<Entities>;
}
