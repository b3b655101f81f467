/** The answers of `defineMachine`, in whole replicas with the production client. */
import assert from "node:assert/strict";
import { PROFILE_A, PROFILE_M, PROFILE_S } from "../../core/limits.ts";
import { BAD_REQUEST, BUSY, DONE, NO_SPACE, OUTCOME_UNKNOWN, REQUEST_TOO_LARGE } from "../../core/reasons.ts";
import { STATE_BYTES_MAX } from "./tally.ts";
import { LOSSY, OFTEN } from "./tally-site.ts";
import { DISPENSER, draw, TicketSite } from "./ticket-site.ts";

describe("a ticket", () => {
	it("differs from all others, of 10,000 through 20 % loss, new leaders, restarts and snapshots", () => {
		const site = new TicketSite({ limits: OFTEN, network: LOSSY, nodes: 5 });
		site.floodThroughCrashes(10_100, 7, 2);
		const [done, unknown, drawn] = [site.tickets.size, site.count(OUTCOME_UNKNOWN), site.dispenser().revision];
		assert.ok(
			done > 10_000 && drawn >= done && drawn <= done + unknown,
			`${drawn} drawn, ${done} known, ${unknown} unknown`,
		);
		assert.equal(new Set(site.tickets.values()).size, done);
		assert.equal(site.verdict, "linearizable");
	});

	it("is noticed by the checker if only the bytes of its answer are wrong", () => {
		const apply: typeof draw = (state, command, answer) => {
			const reason = draw(state, command, answer);
			if (answer.getUint32(0) === 5) answer.setUint32(0, 4);
			return reason;
		};
		const site = new TicketSite({ machine: () => ({ ...DISPENSER, apply }) });
		site.flood(10, 2);
		assert.equal(site.verdict, "not linearizable");
	});

	it("is the same when another leader answers the repetition, after others have drawn", () => {
		const site = new TicketSite();
		const call = site.beginUnanswered();
		for (const client of [1, 2, 3]) site.end(site.begin(client));
		site.world.crash(site.leader);
		site.world.links.calm();
		assert.deepEqual([site.end(call), site.tickets.get(call), site.dispenser().revision], [DONE, 1, 4]);
	});

	it("is refused with the reason of `apply`, and before the log if its command is too long", () => {
		const site = new TicketSite();
		assert.deepEqual([site.end(site.begin(0, NO_SPACE)), site.end(site.begin(0, BUSY))], [NO_SPACE, BAD_REQUEST]);
		const { appliedIndex } = site.dispenser();
		assert.equal(site.end(site.begin(0, DONE, 9)), REQUEST_TOO_LARGE);
		assert.deepEqual([site.dispenser().appliedIndex, site.dispenser().revision], [appliedIndex, 0]);
	});

	for (const [name, limits] of [
		["S", PROFILE_S],
		["A", PROFILE_A],
		["M", PROFILE_M],
	] as const)
		it(`may come from the largest state of profile ${name}, with the longest command and answer`, () => {
			const sizes = { stateBytes: STATE_BYTES_MAX[name], commandBytes: limits.commandBytes, answerBytes: 256 };
			const site = new TicketSite({ limits, nodes: limits.members, machine: () => ({ ...DISPENSER, ...sizes }) });
			const late = site.world.nodes.find((node) => node !== site.leader) ?? assert.fail();
			site.world.crash(late);
			while (site.leader.replica?.member?.snapshots.taken !== 2) site.end(site.begin(0, DONE, limits.commandBytes));
			assert.deepEqual([site.dispenser().revision, site.verdict], [site.reasons.size, "linearizable"]);
			assert.equal(late.replica?.member?.snapshots.installed, 1);
		});
});
