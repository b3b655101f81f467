/** Mistakes with paths of a small MTU. They are not in the list of pitfalls: numbers from 86 on. */
import type { Mutant } from "../mutant.ts";

export const PATH_MUTANTS: readonly Mutant[] = [
	{
		id: "86",
		name: "a leader repeats a datagram at the same size when no response comes",
		oracle: "L",
		why: "chitchat#59, yaota8266#15: a path that loses long datagrams stops a follower, and then the cluster",
		edits: [{ in: "Paths.lost", find: "if (half >= before) return 0;", replace: "return 0;" }],
	},
	{
		id: "86b",
		name: "the size of datagrams never grows again",
		oracle: "B",
		why: "after two chance losses a peer gets single entries for the rest of the term",
		edits: [
			{
				in: "Paths.arrived",
				find: "if (rows[row + ARRIVED] < ARRIVALS || nowMs < this.wide[slot * WIDE_COLUMNS + GROW_MS]) return false;",
				replace: "return false;",
			},
		],
	},
	{
		id: "86c",
		name: "entries from flash fill a datagram whatever size the path takes",
		oracle: "L",
		why: "the limit applies where entries are read, and that place is easily forgotten",
		edits: [
			{
				in: "Sender.readStored",
				find: "progress.paths.bytes[outbox.receiver[slot]]",
				replace: "DATAGRAM_BYTES",
			},
		],
	},
	{
		id: "86d",
		name: "chunks of a snapshot ignore the size that the path takes",
		oracle: "L",
		why: "a new member behind a small MTU never joins",
		edits: [
			{ in: "chunkLength(node)", find: "progress.paths.bytes[place]", replace: "node.limits.snapshotChunkBytes" },
		],
	},
	{
		id: "86e",
		name: "a leader sends no heartbeat to a peer that receives a snapshot",
		oracle: "L",
		why: "when no chunk gets through, the peer hears no leader and campaigns",
		edits: [
			{
				in: "sendHeartbeat",
				find: "if (wasLate) askForOffset(node, place);",
				replace: "",
			},
		],
	},
	{
		id: "86f",
		name: "peers behind paths of different sizes get the same entries from flash",
		oracle: "L",
		why: "the sender makes the body for the first peer, and it is too long for the second",
		edits: [{ in: "Sender.send", find: "this.areOfOneSize(append, slot)", replace: "true" }],
	},
	{
		id: "86g",
		name: "a silent peer makes datagrams shorter",
		oracle: "B",
		why: "a peer that was off for a minute gets single entries, although its path takes more",
		edits: [
			{
				in: "judgePath",
				find: "progress.round[slot] < paths.round",
				replace: "false",
			},
		],
	},
	{
		id: "86h",
		name: "one loss makes datagrams shorter",
		oracle: "B",
		why: "chance losses shorten datagrams again and again",
		edits: [{ in: "LOSSES", find: "2", replace: "1" }],
	},
	{
		id: "86i",
		name: "a node sends whole pages whatever size the client takes",
		oracle: "L",
		why: "a client behind a small MTU can get keys, but never a range",
		edits: [
			{
				in: "Reads.serveRange",
				find: "wanted === 0 ? PAGE_BYTES : Math.min(wanted, PAGE_BYTES)",
				replace: "Math.max(wanted, PAGE_BYTES)",
			},
		],
	},
	{
		id: "86j",
		name: "a client repeats a request for a lost page at the same size",
		oracle: "L",
		why: "the node cannot know that its response was lost",
		edits: [
			{
				in: "Paths.silent",
				find: "this.bytes[place] = Math.max(Math.floor(this.bytes[place] / 2), PAGE_BYTES_MIN);",
				replace: "",
			},
		],
	},
	{
		id: "86k",
		name: "a range leaves out a pair that is longer than the page",
		oracle: "L",
		why: "the page is empty and announces more, so the client asks for it again and again",
		edits: [{ in: "Reads.serveRange", find: "scan.end === 0 && store.view.isMore", replace: "false" }],
	},
	{
		id: "86l",
		name: "a repeated request gets a page of the size that the first one asked for",
		oracle: "L",
		why: "a read that waits at the node is answered at the first size, and lost again",
		edits: [{ in: "Answers.joins", find: "this.calls.pageBytes[call] = fields[REQUEST_BYTES];", replace: "" }],
	},
];
