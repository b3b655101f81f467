/** The leases of values with a time to live, while leaders come and go (core/replica/kv/lease-clock.ts). */
import assert from "node:assert/strict";
import { keepAlive } from "../../../core/client/leases.ts";
import { NO_CALL } from "../../../core/raft/data/proposals.ts";
import { DONE } from "../../../core/reasons.ts";
import { Random } from "../../../sim/random.ts";
import { type SimulatedNode, World } from "../../../sim/world/world.ts";
import { SimulatedClient } from "../client/simulated-client.ts";
import { ask, cut, leaderOf, memberOf, OPTIONS, started } from "./asked-world.ts";
import { Grants } from "./leasing-world.ts";

const OUTAGE_MS = 4000;

/** A cluster with one lease, which is recorded as `put` with `ttlSeconds` does it, unless another record is given. */
class Site {
	readonly w: World;
	readonly lease: number;
	readonly grantedMs: number;
	/** When the first member applied the end of the lease. */
	endedMs = Infinity;

	constructor(seconds: number, { key = "sensors/receipt/t8", value = "~", seed = 1, rate = 1000, calmMs = 0 } = {}) {
		this.w = started(new World({ ...OPTIONS, seed, nodes: 3 }));
		for (const node of this.w.nodes) node.clock.setRate(rate);
		this.w.run(this.w.nowMs + calmMs);
		const grants = new Grants(this.w);
		this.grantedMs = this.w.nowMs;
		this.lease = grants.grant(seconds);
		grants.attach(this.lease, key, value);
		this.w.run(this.w.nowMs + 500);
	}

	get lifeMs(): number {
		return this.endedMs - this.grantedMs;
	}

	/** Lets time pass, but not beyond the end of the lease. */
	run(milliseconds: number): void {
		const { lease, w } = this;
		const hasEnded = ({ replica }: SimulatedNode) => {
			const store = replica?.member?.store;
			return store !== undefined && store.appliedIndex > lease && store.leases.count === 0;
		};
		if (this.endedMs === Infinity && w.runUntil(() => w.nodes.some(hasEnded), w.nowMs + milliseconds))
			this.endedMs = w.nowMs;
	}

	/** Causes a fault in each period, until the lease has ended or the time is over. */
	repeat(periodMs: number, forMs: number, fault: () => void): void {
		for (const endMs = this.w.nowMs + forMs; this.endedMs === Infinity && this.w.nowMs < endMs;) {
			this.run(periodMs - OUTAGE_MS);
			fault();
		}
	}

	readonly dropRouter = (): void => {
		for (const node of this.w.nodes) cut(this.w, node, true);
		this.run(OUTAGE_MS);
		for (const node of this.w.nodes) cut(this.w, node, false);
	};

	/** The members boot from new snapshots, so none of them applies the record of the lease again. */
	readonly cutPower = (): void => {
		for (const node of this.w.nodes) memberOf(node).snapshots.take();
		for (const node of this.w.nodes) this.w.wake(node, 0);
		this.run(OUTAGE_MS);
		for (const node of this.w.nodes) this.w.crash(node);
		for (const node of this.w.nodes) this.w.boot(node);
	};
}

