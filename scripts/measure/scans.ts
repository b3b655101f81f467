/** Counts the flash that a program's calls read on a member of profile F, which has its keys there. */

import type { Host } from "../../application/access/host.ts";
import { ignoring } from "../../application/calls/waiting.ts";
import { Cluster } from "../../application/cluster.ts";
import { lastKnown, Queue } from "../../application/recipes/all.ts";
import { Runtime } from "../../application/runtime/runtime.ts";
import { sortable } from "../../core/client/recipes/names.ts";
import { Configuration, ROLE_VOTER } from "../../core/configuration.ts";
import { type Limits, PROFILE_F, PROFILE_F_PARTITION_BYTES } from "../../core/limits.ts";
import { formatNode } from "../../core/replica/format.ts";
import { LsmReplica } from "../../core/replica/lsm/replica.ts";
import { restoredImage } from "../../platform/node/member/restored-image.ts";
import { MemoryFlash } from "../../sim/flash/memory-flash.ts";
import { Random } from "../../sim/random.ts";

const ITEMS = 9000;
const PARALLEL_CALLS = 8;
const STEP_MS = 5;
const TURNS_MAX = 10_000;

class CountingFlash extends MemoryFlash {
	readBytes = 0;

	override read(offset: number, target: Uint8Array, targetOffset: number, length: number): void {
		this.readBytes += length;
		super.read(offset, target, targetOffset, length);
	}
}

/** The only member of a cluster. It counts what is read outside the node's turns, which have a budget of their own. */
export class LoneMember implements Host {
	readonly id = 1;
	readonly limits: Limits;
	readonly clock = { milliseconds: () => this.nowMs };
	readonly entropy = { random32: () => this.random.next() };
	readonly node: LsmReplica;
	readonly runtime: Runtime;
	readonly cluster: Cluster;
	private readonly flash = new CountingFlash(PROFILE_F_PARTITION_BYTES, 4096);
	private readonly random = new Random(1);
	private nowMs = 0;

	/** @param first the first revision and index, as after a restore; 0 for a new cluster */
	constructor(limits = PROFILE_F, first = 2 ** 44 - 6) {
		this.limits = limits;
		this.runtime = new Runtime(this);
		this.cluster = new Cluster(this.runtime, true);
		const { clock, entropy, flash } = this;
		const members = new Configuration(1);
		members.add(1, 1, ROLE_VOTER, 1, 7070);
		const identity = { clusterHigh: 1, clusterLow: 2, id: 1, incarnation: 1 };
		const profile = { name: "", limits, partitionBytes: flash.size };
		if (first === 0) formatNode(flash, limits, identity, members);
		else flash.bytes.set(restoredImage({ revision: 0, pairs: [], leases: [] }, identity, members, profile, [], first));
		const network = this.runtime.share({ sourceAddress: 0, sourcePort: 0, receive: () => 0, send() {} });
		const silent = { trace: { event() {} }, gauges: { gauge: () => 0 } };
		this.node = new LsmReplica({ ...silent, clock, entropy, flash, network }, limits);
	}

	print(): void {}

	wake(): void {}

	/** Runs turns until a call has ended. @returns its result, and the bytes read in all and in the worst turn */
	async run<Result>(call: () => Result | Promise<Result>) {
		let [bytes, turnBytes, hasEnded] = [0, 0, false];
		const result = Promise.resolve().then(call);
		const end = () => (hasEnded = true);
		result.then(end, end);
		for (let turns = 0; !hasEnded; turns++, this.nowMs += STEP_MS) {
			if (turns === TURNS_MAX) throw new Error(`this call does not end: ${call}`);
			this.node.turn();
			this.flash.readBytes = 0;
			this.runtime.turn();
			await new Promise((resolve) => process.nextTick(resolve));
			bytes += this.flash.readBytes;
			turnBytes = Math.max(turnBytes, this.flash.readBytes);
		}
		return { result: await result, bytes, turnBytes };
	}

	/** Makes a call with the key of each of a queue's first items, several at once. */
	async forItems(queue: string, count: number, call: (key: string) => Promise<unknown>): Promise<void> {
		const keys = Array.from({ length: count }, (_, at) => `${queue}/${sortable(at)}`);
		while (keys.length > 0) await this.run(() => Promise.all(keys.splice(0, PARALLEL_CALLS).map(call)));
	}
}

/** @returns bytes of flash, with a queue of 9,000 items, and after they were deleted */
export async function measureScans() {
	const member = new LoneMember(PROFILE_F, 0);
	const { cluster } = member;
	const queue = new Queue(cluster, "jobs", { capacity: ITEMS + 1 });
	await member.forItems("jobs", ITEMS, (key) => cluster.put(key, "water bed 3"));
	const list = await member.run(() => [...cluster.list("jobs/")].length);
	const push = await member.run(() => queue.push("water bed 4"));
	const known = lastKnown(cluster, "jobs/");
	await member.run(() => cluster.put("mode", "off"));
	const unrelated = await member.run(() => cluster.put("mode", "auto"));
	known.close();

	const [last] = [...cluster.list("jobs/")][ITEMS];
	await member.run(() => cluster.delete(last));
	await member.forItems("jobs", ITEMS, (key) => cluster.delete(key));
	const look = () => member.run(() => queue.take({ timeoutMs: 3000 }).catch(ignoring("TIMEOUT")));
	const [first, second] = [await look(), await look()];
	return {
		list_per_key: Math.round(list.bytes / list.result),
		push_per_key: Math.round(push.bytes / ITEMS),
		last_known_per_unrelated_put: unrelated.bytes,
		empty_queue_worst_turn: first.turnBytes,
		empty_queue_first_look: first.bytes,
		empty_queue_second_look: second.bytes,
	};
}
