/** The command secret: gives a running cluster another key. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Command } from "commander";
import { URLS } from "../../application/alerts/records.ts";
import { isLasting } from "../../application/runtime/errors.ts";
import type { Secret } from "../../core/journal/secret.ts";
import { CONFLICT, DONE, FORBIDDEN, NO_SPACE } from "../../core/reasons.ts";
import { KEYS_ADD, KEYS_REMOVE, KEYS_USE } from "../../core/wire/client-messages.ts";
import type { BalsaClient } from "../../platform/node/client/client.ts";
import { bytesWriter, writeWhole } from "../../platform/node/files/durable-file.ts";
import { ensureSecretFile, secretText } from "../../platform/node/files/secret-file.ts";
import { addConnectionOptions, type ConnectionOptions, meetMembers, withClient } from "../connect/connection.ts";
import { targetOf } from "../connect/target.ts";
import { type CommandFailure, explanationOf, failureOf, refused, usage } from "../terminal/exit.ts";
import { example } from "../terminal/help.ts";
import type { Output } from "../terminal/output.ts";
import { addId } from "../terminal/parse.ts";

interface RotateOptions extends ConnectionOptions {
	/** Members that are gone or away. */
	without?: number[];
}

const TIMEOUT_MS = 10_000;
/** How long a member may take to answer. */
const MEMBER_MS = 3000;
/** How long the boards may take to encrypt the URLs of the alerts with a new key. */
const RESEAL_MS = 5000;
const POLL_MS = 250;
const KEY_IDS = 255;

/** What a reason means for a key. */
const REASONS: { readonly [reason: number]: string } = Object.freeze({
	[CONFLICT]:
		"it has two keys already, or another key with this id. `balsa status --json` shows the ids; end the last rotation with `balsa secret retire`",
	[NO_SPACE]:
		"its flash does not take the change. If it runs an earlier Balsa, its key records are full: update it (docs/update.md), and repeat the command. Otherwise the flash is worn out: replace the member (`balsa member replace`)",
});

const SILENT =
	"it does not answer. The keys that worked before still work. If it is off, start it and repeat the command. If it has only the old key, run `balsa secret rotate` with the old key as --secret-file. Or go on without it (--without): then give it the key later (`balsa provision`)";

/** @returns the ids of all members but those in `without`, in ascending order; the client then knows their addresses */
async function membersOf(client: BalsaClient, options: RotateOptions): Promise<number[]> {
	const isMeant = (id: number) => !options.without?.includes(id);
	return (await meetMembers(client, options, isMeant)).filter(isMeant);
}

function failureAt(id: number, reason: number): CommandFailure {
	return failureOf(
		reason,
		`member ${id}: ${REASONS[reason] ?? (reason === FORBIDDEN ? explanationOf(reason) : SILENT)}`,
	);
}

/** Gives all members one step, each until it has followed. */
async function order(client: BalsaClient, ids: readonly number[], step: number, secret: Secret): Promise<void> {
	for (const id of ids) {
		const { reason } = await client.changeKeys(id, step, secret, MEMBER_MS);
		if (reason !== DONE) throw failureAt(id, reason);
	}
}

/** @returns the id of the key that a member uses, and that of another live one or 0 */
async function keysOf(client: BalsaClient, id: number): Promise<{ readonly current: number; readonly other: number }> {
	const { reason, status } = await client.status(id, MEMBER_MS);
	if (status === undefined) throw failureAt(id, reason);
	const current = status["keyId"];
	if (current === 0)
		throw refused(
			"NO_KEY: this cluster has no key. Stop its members, and give each one with `balsa provision`, which keeps their data (docs/security.md)",
		);
	return { current, other: status["otherKeyId"] };
}

/** Writes another id into a key's file. Each frame names its key by the id, so two live keys cannot share one. */
function renumber(path: string, { bytes, id: old }: Secret, id: number, output: Output): Secret {
	try {
		writeWhole(path, bytesWriter(secretText({ id, bytes })));
	} catch (error) {
		throw refused(
			`CONFLICT: the cluster's key has id ${old} too, and ${path} cannot be changed: ${(error as Error).message}. Nothing was changed. Write "${id} " before the 64 digits in the file, and repeat the command`,
		);
	}
	output.error(`${path} now has the id ${id}, because the cluster's key has ${old}: earlier copies of it do not work`);
	return { id, bytes };
}

