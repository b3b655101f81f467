/** A node and a client in one program with one socket, as on a board: the cluster has only this member. */
import assert from "node:assert/strict";
import { Client } from "../../../core/client/client.ts";
import { BOARD_CLIENT_LIMITS } from "../../../core/client/limits.ts";
import { Lock } from "../../../core/client/recipes/lock.ts";
import { Configuration, ROLE_VOTER } from "../../../core/configuration.ts";
import { PROFILE_S } from "../../../core/limits.ts";
import type { Network } from "../../../core/ports.ts";
import { BoardDriver } from "../../../core/replica/board-driver.ts";
import { Replica } from "../../../core/replica/replica.ts";
import { learnMembers, OWN_NODE, SharedNetwork } from "../../../core/replica/shared-network.ts";
import { Frame, HELLO_FLAG } from "../../../core/wire/frame.ts";
import { formattedImage, ImageFlash } from "../../../platform/node/member/image.ts";
import { portsWith } from "../../../sim/bench/node.ts";

const IDENTITY = { clusterHigh: 1, clusterLow: 2, id: 3, incarnation: 1 };
const PORT = 7000;

/** A socket that hears what a test gives it, and remembers where the last datagram went. */
class Socket implements Network {
	sourceAddress = 9;
	sourcePort = 10;
	sentTo = 0;
	heard: Uint8Array[] = [];

	receive(buffer: Uint8Array): number {
		const datagram = this.heard.shift();
		if (datagram !== undefined) buffer.set(datagram);
		return datagram?.length ?? 0;
	}

	send(address: number): void {
		this.sentTo = address;
	}
}

describe("a client in the program of a node", () => {
	const socket = new Socket();
	const network = new SharedNetwork(socket);

	it("gets its lock from the node of its own board, without a datagram on the wire", async () => {
		const configuration = new Configuration(PROFILE_S.members);
		configuration.add(IDENTITY.id, IDENTITY.incarnation, ROLE_VOTER, 0x0a4d0003, PORT);
		let nowMs = 0;
		const clock = { milliseconds: () => nowMs };
		const flash = new ImageFlash(formattedImage(IDENTITY, configuration, PROFILE_S));
		const replica = new Replica(portsWith(flash, { network, clock }), PROFILE_S);
		const client = new Client(BOARD_CLIENT_LIMITS, IDENTITY.clusterHigh, IDENTITY.clusterLow, 4, 5, 6);
		learnMembers(client, configuration, IDENTITY.id);
		const driver = new BoardDriver(client, network, clock);
		let token = 0;
		void new Lock(driver, "door").acquire().then((held) => {
			token = held?.token ?? -1;
		});
		for (; token === 0 && nowMs < 20_000; nowMs += 5) {
			driver.turn();
			replica.turn();
			await new Promise((resolve) => setImmediate(resolve));
		}
		assert.equal(token, 1);
		assert.equal(socket.sentTo, 0);
	});

	it("leaves to the node what is for the node, and asks other members over the wire", () => {
		const client = new Client(BOARD_CLIENT_LIMITS, IDENTITY.clusterHigh, IDENTITY.clusterLow, 4, 5, 6);
		client.members.set(7, 0x0a4d0007, PORT);
		network.connect(client, () => assert.fail("no call is under way"));
		const [forNode, forClient] = [IDENTITY.id, 0].map((receiver) => {
			const datagram = new Uint8Array(40);
			new Frame(IDENTITY.clusterHigh, IDENTITY.clusterLow, 7, 1, 1).beginTo(datagram, receiver, 0);
			return datagram;
		});
		socket.heard = [forClient, forNode];
		const buffer = new Uint8Array(1472);
		let answers = 0;
		network.connect(client, () => answers++);
		assert.equal(network.receive(buffer), 40);
		assert.deepEqual([buffer[7], network.sourceAddress, network.sourcePort, answers], [IDENTITY.id, 9, 10, 1]);
		client.tick(1);
		client.register(1);
		assert.equal(network.receive(buffer), 0);
		assert.equal(socket.sentTo, 0x0a4d0007);
	});

	it("asks a member where its node reaches it now, and not where the node only looks for it", () => {
		const client = new Client(BOARD_CLIENT_LIMITS, IDENTITY.clusterHigh, IDENTITY.clusterLow, 4, 5, 6);
		client.members.set(7, 0x0a4d0007, PORT);
		network.connect(client, () => {});
		const datagram = new Uint8Array(1472);
		new Frame(IDENTITY.clusterHigh, IDENTITY.clusterLow, IDENTITY.id, 1, 1).beginTo(datagram, 7, 1);
		network.send(0x0a4d0008, PORT, datagram, 40);
		datagram[0] += HELLO_FLAG;
		network.send(0x0a4d0009, PORT, datagram, 40);
		client.register(1);
		network.receive(datagram);
		assert.equal(socket.sentTo, 0x0a4d0008);
	});

	it("learns a new member, however many came and went before it", () => {
		const client = new Client(BOARD_CLIENT_LIMITS, IDENTITY.clusterHigh, IDENTITY.clusterLow, 4, 5, 6);
		const { members } = client;
		members.set(IDENTITY.id, OWN_NODE, PORT);
		network.connect(client, () => {});
		const datagram = new Uint8Array(1472);
		for (let id = 4; id < 60; id++) {
			new Frame(IDENTITY.clusterHigh, IDENTITY.clusterLow, IDENTITY.id, 1, 1).beginTo(datagram, id, 1);
			network.send(0x0a4d0000 + id, PORT, datagram, 40);
			assert.equal(members.addresses[members.placeOf(id)], 0x0a4d0000 + id);
			assert.equal(members.addresses[members.placeOf(IDENTITY.id)], OWN_NODE);
		}
	});
});
