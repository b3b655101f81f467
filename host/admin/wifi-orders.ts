/** The orders that change a member's second Wi-Fi network (firmware/board/networks.ts). */
import { randomInt } from "node:crypto";
import type { Secret } from "../../core/journal/secret.ts";
import { sealNote } from "../../core/secure/sealed-note.ts";
import { OPERATION_WIFI } from "../../core/wire/client-messages.ts";
import { checkedWords } from "../../firmware/board/serial/checked-line.ts";
import { WIFI_PURPOSE } from "../../firmware/board/settings.ts";
import type { BalsaClient } from "../../platform/node/client/client.ts";
import { NODE_CIPHER } from "../../platform/node/drivers/cipher.ts";

/** @param words a name and a password to add that network, or only a name to remove it */
export function sealOrder(secret: Secret, ...words: string[]): Uint8Array {
	return sealNote(NODE_CIPHER, secret, WIFI_PURPOSE, () => randomInt(256), Buffer.from(words.join("\n"))) as Uint8Array;
}

export interface Networks {
	readonly id: number;
	readonly reason: number;
	/** The one in use comes first. */
	readonly names: readonly string[];
	/** Which of two passwords for one network is in use, if the board knows. The new one is the one that was given last. */
	readonly inUse: "new" | "old" | undefined;
}

/** @param order empty to change nothing @returns the member's networks afterwards */
export async function sendOrder(
	{ connection }: BalsaClient,
	id: number,
	order: Uint8Array,
	timeoutMs: number,
): Promise<Networks> {
	const { reason, value } = await connection.call(timeoutMs, (client, call) =>
		client.ask(call, client.question(OPERATION_WIFI).withFirst(order, 0, order.length), client.members.placeOf(id)),
	);
	const words = checkedWords(Buffer.from(value).toString("latin1"));
	return { id, reason, names: words.slice(0, 2), inUse: (["new", "old"] as const).find((age) => age === words[2]) };
}
