/**
 * Members compare what all must share: the limits that decide the result of a command, and the first members of
 * the cluster. The others name a node that differs and ignore its messages, and it stands back.
 */
import assert from "node:assert/strict";
import { Configuration, ROLE_LEARNER, ROLE_VOTER } from "../../../core/configuration.ts";
import { OTHER_LIMITS as STATUS_OTHER_LIMITS } from "../../../core/journal/status.ts";
import { DATAGRAM_BYTES, type Limits, limitsFingerprint, PROFILE_M } from "../../../core/limits.ts";
import { COLUMNS_MAX, VOTE_RESPONSE } from "../../../core/raft/data/messages.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import { OTHER_LIMITS, OTHER_MEMBERS } from "../../../core/reasons.ts";
import { formatNode, joiningConfiguration } from "../../../core/replica/format.ts";
import { Replica } from "../../../core/replica/replica.ts";
import { Codec } from "../../../core/wire/codec.ts";
import { DROP_KIND } from "../../../core/wire/drops.ts";
import { Frame, HELLO_FLAG } from "../../../core/wire/frame.ts";
import { PEER_DIFFERENCE, STATUS_REFUSAL } from "../../../core/wire/status.ts";
import { BASE_ADDRESS, CLUSTER_HIGH, CLUSTER_LOW, PORT, type SimulatedNode, World } from "../../../sim/world/world.ts";
import { statusOn } from "../journal/ready.ts";
import { OPTIONS, rowOf, statusOf } from "./asked-world.ts";

const OTHER: Limits = { ...PROFILE_M, keys: 128 };

function identityOf(node: SimulatedNode) {
	return { clusterHigh: CLUSTER_HIGH, clusterLow: CLUSTER_LOW, id: node.id, incarnation: 1 };
}

function reformat(node: SimulatedNode, configuration: Configuration, limits: Limits = PROFILE_M): void {
	node.flash.wipe();
	formatNode(node.flash, limits, identityOf(node), configuration);
	node.limits = limits;
}

function only(world: World, ids: readonly number[]): Configuration {
	const configuration = new Configuration(PROFILE_M.members);
	for (const id of ids) configuration.add(id, 1, ROLE_VOTER, BASE_ADDRESS + id, PORT);
	configuration.copyNumbers(world.configuration());
	return configuration;
}

const refusalOf = (node: SimulatedNode) => statusOf(node)[STATUS_REFUSAL];
/** What a node believes a member to differ in. */
const differenceOf = (node: SimulatedNode, id: number) => rowOf(node, id)[PEER_DIFFERENCE];

function roleOf(node: SimulatedNode): number | undefined {
	return node.replica?.member?.raft.role;
}

