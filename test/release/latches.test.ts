/** Latched faults through the real `balsa update`, from the previous release and back to it. */
import assert from "node:assert/strict";
import type { Job } from "../../application/job/campaign.ts";
import type { Board } from "../../host/exports/testing.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { inHistory } from "./builds.ts";
import { NEW, OLD, UNHEALTHY, UpdateSite } from "./update-site.ts";

const NEWER = 4;

describe("a latched fault in an update", function () {
	this.timeout(120_000);
	inHistory([LAST_RELEASE], () => {
		const jobs = new Map<Board, Job>();
		let site: UpdateSite;
		let board: Board;

		beforeEach(async () => {
			site = await UpdateSite.start(LAST_RELEASE.level, (library, each, image) => {
				const cluster = new library.default();
				if (each === site.client) return;
				const job = cluster.lead("pump");
				jobs.set(each, job);
				if (image !== UNHEALTHY) return;
				job.setFault("no sensor");
				job.setFault("no bus", "bus");
				each.chip.timers.set(() => cluster.declareUnhealthy("on purpose"), 2000);
			});
			await site.adopt();
			[board] = site.members;
		});
		afterEach(() => site.close());

		const job = () => jobs.get(board) as Job;
		async function setFault(text: string | undefined, cause?: string): Promise<void> {
			board.chip.timers.set(() => job().setFault(text, cause));
			await site.boards.advance(100);
		}
		async function update(image: number): Promise<void> {
			const before = site.images[0];
			await site.run("update", site.file(image), "--only", `${board.id}`, "--trial", "1");
			await site.boards.advance(5000);
			assert.equal(site.images[0], image === UNHEALTHY ? before : image);
		}

		it("outlasts each update, and no undoing brings it back after its reset", async () => {
			await setFault("jammed");
			for (const image of [NEW, NEWER]) {
				await update(image);
				assert.equal(job().fault, "jammed");
			}
			await setFault(undefined);
			for (const image of [NEW, OLD]) {
				await update(image);
				assert.equal(job().fault, undefined);
			}
		});

		it("ends by the command that its problem names, if the new program does not know it", async () => {
			await setFault("jammed");
			await update(NEW);
			const { errors, out } = await site.run("status");
			const [, key, value] = /balsa put (\S+) '(.*?)'/.exec((out + errors).replace(/\s+/g, " ")) ?? assert.fail(out);
			await site.balsa("put", key, value);
			await site.boards.until(() => job().fault === undefined, 2000);
		});

		it("is kept with its cause by the previous release, whose reset counts afterwards", async () => {
			const faults = () => ["seal", "heat", ""].map(job().faultOf, job());
			await update(NEW);
			await setFault("too hot", "heat");
			await setFault("the seal leaks", "seal");
			await update(OLD);
			assert.deepEqual(faults(), ["the seal leaks", "too hot", undefined]);
			await setFault(undefined, "seal");
			await setFault("jammed");
			await update(NEW);
			assert.deepEqual(faults(), [undefined, "too hot", "jammed"]);
		});

		it("stays when an image is refused, while that image's own faults end", async () => {
			await setFault("jammed");
			await update(UNHEALTHY);
			assert.equal(job().fault, "jammed");
			await update(NEW);
			assert.deepEqual([job().fault, job().faultOf("bus")], ["jammed", undefined]);
			await update(UNHEALTHY);
			assert.deepEqual([job().fault, job().faultOf("bus")], ["jammed", undefined]);
		});
	});
});
