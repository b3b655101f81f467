/** How an update treats what a program does before it makes its `Cluster`. */
import assert from "node:assert/strict";
import { PIN, type Program, pump, workSites } from "./work-site.ts";

const QUICK = ["--trial", "0"];

const waitsFor = (delayMs: number): Program =>
	Object.assign(pump(), {
		begin: ({ chip }) => new Promise((resolve) => chip.timers.set(() => resolve({}), delayMs)),
	} satisfies Pick<Program, "begin">);

const reads: Program = ({ cluster }) =>
	cluster
		.lead("pump")
		.output(PIN)
		.write(cluster.get("pump/mode") !== "off");

const readsWhenReady: Program = (parts) => parts.cluster.ready().then(() => reads(parts));

describe("an update", () => {
	const start = workSites();

	/** @returns the same program, which first joins the network by itself */
	function withRadio(program: Program, { name, password }: { name: string; password: string }): Program {
		const begin: Program["begin"] = async ({ chip }) => {
			chip.radio.connect({ SSID: name, password });
			return {
				radio: {
					get address() {
						return chip.address;
					},
				},
			};
		};
		return Object.assign(program.bind(null), { begin, isPlain: false });
	}

	it("refuses a program that hangs before `new Cluster()`, although its member is healthy", async () => {
		const work = await start(pump());
		const text = await work.refuses(waitsFor(3_600_000), ...QUICK);
		assert.match(text, /ROLLED_BACK: the new program has not called new Cluster\(\) on member \d.* All boards run/);
		await work.assertPumps(0);
	});

	it("refuses it also if its member has not started ahead", async () => {
		const work = await start(pump());
		const text = await work.refuses(Object.assign(waitsFor(3_600_000), { isPlain: false }), ...QUICK);
		assert.match(text, /ROLLED_BACK: .*hangs before new Cluster\(\)/);
	});

	it("takes a program that makes its `Cluster` after 20 s, and counts the trial from then", async () => {
		const work = await start(pump());
		assert.match(await work.keeps(waitsFor(20_000), "--only", "2"), /is on trial for 2\d s/);
		assert.deepEqual(work.updated, [2]);
	});

	it("adds the option radio, and removes it again", async () => {
		const work = await start(reads);
		for (const next of [withRadio(readsWhenReady, work.site.boards.network), reads.bind(null)]) {
			const { images } = work.site;
			assert.doesNotMatch(await work.keeps(next, ...QUICK), /although/);
			assert.ok(work.site.images.every((image) => image !== images[0]));
			await work.assertPumps();
		}
	});
});
