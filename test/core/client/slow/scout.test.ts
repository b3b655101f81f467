/** The scout in the link of a client board, against whole nodes with a key in the simulator. */
import assert from "node:assert/strict";
import type { Host } from "../../../../application/access/host.ts";
import { RemoteLink } from "../../../../application/remote/link.ts";
import type { Client } from "../../../../core/client/client.ts";
import { DATAGRAM_BYTES, PROFILE_M } from "../../../../core/limits.ts";
import type { Network } from "../../../../core/ports.ts";
import { KEY_NOT_FOUND } from "../../../../core/reasons.ts";
import { clientKey } from "../../../../core/secure/keys.ts";
import { NODE_CIPHER } from "../../../../platform/node/drivers/cipher.ts";
import { clientAddress } from "../../../../sim/world/client-end.ts";
import { SECRET } from "../../../../sim/world/sealing.ts";
import { CLUSTER_HIGH, CLUSTER_LOW, PORT, World } from "../../../../sim/world/world.ts";
import { booted, OPTIONS } from "../../replica/asked-world.ts";

const CLUSTER = { clusterHigh: CLUSTER_HIGH, clusterLow: CLUSTER_LOW };
const KEY = { id: SECRET.id, user: 0, bytes: clientKey(NODE_CIPHER, CLUSTER, SECRET) };
const ELSEWHERE = clientAddress(9);

class Site {
	readonly world: World;
	readonly link = new RemoteLink();
	readonly client: Client;
	/** Where the client's datagrams have gone. */
	readonly sent: number[] = [];
	/** What the network does with each of them. */
	route = (address: number, send: (to: number) => void) => send(address);
	#reason: number | undefined;

	/** @param given how many of the five members the client knows at first */
	constructor(seed: number, given = 5, quietAfterMs = 0) {
		const world = booted(new World({ ...OPTIONS, seed, quietAfterMs, nodes: 5, cipher: NODE_CIPHER }));
		this.world = world;
		const end: Network = world.addStranger(clientAddress(0), PORT, () => this.#turn());
		const send = end.send.bind(end);
		end.send = (address, port, buffer, length) => {
			const bytes = buffer.slice(0, length);
			this.sent.push(address);
			this.route(address, (to) => send(to, port, bytes, length));
		};
		const host = {
			limits: PROFILE_M,
			clock: { milliseconds: () => 0 },
			entropy: { random32: () => world.random.next() },
		};
		const contacts = world.nodes.slice(0, given).map(({ address, id }) => ({ id, address, port: PORT }));
		this.link.open(host as Host, end, NODE_CIPHER, { ...CLUSTER, key: KEY }, contacts);
		this.link.isOnline = true;
		this.client = this.link.client as Client;
		// As a board's calls do (application/access/call-queue.ts). With pauses of 4 s, four lost datagrams would use up a call.
		this.client.attempts.patienceMsMax = 500;
		const step = () => {
			this.#turn();
			world.after(20, step);
		};
		step();
		this.read();
	}

	#turn(): void {
		const settle = () => void (this.#reason = this.client.nextAnswer()?.reason ?? this.#reason);
		this.client.tick(this.world.nowMs);
		settle();
		this.link.receive({ settle });
		this.link.send();
	}

	/** Checks that the leader answers within the 10 s of a call. */
	read(): void {
		this.#reason = undefined;
		this.client.get(1, Uint8Array.of(97), 0, 1);
		this.world.runUntil(() => this.#reason !== undefined, Infinity);
		assert.equal(this.#reason, KEY_NOT_FOUND, `seed ${this.world.options.seed} at ${this.world.nowMs} ms`);
	}

	pass(ms: number): void {
		this.world.runUntil(() => false, this.world.nowMs + ms);
	}

	addressOf(id: number): number {
		return this.client.members.addresses[this.client.members.placeOf(id)];
	}

	/** Makes member 1 reachable at ELSEWHERE too, as through a forwarded port. */
	forward(): void {
		const inbox = new Uint8Array(DATAGRAM_BYTES);
		const end = this.world.addStranger(ELSEWHERE, PORT, () => {
			for (let length = end.receive(inbox); length > 0; length = end.receive(inbox)) {
				const isQuestion = end.sourceAddress === clientAddress(0);
				end.send(isQuestion ? this.world.nodes[0].address : clientAddress(0), PORT, inbox, length);
			}
		});
	}
}

describe("the scout of a client", () => {
	for (const [name, lossPerMille, delayMs] of [
		["a good", 0, 1],
		["a lossy", 200, 1],
		["a slow", 0, 200],
	] as const)
		it(`follows members that move one after another, over ${name} link`, () => {
			for (let seed = 1; seed <= 4; seed++) {
				const site = new Site(seed, 1);
				const { world } = site;
				site.route = (address, send) => world.random.chance(lossPerMille) || world.after(delayMs, () => send(address));
				for (const node of [...world.nodes, ...world.nodes]) {
					site.pass(12_000);
					world.router.renew(node);
					site.read();
				}
			}
		});

	it("follows them while the client makes no call", () => {
		const site = new Site(1);
		for (const node of site.world.nodes) {
			site.world.router.renew(node);
			site.pass(25_000);
			assert.equal(site.addressOf(node.id), node.address);
		}
	});

	it("finds members that have exchanged their addresses", () => {
		const site = new Site(1);
		for (let round = 0; round < 4; round++) {
			site.world.router.rotate(site.world.nodes);
			site.read();
			site.pass(25_000);
		}
	});

	it("believes a rumour only if that member answers from that address", () => {
		const site = new Site(1);
		const [{ address: first }, { address: second }] = site.world.nodes;
		const tell = (address: number) => {
			site.link.learn({ id: 1, address, port: PORT });
			site.pass(3000);
			return site.addressOf(1);
		};
		site.client.status(2, 1);
		site.pass(1000);
		// Member 1 gets the question, but answers from its own address.
		site.route = (address, send) => address === first || send(address === ELSEWHERE ? first : address);
		assert.deepEqual([ELSEWHERE, second, ELSEWHERE + 1].map(tell), [first, first, first]);
		site.route = (address, send) => address === first || send(address);
		site.forward();
		assert.equal(tell(ELSEWHERE), ELSEWHERE);
	});

	it("keeps an address that answers, although the members use another", () => {
		const site = new Site(1);
		site.forward();
		site.client.members.set(1, ELSEWHERE, PORT);
		site.sent.length = 0;
		site.pass(60_000);
		assert.equal(site.addressOf(1), ELSEWHERE);
		assert.ok(!site.sent.includes(site.world.nodes[0].address) && site.sent.length < 25, `${site.sent.length}`);
	});

	it("sends one datagram in each period while nothing moves, and lets the cluster stay quiesced", () => {
		const site = new Site(1, 5, 3000);
		site.pass(15_000);
		site.sent.length = 0;
		const { world } = site;
		const hasWoken = () => world.nodes.some(({ replica }) => !replica?.member?.raft.isQuiesced);
		assert.equal(world.runUntil(hasWoken, world.nowMs + 60_000), false);
		assert.equal(site.sent.length, 6);
	});
});
