/** For each promise in turn, a mistake in the firmware that only its check notices, and a seed that shows it. */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "../../host/paths";
import { applyEdits } from "../../scripts/verify/mutants/edit";
import type { Edit } from "../../scripts/verify/mutants/mutant";
import { readSources } from "../../scripts/verify/mutants/sources";

export const MUTANTS: readonly { readonly name: string; readonly seed: number; readonly edit: Edit }[] = [
	{
		name: "a new holder does not rest",
		seed: 3,
		edit: { in: "Outputs.begin", find: "this.all[at].rest();", replace: ";" },
	},
	{
		name: "a lowering needs no confirmation",
		seed: 13,
		edit: { in: "Load.change", find: "amount < this.amount", replace: "false" },
	},
	{
		name: "a rest lasts a minute too long",
		seed: 3,
		edit: { in: "RestingOutput.restEndMs", find: "this.lengthMs", replace: "this.lengthMs + 60_000" },
	},
	{
		name: "the contact ignores the list",
		seed: 22,
		edit: { in: "Contact.turn", find: "this.list.problems?.length !== 0", replace: "false" },
	},
	{
		name: "each change from the page comes too late",
		seed: 3,
		edit: { in: "page/CHANGE_MS", find: "12_000", replace: "12" },
	},
	{
		name: "a worker does its work twice",
		seed: 16,
		edit: {
			in: "Worker.work",
			find: "this.handle(claim)",
			replace: "Promise.all([this.handle(claim), this.handle(claim)])",
		},
	},
	{
		name: "a record counts its time twice",
		seed: 3,
		edit: { in: "RecordWriter.offer", find: "this.addition.seconds", replace: "2 * this.addition.seconds" },
	},
	{
		name: "an event gets the time of its write",
		seed: 3,
		edit: { in: "EventWriter.record", find: "nowMs - notice.eventMs(this.steadyMs)", replace: "0" },
	},
];

/** Mistakes that only an operator's procedure brings to light, and the promise that each of them breaks. */
export const OPERATED_MUTANTS = [
	{
		name: "the id of a lease has 40 bits",
		procedure: "restore",
		promise: 3,
		edit: { in: "waitersIn", find: "view.leaseIdMax", replace: "0xffffffffff" },
	},
	{
		name: "a replaced board keeps its safe amount",
		procedure: "live replacement",
		promise: 2,
		edit: { in: "FairCampaign.giveWay", find: "isReplaced(this.runtime.host, this.isReplaced)", replace: "false" },
	},
	{
		name: "a replaced board reports for its successor",
		procedure: "live replacement",
		promise: 4,
		edit: { in: "senderOf", find: "secondLength === 2", replace: "false" },
	},
] as const;

/** @param use gets the root of a copy of the firmware's sources that has the mistake */
export async function withMutant(edit: Edit, use: (sources: string) => Promise<void>): Promise<void> {
	const root = mkdtempSync(join(tmpdir(), "balsa-mutant-"));
	try {
		for (const path of ["core", "firmware", "platform", "package.json", "tsconfig.json"])
			cpSync(join(ROOT, path), join(root, path), { recursive: true });
		for (const [path, text] of applyEdits([edit], readSources("core"))) writeFileSync(join(root, path), text);
		await use(root);
	} finally {
		rmSync(root, { recursive: true });
	}
}
