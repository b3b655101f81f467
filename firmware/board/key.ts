/** The cluster's key, as a person gives it to a board on the console. */
import { crc32c } from "../../core/bytes.ts";
import { Medium } from "../../core/journal/medium/medium.ts";
import { changeSecrets, keyFileVersion, readSecrets, SECRET_BYTES, type Secret } from "../../core/journal/secret.ts";
import type { Flash } from "../../core/ports.ts";
import { journalOwner } from "./journal-owner.ts";
import { fromHex } from "./text.ts";

/** Room to read a record of keys back. */
const SCRATCH_BYTES = 128;

/**
 * @param text as in a secret file: 64 hexadecimal digits, perhaps after the key's id
 * @throws Error whose message has nothing of the key
 */
export function parseKey(text: string): Secret {
	const version = keyFileVersion(text);
	if (version > 1) throw new Error(`UNKNOWN_VERSION: the key file is of version ${version}; flash a newer Balsa`);
	const [, id = "1", digits] = /^(?:([0-9]{1,3}) )?([0-9a-fA-F]{64})$/.exec(text) ?? [];
	if (digits === undefined || Number(id) < 1 || Number(id) > 255)
		throw new Error("a key is the line of a secret file: an id from 1 to 255 or none, and 64 hexadecimal digits");
	return { id: Number(id), bytes: fromHex(digits) };
}

/** @returns the key's id, and 16 bits by which a person can tell whether two boards have the same key */
export function keyName({ bytes, id }: Secret): string {
	return `key ${id}, check ${(crc32c(0, bytes, 0, SECRET_BYTES) >>> 16).toString(16).padStart(4, "0")}`;
}

/** @returns one line about the keys on a flash */
export function keysLine(flash: Flash): string {
	return readSecrets(flash).map(keyName).join("; ") || "no key: anyone in the network controls the cluster, see `key`";
}

/** Replaces the keys of a formatted flash. The node uses the new one from its next start on. */
export function writeKey(flash: Flash, secret: Secret): void {
	if (journalOwner(flash) === null) throw new Error("the journal is blank: `format` or `join` comes first");
	if (!changeSecrets(new Medium(flash, SCRATCH_BYTES), [secret]))
		throw new Error("the flash is worn out and does not take the key: replace this board, see docs/operate.md");
}
