/** The command user: gives clients keys with rights of their own. */
import { randomBytes } from "node:crypto";
import { type Command, InvalidArgumentError } from "commander";
import { DONE } from "../../core/reasons";
import {
	MAY_ADMINISTER,
	MAY_READ,
	MAY_READ_LOCALLY,
	MAY_WRITE,
	PREFIX_AT,
	PREFIX_LENGTH_AT,
	SALT_AT,
	SALT_BYTES,
} from "../../core/replica/kv/users";
import { keyOfUser } from "../../core/secure/keys";
import { USERS_BEGIN } from "../../core/user-keys";
import type { BalsaClient } from "../../platform/node/client/client";
import { NODE_CIPHER } from "../../platform/node/drivers/cipher";
import { writeSecretFile } from "../../platform/node/files/secret-file";
import { isRecord, readUsers } from "../admin/backup/users";
import { addConnectionOptions, type ConnectionOptions, type JsonOptions, withClient } from "../connect/connection";
import { targetOf } from "../connect/target";
import { failureOf, refused, usage } from "../terminal/exit";
import { example } from "../terminal/help";
import { escaped } from "../terminal/key-output";
import type { Output } from "../terminal/output";

interface AddOptions extends ConnectionOptions {
	rights: number;
	prefix: string;
}

interface User {
	readonly id: number;
	readonly name: string;
	readonly rights: number;
	readonly prefix: Buffer;
	readonly salt: Buffer;
	/** Modification revision of its key in the store. */
	readonly revision: number;
}

const TIMEOUT_MS = 10_000;
const ID_MAX = 0xffff;
const PREFIX_MAX = 48;
const NAME_MAX = 48;
const RIGHTS = { read: MAY_READ, write: MAY_WRITE, admin: MAY_ADMINISTER, local: MAY_READ_LOCALLY };

function rightsOf(text: string): number {
	let rights = 0;
	for (const word of text.split(",")) {
		const right = Object.hasOwn(RIGHTS, word) ? RIGHTS[word as keyof typeof RIGHTS] : undefined;
		if (right === undefined)
			throw new InvalidArgumentError("It must be read, write, admin or local, separated by commas.");
		rights |= right;
	}
	if ((rights & MAY_READ_LOCALLY) !== 0 && (rights & (MAY_READ | MAY_ADMINISTER)) === 0)
		throw new InvalidArgumentError("The right local goes with read or admin.");
	return rights;
}

function rightsText(rights: number): string {
	return Object.entries(RIGHTS)
		.filter(([, right]) => (rights & right) !== 0)
		.map(([name]) => name)
		.join(",");
}

function keyOf(id: number): Uint8Array {
	return Uint8Array.of(...USERS_BEGIN, id >>> 8, id);
}

function encode({ name, prefix, rights, salt }: Omit<User, "id" | "revision">): Uint8Array {
	return Buffer.concat([Uint8Array.of(rights), salt, Uint8Array.of(prefix.length), prefix, Buffer.from(name)]);
}

async function usersOf(client: BalsaClient, timeout: number): Promise<User[]> {
	return (await readUsers(client, timeout)).filter(isRecord).map(({ key, modRevision, value }) => {
		const bytes = Buffer.from(value);
		const end = PREFIX_AT + bytes[PREFIX_LENGTH_AT];
		return {
			id: key[2] * 256 + key[3],
			name: bytes.toString("utf8", end),
			rights: bytes[0],
			// An older version stored a prefix for an administrator, which never held.
			prefix: bytes.subarray(PREFIX_AT, (bytes[0] & MAY_ADMINISTER) === 0 ? end : PREFIX_AT),
			salt: bytes.subarray(SALT_AT, SALT_AT + SALT_BYTES),
			revision: modRevision,
		};
	});
}

async function userNamed(client: BalsaClient, name: string, timeout: number): Promise<User> {
	const found = (await usersOf(client, timeout)).find((user) => user.name === name);
	if (found === undefined) throw refused(`NO_USER: there is no client "${name}"; \`balsa user list\` shows them`);
	return found;
}

