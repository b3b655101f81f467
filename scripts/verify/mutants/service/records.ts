/** Mistakes in what a node records for its operator. */
import type { Mutant } from "../mutant.ts";

export const RECORD_MUTANTS: readonly Mutant[] = [
	{
		id: "176",
		name: "an event in the ring keeps its peer slot",
		oracle: "B",
		why: "the log names the wrong node",
		edits: [{ in: "Recorder.event", find: "ids[slot]", replace: "slot" }],
	},
	{
		id: "176b",
		name: "a page of a ring goes on past the oldest row",
		oracle: "B",
		why: "the latest rows appear twice",
		edits: [{ in: "writeRecords", find: "taken - kept", replace: "0" }],
	},
	{
		id: "176c",
		name: "writes under way share the time of their arrival",
		oracle: "B",
		why: "the histogram hides slow writes",
		edits: [{ in: "Recorder.arrivalAt", find: "call % (this.numbers.length - ARRIVALS)", replace: "0" }],
	},
	{
		id: "176d",
		name: "a node counts its leader again when it returns to it",
		oracle: "B",
		why: "an alert reports elections that did not happen",
		edits: [{ in: "Recorder.event", find: "a > numbers[this.valueAt(METRIC_LEADER_TERM, 0)]", replace: "true" }],
	},
	{
		id: "176e",
		name: "a number of an event is sent as it is",
		oracle: "L",
		why: "a question stops the node if the number is no unsigned integer",
		edits: [
			{
				in: "replica/writeRow",
				find: "Math.min(Math.floor(fields[i]), Number.MAX_SAFE_INTEGER)",
				replace: "Math.floor(fields[i])",
			},
		],
	},
];
