/** Members that run a `Tally`, clients that send it commands, and the history of those. */
import assert from "node:assert/strict";
import type { Call } from "../../core/client/call.ts";
import { propose } from "../../core/client/commands.ts";
import { PROFILE_A } from "../../core/limits.ts";
import { DONE } from "../../core/reasons.ts";
import { configurationOf } from "../../core/replica/inspect.ts";
import { History, hexOf } from "../../sim/history/history.ts";
import { judge } from "../../sim/history/linearizability.ts";
import { CALM } from "../../sim/options/links.ts";
import { Random } from "../../sim/random.ts";
import { ClientEnd, clientAddress } from "../../sim/world/client-end.ts";
import { type SimulatedNode, World, type WorldOptions } from "../../sim/world/world.ts";
import { commandOf, NAME_BYTES, Tally } from "./tally.ts";

const CLIENT_LIMITS = { reads: 64, requestBytes: 1280 };

export const LOSSY = { ...CALM, lossPermille: 200, duplicatePermille: 50, replayPermille: 20, replayMsMax: 30_000 };
/** With frequent snapshots. */
export const OFTEN = { ...PROFILE_A, snapshotEvery: PROFILE_A.logEntries };

/** The code of the members and of the clients. A test of two releases replaces a part of it. */
const TODAY = { World, ClientEnd, propose };

export interface SiteOptions extends Partial<WorldOptions> {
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

	protected record(call: Call): void {
		this.history.answered(call.call, call, this.world.nowMs);
	}

	#answered(call: Call): void {
		this.record(call);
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

	/** As `flood`, while a member crashes every 30 s, and the leader every other time. */
	floodThroughCrashes(count: number, clients: number, width: number): void {
		const { world } = this;
		const random = new Random(1);
		let [crashes, installed, isOver] = [0, 0, false];
		const strike = () => {
			if (isOver) return;
			const victim = (crashes++ % 2 === 0 && world.leader()) || world.nodes[random.below(world.nodes.length)];
			installed += victim.replica?.member?.snapshots.installed ?? 0;
			world.crash(victim);
			world.after(random.between(0, 15_000), () => victim.replica === null && world.boot(victim));
			world.after(30_000, strike);
		};
		strike();
		this.flood(count, clients, width);
		isOver = true;
		assert.ok(crashes >= 10 && installed > 0, `${crashes} crashes, ${installed} snapshots installed`);
	}

	/** @returns how many calls have ended with this reason */
	count(reason: number): number {
		return [...this.reasons.values()].filter((each) => each === reason).length;
	}

	/** As `converge`. @returns that state */
	settle(): Tally {
		this.converge();
		return tallyOf(this.leader);
	}

	/** Ends the faults, and waits until all members have the same state. */
	converge(): void {
		const { world } = this;
		world.calm();
		for (const node of world.nodes) if (node.replica === null) world.boot(node);
		world.run(world.nowMs + 3000);
		const lastIndex = () => world.leader()?.replica?.member?.raft.log.lastIndex;
		this.until(() => world.nodes.every((node) => node.replica?.member?.machine.appliedIndex === lastIndex()));
		assert.equal(new Set(world.nodes.map((node) => node.replica?.member?.machine.stateHash())).size, 1);
	}

	/** Has the leader raise the cluster's level, and waits until all members have applied that. */
	raise(level: number): void {
		this.converge();
		const replica = this.leader.replica ?? assert.fail();
		const next = configurationOf(replica) ?? assert.fail();
		assert.ok(replica.changeConfiguration(Object.assign(next, { level }), next.index) > 0);
		this.world.wake(this.leader, 0);
		this.converge();
		assert.equal(configurationOf(replica)?.level, level);
	}

	get verdict(): string {
		return judge(this.history.operations).verdict;
	}
}
