/** Leases of whole replicas: how long they live, and who may end them. */
import assert from "node:assert/strict";
import { readIntegers } from "../../../core/bytes.ts";
import { keepAlive, leases, timeToLive } from "../../../core/client/leases.ts";
import { DRIFT_PER_MILLE } from "../../../core/configuration.ts";
import { CANDIDATE, LEADER } from "../../../core/raft/data/role.ts";
import { DONE, KEY_NOT_FOUND, LEASE_NOT_FOUND } from "../../../core/reasons.ts";
import { LeaseClock, WAITS } from "../../../core/replica/kv/lease-clock.ts";
import { LEASE_COLUMNS } from "../../../core/replica/kv/lease-reads.ts";
import { PAGE_PAIR, PageReader } from "../../../core/wire/page.ts";
import { type SimulatedNode, World } from "../../../sim/world/world.ts";
import { type SimulatedAnswer, SimulatedClient } from "../client/simulated-client.ts";
import { ask, cut, leaderOf, memberOf, OPTIONS, started } from "./asked-world.ts";
import { Grants } from "./leasing-world.ts";

const TTL = 10;
/** The margin for clocks that err by a hundredth each, and a turn of the leader and an entry after it. */
const LATE_MS = 0.0203 * TTL * 1000 + 100;

interface Setting {
	readonly w: World;
	readonly client: SimulatedClient;
	readonly grants: Grants;
}

function set(nodes = 3, world = new World({ ...OPTIONS, nodes })): Setting {
	const w = started(world);
	return { w, client: new SimulatedClient(w, 1, 1), grants: new Grants(w) };
}

function hasLease(w: World, lease: number): boolean {
	return memberOf(leaderOf(w)).store.leases.find(lease) > 0;
}

function keep({ w, client }: Setting, lease: number): SimulatedAnswer {
	return ask(w, (answered) => client.call((asked, call) => keepAlive(asked, call, lease), answered));
}

function assertDrift(w: World, permille: number): void {
	for (const node of w.nodes) assert.equal(memberOf(node).raft.configuration.driftPerMille, permille);
}

/** Runs until shortly before the leader ends its next lease. */
function runTowardsEnd(w: World, earlyMs: number): void {
	w.run(w.nowMs + 200);
	const leader = leaderOf(w);
	const leftMs = memberOf(leader).leaseClock.dueMs - leader.clock.milliseconds();
	assert.ok(leftMs < 60_000);
	w.run(w.nowMs + leftMs - earlyMs);
}

/** Runs until the lease has ended at the leader. @returns when, in milliseconds from `fromMs` */
function lifeOf(w: World, lease: number, fromMs: number, secondsMax = 60): number {
	const hasEnded = () => w.leader() !== undefined && !hasLease(w, lease);
	assert.ok(w.runUntil(hasEnded, w.nowMs + secondsMax * 1000), "the lease never ends");
	return w.nowMs - fromMs;
}

