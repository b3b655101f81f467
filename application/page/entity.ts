/**
 * An entity is a key of the store that the boards' web page and Home Assistant show as a sensor or control
 * (docs/page.md). This file has what the pages and the bridge need beside ../recipes/settings/entity.ts.
 */
import { type Entity, expectedInstead } from "../recipes/settings/entity.ts";

export { completed, type Entity, expectedInstead } from "../recipes/settings/entity.ts";

/** Stands for the label of a job's holder that is an etcd client whose key has no value, as that of a lock. */
export const ETCD_LABEL = "an etcd client";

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

/** @throws Error that says why a person must not give the entity this value */
export function checkCommand(entity: Entity, value: string): void {
	if (isSensor(entity)) throw new Error("the key is declared as a sensor, which takes no commands");
	const expected = expectedInstead(entity, value);
	if (expected !== undefined) throw new Error(`send ${expected}`);
}
