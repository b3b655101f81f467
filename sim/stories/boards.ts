/** Stories about boards: their flash, and how they join and leave. */
import { ROLE_LEARNER, ROLE_NONE, ROLE_VOTER } from "../../core/configuration.ts";
import type { Stage } from "./stage.ts";

function begin(stage: Stage): void {
	stage.elect(1);
	stage.put("mode", "heat");
	stage.put("target", "19 C");
	stage.settle(2, 3);
}

export function powerCut(stage: Stage): void {
	begin(stage);
	const { lastIndex } = stage.raft(2).log;
	stage.say("Node 2 loses its power in the middle of a write. Nodes 1 and 3 commit the entry without it.");
	stage.strike("tear", 2);
	stage.put("target", "21 C");
	stage.expect("the write is torn", stage.world.nodes[1].flash.torn !== "");
	stage.say(
		"A torn record is on the flash of node 2, in the sector with the cross. The node never acknowledged that record.",
	);
	stage.wait(600);
	stage.say(
		"Node 2 starts again, and ignores the torn record. The leader sends the entry again, and it goes to a fresh sector.",
	);
	stage.strike("restart", 2);
	stage.expect("the torn entry does not count", stage.raft(2).log.lastIndex === lastIndex);
	stage.settle(2);
}

export function rot(stage: Stage): void {
	begin(stage);
	const { lastIndex } = stage.raft(3).log;
	stage.say(
		"A bit flips on the flash of node 3, in an entry that it has acknowledged. Its next start finds the wrong checksum.",
	);
	stage.lose((kind) => kind === "copy");
	stage.strike("flip", 3);
	stage.wait(400);
	stage.expect("the entry is kept as faulty", stage.raft(3).faultyIndex === lastIndex);
	stage.say(
		"Node 3 must not drop the hatched entry, because a commit may rest on it. It asks its peers until a copy arrives.",
	);
	stage.starve();
	stage.until("the entry is repaired", () => stage.raft(3).faultyIndex === Infinity);
	stage.say("The copy is on its flash, and the log is whole. The cluster goes on with all three nodes.");
	stage.put("target", "21 C");
	stage.settle(3);
}

export function membership(stage: Stage): void {
	begin(stage);
	stage.say(
		"Node 4 is a new board with an empty log. The leader adds it as a learner, which copies the state and has no vote.",
	);
	stage.change(ROLE_VOTER, ROLE_VOTER, ROLE_VOTER, ROLE_LEARNER);
	stage.settle(4);
	stage.say("Node 4 has caught up, so it cannot delay a commit. Another entry in the log makes it a voter.");
	stage.change(ROLE_VOTER, ROLE_VOTER, ROLE_VOTER, ROLE_VOTER);
	stage.say("A majority is three of four now. Node 2 dies, and the new member helps to commit the next write.");
	stage.strike("kill", 2);
	stage.put("target", "21 C");
}

export function replacement(stage: Stage): void {
	begin(stage);
	const roles = [ROLE_VOTER, ROLE_VOTER, ROLE_VOTER, ROLE_NONE, ROLE_NONE, ROLE_NONE];
	const replace = (old: number, next: number) => {
		roles[next - 1] = ROLE_LEARNER;
		stage.change(...roles);
		stage.settle(next);
		roles[next - 1] = ROLE_VOTER;
		roles[old - 1] = ROLE_NONE;
		stage.change(...roles);
		stage.put(`board/${next}`, `replaces ${old}`);
		stage.strike("kill", old);
	};
	stage.say(
		"Three new boards replace the three old ones. Node 4 catches up as a learner, and then takes the vote of node 3.",
	);
	replace(3, 4);
	stage.say(
		"Node 5 replaces node 2. During the swap, a commit needs a majority of the old voters and one of the new voters.",
	);
	replace(2, 5);
	stage.say("Node 6 replaces the leader itself. Node 1 commits its own removal, and hands over.");
	replace(1, 6);
	stage.say("None of the first boards is left. The cluster still has every key.");
	stage.settle(4, 5, 6);
	stage.expect("all keys are there", stage.world.leader()?.replica?.member?.store.keys.count === 5);
}
