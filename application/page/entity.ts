/**
 * An entity is a key of the store that the boards' web page and Home Assistant show as a sensor or control
 * (docs/page.md). This file defines entities, and checks the values that a person may set.
 */
import { PRESS } from "../recipes/press.ts";

/** Stands for the label of a job's holder that is an etcd client whose key has no value, as that of a lock. */
export const ETCD_LABEL = "an etcd client";

export type Entity = {
	readonly key: string;
	readonly name: string;
	/** The value that the program assumes while the key does not exist. */
	readonly default?: string;
	/** The name of the job (see `Cluster.lead`) that acts on the key. The page shows which board holds that job. */
	readonly job?: string;
	readonly unit?: string;
	readonly icon?: string;
	readonly device_class?: string;
	readonly state_class?: string;
} & (
	| { readonly type: "switch" | "binary_sensor"; readonly on: string; readonly off: string }
	| { readonly type: "number"; readonly min: number; readonly max: number; readonly step: number }
	| { readonly type: "button" }
	| { readonly type: "select"; readonly options: readonly string[] }
	| { readonly type: "sensor" }
	| { readonly type: "output" }
);

/**
 * Fills in defaults for the omitted fields in the declaration of an entity, which is a key shown as a sensor or
 * control. Nothing is validated.
 */
export function completed(key: string, declared: Readonly<Record<string, unknown>>): Record<string, unknown> {
	const { type } = declared;
	const isBinary = type === "switch" || type === "binary_sensor";
	const defaults = isBinary ? { on: "on", off: "off" } : type === "number" && { step: 1 };
	return { name: key, ...defaults, ...declared, key };
}

/**
 * @returns true if this field of an entities file lists the boards' names. A field "boards" that has a `type` declares
 * an ordinary entity instead
 */
export function namesBoards(key: string, declared: unknown): boolean {
	return key === "boards" && Object(declared) === declared && !Array.isArray(declared) && !("type" in Object(declared));
}

/** @returns true if the entity is read-only */
export function isSensor({ type }: { readonly type: Entity["type"] | "board" }): boolean {
	return type === "sensor" || type === "binary_sensor" || type === "output" || type === "board";
}

/**
 * @returns the name of the job that drives an "output" entity, which is the entity's key up to the last slash;
 * undefined for other types
 */
export function recordedJob({ key, type }: Entity): string | undefined {
	return type === "output" ? key.slice(0, Math.max(key.lastIndexOf("/"), 0)) : undefined;
}

/** @returns a description of the values that the entity allows; undefined if `value` is one of them */
export function expectedInstead(entity: Entity, value: string): string | undefined {
	if (entity.type === "sensor" || entity.type === "output") return undefined;
	if (entity.type === "button") return value === PRESS ? undefined : PRESS;
	if (entity.type === "number") {
		const isValid = /^-?\d+(\.\d+)?$/.test(value) && Number(value) >= entity.min && Number(value) <= entity.max;
		return isValid ? undefined : `a number from ${entity.min} to ${entity.max}`;
	}
	const values = entity.type === "select" ? entity.options : [entity.on, entity.off];
	return values.includes(value) ? undefined : `one of ${values.join(", ")}`;
}

/** @throws Error that says why a person must not give the entity this value */
export function checkCommand(entity: Entity, value: string): void {
	if (isSensor(entity)) throw new Error("the key is declared as a sensor, which takes no commands");
	const expected = expectedInstead(entity, value);
	if (expected !== undefined) throw new Error(`send ${expected}`);
}
