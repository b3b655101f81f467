/** The command user: gives clients keys with rights of their own. */
import { randomBytes } from "node:crypto";
import { type Command, Option } from "commander";
import { DONE } from "../../core/reasons.ts";
import { MAY_ADMINISTER, MAY_READ, SALT_BYTES } from "../../core/replica/kv/users.ts";
import { keyOfUser } from "../../core/secure/keys.ts";
import type { BalsaClient } from "../../platform/node/client/client.ts";
import { NODE_CIPHER } from "../../platform/node/drivers/cipher.ts";
import { secretText, writeSecretFile } from "../../platform/node/files/secret-file.ts";
import { checkLengths, encode, freeId, ID_MAX, keyOf, type User, usersOf } from "../admin/user-records.ts";
import { addConnectionOptions, type ConnectionOptions, type JsonOptions, withClient } from "../connect/connection.ts";
import { targetOf } from "../connect/target.ts";
import { failureOf, refused, usage } from "../terminal/exit.ts";
import { example } from "../terminal/help.ts";
import { escaped } from "../terminal/key-output.ts";
import type { Output } from "../terminal/output.ts";
import { integer } from "../terminal/parse.ts";
import { rightsOf, rightsText } from "./rights.ts";

interface AddOptions extends ConnectionOptions {
	rights: number;
	prefix: string;
	id?: number;
}

const TIMEOUT_MS = 10_000;

async function userNamed(client: BalsaClient, name: string, timeout: number): Promise<User> {
	const found = (await usersOf(client, timeout)).find((user) => user.name === name);
	if (found === undefined) throw refused(`NO_USER: there is no client "${name}"; \`balsa user list\` shows them`);
	return found;
}

/** Writes the client into the store, and its key into a file, or for `-` to the output. */
async function save(client: BalsaClient, user: User, path: string, options: ConnectionOptions, output: Output) {
	const target = await targetOf(options);
	const { key } = target;
	if (key === undefined || key.user !== undefined)
		throw refused("NO_KEY: keys of clients are made with the cluster's key; give its file with --secret-file");
	const secret = { id: key.id, user: user.id, bytes: keyOfUser(NODE_CIPHER, target, key, user.id, user.salt) };
	// First the file: without it, nobody would have the key.
	if (path === "-") output.out(secretText(secret));
	else writeSecretFile(path, secret);
	const { reason } = await client.compareAndPut(keyOf(user.id), user.revision, encode(user), options.timeout);
	if (reason !== DONE)
		throw failureOf(
			reason,
			`${path} may not work: another change came first, or no answer. It is the only copy of that key, so keep it, and try again with another file`,
		);
}

/** The output of `-` has nothing but the key. */
function report(path: string, text: string, output: Output): void {
	if (path === "-") output.error(text);
	else output.out(`${path}: ${text}\n`);
}

async function add(client: BalsaClient, name: string, path: string, options: AddOptions, output: Output) {
	const prefix = Buffer.from(options.prefix);
	checkLengths(name, prefix);
	const users = await usersOf(client, options.timeout);
	if (users.some((user) => user.name === name))
		throw refused(`USER_EXISTS: "${name}" has a key already; \`balsa user rotate\` gives it another one`);
	const id = await freeId(client, options.timeout, options.id);
	const { rights } = options;
	await save(client, { id, name, rights, prefix, salt: randomBytes(SALT_BYTES), revision: 0 }, path, options, output);
}

function lineOf({ id, name, prefix, rights }: User, { json }: JsonOptions, { isTerminal }: Output): string {
	const fields = { name, rights: rightsText(rights), prefix: escaped(prefix) };
	if (json) return JSON.stringify({ ...fields, id });
	// Scripts rely on three columns.
	return [...(isTerminal ? [id] : []), ...Object.values(fields)].join("\t");
}

export function addUserCommands(balsa: Command, output: Output): void {
	const user = balsa.command("user").description("Give clients keys of their own, with the rights that they need.");
	addConnectionOptions(user.command("add"), TIMEOUT_MS)
		.argument("<name>", "a name for the client")
		.argument("<file>", "file for its key, which must not exist; - prints the key")
		.addOption(
			new Option("--rights <rights>", "read, write, admin or local (get --local without a leader), separated by commas")
				.argParser(rightsOf)
				.default(MAY_READ, "read"),
		)
		.option("--prefix <text>", "the client may use only keys that begin with it", "")
		.option(
			"--id <number>",
			"the client's id, such as that of a client which it replaces; by default the lowest free id",
			integer(1, ID_MAX),
		)
		.description("Create a client key in a new file. The client then gives that file as its --secret-file.")
		.addHelpText(
			"after",
			example("user add door door.key --rights read,write --prefix door/ --secret-file cluster.key"),
		)
		.action(async (name: string, path: string, options: AddOptions) => {
			if ((options.rights & MAY_ADMINISTER) !== 0 && options.prefix !== "")
				throw usage("an administrator may use all keys: leave out --prefix, or give --rights read,write");
			await withClient(options, (client) => add(client, name, path, options, output));
			report(path, `"${name}" may ${rightsText(options.rights)}`, output);
		});
	addConnectionOptions(user.command("list"), TIMEOUT_MS)
		.option("--json", "one line of JSON for each client")
		.description("Show the clients that have a key of their own. A terminal and --json also get their ids.")
		.action(async (options: JsonOptions) => {
			for (const user of await withClient(options, (client) => usersOf(client, options.timeout)))
				output.out(`${lineOf(user, options, output)}\n`);
		});
	addConnectionOptions(user.command("remove"), TIMEOUT_MS)
		.argument("<name>", "the name of the client")
		.description("Revoke a client's key.")
		.action(async (name: string, options: ConnectionOptions) => {
			await withClient(options, async (client) => {
				const { id } = await userNamed(client, name, options.timeout);
				const { reason } = await client.delete(keyOf(id), options.timeout);
				if (reason !== DONE) throw failureOf(reason);
			});
			output.out(`the key of "${name}" no longer works\n`);
		});
	addConnectionOptions(user.command("rotate"), TIMEOUT_MS)
		.argument("<name>", "the name of the client")
		.argument("<file>", "file for its new key, which must not exist; - prints the key")
		.description("Give a client a new key. Its old key stops working at once.")
		.action(async (name: string, path: string, options: ConnectionOptions) => {
			await withClient(options, async (client) => {
				const found = await userNamed(client, name, options.timeout);
				await save(client, { ...found, salt: randomBytes(SALT_BYTES) }, path, options, output);
			});
			report(path, `the new key of "${name}"`, output);
		});
}
