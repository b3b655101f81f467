/** The stream of a run, the faults of the palette in it, and links to it. */
import assert from "node:assert/strict";
import { Timeline } from "../../host/page/browser/timeline.ts";
import { parse } from "../../scripts/verify/sim/command-line.ts";
import { commandOf } from "../../sim/options/command.ts";
import { drawOptions, type Overrides } from "../../sim/options/options.ts";
import type { PaletteFault } from "../../sim/options/palette.ts";
import { Run } from "../../sim/run/run.ts";
import { recordRun } from "../../sim/stories/record.ts";
import { linkText, PLAYGROUND, parseLink } from "../../sim/stream/link.ts";
import { textOf } from "../../sim/stream/views.ts";
import { recorded } from "./recorded.ts";

const [STRIKE_MS, END_MS] = [5000, 7999];

/** @returns the playground after faults at node 2 */
function struck(...faults: PaletteFault[]): Timeline {
	const strikes = faults.map((fault) => ({ ms: STRIKE_MS, fault, node: 2 }));
	const timeline = recorded({ ...PLAYGROUND, overrides: { ...PLAYGROUND.overrides, durationMs: END_MS + 1, strikes } });
	assert.deepEqual(timeline.all("violation"), []);
	return timeline;
}

const node = (timeline: Timeline) => timeline.at("node", END_MS, 2);
const lost = (timeline: Timeline) => timeline.all("datagram").filter(({ flightMs }) => flightMs === null);

describe("the palette", () => {
	it("changes nothing before its moment", () => {
		const past = (timeline: Timeline) => timeline.between("datagram", 0, STRIKE_MS - 1);
		assert.deepEqual(past(struck("kill", "loss")), past(struck()));
	});

	it("kills, restarts and pauses", () =>
		assert.deepEqual(
			[struck("kill"), struck("kill", "restart"), struck("pause")].map((each) => node(each)?.role),
			["off", "follower", "paused"],
		));

	it("cuts, loses and heals", () => {
		assert.equal(struck("partition").at("cuts", STRIKE_MS)?.links.length, 8);
		assert.deepEqual(new Set(lost(struck("one-way")).map(({ from }) => from)), new Set([2]));
		assert.ok(lost(struck("loss")).length > 10);
		assert.deepEqual(lost(struck("loss", "partition", "heal")), []);
	});

	it("skews a clock, so that the election timer ends too soon", () => {
		const [fromMs, untilMs] = node(struck("skew"))?.timer ?? [0, Infinity];
		assert.ok(untilMs - fromMs <= 1200);
	});

	it("tears a write, and flips a bit", () => {
		assert.ok(Number(struck("tear").at("flash", END_MS, 2)?.torn) >= 0);
		assert.ok(
			struck("flip")
				.all("words")
				.some(({ text }) => text === "has repaired its log"),
		);
	});
});

describe("the stream", () => {
	it("names the lamp of a broken invariant, and ends there", () => {
		const [run, timeline] = [new Run(drawOptions(PLAYGROUND.seed, PLAYGROUND.overrides), null, null), new Timeline()];
		run.invariants.leaders.set(1, 7);
		recordRun(
			run,
			(event) => timeline.add(event),
			() => run.live(),
		);
		assert.deepEqual(
			timeline.all("violation").map(({ lamp, ms }) => [lamp, ms]),
			[["One leader a term", timeline.endMs]],
		);
	});

	it("has text as text, and other bytes in hexadecimal", () =>
		assert.deepEqual([Buffer.from("21 °C"), Buffer.of(0, 65), Buffer.of(0xff)].map(textOf), [
			"21 °C",
			"0x0041",
			"0xff",
		]));

	it("is forgotten from its start when it is long, except for states that last", () => {
		const timeline = new Timeline();
		timeline.add({ type: "cuts", ms: 0, links: [[1, 2]] });
		for (let ms = 0; ms < 500_000; ms++) timeline.add({ type: "latency", ms, value: 1 });
		assert.ok(timeline.all("latency").length < 400_000);
		assert.deepEqual(timeline.at("cuts", timeline.startMs)?.links, [[1, 2]]);
	});
});

describe("a link", () => {
	const overrides: Overrides = {
		nodes: 3,
		only: [],
		wildClocks: true,
		strikes: [{ ms: 5, fault: "one-way", node: 3 }],
	};

	it("and a command hold the same run", () => {
		const link = {
			source: { seed: 9, overrides: { ...overrides, without: ["torn erase", "rot"] as const } },
			atMs: 7,
			commit: "abc",
		};
		assert.deepEqual(parseLink(linkText(link)), link);
		assert.deepEqual(parse(commandOf(9, overrides).split(" ").slice(2)).overrides, overrides);
	});

	it("with a wrong value is refused", () => {
		for (const text of ["seed=0", "seed=1&nodes=8", "story=constructor", "seed=1&strikes=1:boil:2", "at=x"])
			assert.throws(() => parseLink(text), /wrong value/, text);
	});
});
