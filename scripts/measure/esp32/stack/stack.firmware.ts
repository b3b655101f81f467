/**
 * Leads the ESP32's firmware and a user's program through their deepest calls, and prints the peak of the machine stack in
 * each stage. The size of the flash chooses the profile.
 */

import { Cluster } from "../../../../application/cluster.ts";
import type { Leadership } from "../../../../application/job/campaign.ts";
import { Command, DELETE_RANGE, PUT, REGISTER } from "../../../../core/command.ts";
import { PROFILE_A, PROFILE_F, PROFILE_F_PARTITION_BYTES } from "../../../../core/limits.ts";
import { NO_CALL } from "../../../../core/raft/data/proposals.ts";
import { LsmReplica } from "../../../../core/replica/lsm/replica.ts";
import type { Member } from "../../../../core/replica/member.ts";
import type { Replica } from "../../../../core/replica/replica.ts";
import { ApplicationBoard } from "../../../../firmware/application/board.ts";
import { bytesOf } from "../../../../firmware/board/text.ts";
import { state } from "../../../../firmware/emulated/chip/stand-ins.ts";
import { measureCollection } from "../../../../platform/qemu/bare/collection";
import { counter, exit, NATIVE_STACK_PEAK, print, STACK_PEAK, setTurn } from "../../../../platform/qemu/board";
import { adopt, CLUSTER, run, runBoard, STEP_MS } from "../budget.firmware.ts";
import { MEMBERS, partitionBytes, socketOf, startPeer } from "./peers.ts";
import { startProgram } from "./program.ts";

/** Enough that profile F writes tables, and needs several turns to delete them all. */
const KEYS = 100;
const VALUE_BYTES = 60;
const WAIT_MS_MAX = 60_000;
/** A collection is measured in each callback, and at this interval. */
const COLLECTION_MS = 200;

/** Each `yield` lets the members run for a step. So the scenario's frames do not lie under those of the firmware. */
type Steps = Generator<void, void>;

function* until(isSo: () => boolean): Steps {
	const endMs = state().nowMs + WAIT_MS_MAX;
	while (!isSo()) {
		if (state().nowMs > endMs) throw new Error("the scenario waits in vain");
		yield;
	}
}

function type(line: string): void {
	Object.assign(state(), { typed: `${line}\r`, length: line.length + 1, at: 0 });
}

class Scenario {
	readonly limits = partitionBytes() === PROFILE_F_PARTITION_BYTES ? PROFILE_F : PROFILE_A;
	private readonly peers = [startPeer(2, this.limits), startPeer(3, this.limits)];
	private readonly command = new Command();
	private board!: ApplicationBoard;
	private leadership!: Leadership;
	private callBytes = 0;
	private collectionBytes = 0;
	/** Since the last boot, or since a member that was cut off has returned. */
	private callbacks = 0;
	/** True if a callback of this stage began while a command was half applied. Its `get` then runs turns of the node. */
	private hasRunMidway = false;

	boot(): void {
		this.callbacks = 0;
		const commands = { resign: () => this.leadership.close() };
		this.board = new ApplicationBoard(LsmReplica, this.limits, { commands });
		this.leadership = startProgram(new Cluster(this.board.runtime, true), () => {
			this.callbacks++;
			this.hasRunMidway ||= this.board.node?.member?.work.isMidway === true;
			this.measure();
		});
		this.board.start();
	}

	step(): void {
		run(STEP_MS);
		for (const peer of this.peers) peer.turn();
		if (state().nowMs % COLLECTION_MS === 0) this.measure();
	}

	private measure(): void {
		this.callBytes = Math.max(this.callBytes, counter(NATIVE_STACK_PEAK));
		this.collectionBytes = Math.max(this.collectionBytes, measureCollection());
	}

	report(stage: string): void {
		this.measure();
		const { callBytes, collectionBytes } = this;
		print(JSON.stringify({ stage, callBytes, collectionBytes, stackSlots: counter(STACK_PEAK) }));
		this.callBytes = this.collectionBytes = 0;
		this.hasRunMidway = false;
	}

	private node(id: number): Replica {
		return (id === 1 ? this.board.node : this.peers[id - 2]) as Replica;
	}

