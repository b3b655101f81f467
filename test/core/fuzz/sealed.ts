/**
 * Sealed frames of members and clients, mutated by someone who does not have the key, and random bytes. The node must obey
 * none and throw nothing. Its only answer is a ticket for a client, which is never longer than the question.
 */
import assert from "node:assert/strict";
import { compare, crc32c } from "../../../core/bytes.ts";
import { DATAGRAM_BYTES } from "../../../core/limits.ts";
import { TICKET } from "../../../core/secure/client-frames.ts";
import { ClientSeal } from "../../../core/secure/client-seal.ts";
import { clientKey } from "../../../core/secure/keys.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { CLUSTER_HIGH, CLUSTER_LOW, End, exchange, KEY_ID, plain, SECRET } from "../secure/sealed-ends.ts";
import { INSERTED_MAX, MUTATIONS_MAX, mutate, Random } from "./mutation.ts";
import type { ShapeOutcome } from "./shape.ts";

const TEXTS = ["a", "a heartbeat, as long as most", "an append of some entries ".repeat(4)];
const CLIENT = 9;

/** @returns two members with a session, and what an attacker has heard: handshakes, a HELLO, frames of member and client */
function heardOn(one: End, other: End): Uint8Array[] {
	const heard: Uint8Array[] = [];
	one.send(other.id, "first");
	exchange(one, other, heard);
	for (const text of TEXTS) one.send(other.id, text);
	one.sayHello(other.id);
	exchange(one, other, heard);
	const cluster = { clusterHigh: CLUSTER_HIGH, clusterLow: CLUSTER_LOW };
	const bytes = clientKey(NODE_CIPHER, cluster, { id: KEY_ID, bytes: SECRET });
	const seal = new ClientSeal(NODE_CIPHER, { random32: () => 7 }, { id: KEY_ID, user: 0, bytes });
	for (const text of TEXTS) {
		const sealed = new Uint8Array(DATAGRAM_BYTES);
		const request = plain(0, other.id, text, [0, 1]);
		heard.push(sealed.slice(0, seal.seal(sealed, request, request.length)));
	}
	return heard;
}

/** Writes random bytes, or a frame with some mutations. @returns its length */
function forge(random: Random, heard: readonly Uint8Array[], target: Uint8Array): number {
	if (random.below(8) === 0) {
		const length = 1 + random.below(64);
		for (let i = 0; i < length; i++) target[i] = random.below(256);
		return length;
	}
	const genuine = heard[random.below(heard.length)];
	target.set(genuine);
	let length = genuine.length;
	for (let left = 1 + random.below(MUTATIONS_MAX); left > 0; left--)
		length = mutate(random, target, random.below(length), length, 1);
	// Some mutations change nothing.
	if (compare(target, 0, length, genuine, 0, genuine.length) === 0) target[length - 1] ^= 1;
	return length;
}

/** @returns the inputs as refused, and a digest of all tickets */
export function receiveForgeries(inputs: number, seed: number): ShapeOutcome {
	const random = new Random(seed);
	const [member, node] = [new End(1), new End(3)];
	const heard = heardOn(member, node);
	const forged = new Uint8Array(DATAGRAM_BYTES + MUTATIONS_MAX * INSERTED_MAX);
	const inbox = new Uint8Array(forged.length);
	const outcome: ShapeOutcome = { accepted: 0, refused: 0, digest: 0 };
	for (let input = 0; input < inputs; input++) {
		const length = forge(random, heard, forged);
		node.driver.arrive(CLIENT, forged.subarray(0, length));
		assert.ok(node.network.receive(inbox) < 0, `obeyed ${Buffer.from(forged.subarray(0, length)).toString("hex")}`);
		const answers = node.take();
		outcome.refused++;
		if (answers.length === 0) continue;
		const [answer] = answers;
		assert.ok(answers.length === 1 && answer[0] === TICKET && answer.length <= length, "another answer than a ticket");
		outcome.digest = crc32c(outcome.digest, answer, 0, answer.length);
	}
	member.send(node.id, "still here");
	assert.deepEqual(exchange(member, node), ["still here"], "the session does not work any more");
	return outcome;
}
