/** The cipher of an ESP32 allocates in each call. Without memory a node loses a datagram, and nothing else happens. */
import assert from "node:assert/strict";
import { type Cipher, SEAL_TAG_BYTES } from "../../../core/ports.ts";
import { ClientNetwork } from "../../../core/secure/client-network.ts";
import { ClientSeal } from "../../../core/secure/client-seal.ts";
import { clientKey, Keys, keyOfUser } from "../../../core/secure/keys.ts";
import { DROP_KEY, DROP_TAG } from "../../../core/wire/drops.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { CLUSTER_HIGH, CLUSTER_LOW, Driver, End, exchange, KEY_ID, plain, SECRET } from "./sealed-ends.ts";

const CLUSTER = { clusterHigh: CLUSTER_HIGH, clusterLow: CLUSTER_LOW };
const KEY = { id: KEY_ID, bytes: SECRET };
const QUESTION = "what is the colour of the door?";
const CLIENT = 9;

/** A cipher in which one call finds no memory, and writes nothing. */
class Scarcity {
	callsLeft = Infinity;
	/** Every tag that the cipher has written. */
	readonly tags = new Set<string>();
	readonly cipher: Cipher = {
		...NODE_CIPHER,
		open: (...all) => this.callsLeft-- !== 0 && NODE_CIPHER.open(...all),
		derive: (...all) => this.callsLeft-- !== 0 && NODE_CIPHER.derive(...all),
		seal: (...all) => this.write(() => NODE_CIPHER.seal(...all), all[2], all[5] + all[8]),
		authenticate: (...all) => this.write(() => NODE_CIPHER.authenticate(...all), all[4], all[5]),
	};

	private write(work: () => void, target: Uint8Array, tagAt: number): false | undefined {
		if (this.callsLeft-- === 0) return false;
		work();
		this.tags.add(target.subarray(tagAt, tagAt + SEAL_TAG_BYTES).join());
		return undefined;
	}
}

/** Runs a talk once for each call of the cipher in it. @param talk calls `begin` when its ends exist, and taps the wire */
function failEachCall(talk: (cipher: Cipher, begin: () => void, tap: Uint8Array[]) => void): void {
	for (let call = 0; ; call++) {
		const scarcity = new Scarcity();
		const tap: Uint8Array[] = [];
		talk(scarcity.cipher, () => (scarcity.callsLeft = call), tap);
		for (const bytes of tap)
			assert.ok(scarcity.tags.has(bytes.subarray(-SEAL_TAG_BYTES).join()), `call ${call}: a datagram has no tag`);
		if (scarcity.callsLeft >= 0) return assert.ok(call > 8, `only ${call} calls`);
	}
}

function keysOf({ cipher }: Scarcity): Keys {
	const keys = new Keys(cipher, CLUSTER);
	keys.set([KEY]);
	return keys;
}

describe("a cipher without memory", () => {
	for (const integrityOnly of [false, true])
		it(`costs two members at most one datagram${integrityOnly ? ", with integrity only" : ""}`, () =>
			failEachCall((cipher, begin, tap) => {
				const [a, b] = [1, 2].map((id) => new End(id, { cipher, integrityOnly }));
				const texts: string[] = [];
				begin();
				for (let round = 0; round < 5; round++) {
					a.sayHello(2);
					a.send(2, round < 3 ? "early" : "late");
					b.send(1, round < 3 ? "early" : "late");
					texts.push(...exchange(a, b, tap));
				}
				assert.ok(texts.filter((text) => text === "late").length >= 3, texts.join());
				assert.ok(a.network.refused(DROP_TAG) + b.network.refused(DROP_TAG) <= 1);
			}));

	it("costs a client at most one answer", () =>
		failEachCall((cipher, begin, tap) => {
			const node = new End(1, { cipher });
			const driver = new Driver();
			const key = { id: KEY_ID, user: 0, bytes: clientKey(cipher, CLUSTER, KEY) };
			const client = new ClientNetwork(driver, new ClientSeal(cipher, { random32: () => 5 }, key));
			const question = plain(0, 1, QUESTION, [0, 0]);
			let answers = 0;
			begin();
			for (let round = 0; round < 3; round++) {
				client.send(1, 7, question, question.length);
				for (const { bytes } of driver.sent) {
					if (node.hear(CLIENT, bytes) === QUESTION) node.answer(CLIENT, "green");
					for (const answer of node.take()) {
						tap.push(answer);
						driver.arrive(1, answer);
						if (client.receive(new Uint8Array(1472)) > 0) answers++;
					}
				}
				tap.push(...driver.sent.splice(0).map(({ bytes }) => bytes));
			}
			assert.ok(answers >= 2 && node.network.refused(DROP_KEY) === 0);
		}));

	it("accepts no tag that an earlier check has left in its room", () => {
		const scarcity = new Scarcity();
		const keys = keysOf(scarcity);
		scarcity.callsLeft = 0;
		assert.equal(keys.check(0, new Uint8Array(40), 40, new Uint8Array(SEAL_TAG_BYTES)), 0);
	});

	it("gives no user the key of the user before", () => {
		const scarcity = new Scarcity();
		const keys = keysOf(scarcity);
		const salt = new Uint8Array(8);
		keys.directory = { bytes: salt, find: () => 0 };
		keys.ofClient(KEY_ID, 1);
		scarcity.callsLeft = 0;
		assert.equal(keys.ofClient(KEY_ID, 2), null);
		assert.deepEqual(keys.ofClient(KEY_ID, 2), keyOfUser(NODE_CIPHER, CLUSTER, KEY, 2, salt));
	});

	it("never leaves a node with a key of zeros", () => {
		for (const callsLeft of [0, 1])
			assert.throws(() => keysOf(Object.assign(new Scarcity(), { callsLeft })), /no memory to derive a key/);
	});
});
