/** How soon a watch or a read at a follower learns of a commit, and what that costs. */
import assert from "node:assert/strict";
import { LOCAL } from "../../../core/client/node-calls.ts";
import { Watch } from "../../../core/client/watch.ts";
import { DONE } from "../../../core/reasons.ts";
import { CALM } from "../../../sim/options/links.ts";
import { ClientEnd } from "../../../sim/world/client-end.ts";
import { World, type WorldOptions } from "../../../sim/world/world.ts";
import { SimulatedClient } from "../client/simulated-client.ts";
import { ask, askNode, followerOf, get, key, leaderOf, OPTIONS, started } from "./asked-world.ts";

const TRIP_MS = 3;

class Site {
	readonly w: World;
	readonly client: SimulatedClient;
	/** By revision: when the watching client got its event. */
	readonly eventsMs: number[] = [];

	constructor(options: Partial<WorldOptions> = {}) {
		const network = { ...CALM, delayMsMin: TRIP_MS, delayMsMax: TRIP_MS };
		this.w = started(new World({ ...OPTIONS, nodes: 5, network, ...options }));
		this.client = new SimulatedClient(this.w, 1, 1);
		this.put();
	}

	/** @returns the revision, and when the leader committed it: its answer has taken one trip since */
	put(): { revision: number; commitMs: number } {
		const { atMs, reason, revision } = ask(this.w, (done) => this.client.put("key", "", done));
		assert.equal(reason, DONE);
		return { revision, commitMs: atMs - TRIP_MS };
	}

	watch(member: number, waitMs = 2000): Watch {
		const end = new ClientEnd(this.w, 0x80, () => undefined);
		const watch = new Watch(end.client, 7, key, new Uint8Array(0), 0, 0);
		Object.assign(watch, { memberIndex: member - 1, waitMs });
		end.onEvents = () => {
			while (watch.next()) this.eventsMs[watch.event.modRevision] = this.w.nowMs;
		};
		end.beginWatch(watch);
		this.w.run(this.w.nowMs + 200);
		return watch;
	}

	/** Writes with these pauses. @returns the longest time from a commit until the member sent the event */
	longestDelayMs(pausesMs: readonly number[]): number {
		const writes = pausesMs.map((pauseMs) => {
			this.w.run(this.w.nowMs + pauseMs);
			return this.put();
		});
		this.w.run(this.w.nowMs + 300);
		return Math.max(...writes.map(({ commitMs, revision }) => this.eventsMs[revision] - TRIP_MS - commitMs));
	}

	/** @returns the messages between members for one entry, which is written between two heartbeats */
	messagesOfAnEntry(): number {
		const { w } = this;
		const sent = () => w.nodes.reduce((sum, { replica }) => sum + (replica?.member?.sender.messages ?? 0), 0);
		w.run((leaderOf(w).replica?.member?.raft.heartbeatDeadlineMs ?? 0) + 20);
		const before = sent();
		this.put();
		w.run(w.nowMs + 20);
		return sent() - before;
	}
}

/** Writes in a row, and after pauses that outlast a window of check-quorum and the wait of a watch. */
const PAUSES_MS = [0, 0, 0, 0, 0, 70, 0, 1300, 0, 0, 2500, 5100, 0, 0];

describe("a watch at a follower", () => {
	it("has its event one trip after the commit, at each write of a series", () => {
		const site = new Site();
		site.watch(followerOf(site.w).id);
		assert.equal(site.longestDelayMs(PAUSES_MS), TRIP_MS);
	});

	it("has it after one trip also if the entry reaches the follower only after the commit", () => {
		const site = new Site();
		const follower = followerOf(site.w);
		site.w.links.slowDown(leaderOf(site.w).home, follower.home, 10);
		site.watch(follower.id);
		assert.equal(site.longestDelayMs(PAUSES_MS), TRIP_MS + 10);
	});

	it("has it after one trip under the next leader", () => {
		const site = new Site();
		const { w } = site;
		const dead = leaderOf(w);
		// This node is the last to stand for election.
		site.watch(((dead.id + 3) % 5) + 1);
		w.crash(dead);
		site.put();
		assert.equal(site.longestDelayMs([50, 0, 0]), TRIP_MS);
	});

	it("costs two messages more for an entry, and none when it has ended", () => {
		const site = new Site();
		assert.equal(site.messagesOfAnEntry(), 8);
		const watch = site.watch(followerOf(site.w).id);
		assert.equal(site.messagesOfAnEntry(), 10);
		watch.stop();
		site.w.run(site.w.nowMs + 5000);
		assert.equal(site.messagesOfAnEntry(), 8);
	});

	it("lets the cluster rest, and has the first write after the rest as soon", () => {
		const site = new Site({ quietAfterMs: 500 });
		const { w } = site;
		site.watch(followerOf(w).id, 60_000);
		w.run(w.nowMs + 3000);
		const { messages } = w;
		w.run(w.nowMs + 20_000);
		assert.equal(w.messages, messages);
		assert.equal(site.longestDelayMs([0, 0]), TRIP_MS);
	});
});

describe("a read at a follower that waits for a revision", () => {
	it("is served one trip after the commit", () => {
		const site = new Site();
		const { revision } = site.put();
		let servedMs = Infinity;
		site.client.call(get(followerOf(site.w).id, LOCAL, revision + 1), ({ atMs }) => (servedMs = atMs - TRIP_MS));
		site.w.run(site.w.nowMs + 20);
		const { commitMs } = site.put();
		askNode(site.w, site.client, get(leaderOf(site.w).id, LOCAL));
		assert.equal(servedMs - commitMs, TRIP_MS);
	});
});
