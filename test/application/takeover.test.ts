/** How soon the job of a dead board moves: exact leases, and a Raft leader that holds no job. */
import assert from "node:assert/strict";
import type { LeadOptions } from "../../application/job/campaign.ts";
import { CHECKPOINT } from "../../core/command.ts";
import { Configuration } from "../../core/configuration.ts";
import { NO_CALL } from "../../core/raft/data/proposals.ts";
import { CANDIDATE, LEADER, PRE_CANDIDATE } from "../../core/raft/data/role.ts";
import { LOG_FULL } from "../../core/reasons.ts";
import { OPERATION_TRANSFER } from "../../core/wire/client-messages.ts";
import { withPins } from "./pins.ts";
import { elected, type Plant, type Station } from "./plant.ts";

const EXACT = { seconds: 3 };

const leads = ({ isRunning, member }: Station) => isRunning && member.raft.role === LEADER;
const termOf = ({ stations }: Plant) => Math.max(...stations.map(({ member }) => member.raft.term));

async function change(plant: Plant, edit: (next: Configuration) => unknown): Promise<void> {
	const [{ member }] = await plant.elect();
	const next = new Configuration(member.raft.limits.members);
	next.copyFrom(member.raft.configuration);
	edit(next);
	assert.ok(member.requests.changeConfiguration(next, next.index) > 0);
	await plant.advance(1000);
}

/** Gives a board a job, which must not stop. */
async function hold(plant: Plant, { cluster, id }: Station, options: Partial<LeadOptions> = {}, name = `job${id}`) {
	const job = cluster.lead(name, options);
	await plant.until(() => job.token > 0);
	const { onStep } = plant;
	plant.onStep = () => {
		onStep();
		assert.ok(job.token > 0, `${name} has stopped`);
	};
}

async function transfer(plant: Plant, to: Station): Promise<void> {
	plant.stations.find(leads)?.member.raft.transferLeadership(to.member.raft.self, NO_CALL);
	await plant.until(() => leads(to));
}

async function assertStays(plant: Plant, leader: Station): Promise<void> {
	const term = termOf(plant);
	await plant.advance(15_000);
	assert.deepEqual([leads(leader), termOf(plant)], [true, term]);
}

describe("an exact lease", () => {
	/** A follower holds the job, and the other one waits for it. */
	async function pumps(options: Partial<LeadOptions>) {
		const { leader, plant, second, third } = await elected();
		await hold(plant, second, options, "pump");
		const next = third.cluster.lead("pump", options);
		const assertMovesAfter = async (expectedMs: number) => {
			const startMs = plant.nowMs;
			await plant.until(() => next.token > 0);
			const tookMs = plant.nowMs - startMs;
			assert.ok(tookMs >= expectedMs && tookMs < expectedMs + 400, `${tookMs} ms`);
		};
		const dieAfterRenewal = async () => {
			await plant.advance(6000);
			await plant.until(() => second.runtime.calls.dueMs < Infinity);
			await plant.advance(10);
			second.isRunning = false;
		};
		return { plant, leader, holder: second, waiter: third, assertMovesAfter, dieAfterRenewal };
	}

	for (const [title, options, expectedMs] of [
		["lasts its seconds and the drift", EXACT, 3060],
		["may last two seconds", { seconds: 2 }, 2040],
	] as const)
		it(title, async () => {
			const { assertMovesAfter, dieAfterRenewal } = await pumps(options);
			await dieAfterRenewal();
			await assertMovesAfter(expectedMs);
		});

	it("has no floor under long election timeouts either", async () => {
		const { assertMovesAfter, dieAfterRenewal, plant } = await pumps({});
		await change(plant, (next) => (next.electionMsMax = 4000));
		await dieAfterRenewal();
		await assertMovesAfter(5100);
	});

	it("keeps five seconds and the whole margin for outputs whose deadline no interrupt keeps", async () => {
		const { leader, plant, second } = await elected();
		const isOn = withPins(plant, second);
		second.cluster.lead("pump").output(4).write(1);
		await plant.until(() => isOn(4));
		assert.deepEqual([...leader.member.store.leases.seconds].filter(Boolean), [5]);
		plant.passes = ({ from }) => from !== second.id;
		await plant.until(() => !isOn(4), 4000);
	});

	it("costs one entry if it is shorter than the floor, however often it is renewed", async () => {
		const entriesOf = async (options: Partial<LeadOptions>) => {
			const { leader, plant } = await pumps(options);
			await plant.advance(7000);
			return leader.member.raft.log.lastIndex;
		};
		// The holder and the waiter have a lease each.
		assert.equal(await entriesOf(EXACT), (await entriesOf({})) + 2);
	});

	it("gets its whole time from a new leader, and no floor", async () => {
		const { assertMovesAfter, dieAfterRenewal, plant, waiter } = await pumps(EXACT);
		await dieAfterRenewal();
		await plant.advance(2000);
		await transfer(plant, waiter);
		await assertMovesAfter(3060);
	});

	it("is renewed although the log has no room for its checkpoint", async () => {
		const { leader, plant, second } = await elected();
		const { raft } = leader.member;
		const propose = raft.propose.bind(raft);
		raft.propose = (type, bytes, offset, ...rest) =>
			bytes[offset + 1] === CHECKPOINT ? LOG_FULL : propose(type, bytes, offset, ...rest);
		await hold(plant, second, EXACT);
		await assertStays(plant, leader);
		assert.equal(leader.member.store.leases.remaining.filter(Boolean).length, 0);
	});
});