describe("what all members must share", () => {
	it("a member with other limits is named before the first vote, and never leads", () => {
		const world = new World({ ...OPTIONS, nodes: 3 });
		const [one, two, three] = world.nodes;
		reformat(three, world.configuration(), OTHER);
		for (const node of world.nodes) world.boot(node);
		world.run(world.nowMs + 1000);
		assert.equal(differenceOf(one, 3), OTHER_LIMITS);
		assert.equal(differenceOf(two, 3), OTHER_LIMITS);
		assert.equal(refusalOf(three), OTHER_LIMITS);
		for (let time = 0; time < 30; time++) {
			world.run(world.nowMs + 1000);
			assert.notEqual(roleOf(three), LEADER);
			assert.equal(three.replica?.member?.raft.log.lastIndex, 0);
		}
		assert.ok(roleOf(one) === LEADER || roleOf(two) === LEADER);
		assert.deepEqual([refusalOf(one), refusalOf(two), refusalOf(three)], [0, 0, OTHER_LIMITS]);
	});

	it("nodes that differ do not ask each other back without end", () => {
		const world = new World({ ...OPTIONS, nodes: 3 });
		reformat(world.nodes[2], world.configuration(), OTHER);
		for (const node of world.nodes) world.boot(node);
		world.run(10_000);
		assert.ok(world.messages < 1000, `${world.messages} datagrams`);
	});

	it("a board whose firmware has other limits does not start on existing flash", () => {
		const world = new World({ ...OPTIONS, nodes: 1 });
		const [node] = world.nodes;
		node.limits = OTHER;
		world.boot(node);
		assert.equal(node.replica?.journalStatus, STATUS_OTHER_LIMITS);
		assert.equal(statusOn(node.flash, PROFILE_M), "READY");
	});

	it("an added board with other limits takes no entries, and reports the reason", () => {
		const world = new World({ ...OPTIONS, nodes: 3, spares: 1 });
		const board = world.nodes[3];
		reformat(board, joiningConfiguration(identityOf(board)), OTHER);
		for (const node of world.nodes) world.boot(node);
		assert.ok(world.runUntil(() => world.leader() !== undefined, 10_000));
		world.run(world.nowMs + 1000);
		const leader = world.leader();
		const raft = leader?.replica?.member?.raft;
		assert.ok(leader?.replica && raft);
		const next = new Configuration(PROFILE_M.members);
		next.copyFrom(raft.configuration);
		next.add(4, 1, ROLE_LEARNER, board.address, PORT);
		assert.ok(leader.replica.changeConfiguration(next, raft.configuration.index) >= 0);
		world.wake(leader, 0);
		world.run(world.nowMs + 5000);
		assert.equal(board.replica?.member?.raft.isBlank, true);
		assert.equal(refusalOf(board), OTHER_LIMITS);
		assert.equal(differenceOf(leader, 4), OTHER_LIMITS);
		assert.equal(board.replica?.member?.hello.clusterLimits, limitsFingerprint(PROFILE_M));
	});

	it("a node that waits to be added does not take the limits of an odd member for the cluster's", () => {
		const world = new World({ ...OPTIONS, nodes: 3 });
		const [, blank, odd] = world.nodes;
		reformat(blank, joiningConfiguration(identityOf(blank)));
		reformat(odd, world.configuration(), OTHER);
		for (const node of [blank, odd]) world.boot(node);
		world.run(10_000);
		const { hello, raft } = blank.replica?.member ?? assert.fail();
		assert.deepEqual([raft.refusal.differenceOf(odd.id), hello.clusterLimits], [OTHER_LIMITS, undefined]);
	});

	it("a node that was formatted with other members stands back as soon as it hears from them", () => {
		const world = new World({ ...OPTIONS, nodes: 3 });
		const [one, two, three] = world.nodes;
		reformat(three, only(world, [3]));
		for (const node of world.nodes) world.boot(node);
		world.run(world.nowMs + 1000);
		assert.equal(refusalOf(three), OTHER_MEMBERS);
		assert.equal(differenceOf(one, 3), OTHER_MEMBERS);
		world.run(world.nowMs + 20_000);
		assert.notEqual(roleOf(three), LEADER);
		assert.equal(three.replica?.member?.raft.log.lastIndex, 0);
		assert.ok(roleOf(one) === LEADER || roleOf(two) === LEADER);
	});

	it("a node that led alone steps down and keeps what it has acknowledged", () => {
		const world = new World({ ...OPTIONS, nodes: 3 });
		const [one, two, three] = world.nodes;
		reformat(three, only(world, [3]));
		world.boot(three);
		world.run(world.nowMs + 5000);
		assert.equal(roleOf(three), LEADER);
		const lastIndex = three.replica?.member?.raft.log.lastIndex;
		world.boot(one);
		world.boot(two);
		world.run(world.nowMs + 5000);
		assert.equal(refusalOf(three), OTHER_MEMBERS);
		assert.notEqual(roleOf(three), LEADER);
		assert.equal(three.replica?.member?.raft.log.lastIndex, lastIndex);
		assert.ok(roleOf(one) === LEADER || roleOf(two) === LEADER);
	});

	it("only HELLO is accepted with a tag that covers nothing but the cluster id", () => {
		const world = new World({ ...OPTIONS, nodes: 3 });
		for (const node of world.nodes) world.boot(node);
		assert.ok(world.runUntil(() => world.leader() !== undefined, 10_000));
		world.run(world.nowMs + 1000);
		const [one] = world.nodes;
		const raft = one.replica?.member?.raft;
		assert.ok(one.replica && raft);
		const fields = new Float64Array(COLUMNS_MAX);
		fields.set([VOTE_RESPONSE, raft.term + 1, 0]);
		const bytes = new Uint8Array(DATAGRAM_BYTES);
		const end = new Codec().encode(bytes, VOTE_RESPONSE, new DataView(fields.buffer), 0, 0);
		const frame = new Frame(CLUSTER_HIGH, CLUSTER_LOW, 2, 1, 0);
		frame.beginTo(bytes, 1, 1);
		bytes[0] += HELLO_FLAG;
		const datagram = { fromAddress: BASE_ADDRESS + 2, fromPort: PORT, bytes: bytes.slice(0, frame.seal(bytes, end)) };
		const before = [raft.term, one.replica.frame.drops[-DROP_KIND]];
		one.network.arrive(datagram);
		world.wake(one, 0);
		world.run(world.nowMs + 5);
		assert.deepEqual([raft.term, one.replica.frame.drops[-DROP_KIND]], [before[0], before[1] + 1]);
	});

	it("a board that was formatted to join can join, even if it restarts before it hears anything", () => {
		const world = new World({ ...OPTIONS, nodes: 3, spares: 1 });
		for (const node of world.nodes) world.boot(node);
		assert.ok(world.runUntil(() => world.leader() !== undefined, 10_000));
		world.run(world.nowMs + 1000);
		const board = world.nodes[3];
		const leader = world.leader();
		const raft = leader?.replica?.member?.raft;
		assert.ok(leader?.replica && raft);
		const next = new Configuration(PROFILE_M.members);
		next.copyFrom(raft.configuration);
		next.add(4, 1, ROLE_LEARNER, board.address, PORT);
		assert.ok(leader.replica.changeConfiguration(next, raft.configuration.index) >= 0);
		world.wake(leader, 0);
		world.run(world.nowMs + 60);
		world.crash(board);
		world.boot(board);
		assert.ok(world.runUntil(() => board.replica?.member?.raft.isBlank === false, world.nowMs + 10_000));
		const { first } = board.replica?.member?.hello ?? { first: 0 };
		assert.equal(first, leader.replica.member?.hello.first);
		// The board still knows the shared values after a restart.
		world.crash(board);
		world.boot(board);
		assert.equal(board.replica instanceof Replica && board.replica.member?.hello.first, first);
	});
});
