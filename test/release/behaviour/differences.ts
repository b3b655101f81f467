/**
 * How each version behaves differently from the release before it (compare.test.ts). An entry must be an addition or a
 * corrected wrong result. A conflict is a change that was released by mistake: docs/compatibility.md gives its way out.
 */

/** What the later version observes. */
type Note = readonly [story: string, label: string, text: string];

interface Difference {
	readonly kind: "addition" | "correction" | "conflict";
	readonly why: string;
	readonly notes: readonly Note[];
}

export const DIFFERENCES: Readonly<Record<string, readonly Difference[]>> = {
	"0.3.0": [
		{
			kind: "conflict",
			why: "A holder whose onStart rejects gives the job up.",
			notes: [["an onStart that awaits a put, with a full store", "the pump runs most of the time", "false"]],
		},
		{
			kind: "conflict",
			why: "An ephemeral key returns when another board deletes it.",
			notes: [["an ephemeral key that another board deletes", "afterwards: keys", "[ 'bell=ring' ]"]],
		},
		{
			kind: "conflict",
			why: "An ephemeral put that fails in an outage is made up for later.",
			notes: [
				["an ephemeral put that fails", "a value from before the call", "resolves 'mine'"],
				["an ephemeral put that fails", "a value from after the call", "resolves 'mine'"],
				...["calls in an outage", "calls after a boot without a network"].flatMap((story): Note[] => [
					[story, "ephemeral put", "rejects NO_LEADER, may have happened"],
					[story, "afterwards: keys", "[ 'alive=yes', 'changed=1', 'count=7', 'deleted=1', 'mode=on', 'old=grün' ]"],
				]),
			],
		},
		{
			kind: "correction",
			why: "After an outage, an ephemeral key replaced the lasting value of another writer.",
			notes: [
				["ephemeral keys", "after the outage: keys", "[ 'kept=mine', 'lasting=plain', 'replaced=theirs' ]"],
				["ephemeral keys", "after a power cut: keys", "[ 'lasting=plain', 'replaced=theirs' ]"],
				["ephemeral keys", "closed: keys", "[ 'lasting=plain', 'replaced=theirs' ]"],
			],
		},
		{
			kind: "correction",
			why: "The next board started before an async onStop had ended.",
			notes: [
				["a planned handover", "unhealthy: callbacks", "{ both: [ '1=number', '1=has stopped', '2=number' ] }"],
				["a planned handover", "closed: callbacks", "{ both: [ '2=has stopped', '3=number' ] }"],
			],
		},
	],
	"0.4.0": [
		{
			kind: "correction",
			why: "A failed ephemeral put replaced a value that another board had written after the call.",
			notes: [["an ephemeral put that fails", "a value from after the call", "resolves 'theirs'"]],
		},
		{
			kind: "correction",
			why: "A program's own key was hidden if it was spelled like that of a waiter.",
			notes: [["keys that resemble those of Balsa", "spelled like a waiter", "[ 'meter/r202612291200' ]"]],
		},
		{
			kind: "correction",
			why: "Balsa's receipts stood among a program's keys.",
			notes: [
				["a sensor that sleeps", "list", "returns [ 'sensors/101' ]"],
				["counters of three boards", "list of receipts", "returns []"],
			],
		},
		{
			kind: "addition",
			why: "A client board can push to a queue.",
			notes: [
				["recipes on a client board", "push", "resolves undefined"],
				["recipes on a client board in an outage", "push", "waits, and then resolves undefined"],
				...["recipes on a client board", "recipes on a client board in an outage"].map(
					(story): Note => [
						story,
						"afterwards: keys",
						"[ 'changed=1', 'count=-2', 'jobs/N=one', 'mode=on!', 'new=1', 'old=grün' ]",
					],
				),
			],
		},
		{
			kind: "correction",
			why: "In a full store no item could be taken, although finishing one frees room.",
			notes: [["a queue with a full store", "take", "resolves 'b'"]],
		},
		{
			kind: "correction",
			why: "Below level 3, a full store refused an update that deletes a key.",
			notes: [
				["calls in a script with a full store", "update that deletes", "resolves undefined"],
				["calls in a script with a full store", "delete", "resolves [ false, false ]"],
			],
		},
		{
			kind: "addition",
			why: "In profile A, finish has room for two counters.",
			notes: [["a queue at its limits", "two counters", "resolves [ true, true ]"]],
		},
	],
};

/** What size/size.test.ts may find when it compares today's code with a release before `since`. */
interface DifferenceAtSize {
	readonly since: string;
	readonly why: string;
	readonly finding: RegExp;
}

export const AT_SIZE: readonly DifferenceAtSize[] = [
	{
		since: "0.5.0",
		why: "With a backlog in a nearly full store of profile F, push rejected with TOO_MANY_OPERATIONS.",
		finding: /large, busy and nearly full store, 15 s: push: now (resolves undefined|rejects NO_SPACE)$/,
	},
];