/** Writes the client into the store, and its key into a file. */
async function save(client: BalsaClient, user: User, path: string, options: ConnectionOptions): Promise<void> {
	const target = await targetOf(options);
	const { key } = target;
	if (key === undefined || key.user !== undefined)
		throw refused("NO_KEY: keys of clients are made with the cluster's key: --secret-file");
	const bytes = keyOfUser(NODE_CIPHER, target, key, user.id, user.salt);
	// First the file: without it, nobody would have the key.
	writeSecretFile(path, { id: key.id, user: user.id, bytes });
	const { reason } = await client.compareAndPut(keyOf(user.id), user.revision, encode(user), options.timeout);
	if (reason !== DONE)
		throw failureOf(
			reason,
			`${path} may not work: another change came first, or no answer. It is the only copy of that key, so keep it, and try again with another file`,
		);
}

async function add(client: BalsaClient, name: string, path: string, options: AddOptions): Promise<void> {
	const prefix = Buffer.from(options.prefix);
	if (prefix.length > PREFIX_MAX || Buffer.byteLength(name) > NAME_MAX)
		throw refused(`TOO_LONG: name and prefix have at most ${NAME_MAX} bytes each`);
	const users = await usersOf(client, options.timeout);
	if (users.some((user) => user.name === name))
		throw refused(`USER_EXISTS: "${name}" has a key already; \`balsa user rotate\` gives it another one`);
	const ids = new Set((await readUsers(client, options.timeout)).map(({ key }) => key[2] * 256 + key[3]));
	let id = 1;
	while (ids.has(id)) id++;
	if (id > ID_MAX) throw refused("TOO_MANY: every id is in use");
	const { rights } = options;
	await save(client, { id, name, rights, prefix, salt: randomBytes(SALT_BYTES), revision: 0 }, path, options);
}

export function addUserCommands(balsa: Command, output: Output): void {
	const user = balsa.command("user").description("Give clients keys of their own, with the rights that they need.");
	addConnectionOptions(user.command("add"), TIMEOUT_MS)
		.argument("<name>", "what people call the client")
		.argument("<file>", "file for its key, which must not exist")
		.option(
			"--rights <rights>",
			"read, write, admin or local (get --local without a leader), separated by commas",
			rightsOf,
			MAY_READ,
		)
		.option("--prefix <text>", "the client may use only keys that begin with it", "")
		.description("Make a key for a client. It takes the file as its --secret-file.")
		.addHelpText(
			"after",
			example("user add door door.key --rights read,write --prefix door/ --secret-file cluster.key"),
		)
		.action(async (name: string, path: string, options: AddOptions) => {
			if ((options.rights & MAY_ADMINISTER) !== 0 && options.prefix !== "")
				throw usage("an administrator may use all keys: leave out --prefix, or give --rights read,write");
			await withClient(options, (client) => add(client, name, path, options));
			output.out(`${path}: "${name}" may ${rightsText(options.rights)}\n`);
		});
	addConnectionOptions(user.command("list"), TIMEOUT_MS)
		.option("--json", "one line of JSON for each client")
		.description("Show the clients that have a key of their own.")
		.action(async (options: JsonOptions) => {
			for (const { name, prefix, rights } of await withClient(options, (client) => usersOf(client, options.timeout))) {
				const fields = { name, rights: rightsText(rights), prefix: escaped(prefix) };
				output.out(options.json ? `${JSON.stringify(fields)}\n` : `${name}\t${fields.rights}\t${fields.prefix}\n`);
			}
		});
	addConnectionOptions(user.command("remove"), TIMEOUT_MS)
		.argument("<name>")
		.description("End a client's key.")
		.action(async (name: string, options: ConnectionOptions) => {
			await withClient(options, async (client) => {
				const { id } = await userNamed(client, name, options.timeout);
				const { reason } = await client.delete(keyOf(id), options.timeout);
				if (reason !== DONE) throw failureOf(reason);
			});
			output.out(`the key of "${name}" no longer works\n`);
		});
	addConnectionOptions(user.command("rotate"), TIMEOUT_MS)
		.argument("<name>")
		.argument("<file>", "file for its new key, which must not exist")
		.description("Give a client another key. Its old key ends at once.")
		.action(async (name: string, path: string, options: ConnectionOptions) => {
			await withClient(options, async (client) => {
				const found = await userNamed(client, name, options.timeout);
				await save(client, { ...found, salt: randomBytes(SALT_BYTES) }, path, options);
			});
			output.out(`${path}: the new key of "${name}"\n`);
		});
}
