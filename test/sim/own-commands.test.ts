/** A command to a state machine of one's own is applied once, in whole replicas with the production client. */
import assert from "node:assert/strict";
import { crc32c } from "../../core/bytes.ts";
import { PROFILE_A, PROFILE_M, PROFILE_S } from "../../core/limits.ts";
import { BUSY, DONE, FORBIDDEN, KEY_NOT_FOUND, OUTCOME_UNKNOWN, REQUEST_TOO_LARGE } from "../../core/reasons.ts";
import { configurationOf } from "../../core/replica/inspect.ts";
import { readSurvivor } from "../../core/replica/recover.ts";
import { CALM } from "../../sim/options/links.ts";
import { clientAddress } from "../../sim/world/client-end.ts";
import type { SimulatedNode } from "../../sim/world/world.ts";
import { commandOf, STATE_BYTES_MAX, Tally } from "./tally.ts";
import { LOSSY, OFTEN, TallySite, tallyOf } from "./tally-site.ts";

function assertOnce(site: TallySite, unknownShare: number): void {
	const [done, unknown] = [site.count(DONE), site.count(OUTCOME_UNKNOWN)];
	const { revision } = site.settle();
	const figures = `${revision} applied, ${done} confirmed and ${unknown} unknown of ${site.reasons.size}`;
	assert.ok(revision >= done && revision <= done + unknown, figures);
	assert.ok(site.reasons.size - done <= unknownShare * site.reasons.size, figures);
	assert.equal(site.verdict, "linearizable");
}