describe("leases of whole replicas", () => {
	it("end when their time is over, and their keys with them on every node", () => {
		const setting = set();
		const { w, client, grants } = setting;
		const fromMs = w.nowMs;
		const lease = grants.grant(TTL);
		for (const name of ["a", "b"]) grants.attach(lease, name);
		const other = grants.grant(3 * TTL);
		grants.attach(other, "c");
		const revision = memberOf(leaderOf(w)).store.revision;
		const lifeMs = lifeOf(w, lease, fromMs);
		assert.ok(lifeMs >= TTL * 1000 && lifeMs < TTL * 1000 + LATE_MS, `it lived ${lifeMs} ms`);
		for (const name of ["a", "b"]) assert.equal(ask(w, (done) => client.get(name, done)).reason, KEY_NOT_FOUND);
		assert.equal(ask(w, (done) => client.get("c", done)).value, "value");
		w.run(w.nowMs + 500);
		for (const node of w.nodes) {
			const { store } = memberOf(node);
			assert.deepEqual([store.leases.count, store.revision, store.keys.count], [1, revision + 1, 1]);
		}
		assert.equal(keep(setting, lease).reason, LEASE_NOT_FOUND);
	});

	it("live as long as they are kept alive, and then once more their full time", () => {
		const setting = set();
		const { w, grants } = setting;
		const lease = grants.grant(TTL);
		let answer = keep(setting, lease);
		for (let round = 0; round < 20; round++) {
			w.run(w.nowMs + 0.9 * TTL * 1000);
			answer = keep(setting, lease);
			assert.deepEqual([answer.reason, answer.createRevision], [DONE, TTL]);
		}
		const lifeMs = lifeOf(w, lease, answer.sentMs);
		assert.ok(lifeMs >= TTL * 1000 && lifeMs < TTL * 1000 + LATE_MS, `it lived ${lifeMs} ms`);
	});

	it("get their full time from each new leader", () => {
		const { w, grants } = set();
		const lease = grants.grant(TTL);
		let electedMs = 0;
		for (let round = 0; round < 4; round++) {
			w.run(w.nowMs + 0.7 * TTL * 1000);
			const leader = leaderOf(w);
			w.crash(leader);
			assert.ok(w.runUntil(() => w.leader() !== undefined && w.leader() !== leader, w.nowMs + 10_000));
			electedMs = w.nowMs;
			w.boot(leader);
		}
		const lifeMs = lifeOf(w, lease, electedMs);
		assert.ok(lifeMs >= TTL * 1000 && lifeMs < TTL * 1000 + LATE_MS + 200, `it lived ${lifeMs} ms`);
	});

	it("with a short time live at least two of the longest election timeouts", () => {
		const { w, grants } = set();
		const fromMs = w.nowMs;
		const lifeMs = lifeOf(w, grants.grant(1), fromMs);
		assert.ok(lifeMs >= 2 * w.configuration().electionMsMax, `it lived ${lifeMs} ms`);
	});

	it("end only after their time by a slow clock, although the leader's is fast", () => {
		const { w, grants } = set();
		assertDrift(w, DRIFT_PER_MILLE);
		for (const node of w.nodes) node.clock.setRate(1010);
		const seconds = 1000;
		const fromMs = w.nowMs;
		const lease = grants.grant(seconds);
		assert.ok(w.runUntil(() => !hasLease(w, lease), w.nowMs + 2_000_000));
		// The holder's clock counts 990 ms in a second.
		assert.ok((w.nowMs - fromMs) * 0.99 >= seconds * 1000, `it lived ${w.nowMs - fromMs} ms`);
	});

	it("allow for the drift that the configuration says, also without lease reads", () => {
		assertDrift(set(3, new World({ ...OPTIONS, nodes: 3, driftPerMille: 40 })).w, 40);
	});

	it("cannot be kept alive once their end is under way: the request waits, and then finds no lease", () => {
		let waited = 0;
		for (let early = 0; early < 12; early++) {
			const setting = set();
			const { w, client, grants } = setting;
			const lease = grants.grant(TTL);
			const { leaseClock } = memberOf(leaderOf(w));
			assert.ok(leaseClock instanceof LeaseClock);
			const original = leaseClock.keepAlive.bind(leaseClock);
			leaseClock.keepAlive = (id) => {
				const reason = original(id);
				if (reason === WAITS) waited++;
				return reason;
			};
			runTowardsEnd(w, early);
			let answer: SimulatedAnswer | undefined;
			client.call(
				(asked, call) => keepAlive(asked, call, lease),
				(found) => (answer = found),
			);
			w.run(w.nowMs + 1000);
			assert.ok(answer);
			assert.equal(answer.reason, hasLease(w, lease) ? DONE : LEASE_NOT_FOUND, `${early} ms before the end`);
			if (answer.reason === DONE) assert.ok(lifeOf(w, lease, answer.sentMs) >= TTL * 1000);
		}
		assert.ok(waited > 0, "no keep-alive came while the end was under way");
	});

	// etcd#12528: an old leader ended leases that the new one had renewed.
	it("are not ended by the late entry of a leader that has lost leadership", () => {
		const setting = set();
		const { w, grants } = setting;
		const lease = grants.grant(TTL);
		grants.attach(lease, "a");
		const old = leaderOf(w);
		const { raft } = memberOf(old);
		// The leader is cut off shortly before the end of the lease. It does not know yet that it has lost its quorum.
		runTowardsEnd(w, 100);
		cut(w, old, true);
		const before = raft.log.lastIndex;
		assert.ok(
			w.runUntil(() => raft.log.lastIndex > before, w.nowMs + 1000),
			"the old leader does not end the lease",
		);
		assert.ok(w.runUntil(() => w.leader() !== old && w.leader() !== undefined, w.nowMs + 10_000));
		assert.equal(keep(setting, lease).reason, DONE);
		cut(w, old, false);
		w.run(w.nowMs + 2000);
		assert.equal(keep(setting, lease).reason, DONE);
		for (const node of w.nodes) {
			assert.deepEqual([memberOf(node).store.leases.count, memberOf(node).store.keys.count], [1, 1]);
		}
	});

	it("are ended in a full cluster as soon as there is room", () => {
		const { w, grants } = set();
		const fromMs = w.nowMs;
		const lease = grants.grant(TTL);
		const { raft } = memberOf(leaderOf(w));
		raft.proposals.close();
		w.run(fromMs + TTL * 1000 + 2000);
		assert.ok(hasLease(w, lease));
		raft.proposals.open();
		w.run(w.nowMs + 500);
		assert.ok(!hasLease(w, lease));
	});

	it("end all at once without keeping clients out of the log", () => {
		const { w, grants } = set();
		const { leases: places } = OPTIONS.limits;
		for (let i = 0; i < places; i++) grants.grant(TTL);
		// The next leader gives all of them their time in the same moment.
		w.crash(leaderOf(w));
		assert.ok(w.runUntil(() => w.leader() !== undefined, w.nowMs + 10_000));
		const leader = memberOf(leaderOf(w));
		let most = 0;
		const isOver = () => {
			most = Math.max(most, leader.raft.proposals.count);
			return leader.store.leases.count === 0;
		};
		assert.ok(w.runUntil(isOver, w.nowMs + 2 * TTL * 1000));
		assert.ok(most > 1 && most <= 4, `${most} entries at once`);
	});
});

