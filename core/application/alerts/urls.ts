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
	/**
	 * The id of the current key when the board last saw the URL under it. The board then leaves the URL alone until its key
	 * changes. Otherwise boards would undo each other's writes while only some of them have switched.
	 */
	private settledKeyId = 0;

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

	/** Call it when somebody may have set the URL, perhaps with the old key of a rotation. */
	unsettle(): void {
		this.settledKeyId = 0;
	}

	/**
	 * A member that joins during a rotation has only the new key, so the URL cannot wait for the end of the old one. No
	 * member switches to a key before all that take part have it.
	 * @returns the URL under the current cluster key, if it is to be stored so
	 */
	follow(keys: Keys | undefined, entropy: Entropy): Uint8Array | undefined {
		if (!keys || !this.sealed) return undefined;
		const index = keys.find(this.sealed[0]);
		if (index !== NO_KEY) this.text ||= openUrl(keys.cipher, keys.secrets[index], this.sealed);
		if (index === CURRENT) this.settledKeyId = keys.ids[CURRENT];
		const isDue = index === NO_KEY || this.settledKeyId !== keys.ids[CURRENT];
		return isDue && this.text !== "" ? this.sealAgain(keys, entropy) : undefined;
	}

	private sealAgain({ cipher, ids, secrets }: Keys, entropy: Entropy): Uint8Array | undefined {
		return sealUrl(cipher, { id: ids[CURRENT], bytes: secrets[CURRENT] }, () => entropy.random32(), this.text);
	}
}
