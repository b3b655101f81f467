/**
 * One seed of a cluster with several users (docs/internals/simulator.md). Each user tries what it may and what it may not. Clients
 * vanish, their endpoints pass to other users, and the owner replaces and removes keys. The oracle judges all of it.
 */
import type { Call } from "../../core/client/call.ts";
import { grant, revoke } from "../../core/client/store-calls.ts";
import { GRANT } from "../../core/command.ts";
import { HIGHEST_LEVEL, OPENINGS_LEVEL } from "../../core/level.ts";
import { type Limits, PROFILE_S } from "../../core/limits.ts";
import type { Cipher } from "../../core/ports.ts";
import { FIRST_LEVEL } from "../../core/raft/data/levels.ts";
import { CONFLICT, DONE, KEY_NOT_FOUND } from "../../core/reasons.ts";
import { MAY_ADMINISTER, MAY_READ, MAY_WRITE } from "../../core/replica/kv/users.ts";
import * as messages from "../../core/wire/client-messages.ts";
import { COMMAND_KEYS, drawTree } from "../options/engines.ts";
import { CALM } from "../options/links.ts";
import { Random } from "../random.ts";
import { type SimulatedNode, World } from "../world/world.ts";
import { isolate, restore, startAll, stopAll } from "./accidents.ts";
import { Guest, OWNER, recordKey, recordOf, type User, userWith, type Verb } from "./guest.ts";
import { Oracle, valueFor } from "./oracle.ts";
import { ALL, change, enter, put, read, remove, removeRange } from "./verbs.ts";

/** Snapshots come often, and sessions are scarce. */
const LIMITS: Limits = Object.freeze({
	...PROFILE_S,
	logEntries: 32,
	snapshotEvery: 32,
	keys: 16,
	valueBytes: 64,
	liveBytes: 1024,
	historyBytes: 1024,
	sessions: 6,
	commandKeys: COMMAND_KEYS,
});
const PREFIXES = ["door/", "lamp/", "safe/"];
const BOTH = MAY_READ | MAY_WRITE;
const ROLES: readonly (readonly [number, string])[] = [
	[BOTH, "door/"],
	[BOTH, "door/"],
	[BOTH, "lamp/"],
	[MAY_WRITE, "lamp/"],
	[MAY_READ, "safe/"],
	[BOTH, ""],
	[MAY_ADMINISTER, ""],
];
const IDS = 3;
const ENDPOINTS = 4;
const READS = [messages.OPERATION_GET, messages.OPERATION_FOLLOWER_GET, messages.OPERATION_LOCAL_GET];

/** What a seed has done. */
export interface Tally {
	entries: number;
	frames: number;
	/** Calls that users have got through, and calls of removed keys. */
	obeyed: number;
	outlawed: number;
	removals: number;
	restarts: number;
	restores: number;
}

class Trial {
	readonly tally: Tally = { entries: 0, frames: 0, obeyed: 0, outlawed: 0, removals: 0, restarts: 0, restores: 0 };
	private readonly world: World;
	private readonly random: Random;
	private readonly oracle = new Oracle();
	/** Every key that was ever made; and by id the one in force with the revision of its record, as far as the owner knows. */
	private readonly users: User[] = [];
	private readonly records = new Map<number, { user: User | null; revision: number }>();
	private readonly guests: Guest[] = [];
	private readonly owner: Guest;
	/** The leases that were granted last. */
	private leases: number[] = [];
	private revision = 0;
	/** Since then, one member runs alone after a stop of all; else Infinity. */
	private aloneMs = Infinity;

	constructor(seed: number, cipher: Cipher) {
		const random = new Random(seed ^ 0x3c6ef372);
		const hasTree = random.chance(250);
		const faults = { lossPermille: 20, duplicatePermille: 20, replayPermille: 10, replayMsMax: 1500 };
		this.random = random;
		this.world = new World({
			seed,
			nodes: 3,
			limits: LIMITS,
			flashBytes: 96 * 1024,
			network: { ...CALM, ...(random.chance(400) ? faults : {}), delayMsMax: random.between(2, 25) },
			level: [FIRST_LEVEL, OPENINGS_LEVEL][random.below(8)] ?? HIGHEST_LEVEL,
			treeOf: (id) => (hasTree && id === 3 ? drawTree(seed, id, LIMITS, 4096) : null),
			cipher,
		});
		const ignore = () => undefined;
		const booted = (node: SimulatedNode) => {
			if (node.tree === null && node.replica?.member) this.oracle.observe(node.replica.member.store);
		};
		this.world.watcher = { booted, lostPower: ignore, turned: ignore, sent: ignore, traced: ignore, struck: ignore };
		this.owner = this.guestAt(ENDPOINTS, OWNER);
	}