describe("leases with a long time to live", () => {
	const LONG = 1000;

	/** Ends the leader's life, and starts it again when there is another leader. */
	function changeLeader(w: World): void {
		const leader = leaderOf(w);
		w.crash(leader);
		assert.ok(w.runUntil(() => w.leader() !== undefined && w.leader() !== leader, w.nowMs + 10_000));
		w.boot(leader);
	}

	it("end although leaders change, because each leader notes the remaining time", () => {
		const { w, grants } = set();
		const fromMs = w.nowMs;
		const lease = grants.grant(LONG);
		for (const seconds of [600, 300]) {
			w.run(w.nowMs + seconds * 1000);
			changeLeader(w);
		}
		assert.ok(w.runUntil(() => w.leader() !== undefined && !hasLease(w, lease), fromMs + 1300 * 1000));
		assert.ok(w.nowMs - fromMs >= LONG * 1000, `it lived ${w.nowMs - fromMs} ms`);
	});

	it("live their full time after a keep-alive, whatever was noted before", () => {
		const setting = set();
		const { w, grants } = setting;
		const lease = grants.grant(LONG);
		w.run(w.nowMs + 900 * 1000);
		assert.ok(memberOf(leaderOf(w)).store.leases.remaining[1] > 0);
		const answer = keep(setting, lease);
		assert.equal(answer.reason, DONE);
		changeLeader(w);
		assert.ok(lifeOf(w, lease, answer.sentMs, 2 * LONG) >= LONG * 1000);
	});

	it("are not counted by a leader that has not applied what was committed before it", () => {
		const setting = set();
		const { w, grants } = setting;
		const lease = grants.grant(LONG);
		w.run(w.nowMs + 900 * 1000);
		const answer = keep(setting, lease);
		assert.equal(answer.reason, DONE);
		// The next leader has the entry that removes the noted time, but does not know yet that it is committed.
		w.crash(leaderOf(w));
		const candidate = () => w.nodes.find((node) => node.replica?.member?.raft.role === CANDIDATE);
		assert.ok(w.runUntil(() => candidate() !== undefined, w.nowMs + 10_000));
		const { raft, store, writer } = memberOf(candidate() as SimulatedNode);
		writer.isHeld = true;
		w.run(w.nowMs + 500);
		assert.ok(raft.role === LEADER && store.leases.remaining[1] > 0);
		writer.isHeld = false;
		assert.ok(lifeOf(w, lease, answer.sentMs, 2 * LONG) >= LONG * 1000);
	});

	it("cause no entry while their holder keeps them alive every third of it", () => {
		const setting = set();
		const { w, grants } = setting;
		const lease = grants.grant(LONG);
		const { log } = memberOf(leaderOf(w)).raft;
		const before = log.lastIndex;
		for (let round = 0; round < 6; round++) {
			w.run(w.nowMs + (LONG * 1000) / 3);
			assert.equal(keep(setting, lease).reason, DONE);
		}
		assert.equal(log.lastIndex, before);
		// Then the holder dies: a note after a half and after three quarters, and the end.
		lifeOf(w, lease, w.nowMs, 2 * LONG);
		assert.equal(log.lastIndex, before + 3);
	});
});

