/** Rotation of the cluster's key: on a node's flash, between two nodes, and in a cluster that serves. */
import assert from "node:assert/strict";
import { Medium } from "../../../core/journal/medium/medium.ts";
import { changeSecrets, readSecrets, settleSecrets } from "../../../core/journal/secret.ts";
import { PROFILE_S } from "../../../core/limits.ts";
import { BAD_REQUEST, CONFLICT, DONE, NO_SPACE } from "../../../core/reasons.ts";
import { KeyOrders, secretsAfter } from "../../../core/replica/admin/key-orders.ts";
import { formatNode, joiningConfiguration } from "../../../core/replica/format.ts";
import { OUTGOING } from "../../../core/secure/sessions.ts";
import { KEYS_ADD, KEYS_REMOVE, KEYS_USE } from "../../../core/wire/client-messages.ts";
import { SimulatedFlash, TORN_FAULTS } from "../../../sim/flash/simulated-flash.ts";
import { Random } from "../../../sim/random.ts";
import { End, exchange, KEY_ID, SECRET } from "./sealed-ends.ts";

const IDENTITY = { clusterHigh: 1, clusterLow: 2, id: 1, incarnation: 1 };
const NEXT = new Uint8Array(32).fill(7);
const FIRST = { id: KEY_ID, bytes: SECRET };
const SECOND = { id: 4, bytes: NEXT };

function formatted(): SimulatedFlash {
	const flash = new SimulatedFlash(128 * 1024, 4096);
	flash.powerOn();
	formatNode(flash, PROFILE_S, IDENTITY, joiningConfiguration(IDENTITY), 0, [FIRST]);
	return flash;
}

function mediumOf(flash: SimulatedFlash): Medium {
	return new Medium(flash, 4096);
}

