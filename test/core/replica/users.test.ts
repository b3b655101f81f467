/** Whole members with a key, and users with rights of their own (docs/internals/design.md#users). */
import assert from "node:assert/strict";
import type { Call } from "../../../core/client/call.ts";
import { changeKeys } from "../../../core/client/node-calls.ts";
import { grant, revoke } from "../../../core/client/store-calls.ts";
import { OPENINGS_LEVEL } from "../../../core/level.ts";
import { PROFILE_S } from "../../../core/limits.ts";
import { FIRST_LEVEL } from "../../../core/raft/data/levels.ts";
import {
	BAD_REQUEST,
	DONE,
	FORBIDDEN,
	isRefusal,
	KEY_NOT_FOUND,
	LEVEL_NOT_SPOKEN,
	OUTCOME_UNKNOWN,
} from "../../../core/reasons.ts";
import { MAY_ADMINISTER, MAY_READ, MAY_READ_LOCALLY, MAY_WRITE } from "../../../core/replica/kv/users.ts";
import { USERS_BEGIN, USERS_END } from "../../../core/user-keys.ts";
import * as messages from "../../../core/wire/client-messages.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { CALM } from "../../../sim/options/links.ts";
import { isolate, stopAll } from "../../../sim/rights/accidents.ts";
import { Guest, OWNER, recordKey, recordOf, type User, userWith, type Verb } from "../../../sim/rights/guest.ts";
import { tryRights } from "../../../sim/rights/trial.ts";
import { ALL, change, enter, put, read, remove, removeRange } from "../../../sim/rights/verbs.ts";
import { clientAddress } from "../../../sim/world/client-end.ts";
import { World } from "../../../sim/world/world.ts";
import { cases } from "../../cases.ts";
import { followerOf, leaderOf, started } from "./asked-world.ts";

const LIMITS = { ...PROFILE_S, logEntries: 32, snapshotEvery: 32 };
const DOOR = userWith(1, MAY_READ | MAY_WRITE, "door/", 1);
const KEEPER = userWith(2, MAY_ADMINISTER, "", 2);
const ANYWHERE = userWith(3, MAY_READ | MAY_WRITE, "", 3);
const NEW_KEY = Uint8Array.of(9, ...new Uint8Array(32));
const RECORDS = [String.fromCharCode(...USERS_BEGIN), String.fromCharCode(...USERS_END)] as const;

class House {
	readonly world: World;
	readonly owner: Guest;
	private endpoints = 0;

	constructor(level: number, hasKey = true) {
		const options = { seed: 1, nodes: 3, limits: LIMITS, flashBytes: 128 * 1024, network: CALM, level };
		this.world = started(new World(hasKey ? { ...options, cipher: NODE_CIPHER } : options));
		this.owner = this.guest(OWNER);
		for (const user of [DOOR, KEEPER, ANYWHERE]) this.done(this.owner, enter(user));
		this.world.run(this.world.nowMs + 500);
	}

	guest(user: User, endpoint = this.endpoints++): Guest {
		const guest = new Guest(this.world, endpoint, user);
		guest.client.leader.seen(this.world.nodes.indexOf(leaderOf(this.world)), 1);
		return guest;
	}

	ask(guest: Guest, verb: Verb): Call {
		const answers: Call[] = [];
		assert.ok(guest.call(verb, (call) => answers.push({ ...call } as Call)));
		assert.ok(this.world.runUntil(() => answers.length > 0, this.world.nowMs + 20_000));
		return answers[0];
	}

	done(guest: Guest, verb: Verb): Call {
		const call = this.ask(guest, verb);
		assert.equal(call.reason, DONE);
		return call;
	}

	/**
	 * Makes a write whose first answer is lost. Its client waits while `meanwhile` runs, and then tries again.
	 * @param isOld true for a client that believes each refusal, as those up to release 0.5.0 do
	 */
	retried(user: User, verb: Verb, meanwhile: () => void, isOld: boolean): number {
		const { world } = this;
		const guest = this.guest(user, 30);
		const link = [leaderOf(world).address, clientAddress(30)] as const;
		const { calls } = guest.client.attempts;
		let reason = -1;
		guest.call(verb, (call) => (reason = call.reason));
		const isSent = () => calls[0].operation === messages.OPERATION_WRITE && calls[0].attempts > 0;
		assert.ok(world.runUntil(isSent, world.nowMs + 2000));
		world.links.cut(...link);
		calls[0].timerMs += 5000;
		world.run(world.nowMs + 100);
		meanwhile();
		world.links.mend(...link);
		if (isOld) guest.listener = { sends: (_guest, call) => (call.flags = 0), reads: () => undefined };
		world.runUntil(() => reason >= 0, world.nowMs + 20_000);
		return reason;
	}

