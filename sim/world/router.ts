/**
 * The router of the simulated network. It assigns addresses to boards, as DHCP does, and may assign them again. The
 * address that a datagram is sent to decides its receiver at the moment when it arrives.
 *
 * A board's `home` is the address that the configuration names; faults of links go by it. Its `address` is the one
 * that the router has assigned.
 */

import type { Random } from "../random.ts";
import type { SimulatedNode } from "./node.ts";

/** New addresses, which no board had before, begin here; they differ from all others in their last two bytes. */
const NEW_ADDRESSES = 0x0a4d4000;
/** Two addresses that no board ever has. */
const NOBODYS_ADDRESS = 0x0a4d3fe0;
/** Members can find each other while at least this many addresses of the old list are in use. */
const OLD_ADDRESSES_MIN = 2;

export class Router {
	/** Number of times that a board was given another address. */
	deals = 0;
	private readonly random: Random;
	private readonly boards = new Map<number, SimulatedNode>();
	/** Addresses that some board has or had, or from which the attacker has carried a datagram to a board. */
	private readonly used = new Set<number>();
	/** The datagrams that went to one of nobody's addresses, and to which. */
	private readonly lost = new Map<string, number>();
	private nextNew = NEW_ADDRESSES;

	constructor(random: Random) {
		this.random = random;
	}

	/** A new board joins the network at its home. */
	add(node: SimulatedNode): void {
		this.boards.set(node.home, node);
		this.used.add(node.home);
	}

	/**
	 * @returns an address from which a copy of a datagram may come: a board's present or home address, or an unused one
	 */
	anyAddress(nodes: readonly SimulatedNode[]): number {
		const { random } = this;
		const node = nodes[random.below(nodes.length)];
		return [node.address, node.home, NOBODYS_ADDRESS + random.below(2)][random.below(3)];
	}

	/** Notes where a datagram goes. */
	route(address: number, bytes: Uint8Array): void {
		if (address === NOBODYS_ADDRESS || address === NOBODYS_ADDRESS + 1) this.lost.set(bytes.join(), address);
	}

	/** Notes that the attacker hands a datagram to a board. So a question to nobody's address can get its answer. */
	relay(bytes: Uint8Array): void {
		const address = this.lost.size === 0 ? undefined : this.lost.get(bytes.join());
		if (address !== undefined) this.used.add(address);
	}

	/** @returns true if a board could ever answer at this address */
	isUsed(address: number): boolean {
		return this.used.has(address);
	}

	/** @returns the board that has this address, or undefined */
	boardAt(address: number): SimulatedNode | undefined {
		return this.boards.get(address);
	}

	/** Gives a board an address. If another board has it, the two boards exchange their addresses. */
	move(node: SimulatedNode, address: number): void {
		const { boards } = this;
		const before = node.address;
		if (before === address) return;
		const holder = boards.get(address);
		this.deals++;
		boards.set(address, node);
		this.used.add(address);
		node.address = address;
		if (holder === undefined) boards.delete(before);
		else {
			boards.set(before, holder);
			holder.address = before;
		}
	}

	/** Each board gets the address of the next one. */
	rotate(nodes: readonly SimulatedNode[]): void {
		for (let i = 0; i + 1 < nodes.length; i++) this.move(nodes[i], nodes[i + 1].address);
	}

	/** Gives the board an address that no board had before; its old address stays unused. */
	renew(node: SimulatedNode): void {
		this.move(node, this.nextNew++);
	}

	/** Gives all boards new addresses, except for two boards: they get addresses of the list. */
	renewAll(nodes: readonly SimulatedNode[], list: readonly number[]): void {
		for (const node of nodes) this.renew(node);
		this.keepOld(nodes, list);
	}

	/** True if enough of these boards have an address of the list. */
	hasOld(nodes: readonly SimulatedNode[], list: readonly number[]): boolean {
		const old = nodes.filter((node) => list.includes(node.address));
		return old.length >= Math.min(OLD_ADDRESSES_MIN, nodes.length);
	}

	/** Gives addresses of the list to boards, at random, until enough of these boards have one. */
	keepOld(nodes: readonly SimulatedNode[], list: readonly number[]): void {
		const { random } = this;
		while (!this.hasOld(nodes, list)) {
			const others = nodes.filter((node) => !list.includes(node.address));
			const free = list.filter((address) => nodes.every((node) => node.address !== address));
			this.move(others[random.below(others.length)], free[random.below(free.length)]);
		}
	}

	/** Gives these boards their home addresses again. */
	sendHome(nodes: readonly SimulatedNode[]): void {
		for (const node of nodes) this.move(node, node.home);
	}
}
