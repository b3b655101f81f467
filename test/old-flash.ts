/** The flash of a member whose cluster has a long past, or was restored. Its store is empty. */
import type { Configuration } from "../core/configuration.ts";
import type { Identity } from "../core/journal/identity.ts";
import type { Secrets } from "../core/journal/secret.ts";
import type { Limits } from "../core/limits.ts";
import { Store } from "../core/store/store.ts";
import { imageWith } from "../platform/node/member/restored-image.ts";

export interface Age {
	readonly index: number;
	/** At most `index`. */
	readonly revision: number;
}

/** Each number takes the most bytes, and all of its hexadecimal digits change within the first few writes. */
export const RESTORED: Age = { index: 2 ** 44 - 6, revision: 2 ** 44 - 6 };

export function formatOld(
	flash: Uint8Array,
	limits: Limits,
	identity: Identity,
	configuration: Configuration,
	secrets: Secrets,
	{ index, revision }: Age,
): void {
	const store = new Store(limits);
	store.revision = revision;
	store.history.forget(revision);
	store.appliedIndex = configuration.index = index;
	flash.set(imageWith(store, identity, configuration, { name: "", limits, partitionBytes: flash.length }, secrets));
}
