/**
 * The file with a key: 64 hexadecimal digits, as `openssl rand -hex 32` prints them. Before them may stand the id of the
 * cluster's key, by default 1, and whose key it is:
 *
 *   2 5f3a…             the cluster's key
 *   2 user 7 b01c…      the key of client 7 (core/replica/users.ts)
 *   balsa-key 2 …       a later version of the file
 */
import { randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { keyFileVersion, SECRET_BYTES, type Secret } from "../../core/journal/secret";
import { Refusal } from "./refusal";

const KEY = /^(?:(\d{1,3}) )?(?:user (\d{1,5}) )?([0-9a-f]{64})$/i;

/** The cluster's key, or that of a client with rights of its own. */
export interface ClientSecret extends Secret {
	/** Id of the client, 0 for the cluster's key. */
	readonly user?: number;
}

/** Writes a file that only its owner can read. @throws if the file exists */
export function writeSecretFile(path: string, { bytes, id, user = 0 }: ClientSecret): void {
	const whose = user === 0 ? "" : `user ${user} `;
	writeFileSync(path, `${id} ${whose}${Buffer.from(bytes).toString("hex")}\n`, { flag: "wx", mode: 0o600 });
}

/** Makes a file with a new random key of a cluster. @throws if the file exists */
export function makeSecretFile(path: string, id: number): Secret {
	const secret = { id, bytes: Uint8Array.from(randomBytes(SECRET_BYTES)) };
	writeSecretFile(path, secret);
	return secret;
}

/**
 * @throws Refusal NO_KEY if the file cannot be read or holds something else, or UNKNOWN_VERSION; the message never has
 * the key
 */
export function readClientFile(path: string): ClientSecret {
	let text: string;
	try {
		text = readFileSync(path, "utf8").trim();
	} catch (error) {
		throw new Refusal("NO_KEY", `the secret file cannot be read: ${(error as Error).message}`);
	}
	const version = keyFileVersion(text);
	if (version > 1)
		throw new Refusal("UNKNOWN_VERSION", `${path} is a key file of version ${version}: take a newer Balsa`);
	const [, id = "1", user = "0", digits] = KEY.exec(text) ?? [];
	if (digits === undefined || Number(id) < 1 || Number(id) > 255 || Number(user) > 0xffff)
		throw new Refusal("NO_KEY", `${path} holds no key: make one with \`openssl rand -hex ${SECRET_BYTES}\``);
	const secret = { id: Number(id), bytes: Uint8Array.from(Buffer.from(digits, "hex")) };
	return user === "0" ? secret : { ...secret, user: Number(user) };
}

/** As `readClientFile`, but only for the cluster's key. */
export function readSecretFile(path: string): Secret {
	const secret = readClientFile(path);
	if (secret.user !== undefined)
		throw new Refusal("NO_KEY", `${path} holds the key of a client; this needs the key of the cluster`);
	return secret;
}
