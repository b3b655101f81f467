/** `balsa update` compares the work of today's boards with that of the previous release. */
import assert from "node:assert/strict";
import { BASE_LEVEL } from "../../core/level.ts";
import { FIRMWARE_SLOT_BYTES } from "../../core/ports.ts";
import { pump, workSites } from "../host/update/work-site.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { inHistory, LEVELS } from "./builds.ts";
import { OLD } from "./update-site.ts";

describe(`an update from ${LAST_RELEASE.version}`, () =>
	inHistory([LAST_RELEASE], () => {
		const start = workSites();

		it("goes back for a new fault or a renamed job", async () => {
			const work = await start(pump(), { image: OLD });
			await work.refuses(pump((_, seconds) => (seconds >= 15 ? "no temperature" : undefined)));
			assert.doesNotMatch((await work.site.run("status")).out, /JOB_FAULT/);
			await work.refuses(pump(undefined, "well"));
			await work.assertPumps(0);
		});

		it("raises the level although the leader has gone between the command's first questions", async () => {
			let onLook = () => {};
			const work = await start(
				({ library }) => {
					const firmware = library.default.supervisor()["runtime"]!.host.firmware!;
					const { state } = firmware;
					const value = (column: number) => {
						if (column === FIRMWARE_SLOT_BYTES) onLook();
						return state(column);
					};
					Object.defineProperty(firmware, "state", { value, configurable: true });
				},
				{ image: OLD, level: LEVELS[0] },
			);
			const [asked, ...others] = work.site.members;
			onLook = () => {
				onLook = () => {};
				for (const board of others) board.cutPower();
				asked.chip.timers.set(() => others.map((board) => board.powerOn()), 15_000);
			};
			await work.keeps(() => {}, "--only", `${asked.id}`, "--trial", "0");
			assert.equal((await work.site.json("member", "list")).level, BASE_LEVEL);
		});

		it("goes on while the well is dry, also if the new program finds that again after its boot", async () => {
			const dryAfter = (limit: number) => pump((_, seconds) => (seconds >= limit ? "the well is dry" : undefined));
			await (await start(dryAfter(1), { image: OLD })).keeps(dryAfter(3));
		});
	}));
