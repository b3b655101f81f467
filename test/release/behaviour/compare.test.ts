/**
 * A user observes the same with a release and with the next one: callbacks, the ends of calls, pins and keys. A story is
 * a small program with scripted faults. It states no expectation, because the earlier release is the expectation.
 */
import assert from "node:assert/strict";
import { VERSION } from "../../../host/paths";
import { IS_WHOLE, inHistory } from "../builds";
import { isAtLeast, LAST_RELEASE, RELEASES, type Release } from "../released";
import { DIFFERENCES } from "./differences";
import { Recording } from "./recording";
import { type Notes, Site, type Story } from "./site";
import { CALLS } from "./stories/calls";
import { FITNESS } from "./stories/fitness";
import { JOBS } from "./stories/jobs";
import { KEYS } from "./stories/keys";
import { SCRIPTS } from "./stories/scripts";

/** By the name of their file. */
const SIMULATED = { calls: CALLS, keys: KEYS, jobs: JOBS, fitness: FITNESS };
const ADVICE =
	"Keep the old behaviour, and offer the new one as an option. List only an addition or a corrected wrong result in differences.ts";

/** @param release undefined for today's code */
type Observe = (release: Release | undefined) => Promise<Notes>;

async function tell(release: Release | undefined, story: Story, seed: number): Promise<Notes> {
	const site = await Site.start(release, story, seed);
	await story.tell(site);
	return site.notes;
}

async function record(release: Release, story: Story): Promise<[string, string][]> {
	const notes = await tell(release, story, 1);
	// Otherwise a harmless change of today's timing would show as a difference.
	for (const seed of release === LAST_RELEASE ? [2, 3, 4] : [])
		assert.deepEqual(await tell(release, story, seed), notes, "the story depends on the seed");
	return [...notes];
}

function compare(name: string, version: string, before: Notes, after: Notes): void {
	const listed = (DIFFERENCES[version] ?? []).flatMap(({ notes }) => notes);
	const explained = new Map(listed.filter(([own]) => own === name).map(([, label, text]) => [label, text]));
	const lines = [...before]
		.filter(([label, text]) => after.get(label) !== text && after.get(label) !== explained.get(label))
		.map(([label, text]) => `${label}\n  was: ${text}\n  is:  ${after.get(label)}`);
	if (lines.length > 0) assert.fail(`${version} differs from the release before it. ${ADVICE}.\n${lines.join("\n")}`);
	for (const label of explained.keys())
		assert.notEqual(after.get(label), before.get(label), `"${label}" is listed for ${version}, and does not differ`);
}

/** Compares each release that has the story's calls with the next one, and the last one with today's code. */
function describeStory(name: string, since: string, releases: readonly Release[], observe: Observe): void {
	const [first, ...others] = releases.filter(({ version }) => isAtLeast(version, since));
	if (first === undefined) return;
	it(`${name}, since ${first.version}`, async () => {
		let before = await observe(first);
		for (const later of [...others, undefined]) {
			const after = await observe(later);
			compare(name, later?.version ?? VERSION, before, after);
			before = after;
		}
	});
}

describe("simulated boards behave like those of the release before:", () => {
	for (const [file, stories] of Object.entries(SIMULATED)) {
		const recording = new Recording<[string, string][]>(file, [`stories/${file}.ts`]);
		for (const [name, story] of Object.entries(stories))
			describeStory(name, story.since, RELEASES, async (release) =>
				release ? new Map(await recording.of(release, name, () => record(release, story))) : tell(undefined, story, 1),
			);
	}
});

// The script of a release talks to today's member, so its results cannot be recorded.
describe("scripts behave like those of the release before:", () =>
	inHistory(RELEASES, () => {
		for (const [name, { observe, since }] of Object.entries(SCRIPTS))
			describeStory(name, since, IS_WHOLE ? RELEASES : [LAST_RELEASE], observe);
	}));

describe("the stories", () => {
	it("include each that differences.ts names", () => {
		const named = Object.values(DIFFERENCES).flatMap((list) => list.flatMap(({ notes }) => notes));
		const known = [...Object.values(SIMULATED), SCRIPTS].flatMap(Object.keys);
		for (const [name] of named) assert.ok(known.includes(name), name);
	});
});
