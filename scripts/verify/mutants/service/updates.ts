/** Mistakes in updates of the firmware. They are not in the list of pitfalls. */
import type { Mutant } from "../mutant.ts";

export const UPDATE_MUTANTS: readonly Mutant[] = [
	{
		id: "166",
		name: "a node without a key takes firmware",
		oracle: "S5",
		why: "anybody in the network runs a program on the board",
		edits: [
			{
				in: "Replica.run",
				find: "this.status.source = this.member;",
				replace: "this.status.source = this.member; this.member.requests.firmware = this.drivers.firmware ?? null;",
			},
		],
	},
	{
		id: "166b",
		name: "an update begins during a trial",
		oracle: "L",
		why: "it erases the only image that is known to work",
		edits: [{ in: "beginImage", find: "firmware.state(FIRMWARE_PHASE) !== PHASE_CONFIRMED", replace: "false" }],
	},
	{
		id: "166c",
		name: "a chunk of an image is written wherever the last one ended",
		oracle: "L",
		why: "a lost or repeated datagram spoils the image",
		edits: [{ in: "writeImage", find: "at !== firmware.state(FIRMWARE_RECEIVED_BYTES)", replace: "false" }],
	},
	{
		id: "166d",
		name: "a node takes chunks of any image",
		oracle: "L",
		why: "two updates at once spoil each other",
		edits: [{ in: "isReceiving", find: "firmware.state(FIRMWARE_INCOMING) === image", replace: "true" }],
	},
	{
		id: "166e",
		name: "a node confirms any image that runs",
		oracle: "L",
		why: "a late order keeps an image that nobody has seen work",
		edits: [{ in: "endTrial", find: "firmware.state(FIRMWARE_RUNNING) !== image", replace: "false" }],
	},
];