	private member(id: number): Member {
		return this.node(id).member as Member;
	}

	/** Proposes a command at the leader, and does not wait until it is applied. */
	private *propose(leader: number, operation: number, key = "", value = ""): Steps {
		const bytes = new Uint8Array(this.limits.commandBytes);
		const { command } = this;
		Object.assign(command, { operation, keyLength: key.length, valueLength: value.length });
		command.sequence++;
		const length = command.write(bytes, 0, bytes.length, bytesOf(key), bytesOf(value));
		yield* until(() => this.node(leader).propose(bytes, 0, length) >= 0);
		this.board.wake();
	}

	/** Cuts a member off while the leader writes and takes a snapshot, so that it needs the snapshot. */
	private *catchUp(leader: number, follower: number): Steps {
		const { raft, snapshots, store } = this.member(leader);
		socketOf(follower).isCut = true;
		for (let key = 100; key < 100 + KEYS; key++)
			yield* this.propose(leader, PUT, `key/${key}`, "v".repeat(VALUE_BYTES));
		yield* until(() => raft.appliedIndex === raft.log.lastIndex && store.keys.count >= KEYS);
		const { taken } = snapshots;
		snapshots.take();
		yield* until(() => snapshots.taken > taken);
		// The journal would keep the entries until its ring wraps.
		raft.compacted(raft.snapshot.index);
		socketOf(follower).isCut = false;
		this.callbacks = 0;
		const behind = this.member(follower);
		yield* until(() => behind.snapshots.installed > 0 && behind.raft.appliedIndex === raft.appliedIndex);
	}

	private *elect(id: number): Steps {
		yield* until(() => {
			const { leader } = this.board;
			const { raft } = this.member(leader || id);
			if (leader !== id && leader !== 0) raft.transferLeadership(raft.configuration.slotOf(id), NO_CALL);
			return leader === id;
		});
	}

	private *untilCallback(): Steps {
		yield* until(() => this.callbacks > 0);
	}

	*steps(): Steps {
		const { command } = this;
		yield* this.untilCallback();
		this.report("an election, and onStart");

		yield* this.elect(2);
		yield* this.propose(2, REGISTER);
		Object.assign(command, { session: this.member(2).raft.log.lastIndex, sequence: 0 });
		yield* this.catchUp(2, 1);
		yield* this.untilCallback();
		this.report("it installs a snapshot");

		yield* this.elect(1);
		yield* this.catchUp(1, 3);
		this.report("it leads, and sends a snapshot");

		type("restart");
		const { board } = this;
		yield* until(() => this.board !== board && this.board.leader !== 0);
		yield* this.untilCallback();
		this.report("a restart, with a snapshot and a log");

		yield* this.limits === PROFILE_F ? this.resignMidway() : this.recover();
	}

	/** Only profile F needs several turns for a range of this size. */
	private *resignMidway(): Steps {
		const { store, work } = this.member(1);
		yield* this.elect(2);
		yield* until(() => this.leadership.token !== 0);
		yield* this.propose(2, DELETE_RANGE, "key/", "key0");
		yield* until(() => work.isMidway);
		type("resign");
		yield* until(() => this.hasRunMidway && store.keys.count < KEYS && !work.isMidway);
		this.report("a console command calls onStop while a range is deleted");
	}

	/** A board of profile F is not recovered by force. */
	private *recover(): Steps {
		socketOf(1).isCut = true;
		yield* until(() => this.board.leader === 0);
		type(`recover force ${CLUSTER}`);
		yield* until(() => this.board.leader === 1);
		this.report("a recovery by force");
	}
}

export default function main(): void {
	const scenario = new Scenario();
	state().boot = () => scenario.boot();
	// The console, Improv and mDNS take long, and are the same in both profiles.
	if (scenario.limits === PROFILE_F) adopt(MEMBERS);
	else runBoard(MEMBERS);
	state().multicast = "";
	scenario.report("adoption and the first boot");
	const steps = scenario.steps();
	setTurn(() => {
		scenario.step();
		if (steps.next().done) exit(0);
		return 0;
	});
}
