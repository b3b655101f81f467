/**
 * The operator of a run's cluster. It uses the production client to make leaders hand over and nodes refuse
 * leadership, at random. Each order must be answered exactly once. A majority always stays ready to lead.
 */
import type { Call } from "../../core/client/call.ts";
import { drain as askDrain, transfer as askTransfer } from "../../core/client/node-calls.ts";
import { EVENT_DRAIN } from "../../core/events.ts";
import { drain, nextDrainOrder } from "../../core/raft/hand-over.ts";
import { DONE, isRefusal } from "../../core/reasons.ts";
import { Random } from "../random.ts";
import { ClientEnd } from "../world/client-end.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { Services } from "../world/services.ts";
import type { World } from "../world/world.ts";

/** The operator's slot in the network, beyond all clients. */
const NUMBER = 200;
/** Of 1000 orders, this many are transfers; of 1000 transfers, this many name no target. */
const TRANSFER_PERMILLE = 650;
const ANY_TARGET_PERMILLE = 400;

export class Operator {
	private readonly world: World;
	private readonly services: Services;
	private readonly random: Random;
	private readonly everyMs: number;
	private readonly end: ClientEnd;
	/** Number of orders so far, and the numbers of those that are transfers. */
	private orders = 0;
	private readonly transfers = new Set<number>();
	/** By node and number: orders to drain. */
	private readonly issued = new Set<number>();
	private active = true;

	/** @param everyMs mean time between two orders */
	constructor(world: World, services: Services, seed: number, everyMs: number) {
		this.world = world;
		this.services = services;
		this.random = new Random(seed ^ 0x6c8e9cf5);
		this.everyMs = everyMs;
		this.end = new ClientEnd(world, NUMBER, (call) => this.answered(call));
		this.plan();
	}

	/** True when no order is open. */
	get isIdle(): boolean {
		return this.end.underWay === 0;
	}

	/** Ends the orders and lifts all drains. */
	stop(): void {
		this.active = false;
		for (const node of this.world.nodes) this.lift(node);
	}

	/** Call this with every event of a node. An order to drain may arrive late, but it takes effect only once. */
	traced(node: SimulatedNode, event: number, isDraining: boolean): void {
		if (node.drainsByFault || node.replica?.member?.requests.isWorn) return;
		const order = node.replica?.member?.raft.drainOrder ?? 0;
		// If a node followed a late copy of an old order, its latest order would be one that the operator never gave.
		if (event === EVENT_DRAIN && isDraining && !this.issued.has(node.id * 0x10000 + order))
			throw new Error(`node ${node.id} drains by an order that the operator never gave`);
		if (this.active || event !== EVENT_DRAIN || !isDraining) return;
		this.services.drainsLate++;
		this.world.after(0, () => this.lift(node));
	}

	private lift(node: SimulatedNode): void {
		const raft = node.replica?.member?.raft;
		if (raft === undefined || !raft.isDraining) return;
		drain(raft, false);
		this.world.wake(node, 0);
	}

	private plan(): void {
		this.world.after(this.random.between(1, 2 * this.everyMs), () => {
			if (!this.active) return;
			if (this.random.chance(TRANSFER_PERMILLE)) this.transfer();
			else this.drain();
			this.plan();
		});
	}

	private transfer(): void {
		const { random, world } = this;
		const target = random.chance(ANY_TARGET_PERMILLE) ? 0 : random.between(1, world.nodes.length);
		const order = this.orders++;
		this.transfers.add(order);
		this.end.begin(order, (client) => askTransfer(client, order, target));
	}

	private drain(): void {
		const { nodes } = this.world;
		const draining = nodes.filter((node) => node.replica?.member?.raft.isDraining === true);
		const isFull = 2 * (draining.length + 1) >= nodes.length + 1;
		const lifts = draining.length > 0 && (isFull || this.random.chance(500));
		if (isFull && !lifts) return;
		const among = lifts ? draining : nodes;
		const node = among[this.random.below(among.length)];
		const order = this.orders++;
		// The latest order from the node's status, which is unknown while the board has no power.
		const latest = node.replica?.member?.raft.drainOrder ?? 0;
		const number = nextDrainOrder(latest, !lifts);
		this.issued.add(node.id * 0x10000 + number);
		this.end.begin(order, (client) => askDrain(client, order, node.id, number));
	}

	private answered({ call, reason }: Call): void {
		const { services } = this;
		if (!this.transfers.delete(call)) {
			if (reason === DONE) services.drainsDone++;
			else if (isRefusal(reason)) services.drainsRefused++;
			else services.drainsUnknown++;
		} else if (reason === DONE) services.transfersDone++;
		else if (isRefusal(reason)) services.transfersRefused++;
		else services.transfersUnknown++;
	}
}
