/** Holders of leases while leaders are cut off, stopped, restarted and told to hand over, with clocks that err. */
import assert from "node:assert/strict";
import { DRIFT_PER_MILLE, NOBODY } from "../../../core/configuration.ts";
import { NO_CALL } from "../../../core/raft/data/proposals.ts";
import { transferLeadership } from "../../../core/raft/rules/transfer.ts";
import { Holders } from "../../../sim/actors/holders.ts";
import { Random } from "../../../sim/random.ts";
import { NO_SERVICES } from "../../../sim/world/services.ts";
import { World } from "../../../sim/world/world.ts";
import { cut, OPTIONS, observe, started } from "./asked-world.ts";

const MINUTES = 6;

/** Does something to a node, mostly to the leader, that ends within three seconds. */
function strike(w: World, random: Random): void {
	const leader = w.leader();
	const node = leader !== undefined && random.chance(700) ? leader : w.nodes[random.below(w.nodes.length)];
	const lastsMs = random.between(50, 3000);
	node.clock.setRate(1000 + random.between(0, 2 * DRIFT_PER_MILLE) - DRIFT_PER_MILLE);
	const kind = random.below(4);
	if (kind === 0) w.pause(node, lastsMs);
	else if (kind === 1) {
		cut(w, node, true);
		w.after(lastsMs, () => cut(w, node, false));
	} else if (kind === 2 && node.replica !== null) {
		w.crash(node);
		w.after(lastsMs, () => node.replica === null && w.boot(node));
	} else if (leader?.replica?.member) {
		transferLeadership(leader.replica.member.raft, NOBODY, NO_CALL);
		w.wake(leader, 0);
	}
}

describe("leases in a storm", () => {
	for (const seed of [1, 2, 3]) {
		it(`live as long as their holders were promised, seed ${seed}`, () => {
			const random = new Random(seed);
			const w = started(new World({ ...OPTIONS, seed, nodes: 3 }));
			const services = { ...NO_SERVICES };
			const holders = new Holders(w, services, seed, 6);
			observe(w, { turned: (node) => holders.turned(node) });
			const endMs = w.nowMs + MINUTES * 60_000;
			while (w.nowMs < endMs) {
				w.run(w.nowMs + random.between(500, 6000));
				strike(w, random);
			}
			holders.stop();
			w.run(w.nowMs + 30_000);
			const { keepAlives, leasePromisesKept, leasesGranted, leasesLost } = services;
			assert.ok(
				keepAlives > 200 && leasePromisesKept > 100 && leasesGranted > 50 && leasesLost > 5,
				`${keepAlives} ${leasePromisesKept} ${leasesGranted} ${leasesLost}`,
			);
			const leader = w.leader()?.replica?.member;
			assert.equal(leader?.store.leases.count, 0);
		});
	}
});
