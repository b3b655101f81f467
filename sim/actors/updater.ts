/**
 * Updates the boards of a run, one after another, to a build that speaks the level above ours, and sometimes takes an
 * update back. It asks leaders to raise the cluster's level, mostly too early, and to propose entries of the next
 * level, whether it is raised or not. All other faults of the seed go on meanwhile.
 */

import { Configuration, NOBODY } from "../../core/configuration.ts";
import { EVENT_CONFIGURATION } from "../../core/events.ts";
import { LEVEL_NOT_SPOKEN as STATUS_LEVEL } from "../../core/journal/status.ts";
import { NO_CALL } from "../../core/raft/data/proposals.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import { DONE, LEVEL_NOT_SPOKEN } from "../../core/reasons.ts";
import type { Replica } from "../../core/replica/replica.ts";
import { OPERATION_WRITE } from "../../core/wire/client-messages.ts";
import { Random } from "../random.ts";
import { NEXT_BUILD, NEXT_ENTRY, NEXT_LEVEL } from "../world/builds.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { Services } from "../world/services.ts";
import type { World } from "../world/world.ts";

/** Of 1000 actions, this many are updates. */
const UPDATE_PERMILLE = 350;
const TAKE_BACK_PERMILLE = 50;
const RAISE_PERMILLE = 300;
/** Bytes of the entry that the updater proposes. */
const PAYLOAD = new Uint8Array(8);

export class Updater {
	private readonly world: World;
	private readonly services: Services;
	private readonly random: Random;
	private readonly everyMs: number;
	/** Boards whose present incarnation has run the next build. */
	private readonly updated = new Set<SimulatedNode>();
	/** The members at the last raise of the level. A member that joins later was not asked. */
	private readonly members = new Set<SimulatedNode>();
	/** Calls under way that raise the level. */
	private readonly raises = new WeakMap<Replica, Set<number>>();
	private active = true;

	/** @param everyMs mean time between two actions */
	constructor(world: World, services: Services, seed: number, everyMs: number) {
		this.world = world;
		this.services = services;
		this.random = new Random(seed ^ 0x7feb352d);
		this.everyMs = everyMs;
		world.onLevelStop = (node) => this.stopped(node);
		this.plan();
	}

	/** Updates all boards for good; a board that ran another build waits for power. */
	stop(): void {
		this.active = false;
		for (const node of this.world.nodes) {
			const isOld = node.build !== NEXT_BUILD || node.replica?.journalStatus === STATUS_LEVEL;
			node.build = NEXT_BUILD;
			if (isOld && node.replica !== null) this.world.crash(node);
		}
	}

	/** Call this at each boot. */
	booted(node: SimulatedNode): void {
		const { replica } = node;
		if (replica === null) return;
		if (replica.journalStatus === STATUS_LEVEL) this.stopped(node);
		const raises = new Set<number>();
		this.raises.set(replica, raises);
		replica.application = {
			answered: (call, reason) => {
				if (!raises.delete(call)) return;
				if (reason === DONE) this.services.raisesDone++;
				else if (reason === LEVEL_NOT_SPOKEN) this.services.raisesRefused++;
			},
		};
	}

	/** Call this with every event of a node. */
	traced(node: SimulatedNode, event: number): void {
		const raft = node.replica?.member?.raft;
		if (event !== EVENT_CONFIGURATION || raft === undefined || raft.role !== LEADER) return;
		const { configuration, previous } = raft;
		if (configuration.level !== NEXT_LEVEL || previous.level === NEXT_LEVEL) return;
		this.members.clear();
		for (const each of this.world.nodes)
			if (configuration.slotOfIncarnation(each.id, each.incarnation) !== NOBODY) this.members.add(each);
	}

	/**
	 * A node has met a level that its build does not speak.
	 * @throws Error when no administrator's choice explains it: the leader did not ask a member that never spoke the
	 * level, or ignored its answer
	 */
	private stopped(node: SimulatedNode): void {
		this.services.levelStops++;
		if (this.members.has(node) && !this.updated.has(node))
			throw new Error(`the level was raised over node ${node.id}, which never spoke it`);
		this.world.after(this.random.between(100, 3000), () => {
			if (this.active) this.run(node, true);
		});
	}

	private plan(): void {
		this.world.after(this.random.between(1, 2 * this.everyMs), () => {
			if (!this.active) return;
			this.act();
			this.plan();
		});
	}

	private act(): void {
		const kind = this.random.below(1000);
		const { nodes } = this.world;
		if (kind < UPDATE_PERMILLE + TAKE_BACK_PERMILLE) {
			const isUpdate = kind < UPDATE_PERMILLE;
			const those = nodes.filter((each) => !each.isWiped && (each.build === NEXT_BUILD) !== isUpdate);
			if (those.length > 0) this.run(those[this.random.below(those.length)], isUpdate);
		} else {
			const leaders = nodes.filter((each) => each.replica?.member?.raft.role === LEADER);
			const leader = leaders[this.random.below(Math.max(leaders.length, 1))];
			if (leader === undefined || leader.replica === null) return;
			if (kind < UPDATE_PERMILLE + TAKE_BACK_PERMILLE + RAISE_PERMILLE) this.raise(leader.replica);
			else this.propose(leader.replica);
			this.world.wake(leader, 0);
		}
	}

	/** Restarts the board with one of the two builds. */
	private run(node: SimulatedNode, isNext: boolean): void {
		if (node.isWiped) return;
		node.build = isNext ? NEXT_BUILD : this.world.build;
		if (isNext) this.updated.add(node);
		if (isNext) this.services.updates++;
		else this.services.updatesTakenBack++;
		if (node.replica === null) return;
		this.world.crash(node);
		this.world.after(this.random.between(1, 800), () => {
			if (this.active && node.replica === null) this.world.boot(node);
		});
	}

	private raise(replica: Replica): void {
		const { services } = this;
		const current = replica.member?.raft.configuration;
		if (current === undefined || current.isJoint()) return;
		const next = new Configuration(current.count);
		for (let slot = current.slotAfter(NOBODY); slot !== NOBODY; slot = current.slotAfter(slot)) {
			const { addresses, ids, incarnations, ports, roles } = current;
			next.add(ids[slot], incarnations[slot], roles[slot], addresses[slot], ports[slot]);
		}
		next.copyNumbers(current);
		next.level = current.level === NEXT_LEVEL ? 1 : current.level + 1;
		const isRaise = next.level > current.level;
		const call = replica.changeConfiguration(next, current.index);
		if (call === -LEVEL_NOT_SPOKEN) services.raisesRefused++;
		if (call >= 0 && !isRaise) throw new Error("the level is being lowered");
		if (call >= 0) this.raises.get(replica)?.add(call);
	}

	/** Proposes an entry of the next level at a leader of any build and level. */
	private propose(replica: Replica): void {
		const { member } = replica;
		if (member === null) return;
		const { calls } = member.requests;
		const call = calls.openLocal(OPERATION_WRITE);
		if (call === NO_CALL) return;
		const { raft } = member;
		const reason = raft.propose(NEXT_ENTRY, PAYLOAD, 0, PAYLOAD.length, call);
		if (reason === DONE) this.services.secondEntries++;
		else calls.close(call);
		if (reason === LEVEL_NOT_SPOKEN) this.services.secondEntriesRefused++;
		if (reason === DONE && raft.configuration.level < NEXT_LEVEL)
			throw new Error("an entry of the next level was proposed before the raise");
	}
}