describe("the election after a leader's death", () => {
	for (const [lost, role] of Object.entries({ "pre-vote": PRE_CANDIDATE, vote: CANDIDATE }))
		it(`needs no second timeout if each first request for a ${lost} is lost`, async () => {
			const { leader, plant } = await elected();
			const unlucky = new Set(plant.stations);
			plant.passes = ({ from, to }) => {
				const sender = plant.stations[from - 1];
				return to === leader.id || sender.member.raft.role !== role || !unlucky.delete(sender);
			};
			leader.isRunning = false;
			await plant.until(() => plant.stations.some(leads), 1700);
		});
});

describe("a Raft leader that holds a job", () => {
	it("hands over once, to the only free member, and no job stops", async () => {
		const { plant, stations } = await elected(5);
		const term = termOf(plant);
		for (const station of stations.slice(0, 4)) await hold(plant, station);
		await plant.until(() => leads(stations[4]), 3000);
		await assertStays(plant, stations[4]);
		assert.equal(termOf(plant), term + 1);
	});

	it("stays while every member holds one, also under a long lease, and leaves when one is free", async () => {
		const { leader, plant, second, third } = await elected();
		await hold(plant, second);
		const job = third.cluster.lead("long", { seconds: 30 });
		await hold(plant, leader);
		await assertStays(plant, leader);
		job.close();
		await plant.until(() => leads(third));
	});

	it("hands over with a short lease too", async () => {
		const { leader, plant } = await elected();
		await hold(plant, leader, EXACT);
		await plant.until(() => !leads(leader), 3000);
	});

	it("stays if an operator has chosen it", async () => {
		const { plant, second } = await elected();
		await hold(plant, second);
		await transfer(plant, second);
		await assertStays(plant, second);
	});

	it("stays if an operator chooses it while it leads", async () => {
		const { leader, plant } = await elected();
		const { raft, requests } = leader.member;
		await hold(plant, leader);
		raft.transferLeadership(raft.self, requests.calls.openLocal(OPERATION_TRANSFER));
		await assertStays(plant, leader);
	});

	it("stays if clients cannot reach the others, whatever their priority", async () => {
		const { leader, plant, third } = await elected();
		leader.member.raft.noteOffline(~(1 << leader.member.raft.self));
		await change(plant, ({ priorities }) => (priorities[third.member.raft.self] = 1));
		await hold(plant, leader);
		await assertStays(plant, leader);
	});

	it("stays if it has the highest priority, and leaves to a member that has it too", async () => {
		const { leader, plant, third } = await elected();
		await change(plant, ({ priorities }) => (priorities[leader.member.raft.self] = 1));
		await hold(plant, leader);
		await assertStays(plant, leader);
		await change(plant, ({ priorities }) => (priorities[third.member.raft.self] = 1));
		await plant.until(() => leads(third));
	});

	it("stays if the free member loses heartbeats", async () => {
		const { leader, plant, second, third } = await elected();
		plant.passes = ({ to }) => to !== third.id || plant.nowMs % 1100 > 300;
		for (const station of [second, leader]) await hold(plant, station);
		await assertStays(plant, leader);
	});

	it("stays if the others are no majority without it", async () => {
		const { leader, plant, third } = await elected();
		third.isRunning = false;
		await hold(plant, leader);
		await assertStays(plant, leader);
	});

	it("does not prolong the lease of a dead board", async () => {
		const { leader, plant, second } = await elected(5);
		await plant.wait(second.cluster.put("here", "", { ephemeral: true }));
		second.isRunning = false;
		await hold(plant, leader);
		await plant.until(() => leader.cluster.get("here") === undefined, 10_500);
		await plant.until(() => !leads(leader), 3000);
	});

	it("soon stops handing over if the boards take turns", async () => {
		const { plant } = await elected();
		const terms = [];
		for (let turn = 0; turn < 12; turn++) {
			const job = plant.stations.find(leads)?.cluster.lead("pump");
			await plant.advance(5000);
			job?.close();
			await plant.advance(500);
			terms.push(termOf(plant));
		}
		assert.ok(terms[1] > terms[0] && terms[11] === terms[5], String(terms));
	});

	it("is not what a drain leaves behind", async () => {
		const { leader, plant, second, third } = await elected();
		await hold(plant, second);
		await plant.advance(1500);
		leader.member.raft.drain();
		await plant.until(() => leads(third), 1000);
	});
});
