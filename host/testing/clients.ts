/** The boards of a test that are only clients. Each gets its key and its settings as from `balsa adopt --client`. */

import type { promise } from "../../application/calls/promised.ts";
import { checkOptions, checkRange } from "../../application/runtime/data.ts";
import { MAY_READ, MAY_WRITE, SALT_BYTES } from "../../core/replica/kv/users.ts";
import { keyOfUser } from "../../core/secure/keys.ts";
import { CONTACTS, ENROLMENT, enrolmentText } from "../../firmware/application/client/enrolment.ts";
import { parseJoiner } from "../../firmware/board/identity.ts";
import { parseKey } from "../../firmware/board/key.ts";
import { NODE_CIPHER } from "../../platform/node/drivers/cipher.ts";
import { checkLengths, encode, keyOf } from "../admin/user-records.ts";
import type { Board } from "./board.ts";
import { libraryOf, type ProfileName } from "./library.ts";

/** The id of the first client board. It keeps their addresses clear of the members' addresses. */
export const FIRST_CLIENT = 101;
const CLIENTS_MAX = 100;

/** The client boards of a test. They are not members, and use the store over the network. */
export interface ClientsOptions {
	/** The main file of their program. */
	readonly program: string | URL;
	/** The number of client boards: 1 to 100, by default 1. */
	readonly boards?: number;
	/** The client boards may read and write only keys that begin with this prefix. By default they may use all keys. */
	readonly prefix?: string;
}

interface Site {
	readonly ssid: string;
	readonly cluster: string;
	readonly key: string;
	readonly members: readonly Board[];
	readonly profile: ProfileName;
}

export function checkClients(options: ClientsOptions, hasKey: boolean): void {
	checkOptions(options, { program: "any", boards: "number", prefix: "string" });
	checkRange(options.boards ?? 1, "boards", 1, CLIENTS_MAX);
	checkLengths("", Buffer.from(options.prefix ?? ""));
	if (!hasKey) throw new TypeError("clients need a cluster with a key; leave out the option key");
}

/** Writes a client's settings, and lets the first member write its record. */
export function enrol({ chip, id }: Board, { prefix = "" }: ClientsOptions, site: Site): Promise<void> {
	const [secret, salt] = [parseKey(site.key), Buffer.alloc(SALT_BYTES, id)];
	const own = Buffer.from(keyOfUser(NODE_CIPHER, parseJoiner(site.cluster, "1.1"), secret, id, salt));
	chip.nvs.set("ssid", site.ssid);
	chip.nvs.set(ENROLMENT, enrolmentText(site.cluster, id, `${secret.id} ${own.toString("hex")}`, prefix));
	chip.nvs.set(CONTACTS, site.members.map((member) => `${member.id}=${member.chip.address}`).join());
	const key = keyOf(id);
	const record = encode({ name: `client ${id}`, prefix: Buffer.from(prefix), rights: MAY_READ | MAY_WRITE, salt });
	// `Cluster` refuses the key of a client's record, so this uses the client directly.
	const library = libraryOf(site.profile) as { promise: typeof promise };
	return site.members[0].inside((runtime) =>
		library.promise(runtime, {
			subject: `the adoption of client ${id}`,
			verb: (client, call) => client.compareAndPut(call, 0, key, 0, key.length, record, 0, record.length),
			result() {},
		}),
	);
}
