/** Whole replicas with a key: no session that has ended costs them an election timeout. */
import assert from "node:assert/strict";
import { changeKeys } from "../../../core/client/node-calls.ts";
import { readSecrets } from "../../../core/journal/secret.ts";
import { NO_CALL } from "../../../core/raft/data/proposals.ts";
import { transferLeadership } from "../../../core/raft/rules/transfer.ts";
import { DONE } from "../../../core/reasons.ts";
import { KEYS_ADD, KEYS_REMOVE, KEYS_USE } from "../../../core/wire/client-messages.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { ClientEnd } from "../../../sim/world/client-end.ts";
import { SECRET } from "../../../sim/world/sealing.ts";
import { type SimulatedNode, World } from "../../../sim/world/world.ts";
import { leaderOf, OPTIONS, started } from "../replica/asked-world.ts";

const NEXT_ID = 8;
/** Enough for an order or a transfer with their handshakes, and far less than an election timeout. */
const SOON_MS = 300;

/** Four members, of which one is away. So an election needs the votes of all the others. */
class Trio {
	readonly world: World;
	readonly nodes: readonly SimulatedNode[];
	private readonly operator: ClientEnd;

	constructor(seed: number) {
		this.world = started(new World({ ...OPTIONS, seed, nodes: 4, cipher: NODE_CIPHER }));
		this.operator = new ClientEnd(this.world, 0, () => {});
		const leader = leaderOf(this.world);
		const [away, ...followers] = this.world.nodes.filter((node) => node !== leader);
		this.world.crash(away);
		this.nodes = [leader, ...followers];
	}

	/** Gives a step to some members. The operator has the old key, so it gets no answer to the last step. */
	order(nodes: readonly SimulatedNode[], step: number, ...bytes: number[]): void {
		for (const node of nodes) {
			const before = readSecrets(node.flash);
			this.operator.begin(1, (client) => changeKeys(client, 1, node.id, step, Uint8Array.from(bytes)));
			this.world.run(this.world.nowMs + SOON_MS);
			assert.notDeepEqual(readSecrets(node.flash), before);
			this.operator.restart();
		}
	}

	rotate(): void {
		this.order(this.nodes, KEYS_ADD, NEXT_ID, ...new Uint8Array(32).fill(7));
		this.order(this.nodes, KEYS_USE, NEXT_ID);
	}

	/** @returns true if the target leads soon */
	transfer(target: SimulatedNode): boolean {
		const { world } = this;
		const leader = leaderOf(world);
		const raft = leader.replica?.member?.raft ?? assert.fail();
		assert.equal(transferLeadership(raft, raft.configuration.slotOf(target.id), NO_CALL), DONE);
		world.wake(leader, 0);
		return world.runUntil(() => world.leader() === target, world.nowMs + SOON_MS);
	}
}

/** Runs a case with each follower as the target of a transfer, in several worlds. */
function forEachTarget(prepare: (trio: Trio, target: SimulatedNode, voter: SimulatedNode) => void): void {
	for (let seed = 1; seed <= 4; seed++)
		for (const at of [1, 2]) {
			const trio = new Trio(seed);
			prepare(trio, trio.nodes[at], trio.nodes[3 - at]);
			assert.ok(trio.transfer(trio.nodes[at]), `seed ${seed}, member ${trio.nodes[at].id}`);
		}
}

describe("an election in a cluster with a key takes no timeout", () => {
	it("after the old key is retired", () => {
		forEachTarget((trio) => {
			trio.rotate();
			trio.order(trio.nodes, KEYS_REMOVE, SECRET.id);
		});
	});

	it("while only the voter has retired the old key", () => {
		forEachTarget((trio, _target, voter) => {
			trio.rotate();
			trio.order([voter], KEYS_REMOVE, SECRET.id);
		});
	});

	it("while only the candidate has retired the old key", () => {
		forEachTarget((trio, target) => {
			trio.rotate();
			trio.order([target], KEYS_REMOVE, SECRET.id);
		});
	});

	it("after a restart of the voter or the candidate", () => {
		for (const isVoter of [true, false])
			forEachTarget(({ world }, target, voter) => {
				world.crash(isVoter ? voter : target);
				world.boot(isVoter ? voter : target);
				// In seed 1 the end of a handshake is overtaken, so both have different sessions until the next upkeep.
				world.run(world.nowMs + world.configuration().electionMsMin + SOON_MS);
			});
	});

	it("after the old key is retired while the voter cannot reach the candidate", () => {
		forEachTarget((trio, target, voter) => {
			const { world } = trio;
			trio.rotate();
			world.links.cut(voter.address, target.address);
			trio.order([voter], KEYS_REMOVE, SECRET.id);
			world.links.mend(voter.address, target.address);
			world.run(world.nowMs + world.configuration().electionMsMin + SOON_MS);
		});
	});
});
