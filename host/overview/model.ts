/** What `balsa view` tells its overview page. Names and values are users' text, with escapes for all that is not plain. */

export interface KeyRow {
	/** The key's bytes in hexadecimal. */
	readonly hex: string;
	readonly key: string;
	readonly value: string;
	readonly revision: number;
	/** Why the page cannot change the value, or "". */
	readonly fixed: string;
}

/** The answer to `GET /keys`. */
export interface KeysReply {
	readonly keys: readonly KeyRow[];
	readonly jobs: readonly { readonly name: string; readonly holder: string; readonly waiting: number }[];
	/** What is missing or out of date, or "". */
	readonly note: string;
	readonly prefix: string;
	readonly mayWrite: boolean;
}

export interface BoardHealth {
	readonly id: number;
	/** Its role in Raft, or "silent". */
	readonly role: string;
	/** Empty for a healthy board. Each text says what to do. */
	readonly problems: readonly { readonly name: string; readonly text: string }[];
}

/** The answer to `GET /boards`. */
export interface BoardsReply {
	readonly boards: readonly BoardHealth[];
	/** By id: the outputs that are on. Only emulated boards with an application have this, and inputs to set. */
	readonly outputs?: Readonly<Record<number, readonly string[]>>;
}
