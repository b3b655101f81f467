/**
 * A webhook URL to which posts are sent. It is kept encrypted in the store, and a board reads and decrypts
 * it whenever it changes.
 */
import { keyOf } from "../../core/client/recipes/names.ts";
import type { Entropy } from "../../core/ports.ts";
import { CURRENT, type Keys, NO_KEY } from "../../core/secure/keys.ts";
import type { SavedKeys } from "../member/saved-keys.ts";
import type { Writer } from "../problems/writer.ts";
import { openUrl, type Purpose, sealUrl, URLS } from "./records.ts";

/** The text of the alarm of a board that cannot decrypt a URL. */
export const UNREADABLE = "a URL is sealed with another cluster key; set it again with `balsa alerts`";

export class Url {
	private readonly purpose: Purpose;
	/** The decrypted URL; "" if none is set, or the board cannot decrypt it. */
	text = "";
	/** The store revision at which the URL was last written; 0 if no URL is stored. */
	revision = 0;
	private sealed: Uint8Array | undefined = undefined;
	/**
	 * The id of this board's cluster key when the board last found the stored webhook URL encrypted with it. If another
	 * board then re-encrypts the URL, this board does not change it back. Otherwise boards with different keys would keep
	 * undoing each other's writes during a key rotation.
	 */
	private settledKeyId = 0;

	constructor(purpose: Purpose) {
		this.purpose = purpose;
	}

	/** It is needed only after a change, and keeping it would take RAM. */
	private get key(): Uint8Array {
		return keyOf(URLS, this.purpose);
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

	/**
	 * Makes the board check again which cluster key encrypts the URL. Call it when somebody may have set the URL, because
	 * during a key rotation they may have used the old key.
	 */
	unsettle(): void {
		this.settledKeyId = 0;
	}

	/**
	 * Decrypts the URL. After this board has switched to a new cluster key, it also encrypts the URL with that key,
	 * because a member that joins during a key rotation gets only the new key.
	 */
	follow(keys: Keys | undefined, entropy: Entropy, writer: Writer): void {
		if (!keys || !this.sealed) return;
		const index = keys.find(this.sealed[0]);
		if (index !== NO_KEY) this.text ||= openUrl(keys.cipher, keys.secrets[index], this.sealed);
		if (index === CURRENT) this.settledKeyId = keys.ids[CURRENT];
		const isDue = index === NO_KEY || this.settledKeyId !== keys.ids[CURRENT];
		if (isDue && this.text !== "") writer.offer(this.key, this.revision, this.sealAgain(keys, entropy));
	}

	private sealAgain({ cipher, ids, secrets }: Keys, entropy: Entropy): Uint8Array | undefined {
		return sealUrl(cipher, { id: ids[CURRENT], bytes: secrets[CURRENT] }, () => entropy.random32(), this.text);
	}
}
