import assert from "node:assert/strict";
import { HEAD_BYTES, OUTGOING_KEY, SEQUENCE_AT } from "../../../core/secure/sessions.ts";
import { DROP_REPLAY } from "../../../core/wire/drops.ts";
import { Random } from "../../../sim/random.ts";
import { End, exchange, pair, plain } from "./sealed-ends.ts";

/** @returns the one datagram that the node has sent */
function only(end: End): Uint8Array {
	const [bytes, ...others] = end.take();
	assert.ok(bytes !== undefined && others.length === 0, `${others.length + 1} datagrams instead of one`);
	return bytes;
}

describe("sealed frames between members", () => {
	it("the first short frame waits for the session, at both members", () => {
		for (const [from, to] of [
			[1, 2],
			[2, 1],
		]) {
			const one = new End(from);
			const other = new End(to);
			one.send(to, "vote for me");
			assert.deepEqual(exchange(one, other), ["vote for me"]);
			assert.equal(one.network.handshake.made + other.network.handshake.made, 2);
		}
	});

	it("two nodes that begin at the same time make one session", () => {
		const a = new End(1);
		const b = new End(2);
		a.send(2, "from a");
		b.send(1, "from b");
		assert.deepEqual(exchange(a, b).sort(), ["from a", "from b"]);
		a.send(2, "more");
		b.send(1, "and more");
		assert.deepEqual(exchange(a, b), ["more", "and more"]);
	});

	it("a frame is encrypted and 14 bytes longer", () => {
		const { a } = pair();
		a.send(2, "the secret recipe");
		const sealed = only(a);
		assert.equal(sealed.length, plain(1, 2, "the secret recipe").length + 14);
		assert.equal(Buffer.from(sealed).includes("recipe"), false);
	});

	it("refuses a frame that comes again, at once or later", () => {
		const { a, b } = pair();
		const recorded: Uint8Array[] = [];
		for (let i = 0; i < 200; i++) {
			a.send(2, `${i}`);
			const bytes = only(a);
			recorded.push(bytes.slice());
			assert.equal(b.hear(1, bytes), `${i}`);
		}
		for (const bytes of recorded) assert.equal(b.hear(1, bytes), "");
		assert.equal(b.network.refused(DROP_REPLAY), 200);
	});

	it("tells the driver of each datagram that anyone could have sent, and of no other", () => {
		const [a, b] = [new End(1), new End(2)];
		const tap: Uint8Array[] = [];
		a.send(2, "question");
		a.sayHello(2);
		exchange(a, b, tap);
		const copies = tap.filter((bytes) => bytes[7] === 2);
		// The end of the handshake and the question have proven their sender.
		assert.equal(b.driver.charged, copies.length - 2);
		b.driver.charged = 0;
		for (const bytes of copies) b.hear(1, bytes);
		assert.equal(b.driver.charged, copies.length);
	});

	it("with integrity only, a frame is readable, and counts only once and unchanged", () => {
		const { a, b } = pair({ integrityOnly: true });
		a.send(2, "the door is open");
		const [frame] = a.take();
		assert.ok(Buffer.from(frame).includes("the door is open"));
		for (let bit = 0; bit < 8 * frame.length; bit++) {
			const altered = frame.slice();
			altered[bit >> 3] ^= 1 << (bit & 7);
			assert.equal(b.hear(1, altered), "", `bit ${bit}`);
		}
		assert.deepEqual([b.hear(1, frame), b.hear(1, frame)], ["the door is open", ""]);
	});

	it("a node that encrypts takes no frame that has integrity only", () => {
		const [a, b] = [new End(1, { integrityOnly: true }), new End(2)];
		a.send(2, "question");
		assert.deepEqual(exchange(a, b), []);
	});

	it("a forged frame does not move the window", () => {
		const { a, b } = pair();
		a.send(2, "genuine");
		const genuine = only(a);
		const forged = genuine.slice();
		forged[SEQUENCE_AT] = 0x70;
		assert.equal(b.hear(1, forged), "");
		assert.equal(b.hear(1, genuine), "genuine");
	});

	it("refuses each flipped bit and each truncation", () => {
		const { a, b } = pair();
		a.send(2, "text");
		const genuine = only(a);
		for (let bit = 0; bit < 8 * genuine.length; bit++) {
			const bytes = genuine.slice();
			bytes[bit >>> 3] ^= 1 << (bit & 7);
			assert.equal(b.hear(1, bytes), "", `bit ${bit}`);
		}
		for (let length = 1; length < genuine.length; length++)
			assert.equal(b.hear(1, genuine.slice(0, length)), "", `${length} bytes`);
		assert.deepEqual(b.take(), [], "nothing is answered");
		assert.equal(b.hear(1, genuine), "text");
	});

	it("refuses a frame that is sent back, also with exchanged heads", () => {
		const { a } = pair();
		a.send(2, "text");
		const bytes = only(a);
		assert.equal(a.hear(1, bytes.slice()), "");
		const turned = bytes.slice();
		turned.set(bytes.subarray(4, 7), 7);
		turned.set(bytes.subarray(7, 10), 4);
		assert.equal(a.hear(2, turned), "");
	});

	it("refuses plain frames, and those of another key, key id or cluster", () => {
		const { b } = pair();
		assert.equal(b.hear(1, plain(1, 2, "plain, and long enough")), "");
		const strangers = [{ secret: new Uint8Array(32) }, { keyId: 4 }, { clusterHigh: 1 }];
		for (const options of strangers) {
			const stranger = new End(1, options);
			stranger.send(2, "let me in");
			assert.deepEqual(exchange(stranger, b), []);
			assert.equal(stranger.network.handshake.made, 0);
		}
	});

	it("after a restart of either node, no frame of before counts, and the nodes find each other again", () => {
		for (const restarted of [1, 2]) {
			const tap: Uint8Array[] = [];
			const nodes = [new End(1), new End(2)];
			for (let i = 0; i < 3; i++) {
				nodes[0].send(2, "to 2");
				nodes[1].send(1, "to 1");
				exchange(nodes[0], nodes[1], tap);
			}
			nodes[restarted - 1] = new End(restarted, { bootEpoch: 2 });
			const replay = () => {
				for (const bytes of tap)
					for (const node of nodes) {
						assert.equal(node.hear(3 - node.id, bytes.slice()), "");
					}
			};
			replay();
			exchange(nodes[0], nodes[1]);
			nodes[restarted - 1].send(3 - restarted, "I am back");
			assert.deepEqual(exchange(nodes[0], nodes[1]), ["I am back"]);
			replay();
			exchange(nodes[0], nodes[1]);
			nodes[2 - restarted].send(restarted, "welcome");
			assert.deepEqual(exchange(nodes[0], nodes[1]), ["welcome"]);
		}
	});

	it("a copied handshake does not disturb a session", () => {
		const tap: Uint8Array[] = [];
		const a = new End(1);
		const b = new End(2);
		b.send(1, "first");
		exchange(a, b, tap);
		a.send(2, "second");
		exchange(a, b);
		const { made } = a.network.handshake;
		for (const bytes of tap) {
			a.hear(2, bytes.slice());
			b.hear(1, bytes.slice());
			exchange(a, b);
		}
		assert.equal(a.network.handshake.made, made);
		b.send(1, "third");
		assert.deepEqual(exchange(a, b), ["third"]);
	});

	it("a node that only says HELLO finds out that the other one has another session", () => {
		const a = new End(1);
		const b = new End(2);
		const late: Uint8Array[] = [];
		// The confirmations of two sessions are late. Only the first one still counts, but node 1 uses the second session.
		for (const text of ["first", "second"]) {
			a.send(2, text);
			for (const bytes of a.take()) b.hear(1, bytes);
			for (const bytes of b.take()) a.hear(2, bytes);
			late.push(...a.take());
		}
		for (const bytes of late) b.hear(1, bytes);
		b.send(1, "I lead");
		assert.deepEqual(exchange(a, b), []);
		a.sayHello(2);
		exchange(a, b);
		b.send(1, "I still lead");
		assert.deepEqual(exchange(a, b), ["I still lead"]);
	});

	it("any message of a handshake may be lost", () => {
		for (const first of [1, 2])
			for (let lost = 0; lost < 6; lost++) {
				const a = new End(1);
				const b = new End(2);
				let count = 0;
				const texts: string[] = [];
				for (let round = 0; round < 6; round++) {
					const [from, to] = first === 1 ? [a, b] : [b, a];
					from.send(to.id, `${round}`);
					to.send(from.id, `${round}`);
					while (a.driver.sent.length + b.driver.sent.length > 0)
						for (const [sender, receiver] of [
							[a, b],
							[b, a],
						])
							for (const bytes of sender.take()) if (count++ !== lost) texts.push(receiver.hear(sender.id, bytes));
				}
				assert.equal(texts.filter((text) => text === "5").length, 2, `without message ${lost}`);
			}
	});

	it("whatever is late, lost or doubled while nodes restart, they agree on a session afterwards", () => {
		const random = new Random(1);
		for (let run = 0; run < 1000; run++) {
			const ends = [new End(1), new End(2)];
			const way: { readonly to: number; readonly bytes: Uint8Array }[] = [];
			let bootEpoch = 1;
			const lossPermille = 100 * random.below(9);
			const restartPermille = 10 * random.below(4);
			for (let step = 0; step < 80; step++) {
				const at = random.below(2);
				if (random.chance(500)) ends[at].send(2 - at, `${step}`);
				if (random.chance(restartPermille)) ends[at] = new End(at + 1, { bootEpoch: ++bootEpoch });
				for (const bytes of ends[at].take()) if (!random.chance(lossPermille)) way.push({ to: 1 - at, bytes });
				if (way.length === 0) continue;
				const next = random.below(way.length);
				const { bytes, to } = way[next];
				ends[to].hear(2 - to, bytes.slice());
				if (!random.chance(100)) way.splice(next, 1);
			}
			let texts: string[] = [];
			for (let round = 0; round < 4; round++) {
				for (const end of ends) end.send(3 - end.id, `round ${round}`);
				texts = exchange(ends[0], ends[1]);
			}
			assert.deepEqual(texts, ["round 3", "round 3"], `run ${run}`);
		}
	});

	it("a session is replaced long before its sequence numbers end", () => {
		for (const id of [1, 2]) {
			const { a, b } = pair();
			const sender = id === 1 ? a : b;
			const receiver = id === 1 ? b : a;
			const { made } = sender.network.handshake;
			sender.network.sessions.table.set([0x7f, 0xff, 0xff, 0xff], SEQUENCE_AT);
			sender.send(receiver.id, "half of the numbers");
			assert.deepEqual(exchange(a, b), ["half of the numbers"]);
			assert.equal(sender.network.handshake.made, made + 1);
			assert.ok(sender.network.sessions.table[HEAD_BYTES - 4] === 0, "the numbers begin again");
			sender.send(receiver.id, "on");
			assert.deepEqual(exchange(a, b), ["on"]);
		}
	});

	it("a session without an heir ends before its numbers do", () => {
		const { a, b } = pair();
		a.network.sessions.table.set([0xff, 0xfe, 0xff, 0xff], SEQUENCE_AT);
		a.send(2, "too late");
		a.take();
		b.send(1, "of the ended session");
		assert.equal(a.hear(2, only(b)), "");
		a.send(2, "much too late");
		for (const bytes of a.take()) assert.equal(bytes[0], 0x13, "only handshakes leave");
	});

	it("no nonce is used twice with a key, over restarts with the same random numbers", () => {
		const seen = new Set<string>();
		for (let bootEpoch = 1; bootEpoch <= 20; bootEpoch++) {
			const a = new End(1, { bootEpoch });
			const b = new End(2, { bootEpoch });
			a.send(2, "x");
			exchange(a, b);
			const key = Buffer.from(a.network.sessions.table.subarray(OUTGOING_KEY, OUTGOING_KEY + 16)).toString("hex");
			assert.equal(seen.has(key), false);
			seen.add(key);
		}
	});
});
