/** Gives the emulated client board of `--client` what `balsa adopt --client` gives a chip: a client key, and the members' addresses. */
import { randomBytes } from "node:crypto";
import { DONE } from "../../core/reasons.ts";
import { MAY_READ, MAY_WRITE, SALT_BYTES } from "../../core/replica/kv/users.ts";
import { keyOfUser } from "../../core/secure/keys.ts";
import { CONTACTS, ENROLMENT, enrolmentText } from "../../firmware/application/client/enrolment.ts";
import { BalsaClient } from "../../platform/node/client/client.ts";
import { NODE_CIPHER } from "../../platform/node/drivers/cipher.ts";
import { clusterIdText } from "../../platform/node/drivers/cluster-id.ts";
import { readSecretFile } from "../../platform/node/files/secret-file.ts";
import { encode, freeId, keyOf, usersOf } from "../admin/user-records.ts";
import type { Texts } from "../emulator/settings-file.ts";
import type { ClusterState } from "../emulator/state.ts";
import { MEMBER_PORT } from "../emulator/switch/addresses.ts";
import { failureOf } from "../terminal/exit.ts";

/** Its name in `balsa user list`. Each start replaces the key of that name. */
const NAME = "emulated-client";
const TIMEOUT_MS = 30_000;

/** @returns the board's settings */
export async function enrolClient(state: ClusterState, secretFile: string): Promise<Texts> {
	const { clusterHigh, clusterLow, members } = state;
	const [secret, salt] = [readSecretFile(secretFile), randomBytes(SALT_BYTES)];
	const client = await BalsaClient.open({ clusterHigh, clusterLow, members, key: secret, timeoutMs: TIMEOUT_MS });
	try {
		const users = await usersOf(client, TIMEOUT_MS);
		const { id, revision } = users.find(({ name }) => name === NAME) ?? {
			id: await freeId(client, TIMEOUT_MS),
			revision: 0,
		};
		const record = encode({ name: NAME, prefix: Buffer.alloc(0), rights: MAY_READ | MAY_WRITE, salt });
		const { reason } = await client.compareAndPut(keyOf(id), revision, record);
		if (reason !== DONE) throw failureOf(reason, "the cluster has not stored the key of the client board");
		const key = `${secret.id} ${Buffer.from(keyOfUser(NODE_CIPHER, state, secret, id, salt)).toString("hex")}`;
		const contacts = members.map((member) => `${member.id}=${member.virtualAddress}:${MEMBER_PORT}`);
		const enrolment = enrolmentText(clusterIdText(state), id, key, "");
		return { ssid: "balsa", [ENROLMENT]: enrolment, [CONTACTS]: contacts.join() };
	} finally {
		client.destroy();
	}
}
