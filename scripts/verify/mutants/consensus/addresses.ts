/**
 * Mistakes with the addresses of members (docs/internals/design.md#addresses). They are not in the list of pitfalls.
 */
import type { Mutant } from "../mutant.ts";

export const ADDRESS_MUTANTS: readonly Mutant[] = [
	{
		id: "115",
		name: "the source of any valid datagram is the member's address",
		oracle: "L",
		why: "attack rows 1 and 2: two members that hold each other's wrong address never hear each other again",
		edits: [{ in: "Member.fromElsewhere", find: "addresses.addresses[place] === 0", replace: "true" }],
	},
	{
		id: "115b",
		name: "a node keeps a learned address although the member is silent there",
		oracle: "L",
		why: "a node that learned a wrong address sends there forever",
		edits: [{ in: "Addresses.fallBack", find: "home === 0 || home === this.endpoint(place)", replace: "true" }],
	},
	{
		id: "115c",
		name: "a node that hears no leader does not search",
		oracle: "L",
		why: "hashicorp/raft#532, rqlite#1293: all addresses change, and the members never find each other",
		edits: [
			{
				in: "Hello.upkeep",
				find: "raft.nowMs - raft.leaderHeardMs <= SEARCH_TIMEOUTS * configuration.electionMsMax",
				replace: "true",
			},
		],
	},
	{
		id: "115d",
		name: "a node learns nothing from datagrams for other receivers",
		oracle: "L",
		why: "a datagram proves something about its sender, whatever receiver it names",
		edits: [
			{
				in: "Hello.overhear",
				find: "this.overheard === OVERHEARD_PER_TURN",
				replace: "true",
			},
		],
	},
	{
		id: "115e",
		name: "a node does not check the nonce of an answer",
		oracle: "L",
		why: "an answer of yesterday, sent again, changes an address",
		edits: [
			{
				in: "Questions.takeAnswer",
				find: "rows[question] !== endpoint || rows[count + question] !== nonce",
				replace: "rows[question] !== endpoint",
			},
		],
	},
	{
		id: "115f",
		name: "a node accepts an answer from another address than it asked",
		oracle: "L",
		why: "RFC 9000 section 8.2.2: an answer validates only the path on which it was asked",
		edits: [
			{
				in: "Questions.takeAnswer",
				find: "rows[question] !== endpoint || rows[count + question] !== nonce",
				replace: "rows[question] === 0 || rows[count + question] !== nonce",
			},
		],
	},
	{
		id: "115g",
		name: "a node does not answer a question for another member",
		oracle: "L",
		why: "the asker used the right address, and its next question there has to wait",
		edits: [
			{
				in: "Hello.overhear",
				find: "if (message.fields[HELLO_PURPOSE] === HELLO_ASKS) this.receive(message, place);",
				replace: "",
			},
		],
	},
	{
		id: "115h",
		name: "a candidate tries the configured address with every search",
		oracle: "L",
		why: "every other vote request is lost, although the member has just answered from its new address",
		edits: [
			{
				in: "Hello.seek",
				find: `
					if (addresses.unansweredMs[place] === Infinity) addresses.unansweredMs[place] = raft.nowMs;
					else if (raft.nowMs - addresses.unansweredMs[place] > raft.configuration.electionMsMax) addresses.fallBack(place);
				`,
				replace: `
					if (addresses.unansweredMs[place] === Infinity) addresses.unansweredMs[place] = raft.nowMs;
					addresses.fallBack(place);
				`,
			},
		],
	},
	{
		id: "115i",
		name: "a node asks at an address as often as it gets a hint",
		oracle: "B",
		why: "recorded datagrams, sent again, hide the member's real address",
		edits: [
			{
				in: "Hello.rumour",
				find: "if (this.questions.countSince(endpoint, raft.nowMs - electionMsMin) > 0) return;",
				replace: "",
			},
		],
	},
	{
		id: "115j",
		name: "a node follows every hint at once",
		oracle: "B",
		why: "a flood of recorded datagrams from many addresses becomes a flood of questions",
		edits: [
			{ in: "Hello.rumour", find: "if (raft.nowMs - addresses.followedMs[place] < heartbeatMs) return;", replace: "" },
		],
	},
	{
		id: "115k",
		name: "a node does not check the tag of a datagram for another receiver",
		oracle: "B",
		why: "eighteen bytes from anywhere make a node ask anywhere",
		edits: [{ in: "Hello.overhear", find: "if (!frame.isTagged(bytes, length)) return;", replace: "" }],
	},
	{
		id: "115l",
		name: "a node that receives its own datagram keeps sending there",
		oracle: "L",
		why: "it took over the address of the receiver, and sends to itself until the next search",
		edits: [{ in: "Hello.overhear", find: "addresses.fallBack(receiver);", replace: "" }],
	},
	{
		id: "115m",
		name: "an answer does not name other members",
		oracle: "L",
		why: "a node that knows only two members does not find the rest through them",
		edits: [{ in: "Hello.answer", find: "this.writeAddresses(place)", replace: "0" }],
	},
];