describe("rotation of the cluster's key", () => {
	it("each step can be repeated, and none leaves the cluster without a key", () => {
		assert.deepEqual(secretsAfter([FIRST], KEYS_ADD, 4, NEXT), [FIRST, SECOND]);
		assert.deepEqual(secretsAfter([FIRST, SECOND], KEYS_USE, 4, NEXT), [SECOND, FIRST]);
		assert.deepEqual(secretsAfter([SECOND, FIRST], KEYS_REMOVE, KEY_ID, NEXT), [SECOND]);
		const same = [SECOND, FIRST];
		assert.equal(secretsAfter(same, KEYS_ADD, 4, NEXT), same);
		assert.equal(secretsAfter(same, KEYS_USE, 4, NEXT), same);
		assert.equal(secretsAfter(same, KEYS_REMOVE, 9, NEXT), same);
		assert.equal(secretsAfter(same, KEYS_REMOVE, 4, NEXT), null, "the key in use");
		assert.equal(secretsAfter(same, KEYS_ADD, 4, SECRET), null, "another key of the same id");
		assert.equal(secretsAfter(same, KEYS_ADD, 5, NEXT), null, "a third key");
		assert.equal(secretsAfter([FIRST], KEYS_USE, 4, NEXT), null, "an unknown key");
	});

	it("members at neighbouring steps understand each other, and after the last one a session of the old key ends", () => {
		const flashes = [formatted(), formatted()];
		const ends = [new End(1), new End(2)];
		const orders = ends.map(({ network }, at) => new KeyOrders(mediumOf(flashes[at]), network));
		const say = () => {
			for (const end of ends) end.send(3 - end.id, `from ${end.id}`);
			assert.deepEqual(exchange(ends[0], ends[1]).sort(), ["from 1", "from 2"]);
		};
		say();
		for (const [step, id] of [
			[KEYS_ADD, 4],
			[KEYS_USE, 4],
			[KEYS_REMOVE, KEY_ID],
		]) {
			for (const order of orders) {
				const bytes = step === KEYS_ADD ? Uint8Array.of(0, id, ...NEXT) : Uint8Array.of(0, id);
				assert.equal(order.follow(step, bytes, 1, bytes.length - 1), DONE);
				// At the last step, the node opens a session of the new key.
				ends[orders.indexOf(order)].send(2 - orders.indexOf(order), "still here");
				assert.deepEqual(exchange(ends[0], ends[1]), ["still here"]);
				say();
			}
		}
		for (const flash of flashes) assert.deepEqual(readSecrets(flash), [SECOND]);
		for (const { network } of ends) assert.equal(network.sessions.table[OUTGOING + 1], 4, "a session of the old key");
		const stranger = new End(1);
		stranger.send(2, "I was away");
		assert.deepEqual(exchange(stranger, ends[1]), []);
	});

	it("the first frame after the old key's end opens a session, also if the old session carried no frame", () => {
		for (const sender of [0, 1]) {
			const ends = [new End(1), new End(2)];
			// So it is between two followers.
			ends[0].sayHello(2);
			exchange(ends[0], ends[1]);
			for (const { network } of ends) network.setKeys([SECOND]);
			ends[sender].send(2 - sender, "vote for me");
			assert.deepEqual(exchange(ends[0], ends[1]), ["vote for me"]);
		}
	});

	it("refuses other orders", () => {
		const orders = new KeyOrders(mediumOf(formatted()), new End(1).network);
		for (const [step, ...bytes] of [
			[0, 1],
			[4, 1],
			[KEYS_ADD, 4],
			[KEYS_USE],
			[KEYS_USE, 4, 4],
			[KEYS_ADD, 0, ...NEXT],
		])
			assert.equal(orders.follow(step, Uint8Array.from(bytes), 0, bytes.length), BAD_REQUEST);
		assert.equal(orders.follow(KEYS_USE, Uint8Array.of(4), 0, 1), CONFLICT);
	});

	it("says so when the flash is worn out, however often the order comes", () => {
		const flash = formatted();
		const orders = new KeyOrders(mediumOf(flash), new End(1).network);
		const add = Uint8Array.of(4, ...NEXT);
		flash.stuck.add(0);
		for (let i = 0; i < 3; i++) assert.equal(orders.follow(KEYS_ADD, add, 0, add.length), NO_SPACE);
	});

	it("uses the keys of an order that comes again, although the flash has them already", () => {
		const medium = mediumOf(formatted());
		const { network } = new End(1);
		// So it is when a record that a power cut left reads as whole only after the boot.
		changeSecrets(medium, [FIRST, SECOND]);
		const add = Uint8Array.of(4, ...NEXT);
		assert.equal(new KeyOrders(medium, network).follow(KEYS_ADD, add, 0, add.length), DONE);
		assert.deepEqual([...network.keys.ids], [KEY_ID, 4]);
	});

	it("shows a member that has another key, also one with the same id", () => {
		for (const options of [{ keyId: 4 }, { secret: NEXT }]) {
			const [member, stranger] = [new End(1), new End(2, options)];
			member.sayHello(2);
			assert.equal(member.network.hasOtherKey(2, 1), false);
			stranger.sayHello(1);
			exchange(member, stranger);
			assert.equal(member.network.hasOtherKey(2, 1), true);
		}
	});

	for (const kind of TORN_FAULTS)
		it(`a power cut leaves the keys of before or after, and they stay: ${kind}`, () => {
			const random = new Random(3);
			for (let skip = 0; skip < 12; skip++) {
				const flash = formatted();
				flash.arm(random, kind, skip);
				try {
					changeSecrets(mediumOf(flash), [FIRST, SECOND]);
				} catch {
					flash.powerOn();
				}
				flash.disarm();
				settleSecrets(mediumOf(flash));
				const found = readSecrets(flash);
				assert.ok(found.length === 1 || found.length === 2);
				assert.deepEqual(found, [FIRST, SECOND].slice(0, found.length));
				for (let boot = 0; boot < 5; boot++) {
					flash.powerOn();
					assert.deepEqual(readSecrets(flash), found);
				}
			}
		});
});
