/**
 * The past of an aged run. Before the faults begin, a client uses the cluster as a queue until the ring of every log has
 * wrapped, which leaves tombstones in the trees. Then it fills the store, and all boards lose power.
 *
 * The past happens in the run's world, under its invariants, and its calls are in the run's history. So every check knows
 * the old keys, and none has an exception for them.
 */

import type { Invariants } from "../checks/invariants.ts";
import { TrueEvents } from "../checks/true-events.ts";
import { FlashStrikes } from "../faults/flash-strikes.ts";
import { History, hexOf, type Question } from "../history/history.ts";
import type { Options } from "../options/options.ts";
import { SimulatedClient } from "../world/client.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { Watcher, World } from "../world/world.ts";
import type { RunTrace } from "./trace.ts";
import { Violation } from "./violation.ts";

/** The clients of the workload have lower numbers, and watches higher ones. */
const NUMBER = 0x7f;
/** The workload's values begin with a lower byte, so each value is still written once. */
const VALUE_MARK = 0x40;
const SERIAL_BYTES = 4;
/** Keys that wait in the queue. */
const QUEUE_KEYS = 2;

export class Past implements Watcher {
	readonly history = new History();
	readonly truth = new TrueEvents();
	/** True if a board has met a sector that is worn out. */
	hasWear = false;
	private readonly world: World;
	private readonly options: Options;
	private readonly invariants: Invariants;
	private readonly trace: RunTrace;
	private readonly flashes: FlashStrikes;
	private serial = 0;

	/** Lives the past, if the run has one. It ends at `start.clockMs`, with no board running. @throws Violation */
	constructor(world: World, options: Options, invariants: Invariants, trace: RunTrace) {
		this.world = world;
		this.options = options;
		this.invariants = invariants;
		this.trace = trace;
		this.flashes = new FlashStrikes(world, options);
		this.truth.revision = options.start.revision;
		if (options.aging === null) return;
		try {
			this.live(options.aging.isWorn);
		} catch (error) {
			throw new Violation(world, trace, this.history, error);
		}
	}

	private live(isWorn: boolean): void {
		const { options, world } = this;
		const members = world.nodes.filter((node) => !node.joins);
		world.watcher = this;
		world.nowMs = 0;
		world.links.calm();
		for (const node of members) world.boot(node);
		const client = new SimulatedClient(world, this.history, NUMBER);
		if (isWorn) this.wearOut(client, members[world.random.below(members.length)]);
		this.queue(client, members);
		this.fill(client);
		// A board that stopped at its worn sector starts again in an event of its own.
		world.run(world.nowMs);
		for (const node of members) if (node.replica !== null) world.crash(node);
		this.trace.say(world.nowMs, 0, `the cluster has aged by ${this.history.operations.length} calls`);
		world.run(options.start.clockMs);
		Object.assign(world.links.faults, options.network);
	}

	private wearOut(client: SimulatedClient, node: SimulatedNode): void {
		// The board must have started.
		this.call(client, { operation: "get", key: this.key(0) });
		node.flash.onSilentFault = () => {
			this.hasWear = true;
		};
		this.flashes.strikeSilently(node, "stuck sector");
	}

	/** Puts new keys and deletes old ones. A witness stores no commands, so its ring may be younger. */
	private queue(client: SimulatedClient, members: readonly SimulatedNode[]): void {
		const isYoung = ({ isWitness, replica }: SimulatedNode) => {
			const ring = replica?.member?.journal.log.ring;
			return !isWitness && (ring === undefined || ring.headSequence <= ring.sectors);
		};
		for (let number = 0; members.some(isYoung); number++) {
			this.put(client, this.key(number));
			if (number >= QUEUE_KEYS) this.call(client, { operation: "delete", key: this.key(number - QUEUE_KEYS) });
		}
	}

	/** Puts the workload's keys, and then others until the store refuses one. */
	private fill(client: SimulatedClient): void {
		for (let key = 0; key < this.options.keys; key++) this.put(client, hexOf(Uint8Array.of(0x6b, key), 0, 2));
		let number = this.serial;
		while (this.put(client, this.key(number)) !== "NO_SPACE") number++;
	}

	/** @returns a key between those of the workload, so that its ranges pass over it */
	private key(number: number): string {
		return hexOf(Uint8Array.of(0x6b, number % this.options.keys, number >>> 8, number), 0, 4);
	}

	/** Long values fill the log in fewer turns. */
	private put(client: SimulatedClient, key: string): string {
		const { valueBytes } = this.options.limits;
		const serial = ++this.serial;
		const bytes = new Uint8Array(this.world.random.between(Math.max(valueBytes >> 1, SERIAL_BYTES), valueBytes));
		bytes.set([VALUE_MARK, serial >>> 16, serial >>> 8, serial]);
		return this.call(client, { operation: "put", key, value: hexOf(bytes, 0, bytes.length) });
	}

	/** @returns the reason with which the call has ended */
	private call(client: SimulatedClient, question: Question): string {
		const operation = client.ask(question);
		if (!this.world.runUntil(() => client.isIdle, this.options.start.clockMs))
			throw new Error("liveness: a cluster without faults does not age");
		return this.history.operations[operation].reason;
	}

	// Watcher.
	booted(node: SimulatedNode): void {
		if (this.options.watches > 0) this.truth.listen(node);
		this.invariants.booted(node);
	}

	lostPower(node: SimulatedNode): void {
		this.invariants.lostPower(node);
	}

	turned(node: SimulatedNode): void {
		this.invariants.turned(node);
		this.flashes.acceptWear(node);
	}

	sent(node: SimulatedNode, bytes: Uint8Array, length: number): void {
		this.invariants.sent(node, bytes, length);
	}

	traced(node: SimulatedNode, event: number, a: number, b: number, c: number): void {
		this.trace.event(this.world.nowMs, node.id, event, a, b, c, node.replica?.member?.raft.slots.ids);
		this.invariants.traced(node, event, a, b);
	}

	struck(): void {}
}
