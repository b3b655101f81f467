/** Members that run a `Tally`, clients that send it commands, and the history of those. */
import assert from "node:assert/strict";
import type { Call } from "../../core/client/call.ts";
import { propose } from "../../core/client/commands.ts";
import { PROFILE_A } from "../../core/limits.ts";
import { DONE } from "../../core/reasons.ts";
import { configurationOf } from "../../host/exports/replica-state.ts";
import { History, hexOf } from "../../sim/history/history.ts";
import { judge } from "../../sim/history/linearizability.ts";
import { CALM } from "../../sim/options/links.ts";
import { ClientEnd, clientAddress } from "../../sim/world/client-end.ts";
import { type SimulatedNode, World, type WorldOptions } from "../../sim/world/world.ts";
import { commandOf, NAME_BYTES, Tally } from "./tally.ts";

const CLIENT_LIMITS = { reads: 64, requestBytes: 1280 };

/** The code of the members and of the clients. A test of two releases replaces a part of it. */
const TODAY = { World, ClientEnd, propose };

interface SiteOptions extends Partial<WorldOptions> {
	readonly code?: Partial<typeof TODAY>;
	/** What the members' flash holds, in place of a new cluster. */
	readonly images?: readonly Uint8Array[];
}

export function tallyOf(node: SimulatedNode | undefined): Tally {
	const machine = node?.replica?.member?.machine;
	assert.ok(machine instanceof Tally);
	return machine;
}

export class TallySite {
	readonly world: World;
	readonly code: typeof TODAY;
	readonly history = new History();
	/** By number of the call: its reason, once it has ended. */
	readonly reasons = new Map<number, number>();
	readonly #ends: ClientEnd[] = [];
	readonly #onEnd = new Map<number, () => void>();

	constructor({ code, images, ...options }: SiteOptions = {}) {
		const usual = { seed: 1, nodes: 3, limits: PROFILE_A, flashBytes: 256 * 1024, network: CALM };
		this.code = { ...TODAY, ...code };
		this.world = new this.code.World({ ...usual, machine: () => new Tally(), ...options });
		for (const node of this.world.nodes) {
			if (images) node.flash.bytes.set(images[node.id - 1]);
			this.world.boot(node);
		}
		this.until(() => this.world.leader() !== undefined);
	}

	until(isSo: () => boolean, patienceMs = 60_000): void {
		assert.ok(this.world.runUntil(isSo, this.world.nowMs + patienceMs), `this did not happen: ${isSo}`);
	}

	get leader(): SimulatedNode {
		return this.world.leader() ?? assert.fail("no leader");
	}

	client(number: number): ClientEnd {
		this.#ends[number] ??= new this.code.ClientEnd(this.world, number, (call) => this.#answered(call), CLIENT_LIMITS);
		return this.#ends[number];
	}

	#answered(call: Call): void {
		this.history.answered(call.call, call, this.world.nowMs);
		this.reasons.set(call.call, call.reason);
		const onEnd = this.#onEnd.get(call.call);
		if (onEnd) this.world.after(0, onEnd);
	}

	/** Begins a command, whose name is the number of its call. @returns that number */
	begin(client: number, reason = DONE, length?: number): number {
		const bytes = commandOf(this.history.operations.length, reason, length);
		const question = { operation: "put", key: "00", value: hexOf(bytes, 0, NAME_BYTES) } as const;
		const call = this.history.begin(client, question, this.world.nowMs);
		assert.ok(this.client(client).begin(call, (each) => this.code.propose(each, call, bytes, 0, bytes.length)));
		return call;
	}

	/** Begins a command of client 0, and loses all answers from the moment at which the leader has it in its log. */
	beginUnanswered(reason = DONE, length?: number): number {
		const { world } = this;
		const { log } = this.leader.replica?.member?.raft ?? assert.fail();
		const { lastIndex } = log;
		this.client(0).client.timeoutMs = 70_000;
		const call = this.begin(0, reason, length);
		this.until(() => log.lastIndex > lastIndex);
		for (const node of world.nodes) world.links.cut(node.home, clientAddress(0));
		world.run(world.nowMs + 1000);
		return call;
	}

	/** @returns the reason of a call, once it has ended */
	end(call: number): number | undefined {
		this.until(() => this.reasons.has(call), 70_000);
		return this.reasons.get(call);
	}

	/** Sends `count` commands. Each client has `width` under way, and begins the next when one ends. */
	flood(count: number, clients: number, width = 1): void {
		const last = this.history.operations.length + count;
		const next = (client: number) => {
			if (this.history.operations.length < last) this.#onEnd.set(this.begin(client), () => next(client));
		};
		for (let at = 0; at < clients * width; at++) next(at % clients);
		this.until(() => this.reasons.size === last, Infinity);
	}

	/** @returns how many calls have ended with this reason */
	count(reason: number): number {
		return [...this.reasons.values()].filter((each) => each === reason).length;
	}

	/** Ends the faults, and waits until all members have the same state. @returns that state */
	settle(): Tally {
		const { world } = this;
		world.calm();
		for (const node of world.nodes) if (node.replica === null) world.boot(node);
		world.run(world.nowMs + 3000);
		const lastIndex = () => world.leader()?.replica?.member?.raft.log.lastIndex;
		this.until(() => world.nodes.every((node) => tallyOf(node).appliedIndex === lastIndex()));
		for (const node of world.nodes) assert.equal(tallyOf(node).stateHash(), tallyOf(this.leader).stateHash());
		return tallyOf(this.leader);
	}

	/** Has the leader raise the cluster's level, and waits until all members have applied that. */
	raise(level: number): void {
		this.settle();
		const replica = this.leader.replica ?? assert.fail();
		const next = configurationOf(replica) ?? assert.fail();
		assert.ok(replica.changeConfiguration(Object.assign(next, { level }), next.index) > 0);
		this.world.wake(this.leader, 0);
		this.settle();
		assert.equal(configurationOf(replica)?.level, level);
	}

	get verdict(): string {
		return judge(this.history.operations).verdict;
	}
}
