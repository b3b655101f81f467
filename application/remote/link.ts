/**
 * A client board's connection to the cluster. It authenticates with the board's own client key, and follows the members
 * when their addresses change.
 */
import { Client } from "../../core/client/client.ts";
import { NO_ENDPOINT } from "../../core/client/endpoints.ts";
import { COMMAND_OVERHEAD_BYTES } from "../../core/client/limits.ts";
import { Scout, type ScoutDriver } from "../../core/client/scout.ts";
import { DATAGRAM_BYTES } from "../../core/limits.ts";
import type { Cipher, Network } from "../../core/ports.ts";
import { ClientNetwork } from "../../core/secure/client-network.ts";
import { type ClientKey, ClientSeal } from "../../core/secure/client-seal.ts";
import type { Host, Route } from "../access/host.ts";

/** How often a client board that stays awake asks the leader for the members' current addresses. */
const REFRESH_MS = 10_000;

export interface Credentials {
	readonly clusterHigh: number;
	readonly clusterLow: number;
	readonly key: ClientKey;
}

export interface Contact {
	readonly id: number;
	readonly address: number;
	readonly port: number;
}

export class RemoteLink implements Route, ScoutDriver {
	client: Client | null = null;
	/** True while the board is connected to a network. The host sets this field. */
	isOnline = false;
	/** True if a member's address has changed. The host clears this field when it has saved the `contacts`. */
	hasMoved = false;
	private scout: Scout | null = null;
	private network: Network | null = null;
	private readonly inbox = new Uint8Array(DATAGRAM_BYTES);

	get hasLeader(): boolean {
		return this.isOnline && this.client !== null && this.client.members.count > 0;
	}

	/** When a turn must next service this connection to the cluster, even if no request is pending. */
	get dueMs(): number {
		return this.isOnline && this.scout !== null ? this.scout.dueMs : Infinity;
	}

	/**
	 * True for about a second at most, while the link checks whether a member answers at a new address. The board should
	 * not sleep yet.
	 */
	get isProving(): boolean {
		return this.isOnline && this.scout?.isProving === true;
	}

	/**
	 * True if a member does not answer a call, or the leader is not among the known members. Then the host should search
	 * the network for the members.
	 */
	get isLost(): boolean {
		if (this.client === null) return false;
		const { attempts, leader, members } = this.client;
		const lacksLeader =
			members.count === 0 || (leader.stranger !== 0 && members.placeOf(leader.stranger) === NO_ENDPOINT);
		for (let at = 0; at < attempts.used; at++)
			if (attempts.calls[at].isUnderWay() && (lacksLeader || attempts.calls[at].silences > 0)) return true;
		return members.count === 0;
	}

	/**
	 * The members' addresses, the leader's first. Empty until a leader has answered, because only an answer shows that
	 * the addresses are right.
	 */
	get contacts(): Contact[] {
		if (this.client === null || this.client.leader.place === NO_ENDPOINT) return [];
		const { leader, members } = this.client;
		return Array.from({ length: members.count }, (_, at) => {
			const slot = (leader.place + at) % members.count;
			return { id: members.ids[slot], address: members.addresses[slot], port: members.ports[slot] };
		});
	}

	/** Creates the client. @param contacts the known members, beginning with the one to ask first */
	open(
		{ clock, entropy, limits }: Host,
		driver: Network,
		cipher: Cipher,
		own: Credentials,
		contacts: readonly Contact[],
	): void {
		const requestBytes = limits.commandBytes - COMMAND_OVERHEAD_BYTES;
		const room = { members: limits.members, writes: 1, reads: 2, requestBytes };
		const random = () => entropy.random32();
		this.client = new Client(room, own.clusterHigh, own.clusterLow, random(), random(), random());
		this.network = new ClientNetwork(driver, new ClientSeal(cipher, entropy, own.key, limits.commandBytes));
		this.scout = new Scout(this.client, this, Math.floor(clock.milliseconds()) + REFRESH_MS, REFRESH_MS);
		for (const { address, id, port } of contacts) this.found(id, address, port);
		this.hasMoved = false;
		if (contacts.length > 0) this.client.leader.seen(0, 0);
	}

	/**
	 * Takes a member's address from a search of the network. The address may be forged, so it is used only once the
	 * member answers there.
	 */
	learn({ address, id, port }: Contact): void {
		this.scout?.rumour(id, address, port);
	}

	found(id: number, address: number, port: number): void {
		if (this.client === null || id > 255) return;
		const { attempts, members } = this.client;
		// If the list of members is full and lacks this id, a listed member must have left the cluster. Replace a random
		// one.
		if (members.count === members.ids.length && members.placeOf(id) === NO_ENDPOINT)
			members.ids[attempts.jitter.below(members.count)] = id;
		members.set(id, address, port);
		this.hasMoved = true;
	}

	/**
	 * Passes all received datagrams to the client.
	 * @param listener is called after each datagram to collect finished requests, before the receive buffer is reused
	 */
	receive(listener: { settle(client: Client): void }): void {
		const { client, inbox, network } = this;
		if (client === null || network === null) return;
		for (let length = network.receive(inbox); length !== 0; length = network.receive(inbox)) {
			if (length < 0) continue;
			this.scout?.receive(inbox, length, network.sourceAddress, network.sourcePort);
			listener.settle(client);
		}
	}

	send(): void {
		const { client } = this;
		if (this.isOnline) this.scout?.turn();
		while (client?.nextDatagram()) this.sendTo(client.sendAddress, client.sendPort, client.datagramLength);
	}

	sendTo(address: number, port: number, length: number): void {
		if (this.client !== null) this.network?.send(address, port, this.client.datagram, length);
	}
}