async function rotate(client: BalsaClient, path: string, options: RotateOptions, output: Output): Promise<void> {
	const ids = await membersOf(client, options);
	if (ids.length === 0) throw usage("--without names all members; at least one member must take the new key");
	const { current, other } = await keysOf(client, ids[0]);
	const nextId = (current % KEY_IDS) + 1;
	let secret = ensureSecretFile(path, nextId);
	if (secret.id === current && other === 0) {
		// Only a member can tell whether it is the same key: the caller may have that of an administrator.
		const { reason } = await client.changeKeys(ids[0], KEYS_ADD, secret, MEMBER_MS);
		if (reason === CONFLICT) secret = renumber(path, secret, nextId, output);
		else if (reason !== DONE) throw failureAt(ids[0], reason);
	}
	await order(client, ids, KEYS_ADD, secret);
	await order(client, ids, KEYS_USE, secret);
	const old = current === secret.id ? other : current;
	if (old === 0) return output.out(`key ${secret.id} was in use already; for another key, name another file\n`);
	output.out(
		`key ${secret.id} is in use, and key ${old} still works. Give ${path} to all clients, then \`balsa secret retire --secret-file ${path}\`\n`,
	);
}

/** @returns why the URLs of the alerts may still need this key; undefined if they do not */
async function whyUrlsNeed(client: BalsaClient, keyId: number): Promise<string | undefined> {
	const answers = await Promise.all(["problems", "alive"].map((purpose) => client.get(URLS + purpose, MEMBER_MS)));
	if (answers.some(({ reason, value }) => reason === DONE && value[0] === keyId))
		return "a URL of the alerts is still encrypted with the old key; set it again with `balsa alerts`";
	if (answers.some(({ reason }) => reason !== DONE && !isLasting(reason)))
		return "no leader answers, so a URL of the alerts may still be encrypted with the old key; if you use alerts, set it again with `balsa alerts`";
	return undefined;
}

/**
 * Without its key, a URL exists only in the boards' RAM, so a power cut would silence the alerts. The wait ends in any
 * case, because an outage must not keep a leaked key alive.
 */
async function awaitResealing(client: BalsaClient, oldId: number, output: Output): Promise<void> {
	for (const endMs = performance.now() + RESEAL_MS; ; await sleep(POLL_MS)) {
		const why = await whyUrlsNeed(client, oldId);
		if (why === undefined) return;
		if (performance.now() >= endMs) return output.error(`warning: ${why}`);
	}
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
	await awaitResealing(client, old, output);
	await order(client, ids, KEYS_REMOVE, { id: old, bytes: new Uint8Array(0) });
	output.out(`key ${old} no longer works\n`);
}

export function addSecretCommands(balsa: Command, output: Output): void {
	const secret = balsa.command("secret").description("Give a running cluster another secret key.");
	const without = "skip this member, for example because it is down; may be repeated";
	addConnectionOptions(secret.command("rotate"), TIMEOUT_MS)
		.argument(
			"<file>",
			"file with the new key; it is created if it does not exist, and its key id is changed if the current key has the same id",
		)
		.option("--without <member>", without, addId)
		.description("Switch all members to a new cluster key. The old key keeps working until `balsa secret retire`.")
		.addHelpText("after", example("secret rotate new.key --secret-file old.key"))
		.action((path: string, options: RotateOptions) =>
			withClient(options, (client) => rotate(client, path, options, output)),
		);
	addConnectionOptions(secret.command("retire"), TIMEOUT_MS)
		.option("--without <member>", without, addId)
		.description(
			"Stop accepting the old cluster key after a rotation. A member or client that has only the old key is locked out.",
		)
		.addHelpText("after", example("secret retire --secret-file new.key"))
		.action((options: RotateOptions) => withClient(options, (client) => retire(client, options, output)));
}
