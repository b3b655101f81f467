/** The client of a client board. It has its own client key, and updates its list of members from discovery. */
import { Client } from "../client/client";
import { NO_ENDPOINT } from "../client/endpoints";
import { COMMAND_OVERHEAD_BYTES } from "../client/limits";
import { DATAGRAM_BYTES } from "../limits";
import type { Cipher, Network } from "../ports";
import { ClientNetwork } from "../secure/client-network";
import { type ClientKey, ClientSeal } from "../secure/client-seal";
import type { Host, Route } from "./host";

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

export class RemoteLink implements Route {
	client: Client | null = null;
	/** The host sets it while the board is in a network. */
	isOnline = false;
	private network: Network | null = null;
	private readonly inbox = new Uint8Array(DATAGRAM_BYTES);

	get hasLeader(): boolean {
		return this.isOnline && this.client !== null && this.client.members.count > 0;
	}

	/** True if a member is silent, or the leader is not in the list. Then the host should search for the members. */
	get isLost(): boolean {
		if (this.client === null) return false;
		const { attempts, leader, members } = this.client;
		const lacksLeader =
			members.count === 0 || (leader.stranger !== 0 && members.placeOf(leader.stranger) === NO_ENDPOINT);
		for (let at = 0; at < attempts.used; at++)
			if (attempts.calls[at].isUnderWay() && (lacksLeader || attempts.calls[at].silences > 0)) return true;
		return members.count === 0;
	}

	/** The members, the leader first; none until a leader has answered, because only that shows that the list is good. */
	get contacts(): Contact[] {
		if (this.client === null || this.client.leader.place === NO_ENDPOINT) return [];
		const { leader, members } = this.client;
		return Array.from({ length: members.count }, (_, at) => {
			const slot = (leader.place + at) % members.count;
			return { id: members.ids[slot], address: members.addresses[slot], port: members.ports[slot] };
		});
	}

	/** @param contacts the first is asked first */
	open(
		{ entropy, limits }: Host,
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
		for (const contact of contacts) this.learn(contact);
		if (contacts.length > 0) this.client.leader.seen(0, 0);
	}

	/**
	 * Records the address of a member. The address may be forged, but only a real member can send an authentic answer.
	 */
	learn({ address, id, port }: Contact): void {
		if (this.client === null || id > 255) return;
		const { attempts, members } = this.client;
		// If the list is full, one of its members must have left the cluster. Each search replaces a random slot.
		if (members.count === members.ids.length && members.placeOf(id) === NO_ENDPOINT)
			members.ids[attempts.jitter.below(members.count)] = id;
		members.set(id, address, port);
	}

	/**
	 * Passes all received datagrams to the client.
	 * @param listener takes the client's answers, whose bytes are overwritten afterwards
	 */
	receive(listener: { settle(client: Client): void }): void {
		const { client, inbox, network } = this;
		if (client === null || network === null) return;
		for (let length = network.receive(inbox); length !== 0; length = network.receive(inbox)) {
			if (length < 0) continue;
			client.receive(inbox, length);
			listener.settle(client);
		}
	}

	send(): void {
		const { client, network } = this;
		while (client?.nextDatagram())
			network?.send(client.sendAddress, client.sendPort, client.datagram, client.datagramLength);
	}
}
