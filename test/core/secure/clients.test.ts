/** Frames between a node and clients that have a key: each counts once. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { type ClientKey, ClientSeal, WANTS_AGAIN } from "../../../core/secure/client-seal.ts";
import { clientKey, keyOfUser } from "../../../core/secure/keys.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { cases } from "../../cases.ts";
import { CLUSTER_HIGH, CLUSTER_LOW, End, KEY_ID, plain, SECRET } from "./sealed-ends.ts";

/** Longer than a ticket, as every request. */
const QUESTION = "what is the colour of the door?";

/** A client at an address of its own. The random bits are always the same. */
class Visitor {
	readonly address: number;
	readonly seal: ClientSeal;

	constructor(address: number, secret = SECRET, key?: ClientKey, random32 = () => 5) {
		this.address = address;
		const bytes = clientKey(
			NODE_CIPHER,
			{ clusterHigh: CLUSTER_HIGH, clusterLow: CLUSTER_LOW },
			{ id: KEY_ID, bytes: secret },
		);
		this.seal = new ClientSeal(NODE_CIPHER, { random32 }, key ?? { id: KEY_ID, user: 0, bytes });
	}

	/** @returns the sealed datagram */
	write(node: End, text: string): Uint8Array {
		const frame = plain(0, node.id, text, [0, 0]);
		const target = new Uint8Array(1472);
		return target.slice(0, this.seal.seal(target, frame, frame.length));
	}

	/** Sends a text until the node takes it. @returns the datagram that it took */
	ask(node: End, text: string): Uint8Array {
		const first = this.write(node, text);
		if (node.hear(this.address, first.slice()) === text) return first;
		const [ticket] = node.take();
		assert.ok(ticket.length <= first.length, "the answer is longer than the question");
		assert.equal(this.seal.open(ticket, ticket.length), WANTS_AGAIN);
		const target = new Uint8Array(1472);
		const again = target.slice(0, this.seal.again(target, node.id));
		assert.equal(node.hear(this.address, again.slice()), text);
		return again;
	}

	/** @returns the text of an answer, "" if it is not for this client */
	read(datagram: Uint8Array): string {
		const bytes = datagram.slice();
		const length = this.seal.open(bytes, bytes.length);
		return length <= 0 ? "" : Buffer.from(bytes.subarray(10, length - 4)).toString();
	}
}

