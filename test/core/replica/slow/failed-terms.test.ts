/**
 * However many elections bring no snapshot, they take no more room than the table of terms has, and a healthy majority
 * commits in the usual time. `BALSA_BAD_HOURS=168` makes each spell last a week.
 */
import assert from "node:assert/strict";
import { PROFILE_A } from "../../../../core/limits.ts";
import { HOUR_MS, MINUTE_MS, StuckSite } from "../stuck.ts";

const SPELL_MS = Number(process.env["BALSA_BAD_HOURS"] ?? 0.25) * HOUR_MS;

const SPELLS: Record<string, (site: StuckSite) => void> = {
	"a steady delay": (site) => site.delay(SPELL_MS),
	"an apply that throws": (site) => site.throwInApply(SPELL_MS),
};

for (const [name, suffer] of Object.entries(SPELLS))
	describe(`after ${name}`, () => {
		function stuckSite(options = {}): StuckSite {
			const site = new StuckSite(options);
			suffer(site);
			for (const { raft } of site.members) {
				assert.ok(raft.term > 1.5 * PROFILE_A.termRuns, `only ${raft.term} terms`);
				assert.ok(raft.log.lastIndex <= 21 + PROFILE_A.termRuns, `${raft.log.lastIndex} entries`);
			}
			return site;
		}

		it("the cluster commits in the usual time", () => stuckSite().assertServes());

		it("so does a bare majority that has lost its power", () => {
			const site = stuckSite({ nodes: 5, seed: 2 });
			site.crash();
			for (const node of site.world.nodes.slice(2)) site.world.boot(node);
			site.assertServes();
			site.boot();
			site.assertServes();
		});
	});

describe("an adopted term", () => {
	it("outlasts a power cut, and is forgotten when the cluster has recovered", () => {
		const site = new StuckSite();
		const adopted = () => site.members.map(({ raft }) => raft.log.adoptedTerm);
		site.throwInApply(3 * MINUTE_MS);
		const before = adopted();
		site.crash();
		site.boot();
		assert.ok(before.every((term) => term > 0));
		assert.deepEqual(adopted(), before);
		site.assertServes();
		site.world.run(site.world.nowMs + 3000);
		site.crash();
		site.boot();
		assert.deepEqual(adopted(), [0, 0, 0]);
	});
});

describe("a node whose newest snapshot rots", () => {
	it("starts from the older one, although the log since then has more terms than its table", () => {
		const site = new StuckSite();
		site.delay(15 * MINUTE_MS);
		site.assertServes();
		for (const [at, { journal }] of site.members.entries()) {
			const { layout, newestSlot } = journal.snapshots;
			site.world.nodes[at].flash.bytes[layout.offsetOfSlot(newestSlot) + 90] ^= 1;
		}
		site.crash();
		site.boot();
		for (const { raft } of site.members) assert.ok(raft.log.terms.count > PROFILE_A.termRuns);
		site.assertServes();
	});
});
