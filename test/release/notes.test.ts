/** A board that goes back to the previous release keeps its notes. That release's own firmware reads them here. */
import assert from "node:assert/strict";
import type { Ledger } from "../../application/alerts/ledger.ts";
import type { Job } from "../../application/job/campaign.ts";
import { MINUTE_MS, start } from "../host/testing/alert-site.ts";
import { format } from "../site/run.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { checkOut, inHistory } from "./builds.ts";

const LEAK = 'the "seal" \\ leaks\tat 5 °C 💧';

describe("a board's notes", function () {
	this.timeout(120_000);
	inHistory([LAST_RELEASE], () => {
		it("have the same faults, alarms and count of posts after each change of the release", async () => {
			let job: Job;
			const { alarm, alarms, boards, posted, site } = await start(
				{ boards: 1, wire: (board) => format(board, LAST_RELEASE.level) },
				{ more: ({ cluster }) => (job = cluster.lead("pump")) },
			);
			const [board] = boards.all;
			const notes = () => ({
				faults: ["seal", "heat", ""].map(job.faultOf, job),
				alarms: site.lists
					.get(board)
					?.at(-1)
					?.flatMap(({ code, name, text }) => (code === "ALARM" ? [name, text] : [])),
				pace: board.inside(({ activities }) => activities.find((one) => "ledger" in one)?.ledger as Ledger).pace.saved,
			});
			alarm(1, "Kühlraum", "−18 °C");
			alarm(1, "door", "open");
			await site.on(board, () => [job.setFault(LEAK, "seal"), job.setFault("too hot", "heat"), job.setFault("jammed")]);
			await posted("door: open (board 1)");
			alarm(1, "door");
			await site.on(board, () => job.setFault(undefined, "heat"));
			await boards.advance(3 * MINUTE_MS);
			alarms.clear();
			const before = notes();
			assert.deepEqual(
				[before.faults, before.alarms],
				[
					[LEAK, undefined, "jammed"],
					["Kühlraum", "−18 °C"],
				],
			);
			assert.ok(before.pace?.[3]);
			for (const sources of [checkOut(LAST_RELEASE.commit), undefined]) {
				board.sources = sources;
				board.powerOn();
				await boards.advance(10_000);
				assert.deepEqual(notes(), before);
			}
		});
	});
});
