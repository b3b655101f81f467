/** What a node records about itself, as a client reads it. */
import assert from "node:assert/strict";
import { decodeSequence } from "cbor2";
import { askNode as question } from "../../../core/client/node-calls.ts";
import * as EVENTS from "../../../core/events.ts";
import { SLOT_COLUMNS } from "../../../core/replica/recorder.ts";
import { eventText } from "../../../core/text/event-text.ts";
import { OPERATION_METRICS, OPERATION_RECORDS } from "../../../core/wire/client-messages.ts";
import {
	METRIC_COMMITS,
	METRIC_LEADER_CHANGES,
	METRIC_PROPOSALS_FAILED,
	RING_ANSWERS,
	RING_EVENTS,
	RINGS,
	ROW_COLUMNS,
	WRITE_ROWS,
} from "../../../core/wire/records.ts";
import { rowsOf } from "../../../platform/node/client/answers.ts";
import { type SimulatedNode, World } from "../../../sim/world/world.ts";
import { SimulatedClient } from "../client/simulated-client.ts";
import { ask, askNode, followerOf, leaderOf, memberOf, OPTIONS, started } from "./asked-world.ts";

function cluster() {
	const world = started(new World({ ...OPTIONS, nodes: 3 }));
	const client = new SimulatedClient(world, 1, 1);
	const numbers = ({ id }: SimulatedNode, operation: number, limit: number) => [
		...decodeSequence<number>(askNode(world, client, (core, call) => question(core, call, id, operation, limit)).bytes),
	];
	const page = (node: SimulatedNode, ring: number, skip = 0) =>
		rowsOf(numbers(node, OPERATION_RECORDS, ring * 0x100 + skip).slice(3), ROW_COLUMNS);
	const samples = (node: SimulatedNode, wanted: number) => {
		const [columns, ...rest] = numbers(node, OPERATION_METRICS, 0);
		return rowsOf(rest.slice(columns), 3).flatMap(([metric, ...sample]) => (metric === wanted ? [sample] : []));
	};
	const put = () => ask(world, (answered) => client.put("key", "value", answered));
	const { recorder } = memberOf(followerOf(world));
	assert.ok(recorder);
	return { follower: followerOf(world), leader: leaderOf(world), page, put, recorder, samples };
}

describe("the records of a node", () => {
	it("name other nodes by their ids", () => {
		const { follower, leader, page } = cluster();
		assert.equal(page(follower, RING_EVENTS).find(([, event]) => event === EVENTS.EVENT_FOLLOWER)?.[3], leader.id);
		for (const event of Object.values(EVENTS)) {
			const slot = /in slot (\d)/.exec(eventText(event, 0, 1, 2, null))?.[1];
			if (slot !== undefined) assert.equal(SLOT_COLUMNS[event], Number(slot), `event ${event}`);
		}
	});

	it("have the latest writes, and no row that was overwritten", () => {
		const { leader, page, put } = cluster();
		const revisions = Array.from({ length: 50 }, () => put().revision).reverse();
		const rows = [0, 16, 32].flatMap((skip) => page(leader, RING_ANSWERS, skip));
		assert.deepEqual(
			rows.map((row) => row[3]),
			revisions.slice(0, WRITE_ROWS),
		);
		assert.deepEqual(page(leader, RINGS), []);
	});

	it("count each latency in the first bucket that holds it", () => {
		const { follower, recorder, samples } = cluster();
		const latenciesMs = [0.5, 3, 4, 501];
		for (const [call, ms] of latenciesMs.entries()) recorder.arrived(call, recorder.clock.milliseconds() - ms);
		for (const call of latenciesMs.keys()) recorder.answered(call, 1, 1, 1);
		assert.deepEqual(Object.fromEntries(samples(follower, METRIC_COMMITS)), { 0: 1, 2: 2, 8: 1 });
	});

	it("count a leader once, however often the node returns to it", () => {
		const { follower, recorder, samples } = cluster();
		recorder.event(EVENTS.EVENT_FOLLOWER, memberOf(follower).raft.term, 0, 0);
		assert.deepEqual(samples(follower, METRIC_LEADER_CHANGES), [[0, 1]]);
	});

	it("bear any numbers, and more metrics than their table or a datagram holds", () => {
		const { follower, page, recorder, samples } = cluster();
		recorder.event(EVENTS.EVENT_USED_UP, -1, Infinity, Number.NaN);
		assert.deepEqual(page(follower, RING_EVENTS)[0].slice(2), [0, Number.MAX_SAFE_INTEGER, 0]);
		for (let label = 300; label < 600; label++) recorder.add(METRIC_PROPOSALS_FAILED, label, 2 ** 40);
		const kept = samples(follower, METRIC_PROPOSALS_FAILED);
		assert.ok(kept.length > 50 && kept.every(([, value]) => value === 2 ** 40));
	});
});
