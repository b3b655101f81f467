/** A key of the store whose text is read only when it changes. */
import { bytesOf } from "../../core/client/recipes/names.ts";
import type { View } from "../access/view.ts";
import { textOf } from "../runtime/data.ts";

export class WatchedKey {
	readonly key: Uint8Array;
	/** The key's modification revision at the last look; 0 if it was missing. */
	revision = 0;

	constructor(name: string) {
		this.key = bytesOf(name);
	}

	/** @returns the key's text if it has changed since the last look, which is "" for a deleted key */
	look(view: View): string | undefined {
		const revision = view.find(this.key)?.modRevision ?? 0;
		if (revision === this.revision) return undefined;
		this.revision = revision;
		return textOf(view.get(this.key)?.value ?? new Uint8Array(0));
	}
}
