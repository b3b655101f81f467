/** What an entity is (docs/page.md), and which values it allows. The recipe `settings` and the pages share these rules. */
import { PRESS } from "../press.ts";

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