describe("a cluster with leases", () => {
	it("quiesces only after the last lease has ended", () => {
		const { w, grants } = set(3, new World({ ...OPTIONS, nodes: 3, quietAfterMs: 1000 }));
		const lease = grants.grant(TTL);
		const isAtRest = (): boolean => w.nodes.every((node) => memberOf(node).raft.isQuiesced);
		assert.ok(w.runUntil(isAtRest, w.nowMs + 30_000));
		assert.ok(!hasLease(w, lease));
	});

	it("tells how long a lease still lives, and its keys page by page", () => {
		const setting = set();
		const { w, client, grants } = setting;
		const lease = grants.grant(TTL);
		const other = grants.grant(2 * TTL);
		const names = Array.from({ length: 40 }, (_, i) => `${"k".repeat(80)}${String(i).padStart(2, "0")}`);
		for (const name of names) grants.attach(Number(name.slice(-2)) % 2 === 0 ? lease : other, name);
		keep(setting, lease);
		w.run(w.nowMs + 4000);
		const found: string[] = [];
		const page = new PageReader();
		let next = new Uint8Array(0);
		let pages = 0;
		for (let more = true; more; pages++) {
			const answer = ask(w, (done) => client.call((c, call) => timeToLive(c, call, lease, next, 0, next.length), done));
			assert.deepEqual([answer.reason, answer.createRevision], [DONE, TTL]);
			assert.ok(Math.abs(answer.modRevision - 6000) < 300, `${answer.modRevision} ms`);
			page.begin(0, answer.bytes.length);
			while (page.next(answer.bytes) === PAGE_PAIR) {
				assert.deepEqual([page.lease, page.valueLength], [lease, 0]);
				next = new Uint8Array([...answer.bytes.slice(page.keyOffset, page.keyOffset + page.keyLength), 0]);
				found.push(Buffer.from(next.slice(0, -1)).toString());
			}
			more = answer.more;
		}
		assert.deepEqual([found, pages], [names.filter((_, i) => i % 2 === 0), 2]);
		const nothing = new Uint8Array(0);
		const missing = ask(w, (done) => client.call((c, call) => timeToLive(c, call, 1, nothing, 0, 0), done));
		assert.equal(missing.reason, LEASE_NOT_FOUND);
	});

	it("lists its leases with their times", () => {
		const { w, client, grants } = set();
		const ids = [grants.grant(TTL), grants.grant(2 * TTL), grants.grant(3 * TTL)];
		w.run(w.nowMs + 2000);
		const rows = new DataView(new ArrayBuffer(8 * LEASE_COLUMNS));
		const list = (after: number): number[][] => {
			const { bytes, more } = ask(w, (done) => client.call((c, call) => leases(c, call, after), done));
			assert.equal(more, false);
			const found: number[][] = [];
			for (let at = 0; at < bytes.length;) {
				at = readIntegers(bytes, at, bytes.length, rows, 0, LEASE_COLUMNS);
				assert.ok(at > 0);
				found.push(Array.from({ length: LEASE_COLUMNS }, (_, i) => rows.getFloat64(8 * i, true)));
			}
			return found;
		};
		const all = list(0);
		assert.deepEqual(
			all.map(([id, seconds]) => [id, seconds]),
			ids.map((id, i) => [id, (i + 1) * TTL]),
		);
		for (const [, seconds, remainingMs] of all) assert.ok(Math.abs(remainingMs - (seconds * 1020 - 2000)) < 100);
		assert.deepEqual(list(ids[1])[0][0], ids[2]);
	});
});
