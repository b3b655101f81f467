/** Which member leads when priorities differ and links are bad. */
import assert from "node:assert/strict";
import { EVENT_LEADER, EVENT_TIMEOUT_NOW } from "../../../core/events.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import { DONE } from "../../../core/reasons.ts";
import { Cluster } from "./cluster.ts";
import { configurationOf } from "./configurations.ts";

const STEP_MS = 10;
const WATCHED_MS = 120_000;

/**
 * A cluster of five that prefers 1 and 2 as leaders. After the cut, member 1 exchanges datagrams only with member 2.
 */
class Halved {
	readonly cluster: Cluster;
	orders = 0;
	isCut = false;
	/** Ids of the members that won an election, in order. */
	readonly leaders: number[] = [];

	constructor() {
		this.cluster = new Cluster(5, 0, {}, 7, {
			event: (member, event) => {
				if (event === EVENT_TIMEOUT_NOW) this.orders++;
				if (event === EVENT_LEADER) this.leaders.push(member.id);
			},
		});
		this.run(5000);
		const leader = this.cluster.members.find(({ raft }) => raft.role === LEADER);
		assert.ok(leader !== undefined);
		const next = configurationOf(["1+3", "2+2", "3", "4", "5"], leader.raft.configuration);
		assert.equal(this.cluster.change(leader, 1, next, leader.raft.configuration.index), DONE);
		this.cluster.work(leader);
		this.run(500);
		this.isCut = true;
		this.orders = 0;
		this.leaders.length = 0;
	}

	run(ms: number): void {
		const { cluster } = this;
		for (let passed = 0; passed < ms; passed += STEP_MS) {
			cluster.advance(STEP_MS);
			cluster.settle(cluster.network.length, ({ from, to }) => !(this.isCut && from * to === 0 && from + to > 1));
		}
	}
}

describe("a member of the highest priority that only one member can hear", () => {
	it("is offered leadership less and less often: it cannot win, and each attempt leaves the cluster without a leader", () => {
		const world = new Halved();
		world.run(WATCHED_MS);
		const toTheFirst = world.orders - 1;
		assert.ok(toTheFirst >= 2 && toTheFirst <= 5, `${world.orders} orders`);
		assert.equal(world.leaders.at(-1), 2);
	});

	it("leads once the others can hear it again", () => {
		const world = new Halved();
		world.run(30_000);
		world.isCut = false;
		world.run(WATCHED_MS);
		assert.equal(world.leaders.at(-1), 1);
		assert.equal(world.cluster.members[0].raft.role, LEADER);
	});
});