	/** @returns how many keys a client finds in a range */
	count(guest: Guest, from: string, to: string): number {
		return this.done(guest, read(messages.OPERATION_RANGE, 0, from, to)).version;
	}
}

for (const level of [FIRST_LEVEL, OPENINGS_LEVEL])
	describe(`users at level ${level}`, () => {
		it("a member that starts alone from a snapshot obeys no key that its log removes", () => {
			const house = new House(level);
			const { owner, world } = house;
			for (let at = 0; at < 40; at++) house.done(owner, put("safe/1", `${at}`));
			const keeper = house.guest(KEEPER);
			house.done(owner, remove(recordKey(KEEPER)));
			stopAll(world);
			world.boot(world.nodes[0]);
			assert.ok(world.nodes[0].replica?.status.sealed?.keys.ofClient(7, KEEPER.id), "the snapshot has the user");
			assert.ok(isRefusal(house.ask(keeper, read(messages.OPERATION_LOCAL_GET, 0, "safe/1")).reason));
			assert.ok(isRefusal(house.ask(keeper, (client, call) => changeKeys(client, call, 1, 1, NEW_KEY)).reason));
			assert.ok(isRefusal(house.ask(keeper, (client, call) => client.status(call, 1)).reason));
			house.done(owner, read(messages.OPERATION_LOCAL_GET, 0, "safe/1"));
		});

		it("a member obeys an administrator's order, but not while it is cut off", () => {
			const house = new House(level);
			const node = followerOf(house.world);
			const keeper = house.guest(KEEPER);
			const order = (step: number, bytes: Uint8Array) =>
				house.ask(keeper, (client, call) => changeKeys(client, call, node.id, step, bytes)).reason;
			assert.equal(order(messages.KEYS_ADD, NEW_KEY), DONE);
			isolate(house.world, node, true);
			house.done(house.owner, remove(recordKey(KEEPER)));
			assert.ok(isRefusal(order(messages.KEYS_USE, NEW_KEY.subarray(0, 1))));
			assert.equal(node.replica?.status.sealed?.keys.ids[0], 7);
		});

		it("the next client at an endpoint gets no answer that was meant for another user", () => {
			const house = new House(level);
			const { revision } = house.done(house.owner, put("safe/1", "old"));
			const watcher = house.guest(OWNER, 9);
			watcher.call(read(messages.OPERATION_WATCH, 0, "safe/1", "", revision + 1), () => undefined);
			house.world.run(house.world.nowMs + 100);
			watcher.vanish();
			const next = house.guest(DOOR, 9);
			const frames: string[] = [];
			next.listener = { sends: () => undefined, reads: (_guest, frame) => frames.push(frame) };
			house.done(next, (client, call) => client.status(call, 1));
			house.done(house.owner, put("safe/1", "secret"));
			house.world.run(house.world.nowMs + 500);
			assert.equal(frames.length, 1);
		});

		it("the next user with an id gets no answer that was meant for the last one", () => {
			const house = new House(level);
			const { revision } = house.done(house.owner, put("door/1", "old"));
			const watcher = house.guest(DOOR, 9);
			watcher.call(read(messages.OPERATION_WATCH, 0, "door/1", "", revision + 1), () => undefined);
			house.world.run(house.world.nowMs + 100);
			watcher.vanish();
			const window = userWith(DOOR.id, MAY_READ, "window/", 4);
			house.done(house.owner, remove(recordKey(DOOR)));
			house.done(house.owner, enter(window));
			const next = house.guest(window, 9);
			house.done(next, (client, call) => client.status(call, 1));
			const frames: string[] = [];
			next.listener = { sends: () => undefined, reads: (_guest, frame) => frames.push(frame) };
			house.done(house.owner, put("door/1", "secret"));
			house.world.run(house.world.nowMs + 500);
			assert.deepEqual(frames, []);
		});

		for (const isOld of [false, true])
			describe(`the retry of ${isOld ? "an earlier" : "today's"} client`, () => {
				function demote(house: House): void {
					house.done(house.owner, remove(recordKey(DOOR)));
					house.done(house.owner, enter({ ...DOOR, rights: MAY_READ }));
				}

				it("is not denied after a change of rights", () => {
					const house = new House(level);
					assert.equal(
						house.retried(DOOR, put("door/1", "x"), () => demote(house), isOld),
						OUTCOME_UNKNOWN,
					);
					assert.equal(house.count(house.owner, "door/", "door0"), 1);
				});

				it("is not denied after its lease has gained a foreign key", () => {
					const house = new House(level);
					const { lease } = house.done(house.owner, (client, call) => grant(client, call, 60));
					const attach = () => house.done(house.owner, put("safe/1", "x", lease));
					assert.equal(house.retried(DOOR, put("door/1", "x", lease), attach, isOld), OUTCOME_UNKNOWN);
				});

				it("is not denied after a key has come into the way of its deletion", () => {
					const house = new House(level);
					const block = () => house.done(house.owner, put("\0a", "x"));
					assert.ok(!isRefusal(house.retried(OWNER, removeRange("\0", "\0"), block, isOld)));
				});

				// Below level 3, the store does not know whether it has forgotten a session.
				if (!isOld || level === OPENINGS_LEVEL)
					it("is not denied after its session has been evicted too", () => {
						const house = new House(level);
						const evict = () => {
							demote(house);
							for (let at = 0; at <= LIMITS.sessions; at++) house.done(house.guest(OWNER), put("safe/1", "x"));
						};
						assert.equal(house.retried(DOOR, put("door/1", "x"), evict, isOld), OUTCOME_UNKNOWN);
					});

				it("is refused if its first copy was", () => {
					assert.equal(
						new House(level).retried(DOOR, put("safe/1", "x"), () => {}, isOld),
						FORBIDDEN,
					);
				});
			});

		it("a user cannot write in the session of another client", () => {
			const house = new House(level);
			const door = house.guest(DOOR);
			house.done(house.owner, put("safe/1", "first"));
			const { id, sequence } = house.owner.client.attempts.session;
			Object.assign(door.client.attempts.session, { id, sequence: sequence + 5 });
			assert.equal(house.ask(door, put("door/1", "x")).reason, FORBIDDEN);
			assert.equal(house.ask(door, (client, call) => client.close(call)).reason, FORBIDDEN);
			assert.equal(house.done(house.owner, put("safe/1", "second")).version, 2);
		});

		for (const pauseMs of [5, 150, 300])
			it(`the owner removes a user that asks for more sessions, and writes in each after ${pauseMs} ms`, () => {
				const house = new House(level);
				const { world } = house;
				const write = (guest: Guest) => guest.call(put("door/1", "x"), () => world.after(pauseMs, () => write(guest)));
				for (let at = 0; at < LIMITS.sessions + 4; at++) write(house.guest(DOOR));
				world.run(world.nowMs + 3000);
				assert.equal(
					leaderOf(world).replica?.member?.store.sessions.find(house.owner.client.attempts.session.id),
					undefined,
				);
				house.done(house.guest(OWNER), remove(recordKey(DOOR)));
			});

		it("a user does not end a lease while the log has a put that attaches a foreign key to it", () => {
			const house = new House(level);
			const door = house.guest(DOOR);
			for (const attach of [put, (key: string, value: string, lease: number) => change({ key, value, lease })]) {
				const { lease } = house.done(door, (client, call) => grant(client, call, 600));
				house.done(house.owner, put("safe/1", "x"));
				const { raft } = leaderOf(house.world).replica?.member ?? assert.fail();
				house.owner.call(attach("safe/1", "leased", lease), () => undefined);
				house.world.runUntil(() => raft.log.lastIndex > raft.appliedIndex, Infinity);
				assert.equal(house.ask(door, (client, call) => revoke(client, call, lease)).reason, FORBIDDEN);
				assert.equal(house.count(house.owner, "safe/", "safe0"), 1);
			}
		});

		it("ranges, watches and deletions pass over the records", () => {
			const house = new House(level);
			const { owner } = house;
			const anywhere = house.guest(ANYWHERE);
			house.done(owner, put("\0a", "before the records"));
			house.done(owner, put("door/1", "behind them"));
			assert.deepEqual([house.count(owner, "", ""), house.count(anywhere, ALL, ALL)], [2, 2]);
			assert.equal(house.done(owner, read(messages.OPERATION_WATCH, 0, ALL, ALL, 1)).version, 2);
			assert.equal(house.ask(owner, read(messages.OPERATION_GET, 0, recordKey(DOOR))).reason, KEY_NOT_FOUND);
			for (const guest of [owner, anywhere])
				for (const verb of [removeRange(ALL, ALL), change([ALL, ALL])])
					assert.equal(house.ask(guest, verb).reason, level === FIRST_LEVEL ? LEVEL_NOT_SPOKEN : DONE);
			assert.equal(house.count(owner, ALL, ALL), level === FIRST_LEVEL ? 2 : 0);
			assert.deepEqual([house.count(owner, ...RECORDS), house.count(anywhere, ...RECORDS)], [3, 3], "a backup asks so");
		});

		it("the deletion of all keys keeps the users", () => {
			const house = new House(level);
			const { owner } = house;
			for (const guest of [owner, house.guest(ANYWHERE)])
				for (const verb of [removeRange(ALL, ALL), change([ALL, ALL]), removeRange(ALL, "e")]) {
					for (const key of ["\x01", "door/1"]) house.done(owner, put(key, "x"));
					house.done(guest, verb);
					assert.deepEqual([house.count(owner, ALL, ALL), house.count(owner, ...RECORDS)], [0, 3]);
				}
		});

		it("the deletion of all keys does not overlook a key before the records that is still in the log", () => {
			const house = new House(level);
			const anywhere = house.guest(ANYWHERE);
			house.done(anywhere, put("door/1", "x"));
			const { raft } = leaderOf(house.world).replica?.member ?? assert.fail();
			for (const verb of [put("\0a", "x"), change({ key: "\0a", value: "x" })]) {
				house.owner.call(verb, () => undefined);
				house.world.runUntil(() => raft.log.lastIndex > raft.appliedIndex, Infinity);
				const { reason } = house.ask(anywhere, removeRange(ALL, ALL));
				assert.equal(house.count(anywhere, ALL, ALL), reason === DONE ? 0 : 2);
				house.world.run(house.world.nowMs + 100);
				house.ask(house.owner, remove("\0a"));
			}
		});

		it("a user with the right to read locally needs no leader for that, even after a boot", () => {
			const house = new House(level);
			const { owner, world } = house;
			const user = userWith(4, MAY_READ | MAY_READ_LOCALLY, "door/", 4);
			house.done(owner, enter(user));
			for (let at = 0; at < 40; at++) house.done(owner, put("door/1", `${at}`));
			const [panel, door] = [house.guest(user), house.guest(DOOR)];
			const check = () => {
				house.done(panel, read(messages.OPERATION_LOCAL_GET, 0, "door/1"));
				house.done(panel, read(messages.OPERATION_LOCAL_RANGE, 0, "door/", "door0"));
				assert.equal(house.ask(panel, read(messages.OPERATION_LOCAL_GET, 0, "safe/1")).reason, FORBIDDEN);
				assert.ok(isRefusal(house.ask(door, read(messages.OPERATION_LOCAL_GET, 0, "door/1")).reason));
			};
			isolate(world, world.nodes[0], true);
			check();
			stopAll(world);
			world.boot(world.nodes[0]);
			check();
		});

		it("only the commands of `balsa user` change a record, and none gives an administrator a prefix", () => {
			const house = new House(level);
			const [key, value] = [recordKey(DOOR), recordOf(KEEPER)];
			for (const verb of [put(key, value), change({ key, value }), change([key, ""]), removeRange(key, "")])
				assert.equal(house.ask(house.owner, verb).reason, FORBIDDEN);
			assert.equal(house.ask(house.owner, enter(userWith(4, MAY_ADMINISTER, "door/", 4))).reason, BAD_REQUEST);
		});

		it("without a key, the keys of records are keys like all others", () => {
			const house = new House(level, false);
			house.done(house.owner, put(recordKey(DOOR), "mine"));
			assert.equal(house.count(house.owner, ALL, ALL), 3);
			assert.equal(house.done(house.owner, removeRange(ALL, ALL)).version, 3);
		});
	});

describe("users in the simulator", () => {
	it("learn and change nothing outside their rights", () => {
		let obeyed = 0;
		for (let seed = 1; seed <= cases(30); seed++) obeyed += tryRights(seed, NODE_CIPHER).obeyed;
		assert.ok(obeyed > 20, `only ${obeyed} calls got through`);
	});
});
