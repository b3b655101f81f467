/** A URL that a board follows in the store. */
import { keyOf } from "../../client/recipes/names";
import type { Entropy } from "../../ports";
import { CURRENT, type Keys, NO_KEY } from "../../secure/keys";
import type { SavedKeys } from "../member/saved-keys";
import { openUrl, type Purpose, sealUrl, URLS } from "./records";

export class Url {
	readonly key: Uint8Array;
	/** "" if none is set, or the board cannot open it. */
	text = "";
	/** The modification revision of the key; 0 if it is missing. */
	revision = 0;
	private sealed: Uint8Array | undefined = undefined;

	constructor(purpose: Purpose) {
		this.key = keyOf(URLS, purpose);
	}

	get isUnreadable(): boolean {
		return this.sealed !== undefined && this.text === "";
	}

	read(saved: SavedKeys): void {
		const entry = saved.get(this.key);
		if ((entry?.modRevision ?? 0) === this.revision) return;
		this.revision = entry?.modRevision ?? 0;
		this.sealed = entry?.value;
		this.text = "";
	}

	/** @returns the URL under the current cluster key, if the key that has sealed it is retired */
	follow(keys: Keys | undefined, entropy: Entropy): Uint8Array | undefined {
		if (!keys || !this.sealed) return undefined;
		const index = keys.find(this.sealed[0]);
		if (index !== NO_KEY) this.text ||= openUrl(keys.cipher, keys.secrets[index], this.sealed);
		return index === NO_KEY && this.text !== "" ? this.sealAgain(keys, entropy) : undefined;
	}

	private sealAgain({ cipher, ids, secrets }: Keys, entropy: Entropy): Uint8Array | undefined {
		return sealUrl(cipher, { id: ids[CURRENT], bytes: secrets[CURRENT] }, () => entropy.random32(), this.text);
	}
}
