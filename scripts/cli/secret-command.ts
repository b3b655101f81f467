/** The command secret: gives a running cluster another key. */
import { existsSync } from "node:fs";
import type { Command } from "commander";
import type { Secret } from "../../core/journal/secret";
import { CONFLICT, DONE, NO_SPACE } from "../../core/reasons";
import { KEYS_ADD, KEYS_REMOVE, KEYS_USE } from "../../core/wire/client-messages";
import type { BalsaClient } from "../../platform/node/client";
import { makeSecretFile, readSecretFile } from "../../platform/node/secret-file";
import { addConnectionOptions, type ConnectionOptions, meetMembers, withClient } from "./connection";
import { failureOf, refused, usage } from "./exit";
import { example } from "./help";
import type { Output } from "./output";
import { addId } from "./parse";
import { targetOf } from "./target";

interface RotateOptions extends ConnectionOptions {
	/** Members that are gone or away. */
	without?: number[];
}

const TIMEOUT_MS = 10_000;
/** How long a member may take to answer. */
const MEMBER_MS = 3000;
const KEY_IDS = 255;

/** What a reason means for a key. */
const REASONS: { readonly [reason: number]: string } = Object.freeze({
	[CONFLICT]:
		"it has two keys already, or another key with this id. `balsa status --json` shows the ids; end the last rotation with `balsa secret retire`",
	[NO_SPACE]: "its flash has no room for another change of keys: replace the member (`balsa member replace`)",
});

/** @returns the ids of all members but those in `without`, in ascending order; the client then knows their addresses */
async function membersOf(client: BalsaClient, options: RotateOptions): Promise<number[]> {
	return (await meetMembers(client, options)).filter((id) => !options.without?.includes(id));
}

/** Gives all members one step, each until it has followed. */
async function order(client: BalsaClient, ids: readonly number[], step: number, secret: Secret): Promise<void> {
	for (const id of ids) {
		const { reason } = await client.changeKeys(id, step, secret, MEMBER_MS);
		if (reason === DONE) continue;
		const detail =
			REASONS[reason] ??
			"it does not answer. All keys of before still work. Start it and repeat the command, or go on without it (--without): it must get the key by hand then (`balsa provision`)";
		throw failureOf(reason, `member ${id}: ${detail}`);
	}
}

/** @returns the id of the key that a member uses, and that of another live one or 0 */
async function keysOf(client: BalsaClient, id: number): Promise<{ readonly current: number; readonly other: number }> {
	const { reason, status } = await client.status(id, MEMBER_MS);
	if (status === undefined) throw failureOf(reason, `member ${id} does not answer`);
	const current = status["keyId"];
	if (current === 0) throw refused("NO_KEY: this cluster has no key; format its members with one (docs/security.md)");
	return { current, other: status["otherKeyId"] };
}

async function rotate(client: BalsaClient, path: string, options: RotateOptions, output: Output): Promise<void> {
	const ids = await membersOf(client, options);
	const { current, other } = await keysOf(client, ids[0]);
	const secret = existsSync(path) ? readSecretFile(path) : makeSecretFile(path, (current % KEY_IDS) + 1);
	await order(client, ids, KEYS_ADD, secret);
	await order(client, ids, KEYS_USE, secret);
	const old = current === secret.id ? other : current;
	output.out(
		`key ${secret.id} is in use, and key ${old} still works. Give ${path} to all clients, then \`balsa secret retire --secret-file ${path}\`\n`,
	);
}

async function retire(client: BalsaClient, options: RotateOptions, output: Output): Promise<void> {
	const ids = await membersOf(client, options);
	const own = (await targetOf(options)).key?.id;
	// An earlier command may have reached only some of them.
	const keys = await Promise.all(ids.map((id) => keysOf(client, id)));
	const differing = keys.find(({ current }) => current !== own);
	if (differing !== undefined)
		throw usage(
			`a member uses key ${differing.current}: this command needs the new key (--secret-file), after \`rotate\` has ended`,
		);
	const old = keys.find(({ other }) => other !== 0)?.other;
	if (old === undefined) return output.out("there is only one key\n");
	await order(client, ids, KEYS_REMOVE, { id: old, bytes: new Uint8Array(0) });
	output.out(`key ${old} no longer works\n`);
}

export function addSecretCommands(balsa: Command, output: Output): void {
	const secret = balsa.command("secret").description("Give a running cluster another secret key.");
	const without = "id of a member that is away; may be repeated";
	addConnectionOptions(secret.command("rotate"), TIMEOUT_MS)
		.argument("<file>", "file with the new key; made if it does not exist")
		.option("--without <member>", without, addId)
		.description("Give all members a new key, and let them use it. The old key works until `retire`.")
		.addHelpText("after", example("secret rotate new.key --secret-file old.key"))
		.action((path: string, options: RotateOptions) =>
			withClient(options, (client) => rotate(client, path, options, output)),
		);
	addConnectionOptions(secret.command("retire"), TIMEOUT_MS)
		.option("--without <member>", without, addId)
		.description("Refuse the key that is no longer used. A member or client that has only that key is left out.")
		.addHelpText("after", example("secret retire --secret-file new.key"))
		.action((options: RotateOptions) => withClient(options, (client) => retire(client, options, output)));
}
