/**
 * The file with a key: 64 hexadecimal digits, as `openssl rand -hex 32` prints them. Before them may stand the id of the
 * cluster's key, by default 1, and whose key it is:
 *
 *   2 5f3a…             the cluster's key
 *   2 user 7 b01c…      the key of client 7 (core/replica/kv/users.ts)
 *   balsa-key 2 …       a later version of the file
 */
import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { keyFileVersion, SECRET_BYTES, type Secret } from "../../../core/journal/secret.ts";
import { Refusal } from "../refusal.ts";
import { bytesWriter, writeWhole } from "./durable-file.ts";
import { readLimited } from "./limited-file.ts";
import { isText } from "./utf8.ts";

const KEY = /^(?:(\d{1,3}) )?(?:user (\d{1,5}) )?([0-9a-f]{64})$/i;
/** Leaves room for comments, and for a later version. */
const FILE_BYTES_MAX = 64 * 1024;

/** The cluster's key, or that of a client with rights of its own. */
export interface ClientSecret extends Secret {
	/** Id of the client, 0 for the cluster's key. */
	readonly user?: number;
}

/** @returns the content of a file with this key */
export function secretText({ bytes, id, user = 0 }: ClientSecret): Uint8Array {
	const whose = user === 0 ? "" : `user ${user} `;
	return Buffer.from(`${id} ${whose}${Buffer.from(bytes).toString("hex")}\n`);
}

/** Writes a file that only its owner can read. It is on the disk before anyone uses the key. @throws Refusal EXISTS */
export function writeSecretFile(path: string, secret: ClientSecret): void {
	writeWhole(path, bytesWriter(secretText(secret)), false);
}

/** Makes a file with a new random key of a cluster. @throws Refusal EXISTS */
export function makeSecretFile(path: string, id: number): Secret {
	const secret = { id, bytes: Uint8Array.from(randomBytes(SECRET_BYTES)) };
	writeSecretFile(path, secret);
	return secret;
}

/** @returns the words of a file with one space between them, without comments, quotes and invisible characters */
function wordsOf(bytes: Uint8Array): string {
	// A comment may have any bytes.
	const text = new TextDecoder().decode(bytes).normalize("NFKC");
	return text
		.replace(/#.*|\p{Cf}/gu, "")
		.replace(/[\s\p{Cc}\p{Quotation_Mark}]+/gu, " ")
		.trim();
}

/** A command may ask for its key several times, but a stream gives it only once. */
let standardInput: Uint8Array | undefined;

function readBytes(path: string): Uint8Array {
	const read = () => readLimited(path, FILE_BYTES_MAX, "a key file");
	try {
		return path === "-" ? (standardInput ??= read()) : read();
	} catch (error) {
		if (error instanceof Refusal) throw error;
		throw new Refusal("NO_KEY", `the secret file cannot be read: ${(error as Error).message}`);
	}
}

/** The file may be the only copy of a key, so the advice never is to write over it. */
function noKeyIn(path: string, content: Uint8Array): Refusal {
	const ofText = wordsOf(content) === "" ? "is empty" : "does not read as a key";
	const problem = isText(content) ? ofText : "is not text in UTF-8, so save it with that encoding";
	return new Refusal(
		"NO_KEY",
		`${path} ${problem}. A key has ${2 * SECRET_BYTES} hexadecimal digits, perhaps after its id from 1 to 255. Check the name and the content; only for a new cluster, make another file with \`openssl rand -hex ${SECRET_BYTES}\``,
	);
}

/**
 * @throws Refusal NO_KEY if the file cannot be read or holds something else, TOO_LARGE or UNKNOWN_VERSION; the message
 * never has the key
 */
export function readClientFile(path: string): ClientSecret {
	const content = readBytes(path);
	const text = wordsOf(content);
	const version = keyFileVersion(text);
	if (version > 1)
		throw new Refusal("UNKNOWN_VERSION", `${path} is a key file of version ${version}: take a newer Balsa`);
	const [, id = "1", user = "0", digits] = KEY.exec(text) ?? [];
	if (digits === undefined || Number(id) < 1 || Number(id) > 255 || Number(user) > 0xffff) throw noKeyIn(path, content);
	const secret = { id: Number(id), bytes: Uint8Array.from(Buffer.from(digits, "hex")) };
	return Number(user) === 0 ? secret : { ...secret, user: Number(user) };
}

/** As `readClientFile`, but only for the cluster's key. */
export function readSecretFile(path: string): Secret {
	const secret = readClientFile(path);
	if (secret.user !== undefined)
		throw new Refusal("NO_KEY", `${path} holds the key of a client; this needs the key of the cluster`);
	return secret;
}

/** As `readSecretFile`, but it makes a missing file. @param id of a new key */
export function ensureSecretFile(path: string, id: number): Secret {
	return path === "-" || existsSync(path) ? readSecretFile(path) : makeSecretFile(path, id);
}
