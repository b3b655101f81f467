/**
 * Sets up the board at a serial port as a client of a running cluster. The board gets its key before the cluster gets the
 * record of that key, so an interrupted run leaves no key that works and that nobody has.
 */
import { randomBytes } from "node:crypto";
import { DONE } from "../../../../core/reasons.ts";
import { SALT_BYTES } from "../../../../core/replica/kv/users.ts";
import { keyOfUser } from "../../../../core/secure/keys.ts";
import { CLIENT, enrolmentText } from "../../../../firmware/application/client/enrolment.ts";
import { BalsaClient } from "../../../../platform/node/client/client.ts";
import { NODE_CIPHER } from "../../../../platform/node/drivers/cipher.ts";
import { clusterIdText } from "../../../../platform/node/drivers/cluster-id.ts";
import type { ClientSecret } from "../../../../platform/node/files/secret-file.ts";
import { checkLengths, encode, freeId, keyOf, usersOf } from "../../../admin/user-records.ts";
import type { Target } from "../../../connect/target.ts";
import { failureOf, refused } from "../../../terminal/exit.ts";
import { checkNetworks, joinNetwork, keyWord, type SetUp } from "./adopt.ts";
import { BoardLine, type BoardState } from "./board-line.ts";

export interface NewClient extends SetUp {
	readonly port: string;
	readonly target: Target;
	/** The cluster's key. The board never gets it. */
	readonly secret: ClientSecret;
	readonly name: string;
	/** The id of its key. With the name and the id of an existing client, the board replaces that client. */
	readonly id: number | undefined;
	readonly rights: number;
	readonly prefix: string;
}

/** @returns the id of the board's key, and the revision of its record, which is 0 for a new one */
async function placeOf(client: BalsaClient, board: BoardState, { id, name, target, timeoutMs }: NewClient) {
	const user = (await usersOf(client, timeoutMs)).find((one) => one.name === name);
	if (user === undefined) return { id: await freeId(client, timeoutMs, id), revision: 0 };
	const ownId = board.cluster === clusterIdText(target) ? board.id : 0;
	if ((id ?? ownId) === user.id) return user;
	throw refused(
		`USER_EXISTS: "${name}" has a key already; give another name, or end that key with \`balsa user remove\`. To replace that client by this board, give --id ${user.id}`,
	);
}

/**
 * A second run gives the same board a new key, with the rights of that run.
 * @throws CommandFailure by name
 */
export async function adoptClient(arrival: NewClient): Promise<BoardState> {
	const { name, port, report, rights, secret, target, timeoutMs } = arrival;
	const [prefix, salt] = [Buffer.from(arrival.prefix), randomBytes(SALT_BYTES)];
	checkLengths(name, prefix);
	if (secret.user)
		throw refused("NO_KEY: keys of clients are made with the cluster's key; give its file with --secret-file");
	const client = await BalsaClient.open({ ...target, key: secret, timeoutMs });
	client.connection.writeForPerson();
	const line = new BoardLine(port, arrival);
	try {
		report("asking the board for its state, and the cluster for its clients");
		const found = await line.ask("state");
		if (found.admission !== CLIENT)
			throw refused(`NOT_A_CLIENT: ${port} has the firmware of a member. Build its program with manifest-client.json`);
		checkNetworks([found], arrival);
		const { id, revision } = await placeOf(client, found, arrival);
		await joinNetwork([line], arrival);
		report(`giving the board the key of "${name}"`);
		const key = keyWord({ id: secret.id, bytes: keyOfUser(NODE_CIPHER, target, secret, id, salt) });
		const contacts = target.members.map((member) => `${member.id}=${member.address}:${member.port}`).join();
		await line.ask("enrol", enrolmentText(clusterIdText(target), id, key, arrival.prefix), contacts);
		const { reason } = await client.compareAndPut(
			keyOf(id),
			revision,
			encode({ name, prefix, rights, salt }),
			timeoutMs,
		);
		if (reason !== DONE) throw failureOf(reason, "the board's key may not work yet; run this command again");
		return await line.ask("commit");
	} finally {
		line.close();
		client.destroy();
	}
}