	run(): Tally {
		const { oracle, random, world } = this;
		startAll(world);
		world.runUntil(() => world.leader() !== undefined, 30_000);
		for (let id = 1; id <= IDS; id++) this.replace(id);
		this.pass(300);
		for (let endpoint = 0; endpoint < ENDPOINTS; endpoint++) this.act(endpoint);
		this.administer();
		this.pass(random.between(1000, 2000));
		this.strike();
		this.pass(500);
		return { ...this.tally, entries: oracle.entries, frames: oracle.frames };
	}

	private pass(ms: number): void {
		this.world.run(this.world.nowMs + ms);
	}

	private pick<Item>(items: readonly Item[]): Item {
		return items[this.random.below(items.length)];
	}

	private strike(): void {
		const { random, tally, world } = this;
		const node = this.pick(world.nodes);
		const leader = world.leader();
		const kind = random.below(5);
		if (kind < 2) {
			isolate(world, node, true);
			this.pass(1500);
			return isolate(world, node, false);
		}
		stopAll(world);
		if (kind === 2 && leader !== undefined && world.nodes.every(({ tree }) => tree === null)) {
			// The old cluster's datagrams must have left the network, because the new one has its id.
			this.pass(world.options.network.replayMsMax + 100);
			restore(world, leader);
			tally.restores++;
		} else {
			world.boot(node);
			this.aloneMs = world.nowMs;
			this.pass(700);
			this.aloneMs = Infinity;
			tally.restarts++;
		}
		startAll(world);
		world.runUntil(() => world.leader() !== undefined, world.nowMs + 30_000);
	}

	private guestAt(endpoint: number, user: User): Guest {
		const guest = new Guest(this.world, endpoint, user);
		guest.listener = this.oracle;
		// The owner must learn whether a key has ended. The others soon try something else.
		if (endpoint < ENDPOINTS) guest.client.timeoutMs = 600;
		return guest;
	}

	// The owner.

	private administer(): void {
		this.world.after(this.random.between(300, 900), () => this.administer());
		this.replace(this.random.between(1, IDS));
	}

	/** Removes a user, or gives its id another key with other rights. */
	private replace(id: number): void {
		const { oracle, owner, records, users } = this;
		const { revision, user: old } = records.get(id) ?? { user: null, revision: 0 };
		const user = old !== null && this.random.chance(300) ? null : userWith(id, ...this.pick(ROLES), users.length);
		if (user !== null) users.push(user);
		owner.call(user === null ? remove(recordKey(old ?? OWNER)) : enter(user, revision), (call) => {
			if (call.reason !== DONE) return;
			this.noteSession(owner);
			const before = records.get(id)?.user ?? null;
			records.set(id, { user, revision: user === null ? 0 : call.modRevision });
			if (before === null) return;
			oracle.ended.set(before, oracle.serial);
			this.tally.removals++;
		});
	}

	// The clients.

	private act(endpoint: number): void {
		const { guests, random } = this;
		this.world.after(random.between(5, 90), () => this.act(endpoint));
		if (guests[endpoint] === undefined || random.chance(this.oracle.ended.has(guests[endpoint].user) ? 300 : 100)) {
			guests[endpoint]?.vanish();
			guests[endpoint] = this.guestAt(endpoint, this.drawUser());
		}
		const guest = guests[endpoint];
		if (guest.user.rights !== MAY_ADMINISTER && random.chance(60)) this.trespass(guest);
		const isEnded = this.oracle.ended.has(guest.user);
		const startMs = this.world.nowMs;
		if (isEnded) this.tally.outlawed++;
		const verb = random.chance(550) ? this.drawWrite(guest.user) : this.drawRead(guest.user);
		guest.call(verb, (call) => this.judge(guest, call, isEnded, startMs));
	}

