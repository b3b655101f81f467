/** Where a member on Node.js reaches the others, if its options say so. They may differ from the configuration. */
import { NOBODY } from "../../../core/configuration.ts";
import type { Replica } from "../../../core/replica/replica.ts";
import { checkType } from "../arguments.ts";
import { Refusal } from "../refusal.ts";
import { endpointOf, hasAddress, type NamedEndpoint, Names, resolveAll, type Warn } from "./names.ts";
import { addressNumber, type Endpoint } from "./network.ts";

/** Followers do not hear each other, so silence proves little. With a leader, the names are looked up this often. */
const LOOKUP_MS = 10_000;
/** How often the member looks whether a lookup is due. */
const LOOK_MS = 1000;

export class Peers {
	/** Where the member itself listens. */
	readonly own: Endpoint;
	readonly #all: readonly NamedEndpoint[];
	readonly #warn: Warn | undefined;
	#names: Names | undefined;
	#timer: NodeJS.Timeout | undefined;
	#apply = (_peer: Endpoint): void => undefined;
	#configurationIndex = -1;

	private constructor(own: Endpoint, all: readonly NamedEndpoint[], warn: Warn | undefined) {
		this.own = own;
		this.#all = all;
		this.#warn = warn;
	}

	/** @throws Refusal NO_ADDRESS if the member itself has none; TypeError or RangeError that names a wrong field */
	static async resolve(id: number, peers: readonly Endpoint[], warn?: Warn): Promise<Peers> {
		checkType(peers, "peers", "array");
		const given = peers.map((peer, at) => endpointOf(peer, `peers[${at}]`, 0));
		const named = given.find((peer) => peer.id === id);
		if (named === undefined) throw new Refusal("NO_ADDRESS", `the peers do not name member ${id} itself`);
		const [own] = await resolveAll([named]).catch((error: Error) => {
			throw new Refusal("NO_ADDRESS", `${error.message}, so member ${id} cannot listen there`);
		});
		const all = given.map((peer) => (peer === named ? { id, address: own.address, port: own.port } : peer));
		return new Peers(own, await resolveAll(all, warn), warn);
	}

	/** Gives a node the addresses, and each new address of a name, until `close`. */
	follow(replica: Replica): void {
		this.#apply = (peer) => {
			if (hasAddress(peer)) replica.setAddress(peer.id, addressNumber(peer.address), peer.port);
		};
		const names = new Names(this.#apply, this.#warn);
		for (const peer of this.#all) names.set(peer);
		this.#names = names;
		if (this.#all.every(({ host }) => host === undefined)) return;
		this.#timer = setInterval(() => {
			const leader = replica.member?.raft.leader ?? NOBODY;
			for (const { id } of this.#all) names.doubt(id, leader === NOBODY ? 0 : LOOKUP_MS);
		}, LOOK_MS).unref();
	}

	/** Sets the addresses again if the configuration has changed, which brings its own. */
	refresh(configurationIndex: number): void {
		if (configurationIndex === this.#configurationIndex) return;
		this.#configurationIndex = configurationIndex;
		for (const peer of this.#names?.members ?? []) this.#apply(peer);
	}

	close(): void {
		clearInterval(this.#timer);
		this.#names?.clear();
	}
}