describe("a lease of values", () => {
	for (const [seconds, periodMs] of [
		[602, 270_000],
		[602, 40_000],
		[62, 20_000],
	])
		it(`of ${seconds} s ends although the router drops out every ${periodMs / 1000} s`, () => {
			const site = new Site(seconds, { calmMs: 100_000 });
			site.repeat(periodMs, 3000 * seconds, site.dropRouter);
			assert.ok(site.lifeMs >= 1000 * seconds && site.lifeMs < 3000 * seconds, `it lived ${site.lifeMs} ms`);
		});

	it("ends although the allowance for drift is more than a leader's whole term", () => {
		const site = new Site(7202);
		site.repeat(60_000, 600_000, site.dropRouter);
		site.run(10_000);
		const { leases } = memberOf(leaderOf(site.w)).store;
		assert.ok(leases.remaining[1] > 6600 && leases.remaining[1] < 6950, `${leases.remaining[1]} s are left`);
	});

	it("ends although all members lose their power again and again", () => {
		const site = new Site(122);
		site.repeat(30_000, 366_000, site.cutPower);
		assert.ok(site.lifeMs >= 122_000 && site.lifeMs < 366_000, `it lived ${site.lifeMs} ms`);
	});

	it("lasts as long as any leader has said, by a slow clock, while fast leaders hand over just after a checkpoint", () => {
		for (let seed = 1; seed <= 4; seed++) {
			const site = new Site(202, { seed, rate: 1010 });
			const { w } = site;
			const random = new Random(seed);
			// The slow clock counts 990 ms in a second.
			let promisedMs = site.grantedMs + 202_000 / 0.99;
			while (site.endedMs === Infinity && w.nowMs < 600_000) {
				// Leaders count almost all the time, because a transfer takes only a few datagrams.
				const leader = leaderOf(w);
				const { leaseClock, raft, store } = memberOf(leader);
				const { leases } = store;
				const wanted = (leases.remaining[1] || 202) - (random.next() % 16);
				while (site.endedMs === Infinity && w.nowMs < 600_000 && (leases.remaining[1] || 202) >= wanted) site.run(10);
				if (site.endedMs < Infinity) break;
				// A writer attaches a value if the remaining time exceeds its time to live by the drift.
				const leftMs = (leaseClock as unknown as { remainingMs(slot: number): number }).remainingMs(1);
				promisedMs = Math.max(promisedMs, w.nowMs + (leftMs - 1000) / 1.021 / 0.99);
				const { term } = raft;
				assert.equal(raft.transferLeadership((raft.self + 1) % 3, NO_CALL), DONE);
				w.wake(leader, 0);
				assert.ok(w.runUntil(() => w.leader() !== undefined && raft.term > term, w.nowMs + 5000));
			}
			assert.ok(site.endedMs >= promisedMs && site.lifeMs < 230_000, `${site.endedMs}, promised ${promisedMs}`);
		}
	});

	it("lives its full time after a keep-alive, whatever was noted before", () => {
		const site = new Site(62);
		site.repeat(20_000, 40_000, site.dropRouter);
		site.run(5000);
		const client = new SimulatedClient(site.w, 1, 1);
		const answer = ask(site.w, (done) => client.call((asked, call) => keepAlive(asked, call, site.lease), done));
		assert.equal(answer.reason, DONE);
		site.dropRouter();
		site.repeat(20_000, 200_000, site.dropRouter);
		assert.ok(site.endedMs >= answer.sentMs + 62_000 && site.endedMs < Infinity);
	});

	it("causes no checkpoint under a leader that has led for longer than the lease lives", () => {
		const site = new Site(62, { calmMs: 70_000 });
		const { log } = memberOf(leaderOf(site.w)).raft;
		const before = log.lastIndex;
		site.run(70_000);
		assert.equal(log.lastIndex, before + 1);
	});
});

describe("any other lease", () => {
	for (const [key, value] of [
		["sensors/receipt/t8", "on"],
		["sensors/receipt/c8", "~"],
		["sensors/receipt/t", "~"],
		["t8", "~"],
	])
		it(`gets its full time from each leader, also with the value "${value}" in ${key}`, () => {
			const site = new Site(22, { key, value });
			site.repeat(20_000, 60_000, site.dropRouter);
			assert.equal(site.endedMs, Infinity);
			assert.ok(site.w.nodes.every((node) => memberOf(node).store.leases.remaining[1] === 0));
		});

	it("gets no checkpoint before the next quarter of its time, also if half of its time is odd", () => {
		const site = new Site(402, { key: "lock", value: "" });
		site.run(220_000);
		const { leases } = memberOf(site.w.nodes[0]).store;
		assert.equal(leases.remaining[1], 202);
		site.repeat(40_000, 80_000, site.dropRouter);
		assert.equal(leases.remaining[1], 202);
	});
});
