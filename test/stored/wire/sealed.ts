/** Each kind of sealed frame. Keys and random bits are fixed, so each byte is the same in each run. */
import assert from "node:assert/strict";
import { ClientSeal, WANTS_AGAIN } from "../../../core/secure/client-seal.ts";
import { clientKey } from "../../../core/secure/keys.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { CLUSTER_HIGH, CLUSTER_LOW, End, exchange, KEY_ID, plain, SECRET } from "../../core/secure/sealed-ends.ts";

const CLIENT_ADDRESS = 50;
const QUESTION = "what is the colour of the door?";

/** @returns an invitation, the handshake, a frame each way, and a hello */
function betweenMembers(integrityOnly: boolean): Uint8Array[] {
	const [one, two] = [1, 2].map((id) => new End(id, { integrityOnly }));
	const frames: Uint8Array[] = [];
	two.send(1, "question");
	exchange(one, two, frames);
	two.send(1, "question");
	one.send(2, "answer");
	assert.deepEqual(exchange(one, two, frames), ["answer", "question"]);
	one.sayHello(2);
	exchange(one, two, frames);
	return frames;
}

/** @returns a request without a ticket, the ticket, the request with it, and the answer */
function withClient(): Uint8Array[] {
	const node = new End(2);
	const bytes = clientKey(
		NODE_CIPHER,
		{ clusterHigh: CLUSTER_HIGH, clusterLow: CLUSTER_LOW },
		{ id: KEY_ID, bytes: SECRET },
	);
	const seal = new ClientSeal(NODE_CIPHER, { random32: () => 5 }, { id: KEY_ID, user: 0, bytes });
	const [frame, target] = [plain(0, node.id, QUESTION, [0, 0]), new Uint8Array(1472)];
	const first = target.slice(0, seal.seal(target, frame, frame.length));
	node.hear(CLIENT_ADDRESS, first);
	const [ticket] = node.take();
	assert.equal(seal.open(ticket.slice(), ticket.length), WANTS_AGAIN);
	const again = target.slice(0, seal.again(target, node.id));
	assert.equal(node.hear(CLIENT_ADDRESS, again), QUESTION);
	node.answer(CLIENT_ADDRESS, "blue");
	const [answer] = node.take();
	const opened = answer.slice();
	assert.equal(Buffer.from(opened.subarray(10, seal.open(opened, opened.length) - 4)).toString(), "blue");
	return [first, ticket, again, answer];
}

export function sealedLines(): string[] {
	const frames = {
		members: betweenMembers(false),
		"members, integrity only": betweenMembers(true),
		client: withClient(),
	};
	return Object.entries(frames).flatMap(([name, each]) =>
		each.map((bytes, at) => `sealed, ${name}: ${at + 1} ${Buffer.from(bytes).toString("hex")}`),
	);
}
