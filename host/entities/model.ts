/** What the page, its server and the bridge share. Names and values are users' text, with escapes for all that is not plain. */

/** A key as the page and Home Assistant show it (docs/entities.md). */
export type Entity = {
	readonly key: string;
	readonly name: string;
	/** The value that the program assumes while the key does not exist. */
	readonly default?: string;
	/** The job that acts on the key, and that some board should always hold. */
	readonly job?: string;
	readonly unit?: string;
	readonly icon?: string;
	readonly device_class?: string;
	readonly state_class?: string;
} & (
	| { readonly type: "switch" | "binary_sensor"; readonly on: string; readonly off: string }
	| { readonly type: "number"; readonly min: number; readonly max: number; readonly step: number }
	| { readonly type: "select"; readonly options: readonly string[] }
	| { readonly type: "sensor" }
);

export function isSensor({ type }: Entity): boolean {
	return type === "sensor" || type === "binary_sensor";
}

/** @returns the values that the entity allows, in words, if this value is not among them */
export function expectedInstead(entity: Entity, value: string): string | undefined {
	if (entity.type === "sensor") return undefined;
	if (entity.type === "number") {
		const isValid = /^-?\d+(\.\d+)?$/.test(value) && Number(value) >= entity.min && Number(value) <= entity.max;
		return isValid ? undefined : `a number from ${entity.min} to ${entity.max}`;
	}
	const values = entity.type === "select" ? entity.options : [entity.on, entity.off];
	return values.includes(value) ? undefined : `one of ${values.join(", ")}`;
}

/** Its value is that of its key, or else its default. */
export type EntityRow = Entity & { readonly value?: string | undefined };

export interface KeyRow {
	/** The key's bytes in hexadecimal. */
	readonly hex: string;
	readonly key: string;
	readonly value: string;
	readonly revision: number;
	/** Why the page cannot change the value, or "". */
	readonly fixed: string;
}

/** The page shows keys as current for this long after it has asked for them. */
export const KEYS_FRESH_MS = 7000;

/** The answer to `GET /keys`. */
export interface KeysReply {
	readonly keys: readonly KeyRow[];
	readonly jobs: readonly { readonly name: string; readonly holder: string; readonly waiting: number }[];
	readonly entities: readonly EntityRow[];
	/** False if the cluster has not answered, so that keys, jobs and entities are the last known ones. */
	readonly isCurrent: boolean;
	/** The server's `Date.now()` when it read them; 0 if it never has. */
	readonly readMs: number;
	/** What is missing or out of date, or "". */
	readonly note: string;
	readonly prefix: string;
	readonly mayWrite: boolean;
}

export interface BoardHealth {
	readonly id: number;
	/** Its role in Raft, or "silent". */
	readonly role: string;
	/** Empty for a healthy board. Each text says what to do, and `error` is what a failed program has thrown. */
	readonly problems: readonly { readonly name: string; readonly text: string; readonly error?: string }[];
}

/** The answer to `GET /boards`. */
export interface BoardsReply {
	readonly boards: readonly BoardHealth[];
	/** By id: the outputs that are on. Only emulated boards with an application have this, and inputs to set. */
	readonly outputs?: Readonly<Record<number, readonly string[]>>;
}
