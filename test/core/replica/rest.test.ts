/** Quiescent replicas, and what a leader reports about its peers. */
import assert from "node:assert/strict";
import { readIntegers } from "../../../core/bytes.ts";
import { LINEARIZABLE, LOCAL, peers } from "../../../core/client/node-calls.ts";
import { ROLE_VOTER } from "../../../core/configuration.ts";
import { REPLICATE } from "../../../core/raft/data/progress.ts";
import { DONE } from "../../../core/reasons.ts";
import {
	PEER_COLUMNS,
	PEER_ID,
	PEER_MATCH,
	PEER_NAMES,
	PEER_ROLE,
	PEER_SILENT_MS,
	PEER_STATE,
	PEER_STATE_UNKNOWN,
	STATUS_QUIET,
	STATUS_TERM,
} from "../../../core/wire/status.ts";
import { type SimulatedNode, World } from "../../../sim/world/world.ts";
import { SimulatedClient } from "../client/simulated-client.ts";
import { ask, askNode, followerOf, get, leaderOf, OPTIONS, started, statusOf } from "./asked-world.ts";

describe("quiescent whole replicas", () => {
	it("send nothing, report that they are quiescent, and wake when a client asks one of them", () => {
		const w = started(new World({ ...OPTIONS, nodes: 5, quietAfterMs: 1000 }));
		const client = new SimulatedClient(w, 1, 1);
		const isAtRest = (): boolean => w.nodes.every((node) => node.replica?.member?.raft.isQuiesced === true);
		for (const node of w.nodes) {
			assert.equal(ask(w, (answered) => client.put("key", String(node.id), answered)).reason, DONE);
			assert.ok(w.runUntil(isAtRest, w.nowMs + 5000), "an idle cluster does not quiesce");
			w.run(w.nowMs + 1000);
			const before = w.messages;
			w.run(w.nowMs + 3_600_000);
			assert.equal(w.messages, before, "a quiescent cluster sends messages");
			assert.equal(statusOf(node)[STATUS_QUIET], 1);
			// Every node answers a status request without waking: monitoring must not drain a battery.
			assert.equal(ask(w, (answered) => client.call((c, call) => c.status(call, node.id), answered)).reason, DONE);
			assert.equal(askNode(w, client, (asked, call) => peers(asked, call, node.id)).reason, DONE);
			w.run(w.nowMs + 500);
			for (const other of w.nodes) assert.equal(statusOf(other)[STATUS_QUIET], 1);
			assert.equal(w.messages, before + 4, "more than two requests and two responses were sent");
			// Any other request wakes the node that gets it, and that node wakes the others.
			assert.equal(askNode(w, client, get(node.id, LOCAL)).value, String(node.id));
			w.run(w.nowMs + 500);
			for (const other of w.nodes) assert.equal(statusOf(other)[STATUS_QUIET], 0);
			assert.equal(statusOf(leaderOf(w))[STATUS_TERM], 1);
			assert.equal(askNode(w, client, get(node.id, LINEARIZABLE)).value, String(node.id));
		}
	});
});

describe("a leader's table of its peers", () => {
	it("has one row for each peer, in named columns", () => {
		const w = started(new World({ ...OPTIONS, nodes: 5 }));
		const client = new SimulatedClient(w, 1, 1);
		assert.equal(PEER_NAMES.length, PEER_COLUMNS);
		const leader = leaderOf(w);
		const lost = followerOf(w);
		w.crash(lost);
		w.run(w.nowMs + 1000);
		const rows = (id: number): number[][] => {
			const { bytes } = askNode(w, client, (asked, call) => peers(asked, call, id));
			const numbers = new DataView(new ArrayBuffer(8 * PEER_COLUMNS));
			const found: number[][] = [];
			for (let at = 0; at < bytes.length;) {
				at = readIntegers(bytes, at, bytes.length, numbers, 0, PEER_COLUMNS);
				assert.ok(at > 0);
				found.push(Array.from({ length: PEER_COLUMNS }, (_, column) => numbers.getFloat64(8 * column, true)));
			}
			return found;
		};
		const told = rows(leader.id);
		assert.deepEqual(
			told.map((row) => row[PEER_ID]),
			[1, 2, 3, 4, 5],
		);
		for (const row of told) {
			assert.equal(row[PEER_ROLE], ROLE_VOTER);
			if (row[PEER_ID] === leader.id) assert.equal(row[PEER_STATE], PEER_STATE_UNKNOWN);
			else if (row[PEER_ID] === lost.id) assert.ok(row[PEER_SILENT_MS] >= 1000);
			else {
				assert.equal(row[PEER_STATE], REPLICATE);
				assert.equal(row[PEER_MATCH], leader.replica?.member?.raft.log.lastIndex);
				assert.ok(row[PEER_SILENT_MS] <= 300);
			}
		}
		const follower = w.nodes.find((node) => node !== leader && node !== lost) as SimulatedNode;
		for (const row of rows(follower.id)) assert.equal(row[PEER_STATE], PEER_STATE_UNKNOWN);
	});
});
