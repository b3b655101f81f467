import assert from "node:assert/strict";
import { Command, GRANT, PUT, PUT_LEASED, REGISTER } from "../../../../core/command.ts";
import { PROFILE_L } from "../../../../core/limits.ts";
import { DONE, LEASE_LIMIT, NO_SPACE } from "../../../../core/reasons.ts";
import type { Store } from "../../../../core/store/store.ts";
import { CALM } from "../../../../sim/options/links.ts";
import { type SimulatedNode, World } from "../../../../sim/world/world.ts";

const FLASH_BYTES = 16 * 1024 * 1024;
/** With its key of 6 bytes and the headers, each pair takes 256 bytes: 8,192 of them are 2 MiB. */
const VALUE_BYTES = 247;

function storeOf(node: SimulatedNode | undefined): Store {
	const store = node?.replica?.member?.store;
	assert.ok(store);
	return store;
}

/** Writes on the leader, many commands at a time. */
class Filler {
	readonly reasons = new Map<number, number>();
	private readonly world: World;
	private readonly command = new Command();
	private readonly bytes = new Uint8Array(PROFILE_L.commandBytes);
	private readonly key = new Uint8Array(6);
	private readonly value = new Uint8Array(VALUE_BYTES);
	private under = 0;

	constructor(world: World) {
		this.world = world;
		const replica = world.leader()?.replica;
		assert.ok(replica);
		replica.application = {
			answered: (_call, reason) => {
				this.under--;
				this.reasons.set(reason, (this.reasons.get(reason) ?? 0) + 1);
			},
		};
	}

	private propose(): void {
		const replica = this.world.leader()?.replica;
		assert.ok(replica);
		const length = this.command.write(this.bytes, 0, this.bytes.length, this.key, this.value);
		assert.ok(replica.propose(this.bytes, 0, length) >= 0);
		if (++this.under === 64) this.settle();
	}

	settle(): void {
		assert.ok(this.world.runUntil(() => this.under === 0, this.world.nowMs + 60_000));
	}

	register(sessions: number): void {
		this.command.operation = REGISTER;
		for (let nonce = 1; nonce <= sessions; nonce++) {
			this.command.nonceLow = nonce;
			this.propose();
		}
		this.settle();
		this.command.session = storeOf(this.world.leader()).sessions.table[0].id;
		this.command.sequence = 0;
	}

	grant(leases: number): void {
		this.command.operation = GRANT;
		this.command.number = 1_000_000;
		for (let lease = 0; lease < leases; lease++) {
			this.command.sequence++;
			this.propose();
		}
		this.settle();
	}

	put(from: number, to: number, lease = 0): void {
		this.command.operation = lease === 0 ? PUT : PUT_LEASED;
		this.command.number = lease;
		this.command.keyLength = this.key.length;
		this.command.valueLength = VALUE_BYTES;
		for (let i = from; i < to; i++) {
			// Neither in ascending order nor in the order of the slots.
			this.key.set(new TextEncoder().encode(`${100_000 + ((i * 5_003) % 65_536)}`));
			this.value[0] = i & 0xff;
			this.command.sequence++;
			this.propose();
		}
		this.settle();
	}
}

describe("profile L", () => {
	it("runs full: 8,192 keys and 2 MiB, 8,192 events, 512 leases and 128 sessions, after a restart and at a new member too", () => {
		const world = new World({ seed: 1, nodes: 3, limits: PROFILE_L, flashBytes: FLASH_BYTES, network: CALM });
		const [first, second, third] = world.nodes;
		world.boot(first);
		world.boot(second);
		assert.ok(world.runUntil(() => world.leader() !== undefined, 10_000));
		const filler = new Filler(world);
		filler.register(PROFILE_L.sessions);
		filler.grant(PROFILE_L.leases + 1);
		assert.equal(filler.reasons.get(LEASE_LIMIT), 1);
		const lease = storeOf(world.leader()).leases.ids[PROFILE_L.leases];
		filler.put(0, PROFILE_L.keys - 1);
		filler.put(PROFILE_L.keys - 1, PROFILE_L.keys, lease);
		assert.equal(filler.reasons.get(NO_SPACE), undefined);
		filler.put(PROFILE_L.keys, PROFILE_L.keys + 1);
		assert.equal(filler.reasons.get(NO_SPACE), 1);
		// The history keeps the old values now, so its bytes are used up before its events.
		for (let round = 0; round < 2; round++) filler.put(0, PROFILE_L.keys);
		assert.deepEqual([...filler.reasons.keys()].sort(), [DONE, LEASE_LIMIT, NO_SPACE].sort());

		const { history, keys, leases, sessions } = storeOf(world.leader());
		assert.equal(keys.count, PROFILE_L.keys);
		assert.ok(keys.used >= 2 * 1024 * 1024);
		assert.ok(history.used > PROFILE_L.historyBytes * 0.9);
		assert.equal(leases.count, PROFILE_L.leases);
		assert.equal(sessions.count, PROFILE_L.sessions);

		// The third one boots only now, when the others have freed the beginning of their logs.
		world.boot(third);
		const leader = storeOf(world.leader());
		const restarted = world.leader() === first ? second : first;
		world.crash(restarted);
		world.boot(restarted);
		const isEqual = () => world.nodes.every((node) => storeOf(node).appliedIndex === leader.appliedIndex);
		assert.ok(world.runUntil(isEqual, world.nowMs + 600_000));
		const hash = leader.stateHash();
		for (const node of world.nodes) assert.equal(storeOf(node).stateHash(), hash);
		assert.ok((third.replica?.member?.snapshots.installed ?? 0) > 0, "the third one has loaded a snapshot");
	});
});
