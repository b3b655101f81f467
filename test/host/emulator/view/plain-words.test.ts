/** Lines of the boards' consoles, in plain words. */
import assert from "node:assert/strict";
import * as events from "../../../../core/events.ts";
import { CANDIDATE, FOLLOWER, LEADER } from "../../../../core/raft/data/role.ts";
import { ConsoleTrace } from "../../../../firmware/shared/events.ts";
import { inPlainWords } from "../../../../host/launcher/screen/plain-words.ts";

function told(event: number, a = 0, b = 0, c = 0): string | undefined {
	let line = "";
	const trace = new ConsoleTrace((text) => (line = text));
	trace.ids = [1, 2, 4];
	trace.event(event, a, b, c);
	return inPlainWords(line);
}

describe("cluster view: plain words", () => {
	it("omit the details in brackets", () => {
		assert.equal(told(events.EVENT_CANDIDATE, 7, 12, 6), "stands for election in term 7");
		assert.equal(told(events.EVENT_LEADER, 7, 13), "leads term 7");
		for (const [name, event] of Object.entries(events)) assert.doesNotMatch(told(event, 1, 2, 3) ?? "", /[()]/, name);
	});
	it("call a node a board", () => {
		assert.equal(told(events.EVENT_FOLLOWER, 7, 2, CANDIDATE), "follows board 4 in term 7; was a candidate");
		assert.equal(told(events.EVENT_DIFFERS, 4, 240), "learns that board 4 differs from it: OTHER_LIMITS");
	});
	it("omit events that follow from others", () => {
		assert.equal(told(events.EVENT_FOLLOWER, 7, 2, FOLLOWER), undefined);
		assert.equal(told(events.EVENT_FOLLOWER, 7, -1, LEADER), undefined);
		assert.equal(told(events.EVENT_VOTE, 7, 1), undefined);
		assert.equal(told(events.EVENT_TIMEOUT_NOW, 7, 1, 3), undefined);
		assert.equal(told(events.EVENT_NONSENSE, 5, 1, 3), undefined);
		assert.equal(told(events.EVENT_CONFIGURATION, 5, 3), undefined);
	});
	it("distinguish the first boot from later ones", () => {
		assert.equal(inPlainWords("node 3.1, boot 1, term 0, log to 0"), "boots for the first time");
		assert.equal(
			inPlainWords("node 3.1, boot 12, term 4, log to 981"),
			"boots; its flash knows term 4 and a log up to entry 981",
		);
	});
	it("keep an unknown line unchanged", () => {
		assert.equal(inPlainWords("watchdog: stuck at pc 00001234"), "watchdog: stuck at pc 00001234");
	});
});
