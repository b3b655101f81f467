/** The rules of application/record/record.ts. */
import type { Mutant } from "../mutant.ts";

export const OUTPUT_RECORD_MUTANTS: readonly Mutant[] = [
	{
		id: "430",
		name: "a pin rises before its board has read the record",
		oracle: "S5",
		why: "the record may say off",
		edits: [{ in: "RecordedOutput.mayStart", find: "this.isFirst", replace: "true" }],
	},
	{
		id: "430b",
		name: "a pin rises while the record says off",
		oracle: "S5",
		why: "the other boards count that time as a rest",
		edits: [{ in: "RecordWriter.allowsOn", find: "!isOff(value.state)", replace: "true" }],
	},
	{
		id: "430c",
		name: "a pin rises while its own off is under way",
		oracle: "S5",
		why: "that write may still be applied",
		edits: [{ in: "RecordWriter.allowsOn", find: "this.offRevision", replace: "0" }],
	},
	{
		id: "430d",
		name: "a write of the record expects no version",
		oracle: "S5",
		why: "a late write brings an old off back",
		edits: [
			{
				in: "RecordWriter.prepare",
				find: "new Draft(this.runtime.host.limits).expect(key, TARGET_MOD_REVISION, modRevision)",
				replace: "new Draft(this.runtime.host.limits)",
			},
		],
	},
	{
		id: "430e",
		name: "a record is created as off",
		oracle: "S5",
		why: "the pin does not wait for a missing record",
		edits: [{ in: "Recorder.stateToSave", find: 'value ? output.aim : "unknown"', replace: "output.aim" }],
	},
	{
		id: "431",
		name: "a former holder may write off",
		oracle: "S5",
		why: "the next holder may be running",
		edits: [{ in: "RecordWriter.fence", find: "draft.expect(place.key, TARGET_CREATE_REVISION, front)", replace: "0" }],
	},
	{
		id: "431b",
		name: "an off for an empty queue ignores new waiters",
		oracle: "S5",
		why: "one of them may be running",
		edits: [{ in: "RecordWriter.fence", find: "draft.expectNoNewKey(from, to, revision)", replace: "0" }],
	},
	{
		id: "432",
		name: "a waiter enrols before the older ones",
		oracle: "S5",
		why: "it vouches for a program without the record",
		edits: [{ in: "Recorder.mayEnrol", find: "queue[at - 1] <= value.enrolled", replace: "true" }],
	},
	{
		id: "433",
		name: "an off that a boot finds counts as old",
		oracle: "S5",
		why: "the pin may have gone off just before",
		edits: [{ in: "RecordWatch.look", find: "Infinity", replace: "this.revision < 0 ? 0 : Infinity" }],
	},
	{
		id: "433b",
		name: "only the latest state of the record counts",
		oracle: "S5",
		why: "a run may lie between two looks",
		edits: [
			{
				in: "RecordWatch.onEvent",
				find: "entry && recordOf(textOf(entry.value))?.state",
				replace: "this.value?.state",
			},
		],
	},
	{
		id: "433c",
		name: "a rest goes on through missed changes",
		oracle: "S5",
		why: "a run may be among them",
		edits: [{ in: "RecordWatch.look", find: "Infinity", replace: "this.offSinceMs" }],
	},
	{
		id: "433d",
		name: "each holder counts as enrolled",
		oracle: "S5",
		why: "a program without the record runs while it says off",
		edits: [{ in: "RecordWatch.readQueue", find: "position > enrolled", replace: "false" }],
	},
	{
		id: "433e",
		name: "a waiter that comes and goes between two looks is overlooked",
		oracle: "S5",
		why: "it may have run without the record",
		edits: [{ in: "RecordWatch.onEvent", find: "this.queue.push(entry.createRevision)", replace: "0" }],
	},
	{
		id: "434",
		name: "a job with many holders waits for its record",
		oracle: "L",
		why: "it must run without a majority",
		edits: [{ in: "RecordedOutput.mayStart", find: "!this.obeysRecord", replace: "false" }],
	},
	{
		id: "434b",
		name: "a job with many holders enrols",
		oracle: "S5",
		why: "it runs while the record says off",
		edits: [{ in: "Recorder.mayEnrol", find: "!output.obeysRecord", replace: "false" }],
	},
	{
		id: "434c",
		name: "a job with many holders shortens its rest",
		oracle: "S5",
		why: "its own pin may have been on while the record said off",
		edits: [{ in: "RecordedOutput.restedMs", find: "!this.obeysRecord", replace: "false" }],
	},
];