describe("a command to a state machine of one's own", () => {
	it("may be applied twice below the level, which the checker notices", () => {
		const site = new TallySite({ network: LOSSY, level: 8 });
		site.flood(60, 1);
		assert.ok(site.settle().revision > 60);
		assert.equal(site.verdict, "not linearizable");
	});

	it("ends while the level is raised, and is applied once if it began after that", () => {
		for (let seed = 1; seed <= 3; seed++) {
			const names: number[] = [];
			class Noting extends Tally {
				override apply(...entry: Parameters<Tally["apply"]>) {
					const reply = super.apply(...entry);
					if (reply.version > 0) names[this.revision - 1] = new DataView(this.bytes.buffer).getUint32(0);
					return reply;
				}
			}
			const site = new TallySite({ seed, network: LOSSY, level: 8, machine: () => new Noting() });
			const { world } = site;
			let first = Infinity;
			const raise = () => {
				const { replica } = world.leader() ?? {};
				const next = replica && configurationOf(replica);
				if (next?.level === 9 && next.index <= (replica?.member?.raft.commitIndex ?? 0))
					first = site.history.operations.length;
				else world.after(100, raise);
				if (next?.level === 8) replica?.changeConfiguration(Object.assign(next, { level: 9 }), next.index);
			};
			world.after(2000, raise);
			site.flood(400, 4, 3);
			site.settle();
			assert.ok(first > 12 && first < 300, `the raise ended at command ${first}`);
			assert.ok(site.count(DONE) >= 390);
			for (const [call, reason] of site.reasons) {
				const times = names.filter((name) => name === call).length;
				assert.ok(times >= (reason === DONE ? 1 : 0) && (call < first || times <= 1), `${call} applied ${times} times`);
			}
		}
	});

	for (const reason of [DONE, KEY_NOT_FOUND, FORBIDDEN, BUSY])
		it(`gets the reply ${reason} that it had, from another leader`, () => {
			const site = new TallySite();
			const call = site.beginUnanswered(reason);
			site.world.crash(site.leader);
			site.world.links.calm();
			assert.equal(site.end(call), reason);
			const { refused, revision } = site.settle();
			assert.equal(refused + revision, 1);
		});

	it("is not appended again by a new leader that has it in its log, and cannot commit it yet", () => {
		const site = new TallySite();
		const { links, nodes } = site.world;
		const cutAnswersTo = ({ home }: SimulatedNode) => {
			for (const node of nodes) links.cut(node.home, home);
		};
		site.end(site.begin(0));
		const old = site.leader;
		cutAnswersTo(old);
		const call = site.begin(0);
		site.world.run(site.world.nowMs + 200);
		site.world.crash(old);
		site.until(() => site.world.leader() !== undefined);
		cutAnswersTo(site.leader);
		site.world.run(site.world.nowMs + 1000);
		assert.equal(tallyOf(site.leader).revision, 1);
		links.calm();
		assert.deepEqual([site.end(call), site.settle().revision], [DONE, 2]);
	});

	it("gets its reply after a restart of all members, which read their logs", () => {
		const site = new TallySite();
		const call = site.beginUnanswered();
		for (const node of site.world.nodes) site.world.crash(node);
		assert.equal(site.settle().revision, 1);
		assert.equal(site.end(call), DONE);
		assertOnce(site, 0);
	});

	it("gets its reply from a leader that has rebuilt its state", () => {
		const site = new TallySite();
		const call = site.beginUnanswered();
		const { snapshots } = site.leader.replica?.member ?? assert.fail();
		snapshots.take();
		site.end(site.begin(1));
		site.until(() => snapshots.taken > 0);
		site.end(site.begin(1));
		assert.ok(snapshots.rebuild());
		site.world.links.calm();
		assert.equal(site.end(call), DONE);
		assertOnce(site, 0);
	});

	it("is unknown, and not applied again, if the leader has it only in a snapshot", () => {
		const site = new TallySite();
		const call = site.beginUnanswered();
		for (const node of site.world.nodes) node.replica?.member?.snapshots.take();
		site.until(() => site.world.nodes.every((node) => node.replica?.member?.snapshots.taken));
		for (const node of site.world.nodes) site.world.crash(node);
		site.settle();
		assert.deepEqual([site.end(call), site.settle().revision], [OUTCOME_UNKNOWN, 1]);
		assert.equal(site.end(site.begin(0)), DONE);
	});

	it("is unknown, and not applied again, if other clients have taken its session", () => {
		const site = new TallySite();
		const call = site.beginUnanswered();
		for (const node of site.world.nodes) site.world.links.cut(clientAddress(0), node.home);
		for (let client = 1; client <= 30; client++) assert.equal(site.end(site.begin(client)), DONE);
		site.world.links.calm();
		assert.deepEqual([site.end(call), site.settle().revision], [OUTCOME_UNKNOWN, 31]);
	});

	for (const [clients, width] of [
		[1, 64],
		[6, 8],
		[60, 1],
	])
		it(`is confirmed while ${clients} clients keep ${width} under way, for longer than their timeout`, () => {
			const site = new TallySite({ network: { ...CALM, delayMsMin: 20, delayMsMax: 40 } });
			site.flood(clients === 1 ? 1000 : 2500, clients, width);
			assert.ok(site.world.nowMs > 15_000);
			assertOnce(site, 0);
		});

	for (const [name, limits] of [
		["S", PROFILE_S],
		["A", PROFILE_A],
		["M", PROFILE_M],
	] as const)
		it(`may have the most bytes of profile ${name}, beside the largest state`, () => {
			const machine = () => new Tally(STATE_BYTES_MAX[name]);
			const site = new TallySite({ limits, nodes: limits.members, machine });
			const { world } = site;
			const late = world.nodes.find((node) => node !== site.leader) ?? assert.fail();
			world.crash(late);
			let checksum = 0;
			while (site.leader.replica?.member?.snapshots.taken !== 2) {
				const call = site.begin(0, DONE, limits.commandBytes);
				assert.equal(site.end(call), DONE);
				checksum = crc32c(checksum, commandOf(call, DONE, limits.commandBytes), 0, limits.commandBytes);
			}
			const longer = commandOf(0, DONE, limits.commandBytes + 1);
			assert.equal(site.leader.replica.propose(longer, 0, longer.length), -REQUEST_TOO_LARGE);
			assert.equal(site.end(site.begin(0, DONE, longer.length)), REQUEST_TOO_LARGE);
			assert.equal(site.settle().checksum, checksum);
			assert.equal(late.replica?.member?.snapshots.installed, 1);

			site.end(site.begin(0, DONE, limits.commandBytes));
			const expected = site.settle().stateHash();
			world.crash(late);
			late.flash.powerOn();
			const read = machine();
			assert.notEqual(typeof readSurvivor(late.flash, limits, read), "number");
			assert.equal(read.stateHash(), expected);
		});

	it("comes to `admits` without its tag", () => {
		const lengths = new Set<number>();
		class Admitting extends Tally {
			admits(_type: number, _bytes: Uint8Array, _offset: number, length: number): boolean {
				lengths.add(length);
				return false;
			}
		}
		new TallySite({ limits: OFTEN, machine: () => new Admitting(20_000) }).flood(300, 4);
		assert.deepEqual([...lengths], [commandOf(0).length]);
	});

	it("is applied once beside those that the leader proposes itself", () => {
		const site = new TallySite();
		const call = site.beginUnanswered();
		const own = commandOf(7);
		assert.ok((site.leader.replica?.propose(own, 0, own.length) ?? 0) > 0);
		site.world.links.calm();
		assert.equal(site.end(call), DONE);
		site.settle();
		assert.equal(tallyOf(site.leader).revision, 2);
	});
});
