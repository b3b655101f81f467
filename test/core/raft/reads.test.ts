/** Linearizable reads at a leader that serves many of them. */
import assert from "node:assert/strict";
import { Reads } from "../../../core/raft/data/reads.ts";
import { DONE } from "../../../core/reasons.ts";
import { led } from "./world.ts";

describe("linearizable reads", () => {
	it("are served, however many of them a leader completes between two checks of its quorum", () => {
		const world = led();
		const leader = world.member(1);
		// Reads wait in a ring. After a whole number of rounds, the ring begins where it began before.
		for (let reads = 1; reads <= leader.raft.limits.reads; reads++) {
			world.answers.length = 0;
			for (let beat = 0; beat < 100; beat++) {
				for (let i = 0; i < reads; i++) assert.equal(world.cluster.read(leader, 1000 * beat + i + 1), DONE);
				world.heartbeat(1);
			}
			const refused = world.answers.filter((answer) => !answer.endsWith(`:${DONE}`));
			assert.deepEqual(refused, [], `refused reads, with ${reads} reads per heartbeat`);
		}
	});
});

describe("a follower's question", () => {
	it("is removed with its slot, wherever it stands among the reads that wait", () => {
		const callsMax = 3;
		for (let turns = 0; turns < 5; turns++)
			for (let question = 0; question <= callsMax; question++)
				for (let unopened = 0; unopened <= callsMax + 1; unopened++) {
					const reads = new Reads(callsMax, 2);
					for (let turn = 0; turn < turns; turn++) {
						reads.add(9, callsMax);
						reads.unopened = 0;
						reads.pop();
					}
					const left: number[] = [];
					for (let call = 1; call <= callsMax + 1; call++) {
						if (call === question + 1) assert.ok(reads.addRemote(1, 70));
						if (call > callsMax) continue;
						assert.ok(reads.add(call, callsMax));
						left.push(call);
					}
					assert.equal(reads.addRemote(1, 71), false, "one question at a time");
					reads.unopened = unopened;
					for (const column of [reads.index, reads.round]) column.set(reads.call);
					reads.vacated(0);
					assert.equal(reads.count, callsMax + 1, "the other slot has no question");
					reads.vacated(1);
					const isOpened = question < callsMax + 1 - unopened;
					assert.deepEqual([reads.count, reads.unopened], [callsMax, isOpened ? unopened : unopened - 1]);
					assert.ok(reads.addRemote(1, 72), "the next node at this slot may ask");
					for (const call of left) {
						for (const column of [reads.call, reads.index, reads.round]) assert.equal(column[reads.head], call);
						reads.pop();
					}
					assert.deepEqual([reads.call[reads.head], reads.token[reads.head]], [-2, 72]);
				}
	});
});
