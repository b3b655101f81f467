/**
 * Clients that hold leases, and the judge of what they were promised: no lease ends before its last acknowledged time
 * is over, although messages are late, leaders change, and their clocks are fast.
 *
 * Each holder's clock is as slow as the configuration allows. Holders attach keys that other clients use too. So the end
 * of a lease must be in the history: as a deletion that nobody gets an answer to, because it may happen at any time, or
 * never if somebody else puts the key first.
 */
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import { keepAlive } from "../../core/client/leases.ts";
import { grant, revoke } from "../../core/client/store-calls.ts";
import { DONE, LEASE_NOT_FOUND } from "../../core/reasons.ts";
import { KEEP_ALIVE_HOLDER, OPERATION_KEEP_ALIVE } from "../../core/wire/client-messages.ts";
import { Random } from "../random.ts";
import { bytesOf, ClientEnd } from "../world/client-end.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { Services } from "../world/services.ts";
import type { World } from "../world/world.ts";
import type { Workload } from "./workload.ts";

/** The first holder's slot in the network, beyond all other clients. */
const NUMBER = 210;
const SECONDS_MAX = 7;
/** Of 1000 times that a holder does something, so often it gives up its lease: without a word, or by revoking it. */
const ABANDON_PERMILLE = 60;
const REVOKE_PERMILLE = 60;
/** Of 1000 waits, so many last until about the end of the lease. */
const LATE_PERMILLE = 250;
/** Keys that each holder attaches at most: each is a call with an unknown outcome, which the history's judge must place. */
const ATTACHED_MAX = 2;
/** Holders have numbers from here on in the history. */
const NAMES = 1000;
/** Error from clocks that count whole milliseconds. */
const ROUNDING_MS = 2;

export class Holders {
	private readonly world: World;
	private readonly services: Services;
	private readonly holders: Holder[] = [];
	/** By lease: the world time until which it must live. */
	private readonly promises = new Map<number, number>();

	constructor(world: World, services: Services, seed: number, count: number) {
		this.world = world;
		this.services = services;
		const random = new Random(seed ^ 0x7f4a7c15);
		for (let number = 0; number < count; number++) {
			this.holders.push(new Holder(world, services, random, this.promises, NUMBER + number));
		}
	}

	/** From now on, the holders attach keys of the other clients to their leases. */
	join(workload: Workload): void {
		for (const holder of this.holders) holder.workload = workload;
	}

	/** True when no request is open. */
	get isIdle(): boolean {
		return this.holders.every((holder) => holder.isIdle);
	}

	/** The holders do nothing more, and their leases end. */
	stop(): void {
		for (const holder of this.holders) holder.stop();
	}

	/** Looks for leases that a node has ended too early. @throws Error */
	turned(node: SimulatedNode): void {
		const member = node.replica?.member;
		if (member === undefined || member === null || node.isWitness) return;
		const { nowMs } = this.world;
		for (const [lease, untilMs] of this.promises) {
			if (untilMs <= nowMs) {
				this.promises.delete(lease);
				this.services.leasePromisesKept++;
			} else if (member.store.appliedIndex >= lease && member.store.leases.find(lease) === 0)
				throw new Error(`leases: lease ${lease} ended at node ${node.id} ${untilMs - nowMs} ms too early`);
		}
	}
}

class Holder {
	workload: Workload | null = null;
	/** By call: the operation of the history. */
	private readonly puts = new Map<number, number>();
	private attached = 0;
	private readonly world: World;
	private readonly services: Services;
	private readonly random: Random;
	private readonly promises: Map<number, number>;
	private readonly end: ClientEnd;
	private active = true;
	private calls = 0;
	private lease = 0;
	private seconds = 0;

	constructor(world: World, services: Services, random: Random, promises: Map<number, number>, number: number) {
		this.world = world;
		this.services = services;
		this.random = random;
		this.promises = promises;
		this.end = new ClientEnd(world, number, (call) => this.answered(call));
		this.plan();
	}

