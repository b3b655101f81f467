import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import type { Answer, Command } from "../../../sim/store/commands.ts";
import { StoreModel } from "../../../sim/store/model.ts";

/** Written by `npm run check -- oracle --record`: a JSON line for each command, with the answer of a real etcd. */
const LINES = gunzipSync(readFileSync(join(import.meta.dirname, "etcd.jsonl.gz")))
	.toString()
	.trimEnd()
	.split("\n");
/** Every way in which a command can end. */
const ENDINGS = [
	"put DONE",
	"put LEASE_NOT_FOUND",
	"compareAndPut DONE",
	"compareAndPut CONFLICT",
	"delete DONE",
	"delete KEY_NOT_FOUND",
	"deleteRange DONE",
	"transaction DONE",
	"transaction BAD_REQUEST",
	"transaction LEASE_NOT_FOUND",
	"compact DONE",
	"compact COMPACTED",
	"compact FUTURE_REVISION",
	"grant DONE",
	"revoke DONE",
	"revoke LEASE_NOT_FOUND",
	"range DONE",
	"range COMPACTED",
	"range FUTURE_REVISION",
	"leaseKeys DONE",
	"leaseKeys LEASE_NOT_FOUND",
	"leases DONE",
	"watch DONE",
	"events DONE",
	"seen DONE",
	"seen BAD_REQUEST",
	"seen COMPACTED",
];

describe("the model of the store", () => {
	it("gives the recorded answers of a real etcd", () => {
		const model = new StoreModel("etcd");
		const reached = new Map(ENDINGS.map((ending) => [ending, 0]));
		for (const [at, line] of LINES.entries()) {
			const [command, answer] = JSON.parse(line) as [Command, Answer];
			assert.deepEqual(model.answer(command), answer, `line ${at + 1}: ${JSON.stringify(command)}`);
			const endings = [
				`${command.kind} ${answer.reason}`,
				...(answer.seen ?? []).map(({ reason }) => `seen ${reason}`),
			];
			for (const ending of endings) reached.set(ending, (reached.get(ending) ?? 0) + 1);
		}
		for (const ending of ENDINGS) assert.ok((reached.get(ending) ?? 0) >= 5, `${ending}: ${reached.get(ending)} times`);
	});
});