describe("sealed frames of clients", () => {
	it("a node takes a request once it has given a ticket, and then each request at once", () => {
		const node = new End(2);
		const client = new Visitor(50);
		client.ask(node, QUESTION);
		assert.equal(node.hear(50, client.write(node, "and of the window?")), "and of the window?");
		node.answer(50, "blue");
		const [answer] = node.take();
		assert.equal(client.read(answer), "blue");
		assert.equal(new Visitor(50, new Uint8Array(32)).read(answer), "");
	});

	it("takes no request twice: at once, after many other clients, or after a restart", () => {
		let node = new End(2);
		const recorded = [new Visitor(50).ask(node, QUESTION)];
		const replay = () => {
			for (const bytes of recorded) for (const from of [50, 51]) assert.equal(node.hear(from, bytes.slice()), "");
			node.take();
		};
		replay();
		for (let i = 0; i < 100; i++) {
			recorded.push(new Visitor(100 + i).ask(node, QUESTION));
			replay();
		}
		node = new End(2, { bootEpoch: 2 });
		replay();
		new Visitor(50).ask(node, QUESTION);
		replay();
	});

	it("knows as many clients at once as it has sessions, and charges each for its ticket alone", () => {
		const node = new End(2);
		const clients = Array.from({ length: 16 }, (_, at) => new Visitor(100 + at));
		for (const client of [...clients, ...clients]) client.ask(node, QUESTION);
		assert.equal(node.driver.charged, clients.length);
	});

	it("a client that was forgotten gets another ticket", () => {
		const node = new End(2);
		const client = new Visitor(50);
		client.ask(node, QUESTION);
		for (let i = 0; i < 16; i++) new Visitor(100 + i).ask(node, QUESTION);
		client.ask(node, QUESTION);
	});

	it("no two clients of a key use the same nonce, and neither does a node", () => {
		const nonces = new Set<string>();
		const note = (bytes: Uint8Array) => {
			const nonce = Buffer.from(bytes.subarray(9, 22)).toString("hex") + bytes[4];
			assert.equal(nonces.has(nonce), false, nonce);
			nonces.add(nonce);
		};
		for (let bootEpoch = 1; bootEpoch < 4; bootEpoch++) {
			const nodes = [1, 2].map((id) => new End(id, { bootEpoch }));
			for (let i = 0; i < 20; i++) {
				const client = new Visitor(50 + i);
				for (const node of nodes) {
					note(client.ask(node, QUESTION));
					node.answer(50 + i, "yes");
					for (const bytes of node.take()) note(bytes);
				}
			}
		}
	});

	it("answers neither a short frame, nor one of another key, nor an altered one", () => {
		const node = new End(2);
		assert.equal(node.hear(50, new Visitor(50).write(node, "?")), "");
		assert.deepEqual(node.take(), []);
		const client = new Visitor(50);
		const genuine = client.ask(node, QUESTION);
		const next = client.write(node, QUESTION);
		for (let at = 22; at < next.length; at++) {
			const bytes = next.slice();
			bytes[at] ^= 1;
			assert.equal(node.hear(50, bytes), "");
		}
		assert.equal(node.hear(50, next), QUESTION);
		assert.deepEqual(node.take(), []);
		assert.equal(genuine.length, next.length);
	});

	it("a client takes no ticket that is late, copied, or for another client", () => {
		const node = new End(2);
		const [one, other] = [new Visitor(50), new Visitor(51)];
		node.hear(50, one.write(node, QUESTION));
		const [ticket] = node.take();
		other.write(node, QUESTION);
		other.write(node, QUESTION);
		assert.equal(other.seal.open(ticket.slice(), ticket.length), 0);
		one.write(node, QUESTION);
		assert.equal(one.seal.open(ticket.slice(), ticket.length), 0);
	});

	it("a first ticket is for the client whose 96 random bits it repeats", () => {
		const drawing = (...words: number[]) => new Visitor(50, SECRET, undefined, () => words.shift() ?? 0);
		const node = new End(2);
		node.hear(50, drawing(1, 2, 3).write(node, QUESTION));
		const [ticket] = node.take();
		const takes = (...words: number[]) => {
			const client = drawing(...words);
			client.write(node, QUESTION);
			return client.seal.open(ticket.slice(), ticket.length) === WANTS_AGAIN;
		};
		assert.deepEqual([takes(1, 2, 3), takes(9, 2, 3), takes(1, 9, 3), takes(1, 2, 9)], [true, false, false, false]);
	});

	it("takes a frame exactly when a plain model does, whatever is late, lost or repeated", async () => {
		const ROWS = 16;
		const step = fc.tuple(
			fc.constantFrom("join", "write", "write", "deliver", "deliver", "deliver"),
			fc.nat(),
			fc.nat(40),
		);
		const run = (steps: (readonly [string, number, number])[]) => {
			const node = new End(2);
			/** A client, with the number of its ticket, its frames, and those that the node has taken. */
			const clients: { visitor: Visitor; ticket: number; frames: Uint8Array[]; taken: Set<number> }[] = [];
			const rows = new Array<number>(ROWS).fill(-1);
			let issued = 0;
			let bits = 0;
			const join = () => {
				const visitor = new Visitor(100 + clients.length, SECRET, undefined, issued % 2 === 0 ? () => 5 : () => ++bits);
				node.hear(visitor.address, visitor.write(node, QUESTION));
				const [ticket] = node.take();
				assert.equal(visitor.seal.open(ticket, ticket.length), WANTS_AGAIN);
				clients.push({ visitor, ticket: issued++, frames: [], taken: new Set() });
			};
			join();
			for (const [kind, which, count] of steps) {
				const { frames, taken, ticket, visitor } = clients[which % clients.length];
				if (kind === "join") for (let at = 0; at <= count % 8; at++) join();
				else if (kind === "write" || frames.length === 0)
					for (let at = 0; at <= count; at++) frames.push(visitor.write(node, QUESTION));
				else {
					const frame = Math.max(0, frames.length - 1 - count);
					const isKnown = rows[ticket % ROWS] <= ticket;
					const isFresh = isKnown && !taken.has(frame) && frame > Math.max(...taken) - 32;
					assert.equal(node.hear(visitor.address, frames[frame].slice()), isFresh ? QUESTION : "");
					assert.equal(node.take().length, isKnown ? 0 : 1, "only a forgotten client gets a ticket");
					if (!isKnown) issued++;
					if (!isFresh) continue;
					taken.add(frame);
					rows[ticket % ROWS] = ticket;
				}
			}
		};
		// Most steps concern a few clients, so that their windows move far.
		const few = step.map(([kind, which, count]) => [kind, which % 3 === 0 ? which : 16 * (which % 2), count] as const);
		await fc.assert(fc.property(fc.array(few, { minLength: 80, maxLength: 120 }), run), {
			numRuns: cases(100),
			seed: 34,
		});
	});

	it("a client's own key works until its salt changes or it is removed", () => {
		const node = new End(2);
		const salt = new Uint8Array(8).fill(1);
		let isKnown = true;
		node.network.keys.directory = { bytes: salt, find: (user) => (isKnown && user === 300 ? 0 : -1) };
		const asked: number[] = [];
		node.network.judge = { admits: (_bytes, _length, user) => asked.push(user) > 0 };
		const cluster = { clusterHigh: CLUSTER_HIGH, clusterLow: CLUSTER_LOW };
		const clientOf = (user: number) => {
			const bytes = keyOfUser(NODE_CIPHER, cluster, { id: KEY_ID, bytes: SECRET }, user, salt.slice());
			return new Visitor(50 + asked.length, SECRET, { id: KEY_ID, user, bytes });
		};
		const client = clientOf(300);
		client.ask(node, QUESTION);
		node.answer(client.address, "blue");
		assert.equal(client.read(node.take()[0]), "blue");
		assert.deepEqual(asked, [300]);
		const refuses = (one: Visitor) => {
			assert.equal(node.hear(one.address, one.write(node, QUESTION)), "");
			assert.deepEqual(node.take(), []);
		};
		refuses(clientOf(301));
		salt.fill(2);
		refuses(client);
		clientOf(300).ask(node, QUESTION);
		node.network.judge = null;
		refuses(client);
		isKnown = false;
		refuses(clientOf(300));
	});

	it("drops a frame whose key has id 0", () => {
		const node = new End(2);
		const bytes = new Visitor(50).write(node, QUESTION);
		bytes[1] = 0;
		assert.equal(node.hear(50, bytes), "");
		assert.deepEqual(node.take(), []);
	});
});