	/** @returns mostly a key that is in force */
	private drawUser(): User {
		const { random, records, users } = this;
		if (random.chance(200)) return this.pick(users.slice(-2 * IDS));
		return (random.chance(800) ? records.get(random.between(1, IDS))?.user : null) ?? OWNER;
	}

	/** Lets a client go on in the session of another one. */
	private trespass({ client }: Guest): void {
		const { session } = this.pick([this.owner, ...this.guests]).client.attempts;
		if (session.id === 0 || client.nextDeadlineMs() !== Infinity) return;
		client.attempts.session.opened(session.id);
		client.attempts.session.sequence = session.sequence;
	}

	private noteSession({ client, user }: Guest): void {
		const { id } = client.attempts.session;
		if (id !== 0 && !this.oracle.owners.has(id)) this.oracle.owners.set(id, user);
	}

	private drawKey({ prefix }: User): string {
		return `${prefix !== "" && this.random.chance(800) ? prefix : this.pick(PREFIXES)}${this.random.below(2)}`;
	}

	private drawWrite(user: User): Verb {
		const key = this.drawKey(user);
		const value = valueFor(key, this.oracle.serial++);
		const lease = this.pick([...this.leases, ...this.leases, 0]);
		const other = this.pick(this.users);
		return this.pick<() => Verb>([
			() => put(key, value),
			() => put(key, value, lease),
			() => put(key, value, lease),
			() => change({ key, value, lease }),
			() => (client, call) => grant(client, call, 3600),
			() => (client, call) => revoke(client, call, lease),
			() => (client, call) => revoke(client, call, lease),
			() => this.pick([remove(key), removeRange(ALL, ALL), change([ALL, ALL]), removeRange(key, ALL)]),
			() => this.pick([put(recordKey(other), recordOf(other)), change([recordKey(other), ""])]),
		])();
	}

	private drawRead(user: User): Verb {
		const key = this.drawKey(user);
		const place = this.random.below(this.world.nodes.length);
		const [from, to] = this.random.chance(300) ? [ALL, ALL] : [key.slice(0, -1), `${key.slice(0, -2)}0`];
		return this.pick<() => Verb>([
			() => read(this.pick(READS), place, key),
			() => read(this.pick([messages.OPERATION_RANGE, messages.OPERATION_LOCAL_RANGE]), place, from, to),
			() => read(messages.OPERATION_WATCH, place, from, to, this.revision + 1),
			() => read(messages.OPERATION_WATCH, place, from, to, this.revision + 1),
			() => read(messages.OPERATION_LEASE, place, "", "", this.pick([...this.leases, 1])),
			// The order finds no such number, so it shows that it was heard and changes nothing.
			() => (client, call) => client.read(call, messages.OPERATION_DRAIN, place, 9, ...NOTHING, ...NOTHING),
			() => (client, call) => client.status(call, place + 1),
		])();
	}

	/** @param isEnded true if the end of the client's key was acknowledged before the call began */
	private judge(guest: Guest, call: Call, isEnded: boolean, startMs: number): void {
		const { operation, reason } = call;
		if (reason !== DONE && reason !== KEY_NOT_FOUND && reason !== CONFLICT) return;
		if (call.command !== 0) this.noteSession(guest);
		this.revision = Math.max(this.revision, call.revision);
		if (call.command === GRANT) this.leases = [call.lease, ...this.leases].slice(0, 2);
		if (guest.user === OWNER) return;
		this.tally.obeyed++;
		if (startMs > this.aloneMs) throw new Error(`a member that has had no leader obeys user ${guest.user.id}`);
		// A member that is behind may still tell its status, and events from before the removal.
		const mayBeBehind = operation === messages.OPERATION_STATUS || operation === messages.OPERATION_WATCH;
		if (isEnded && !mayBeBehind) throw new Error(`a removed key of user ${guest.user.id} is obeyed in ${operation}`);
	}
}

const NOTHING = [new Uint8Array(0), 0, 0] as const;

/** @throws if a client learns or changes anything outside its rights */
export function tryRights(seed: number, cipher: Cipher): Tally {
	return new Trial(seed, cipher).run();
}
