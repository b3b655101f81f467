/** The events of the Trace port as text. */
import assert from "node:assert/strict";
import * as events from "../../../core/events.ts";
import { APPEND_REQUEST } from "../../../core/raft/data/messages.ts";
import { CANDIDATE, FOLLOWER, LEADER, STEP_DOWN_QUORUM } from "../../../core/raft/data/role.ts";
import { COMMITTED_ENTRY, SECOND_LEADER } from "../../../core/raft/rules/credibility.ts";
import { STATE_DIFFERS, TRANSFER_TIMEOUT } from "../../../core/reasons.ts";
import { eventText } from "../../../core/text/event-text.ts";

const IDS = [1, 2, 4];

function told(event: number, a: number, b: number, c = 0): string {
	return eventText(event, a, b, c, IDS);
}

describe("the text of an event", () => {
	it("exists for every event", () => {
		for (const [name, event] of Object.entries(events))
			assert.doesNotMatch(told(event, 1, 1, 1), /^event|undefined|NaN/, name);
	});
	it("names nodes by id, not by slot", () => {
		assert.equal(told(events.EVENT_FOLLOWER, 1, 2, CANDIDATE), "follows node 4 in term 1; was a candidate");
		assert.equal(told(events.EVENT_FOLLOWER, 1, 2, FOLLOWER), "follows node 4 in term 1");
		assert.equal(
			told(events.EVENT_FOLLOWER, 3, -1, LEADER),
			"is a follower in term 3 and knows no leader; was a leader",
		);
		assert.equal(told(events.EVENT_VOTE, 3, 1), "votes for node 2 in term 3");
		assert.equal(
			told(events.EVENT_PATH, 2, 308, 616),
			"sends node 4 at most 308 bytes at once: 616 bytes did not arrive",
		);
		assert.equal(told(events.EVENT_ADDRESS, 0, 0x0a000003, 7070), "sends to node 1 at 10.0.0.3:7070 from now on");
	});
	it("names slots while the ids are not known", () => {
		assert.equal(eventText(events.EVENT_VOTE, 3, 1, 0, null), "votes for the node in slot 1 in term 3");
	});
	it("spells out codes", () => {
		assert.equal(
			told(events.EVENT_STEP_DOWN, 3, STEP_DOWN_QUORUM, 9),
			"no longer leads term 3: no majority answered (round 9)",
		);
		assert.equal(
			told(events.EVENT_TRANSFER_END, 3, TRANSFER_TIMEOUT),
			"gives up handing over, and still leads term 3: TRANSFER_TIMEOUT",
		);
		assert.equal(told(events.EVENT_DIFFERS, 4, STATE_DIFFERS), "learns that node 4 differs from it: STATE_DIFFERS");
		assert.match(told(events.EVENT_FAR, APPEND_REQUEST, 1, 9), /^drops a message of node 2 \(append request, term 9\)/);
		assert.match(told(events.EVENT_CONTRADICTION, SECOND_LEADER, 1, 9), /^does not follow node 2/);
		assert.match(told(events.EVENT_CONTRADICTION, COMMITTED_ENTRY, 1, 9), /^does not take entry 9 from node 2/);
		assert.equal(told(events.EVENT_QUIET, 3, 0), "wakes in term 3");
	});
});
