/** Stories about elections and logs. The figures are those of the Raft paper, as in test/scenarios. */
import { CANDIDATE, LEADER, PRE_CANDIDATE } from "../../core/raft/data/role.ts";
import type { Stage } from "./stage.ts";

/** @returns the term of each entry of a node's log, one digit each */
function termsOf(stage: Stage, id: number): string {
	const { log } = stage.raft(id);
	return Array.from({ length: log.lastIndex }, (_, at) => log.termAt(at + 1)).join("");
}

export function election(stage: Stage): void {
	stage.favour(1);
	stage.say("Five nodes start, and none of them leads. The arc around each node is its election timer.");
	stage.until("node 1 asks for pre-votes", () => stage.raft(1).role === PRE_CANDIDATE);
	stage.say("The timer of node 1 ends first. It asks whether the others would vote for it, before it disturbs them.");
	stage.until("node 1 stands", () => stage.raft(1).role === CANDIDATE);
	stage.say(
		"A majority would, so node 1 begins term 1 and asks for votes. Each node writes its vote to flash before it answers.",
	);
	stage.elect(1);
	stage.say("Three votes of five make node 1 the leader. Its heartbeats refill the timers of the others.");
	stage.put("colour", "blue");
	stage.settle(2, 3, 4, 5);
	stage.say("The leader loses its power. Without its heartbeats the timers drain, and node 3 stands for election.");
	stage.strike("kill", 1);
	stage.elect(3);
	stage.say("Node 3 leads term 2. It has every committed entry, or it would not have got the votes.");
	stage.put("colour", "green");
}

export function lostAppend(stage: Stage): void {
	stage.elect(1);
	stage.put("door", "shut");
	stage.settle(2, 3);
	stage.say(
		"A client writes, and the append to node 3 is lost. Two of three nodes have the entry, so it is committed.",
	);
	stage.starve(3);
	stage.put("door", "open");
	stage.expect("node 3 lags", stage.raft(3).log.lastIndex < stage.raft(1).commitIndex);
	stage.say(
		"The next heartbeat names an entry that node 3 lacks. Node 3 says so, and the leader sends the entry again.",
	);
	stage.starve();
	stage.settle(3);
	stage.say("All three logs are equal again. The client never noticed the loss.");
}

export function partition(stage: Stage): void {
	stage.elect(1);
	stage.put("valve", "shut");
	stage.put("pump", "off");
	stage.settle(2, 3, 4, 5);
	const { commitIndex } = stage.raft(1);
	stage.say("The network cuts the leader off. It still appends entries, but they stay hollow: no majority has them.");
	stage.strike("partition", 1);
	stage.append(1, 3);
	stage.say("The other four elect node 3. Node 1 hears no majority, and steps down.");
	stage.elect(3);
	stage.until("node 1 steps down", () => stage.raft(1).role !== LEADER);
	stage.say(
		"The majority goes on to commit writes. Node 1 has other entries at the same indexes, but it never confirmed them.",
	);
	stage.put("valve", "open");
	stage.put("pump", "on");
	stage.put("level", "72 cm");
	stage.put("alarm", "none");
	stage.expect("node 1 has committed nothing alone", stage.raft(1).commitIndex === commitIndex);
	stage.say("The network heals. Node 1 deletes its hollow entries, and takes those of the new leader.");
	stage.strike("heal", 1);
	stage.settle(1);
}

/** A node leads one term and dies. @param batches each a number of entries, and the nodes that do not get them */
function reign(stage: Stage, id: number, unreached: number[], ...batches: [number, number[]][]): void {
	stage.starve(...unreached);
	stage.elect(id);
	stage.wait(600);
	for (const [count, starved] of batches) {
		stage.starve(...starved);
		stage.append(id, count);
	}
	stage.strike("kill", id);
}

export function figure7(stage: Stage): void {
	const all = [1, 2, 3, 4, 5, 6, 7];
	stage.say("Seven nodes have a bad day. Leaders append entries, and die before the others have them.");
	reign(stage, 1, [], [2, []]);
	stage.strike("restart", 1);
	reign(stage, 7, all, [2, all]);
	stage.strike("restart", 7);
	reign(stage, 7, all, [4, all]);
	stage.say("Four more leaders come and go. Each leaves entries of its own term on some of the nodes.");
	reign(stage, 6, [], [1, [3]], [2, all]);
	reign(stage, 5, [3], [1, [3]]);
	stage.strike("restart", 5);
	reign(stage, 4, [3], [1, [3]], [1, [2, 3]], [1, all]);
	reign(stage, 5, all, [1, all]);
	stage.strike("restart", 4, 5, 6, 7);
	const figure = "1114455666 111445566 1114 11144556666 111445566677 1114444 11122233333";
	stage.expect("the logs are those of figure 7", all.map((id) => termsOf(stage, id)).join(" ") === figure);
	stage.say("These are the logs of figure 7 in the Raft paper. Some lack entries, some have too many, and some both.");
	stage.starve();
	stage.elect(1);
	stage.say("Node 1 leads term 8. It finds the last entry that it shares with each follower, and replaces the rest.");
	stage.settle(...all);
	stage.expect(
		"all logs are equal",
		all.every((id) => termsOf(stage, id) === "11144556668"),
	);
	stage.say("All seven logs are equal. Only entries that were never committed are gone.");
}

export function figure8(stage: Stage): void {
	stage.say("Node 1 leads term 1. It copies its entries from index 2 on only to node 2, and dies.");
	// More than a datagram holds, so that the first ones can later travel without the next term's no-op.
	reign(stage, 1, [], [8, [3, 4, 5]]);
	stage.say("Nodes 3 and 4 elect node 5. It writes another entry at index 2, and dies too.");
	reign(stage, 5, [1, 2, 3, 4]);
	stage.say("Node 1 returns, and leads term 3. It copies some of its old entries to node 3.");
	stage.strike("restart", 1);
	stage.lose((kind, to) => kind === "append" && (to === 4 || (to === 3 && stage.raft(3).log.lastIndex > 1)));
	stage.elect(1);
	stage.until("node 3 has entry 2", () => stage.raft(3).log.lastIndex > 1);
	stage.say(
		"Three of five nodes have entry 2 of term 1, and yet it stays hollow. A leader counts copies only for entries of its own term.",
	);
	stage.wait(600);
	stage.expect("entry 2 is not committed", stage.raft(1).commitIndex < 2);
	stage.say("Here is the reason. Node 1 dies, and node 5 can still win, because its log ends with a later term.");
	stage.strike("kill", 1);
	stage.strike("restart", 5);
	stage.starve();
	stage.elect(5);
	stage.say("Node 5 replaces entry 2 everywhere. No client was told that it was committed, so no promise is broken.");
	stage.strike("restart", 1);
	stage.settle(1, 2, 3, 4);
	stage.expect("entry 2 is of term 2", termsOf(stage, 1) === "124");
}
