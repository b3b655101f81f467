/** Boards whose leader dies, and boards whose leader lives through loss and stalls: what clients and voters then do. */
import assert from "node:assert/strict";
import { EVENT_CANDIDATE, EVENT_LEADER, EVENT_PRE_VOTE } from "../../core/events.ts";
import { BUILD } from "../../core/raft/data/levels.ts";
import { DONE } from "../../core/reasons.ts";
import { CALM } from "../../sim/options/links.ts";
import { Random } from "../../sim/random.ts";
import { World } from "../../sim/world/world.ts";
import { SimulatedClient } from "../core/client/simulated-client.ts";
import { ask, leaderOf, OPTIONS, observe, started } from "../core/replica/asked-world.ts";

/** A flash chip's typical times, and a network like a good Wi-Fi. */
const PROGRAM_MS = 1;
const ERASE_MS = 45;
const NETWORK = { ...CALM, delayMsMax: 8 };

export class Site {
	readonly w: World;
	readonly clients: SimulatedClient[];
	/** By kind: the times of the events since the clients' first writes. */
	readonly #times = new Map<number, number[]>();
	/** Datagrams of members since then. */
	#ofMembers = 0;

	constructor(seed: number, nodes: number, clients = 1, level = BUILD.highest) {
		const w = started(new World({ ...OPTIONS, seed, nodes, level, network: NETWORK }));
		this.w = w;
		for (const { flash } of w.nodes) Object.assign(flash, { programMs: PROGRAM_MS, eraseMs: ERASE_MS });
		this.clients = Array.from({ length: clients }, (_, at) => new SimulatedClient(w, at + 1, seed));
		for (const client of this.clients) assert.equal(ask(w, (done) => client.put("key", "", done)).reason, DONE);
		// So the next event falls anywhere between two heartbeats.
		w.run(w.nowMs + w.random.below(600));
		observe(w, {
			sent: () => this.#ofMembers++,
			traced: (_, event) => this.#times.set(event, [...this.timesOf(event), w.nowMs]),
		});
	}

	timesOf(event: number): readonly number[] {
		return this.#times.get(event) ?? [];
	}

	/** Kills the leader, and each client writes. @returns milliseconds since the death, and the clients' datagrams */
	failOver(): { preVoteMs: number; leaderMs: number; writeMs: number; requests: number; elections: number } {
		const { clients, w } = this;
		const { messages, nowMs } = w;
		const ofMembers = this.#ofMembers;
		let written = 0;
		w.crash(leaderOf(w));
		for (const client of clients) client.put("key", "", ({ reason }) => (written += reason === DONE ? 1 : 0));
		w.runUntil(() => written === clients.length, nowMs + 10_000);
		return {
			preVoteMs: this.timesOf(EVENT_PRE_VOTE)[0] - nowMs,
			leaderMs: this.timesOf(EVENT_LEADER)[0] - nowMs,
			writeMs: w.nowMs - nowMs,
			requests: w.messages - messages - (this.#ofMembers - ofMembers),
			elections: this.timesOf(EVENT_CANDIDATE).length,
		};
	}

	/** Clients write without a pause while datagrams are lost, and each erase takes as long as the configuration allows. */
	endure(lossPermille: number, ms: number): { preVotes: number; elections: number } {
		const { w } = this;
		w.links.faults.lossPermille = lossPermille;
		for (const { flash } of w.nodes) flash.eraseMs = flash.stallMsMax;
		const write = (client: SimulatedClient): unknown => client.put("key", "x".repeat(400), () => write(client));
		for (const client of this.clients) write(client);
		w.run(w.nowMs + ms);
		return { preVotes: this.timesOf(EVENT_PRE_VOTE).length, elections: this.timesOf(EVENT_CANDIDATE).length };
	}

	/** Stalls the leader just before each of several heartbeats, as an erase does. @returns the pre-votes */
	stallLeader(ms: number): number {
		const { w } = this;
		const leader = leaderOf(w);
		const { raft } = leader.replica!.member!;
		for (let stall = 0; stall < 10 && w.leader() === leader; stall++) {
			w.run(w.nowMs + raft.heartbeatDeadlineMs - leader.clock.milliseconds() - 1);
			w.pause(leader, ms);
			w.run(w.nowMs + 1000);
		}
		return this.timesOf(EVENT_PRE_VOTE).length;
	}

	/** Each board blocks for 0.9 s in every three seconds, as its program may. @returns the elections */
	blockAll(seconds: number): number {
		const { w } = this;
		for (const node of w.nodes)
			for (let ms = 0; ms < seconds * 1000; ms += 3000) w.after(ms + w.random.below(1500), () => w.pause(node, 900));
		w.run(w.nowMs + seconds * 1000);
		return this.timesOf(EVENT_LEADER).length;
	}

	/**
	 * A client begins a write each second, or as soon as the last one has ended. Meanwhile each member's link loses
	 * everything in bursts of a random length, which take a twentieth of the time.
	 * @returns the seconds in which a write took longer than one
	 */
	slowSeconds(seed: number, meanBurstMs: number, seconds: number): number {
		const { clients, w } = this;
		const random = new Random(seed);
		const drawMs = (meanMs: number) => -meanMs * Math.log((random.next() + 1) / 2 ** 32);
		const links = w.nodes.map(({ address }) => ({
			address,
			isDown: false,
			untilMs: w.nowMs + drawMs(19 * meanBurstMs),
		}));
		const isDown = (end: number) => links.some((link) => link.address === end && link.isDown);
		const carry = w.links.carry.bind(w.links);
		w.links.carry = (from, to, ...rest) => {
			for (const link of links)
				while (w.nowMs >= link.untilMs) {
					link.isDown = !link.isDown;
					link.untilMs += drawMs(link.isDown ? meanBurstMs : 19 * meanBurstMs);
				}
			if (!isDown(from) && !isDown(to)) carry(from, to, ...rest);
		};
		let [isWriting, slow] = [false, 0];
		for (let second = 0; second < seconds; second++) {
			if (!isWriting) clients[0].put("key", "", () => (isWriting = false));
			isWriting = true;
			w.run(w.nowMs + 1000);
			if (isWriting) slow++;
		}
		return slow;
	}

	/** @returns the datagrams that the members send in ten seconds without a call */
	idleDatagrams(): number {
		const before = this.#ofMembers;
		this.w.run(this.w.nowMs + 10_000);
		return this.#ofMembers - before;
	}
}
