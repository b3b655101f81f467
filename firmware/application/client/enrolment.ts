/**
 * What a board that is only a client keeps in its settings, beside the Wi-Fi network:
 *
 *   client     CLUSTER USER KEY-ID KEY PREFIX   one value, so a power cut leaves the old one or the new one
 *   contacts   ID=ADDRESS:PORT,…                where the members were last, the leader first
 */
import type { Contact, Credentials } from "../../../application/remote/link.ts";
import { parseEndpoint, parseJoiner } from "../../board/identity.ts";
import { parseKey } from "../../board/key.ts";

export const ENROLMENT = "client";
export const CONTACTS = "contacts";
/** The board's state in a response to `balsa adopt`, in the place of a member's admission. */
export const CLIENT = "CLIENT";

export interface Enrolment extends Credentials {
	readonly prefix: string;
}

/** @throws Error whose message has nothing of the key */
export function parseEnrolment(text: string): Enrolment {
	const [cluster, user, id, digits, prefix = ""] = text.split(" ");
	if (!/^[1-9]\d{0,4}$/.test(user) || Number(user) > 0xffff) throw new Error("a client's id is 1 to 65535");
	const { clusterHigh, clusterLow } = parseJoiner(cluster, "1.1");
	const key = { ...parseKey(`${id} ${digits}`), user: Number(user) };
	return { clusterHigh, clusterLow, key, prefix: decodeURIComponent(prefix) };
}

/** @param key the id of the cluster's key, a space, and the client's own key in hexadecimal digits */
export function enrolmentText(cluster: string, user: number, key: string, prefix: string): string {
	return [cluster, user, key, encodeURIComponent(prefix)].join(" ");
}

/** @throws Error for a text that `contactsText` has not made */
export function parseContacts(text: string): Contact[] {
	return text
		.split(",")
		.filter(Boolean)
		.map((word) => {
			const [id, endpoint = ""] = word.split("=");
			if (!/^[1-9]\d{0,2}$/.test(id)) throw new Error("a member is ID=ADDRESS:PORT");
			return { id: Number(id), ...parseEndpoint(endpoint) };
		});
}

export function contactsText(contacts: readonly Contact[]): string {
	const dotted = (address: number) => [24, 16, 8, 0].map((shift) => (address >>> shift) & 0xff).join(".");
	return contacts.map(({ address, id, port }) => `${id}=${dotted(address)}:${port}`).join();
}
