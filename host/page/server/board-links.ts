/** `balsa page`: derives the tokens of the boards' own page, and asks the boards under which name they serve it. */
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { renderUnicodeCompact } from "uqr";
import { LINKS_KEY, type State, tokensOf } from "../../../application/page/protocol.ts";
import { DONE, KEY_NOT_FOUND } from "../../../core/reasons.ts";
import { clientKey } from "../../../core/secure/keys.ts";
import { inert } from "../../../firmware/board/text.ts";
import type { BalsaClient } from "../../../platform/node/client/client.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { type ConnectionOptions, meetMembers } from "../../connect/connection.ts";
import { control } from "../../connect/control.ts";
import type { Target } from "../../connect/target.ts";
import { failureOf, refused } from "../../terminal/exit.ts";

const SALT_BYTES = 12;
const NO_PAGE_ADVICE = "Call servePage in the program (docs/page.md).";
const CUT_OFF_ADVICE = "The boards that have it are cut off from the others, or behind; see `balsa status`.";
const RETRY_MS = 250;
/** Far more than a board has RAM. Another device may have taken its address. */
const STATE_BYTES_MAX = 1024 * 1024;

export interface Links {
	readonly write: string;
	readonly read: string;
	/** Each can take the place of the links' host. */
	readonly addresses: readonly string[];
}

function check({ reason }: { reason: number }): void {
	if (reason !== DONE && reason !== KEY_NOT_FOUND) throw failureOf(reason);
}

/** @returns the value of LINKS_KEY, which it makes if there is none */
async function saltOf(client: BalsaClient, revokes: boolean): Promise<Uint8Array> {
	const key = Buffer.from(LINKS_KEY);
	// A deletion works in a full store too.
	if (revokes) check(await client.delete(key));
	for (;;) {
		const stored = await client.get(key);
		check(stored);
		if (stored.reason === DONE) return stored.value;
		const value = Buffer.from(randomBytes(SALT_BYTES).toString("base64url"));
		check(
			await client.transact([{ key, target: "version", relation: "=", than: 0 }], [{ kind: "put", key, value }], []),
		);
	}
}

/** @returns the hosts at which this computer reaches the members. Emulated boards have `site` instead of a name in mDNS */
async function addressesOf(
	client: BalsaClient,
	target: Target,
	options: ConnectionOptions,
): Promise<{ addresses: string[]; site?: string }> {
	if (target.control) {
		const ports: number[] = JSON.parse(await control({ command: "pages" }));
		const [site, ...addresses] = ports.map((port) => `127.0.0.1:${port}`);
		return { site, addresses };
	}
	const ids = await meetMembers(client, options);
	return { addresses: client.connection.endpoints.filter(({ id }) => ids.includes(id)).map(({ address }) => address) };
}

async function textOf({ body }: Response): Promise<string> {
	let bytes = Buffer.alloc(0);
	for await (const part of body ?? []) {
		bytes = Buffer.concat([bytes, part]);
		if (bytes.length > STATE_BYTES_MAX) throw new Error("the answer is too long for a board");
	}
	return bytes.toString();
}

/**
 * A board may need a moment to learn of a new salt.
 * @param onRefusal is called when the board has a page, but does not take the token yet
 * @throws the board's refusal as a string
 */
export async function nameAt(
	address: string,
	token: string,
	signal: AbortSignal,
	onRefusal: () => void,
): Promise<string> {
	for (; ; await sleep(RETRY_MS)) {
		const response = await fetch(`http://${address}/state?token=${token}`, { signal, redirect: "error" });
		const text = await textOf(response);
		if (response.ok) return (JSON.parse(text) as State).name;
		if (response.status === 409) throw text;
		if (response.status !== 403 && response.status !== 503) throw new Error(text);
		onRefusal();
	}
}

/** @returns true if the leader uses another key than this computer, as after a rotation */
async function hasOtherKey(client: BalsaClient, { key }: Target, timeoutMs: number): Promise<boolean> {
	const leader = (await client.members(timeoutMs)).membership?.leader;
	const status = leader ? (await client.status(leader, timeoutMs)).status : undefined;
	return status !== undefined && status["keyId"] !== key?.id;
}

/** @throws CommandFailure */
export async function linksOf(
	client: BalsaClient,
	target: Target,
	options: ConnectionOptions & { readonly revoke?: boolean },
): Promise<Links> {
	if (target.key === undefined || target.key.user !== undefined)
		throw refused("NO_KEY: the page needs a cluster with a key, and --secret-file with that key (docs/security.md)");
	const salt = await saltOf(client, options.revoke === true).finally(() => client.closeSession(options.timeout));
	const [read, write] = tokensOf(NODE_CIPHER, clientKey(NODE_CIPHER, target, target.key), salt) as [string, string];
	const { addresses, site } = await addressesOf(client, target, options);
	const search = new AbortController();
	const signal = AbortSignal.any([search.signal, AbortSignal.timeout(options.timeout)]);
	let hasPage = false;
	const onRefusal = () => (hasPage = true);
	const name = await Promise.any(addresses.map((each) => nameAt(each, read, signal, onRefusal)))
		.catch(async ({ errors }: AggregateError) => {
			const advice = errors.find((each) => typeof each === "string") ?? (hasPage ? CUT_OFF_ADVICE : NO_PAGE_ADVICE);
			const revoked = options.revoke ? "the earlier links are revoked, but " : "";
			if (hasPage && (await hasOtherKey(client, target, options.timeout)))
				throw refused(
					`NO_PAGE: ${revoked}the boards serve the page, but not for this key. After \`balsa secret rotate\`, give the new key with --secret-file.`,
				);
			throw refused(`NO_PAGE: ${revoked}no member serves the page. ${inert(advice)}`);
		})
		.finally(() => search.abort());
	const ports = `&ports=${addresses.map((each) => each.split(":")[1])}`;
	const link = (token: string) =>
		site ? `http://${site}/#live=${token}${ports}` : `http://${inert(name)}.local/#live=${token}`;
	return { write: link(write), read: link(read), addresses };
}

export function linksText({ addresses, read, write }: Links): string {
	const isEmulated = write.includes("&ports=");
	const lines = [`Open ${write}`, `That link can change values. This one cannot: ${read}`];
	if (isEmulated)
		lines.push("These boards are emulated, so the links work only on this computer, until the boards end.");
	else
		lines.push(
			renderUnicodeCompact(write, { border: 4 }),
			`The QR code has the first link. If a phone does not find that name, put a board's address in its place: ${addresses.join(", ")}`,
		);
	return `${lines.join("\n")}\nTo revoke the links, run \`balsa page --revoke\`.\n`;
}
