/** A program that uses recipes in the simulated world. It has the driver that a board would have, and runs on any engine. */
import { Client } from "../../../../core/client/client.ts";
import type { ClientLimits } from "../../../../core/client/limits.ts";
import { CallPromises } from "../../../../core/client/recipes/call-promises.ts";
import { DATAGRAM_BYTES } from "../../../../core/limits.ts";
import type { SimulatedNetwork } from "../../../../sim/world/network.ts";
import { BASE_ADDRESS, CLUSTER_HIGH, CLUSTER_LOW, PORT, type World } from "../../../../sim/world/world.ts";

const LIMITS: ClientLimits = Object.freeze({ members: 7, writes: 8, reads: 8, requestBytes: 640 });

export class Program extends CallPromises {
	/** While true, the program does nothing, like one that the scheduler or a debugger has stopped. */
	isPaused = false;
	readonly #address: number;
	readonly #world: World;
	readonly #network: SimulatedNetwork;
	readonly #inbox = new Uint8Array(DATAGRAM_BYTES);
	readonly #sleeping: { readonly atMs: number; readonly wake: () => void }[] = [];

	constructor(world: World, number: number) {
		super(new Client(LIMITS, CLUSTER_HIGH, CLUSTER_LOW, 77, number << 16, number));
		this.#world = world;
		for (const node of world.nodes) this.client.members.set(node.id, BASE_ADDRESS + node.id, PORT);
		this.#address = BASE_ADDRESS + 0x100 + number;
		this.#network = world.addStranger(this.#address, PORT, () => undefined);
	}

	/** From now on, all datagrams from and to this program are lost. */
	cutOff(): void {
		for (const node of this.#world.nodes) {
			this.#world.links.cut(this.#address, node.address);
			this.#world.links.cut(node.address, this.#address);
		}
	}

	nowMs(): number {
		return this.#world.nowMs;
	}

	sleep(ms: number): Promise<void> {
		return new Promise((wake) => this.#sleeping.push({ atMs: this.nowMs() + ms, wake }));
	}

	/** The board's loop calls this every few milliseconds. */
	turn(): void {
		if (this.isPaused) return;
		const { client } = this;
		client.tick(this.nowMs());
		this.settle();
		for (let length = this.#receive(); length > 0; length = this.#receive()) {
			client.receive(this.#inbox, length);
			this.settle();
		}
		while (client.nextDatagram())
			this.#network.send(client.sendAddress, client.sendPort, client.datagram, client.datagramLength);
		for (const sleeper of this.#sleeping.splice(0))
			if (sleeper.atMs <= this.nowMs()) sleeper.wake();
			else this.#sleeping.push(sleeper);
	}

	#receive(): number {
		return this.#network.receive(this.#inbox);
	}
}