	get isIdle(): boolean {
		return this.end.underWay === 0;
	}

	stop(): void {
		this.active = false;
	}

	private plan(): void {
		this.world.after(this.waitMs(), () => {
			if (!this.active) return;
			if (this.isIdle) this.act();
			this.plan();
		});
	}

	/** @returns when the holder acts next: mostly in time, sometimes in the very moment in which the lease ends */
	private waitMs(): number {
		const { random, seconds } = this;
		if (this.lease === 0) return random.between(1, 500);
		if (!random.chance(LATE_PERMILLE)) return random.between(1, seconds * 1000);
		const lengthMs = Math.max(seconds * 1000, 2 * this.world.configuration().electionMsMax);
		return random.between(lengthMs - 50, lengthMs + 200);
	}

	private act(): void {
		const { lease, random } = this;
		const call = ++this.calls;
		if (lease === 0) {
			this.seconds = random.between(1, SECONDS_MAX);
			this.end.begin(call, (client) => grant(client, call, this.seconds));
		} else if (random.chance(ABANDON_PERMILLE)) this.lease = 0;
		else if (random.chance(REVOKE_PERMILLE)) {
			this.lease = 0;
			this.promises.delete(lease);
			this.end.begin(call, (client) => revoke(client, call, lease));
		} else this.end.begin(call, (client) => this.renew(client, call, lease));
	}

	/** Where there are jobs, the holder renews as the program of a board, which says whether it holds one. */
	private renew(client: Client, call: number, lease: number): number {
		const { nodes, options } = this.world;
		if (!options.hasJobs) return keepAlive(client, call, lease);
		const { holdsJob, id } = nodes[lease % nodes.length];
		return client.ask(call, client.question(OPERATION_KEEP_ALIVE, id).at(lease, holdsJob ? KEEP_ALIVE_HOLDER : 0));
	}

	/** Puts a key that is deleted with the lease. */
	private attach(workload: Workload): void {
		const { lease, world } = this;
		const { history } = workload;
		const call = ++this.calls;
		const [key, value] = [workload.key(0), workload.value()];
		const [name, content] = [bytesOf(key), bytesOf(value)];
		const begun = () => {
			history.begin(NAMES + 2 * history.operations.length, { operation: "delete", key }, world.nowMs);
			const client = NAMES + 2 * history.operations.length;
			this.puts.set(call, history.begin(client, { operation: "put", key, value }, world.nowMs));
		};
		this.attached++;
		this.end.begin(call, (client) => client.put(call, name, 0, name.length, content, 0, content.length, lease), begun);
	}

	private answered(call: Call): void {
		const operation = this.puts.get(call.call);
		if (operation === undefined) return this.told(call);
		this.workload?.history.answered(operation, call, this.world.nowMs);
		if (call.reason === DONE) this.services.leasedKeys++;
	}

	private told({ lease, leaseSeconds, reason, sentMs }: Call): void {
		const { promises, services } = this;
		if (reason === LEASE_NOT_FOUND && this.lease !== 0) {
			if (this.world.nowMs < (promises.get(this.lease) ?? 0))
				throw new Error(`leases: the holder of lease ${this.lease} hears too early that it has ended`);
			services.leasesLost++;
			this.lease = 0;
		}
		if (reason !== DONE) return;
		if (lease !== 0) {
			services.leasesGranted++;
			this.lease = lease;
			if (this.workload !== null && this.attached < ATTACHED_MAX) this.attach(this.workload);
		} else if (this.lease !== 0 && leaseSeconds === this.seconds) services.keepAlives++;
		else return;
		const { driftPerMille } = this.world.configuration();
		const lengthMs = (this.seconds * 1_000_000) / (1000 - driftPerMille);
		promises.set(this.lease, sentMs + lengthMs - ROUNDING_MS);
	}
}
