/**
 * A user observes the same with a release and with the next one: callbacks, the ends of calls, pins and keys. A story is
 * a small program with scripted faults. It states no expectation, because the earlier release is the expectation.
 */
import assert from "node:assert/strict";
import { VERSION } from "../../../host/paths";
import { IS_WHOLE, inHistory } from "../builds";
import { isAtLeast, LAST_RELEASE, RELEASES, type Release } from "../released";
import { DIFFERENCES } from "./differences";
import { type Notes, Site, type Story } from "./site";
import { CALLS } from "./stories/calls";
import { JOBS } from "./stories/jobs";
import { KEYS } from "./stories/keys";
import { SCRIPTS, type Script } from "./stories/scripts";

const STORIES = Object.entries<Story | Script>({ ...CALLS, ...KEYS, ...JOBS, ...SCRIPTS });
const ADVICE =
	"Keep the old behaviour, and offer the new one as an option. List only an addition or a corrected wrong result in differences.ts";

async function observe(release: Release | undefined, story: Story | Script, seed = 1): Promise<Notes> {
	if ("observe" in story) return story.observe(release);
	const site = await Site.start(release, story, seed);
	await story.tell(site);
	return site.notes;
}

function storiesOf({ version }: Release): typeof STORIES {
	return STORIES.filter(([, { since }]) => isAtLeast(version, since));
}

/** @param later undefined for today's code */
function describeComparison(earlier: Release, later: Release | undefined): void {
	const listed = (DIFFERENCES[later?.version ?? VERSION] ?? []).flatMap(({ notes }) => notes);
	for (const [name, story] of storiesOf(earlier))
		it(name, async () => {
			const [before, after] = [await observe(earlier, story), await observe(later, story)];
			const explained = new Map(listed.filter(([own]) => own === name).map(([, label, text]) => [label, text]));
			const lines = [...before]
				.filter(([label, text]) => after.get(label) !== text && after.get(label) !== explained.get(label))
				.map(([label, text]) => `${label}\n  was: ${text}\n  is:  ${after.get(label)}`);
			if (lines.length > 0) assert.fail(`${ADVICE}.\n${lines.join("\n")}`);
			for (const label of explained.keys())
				assert.notEqual(after.get(label), before.get(label), `"${label}" is listed, and does not differ`);
		});
}

for (const [at, earlier] of RELEASES.entries()) {
	const later = RELEASES.at(at + 1);
	describe(`${later?.version ?? "today's code"} behaves like ${earlier.version}:`, () =>
		inHistory(RELEASES, () => describeComparison(earlier, later)));
}

describe("the stories", () => {
	it("include each that differences.ts names", () => {
		const named = Object.values(DIFFERENCES).flatMap((list) => list.flatMap(({ notes }) => notes));
		for (const [name] of named) assert.ok(new Map(STORIES).has(name), name);
	});

	// Otherwise a harmless change of timing would show as a difference.
	if (IS_WHOLE)
		for (const [name, story] of storiesOf(LAST_RELEASE))
			it(`do not depend on the seed: ${name}`, async () => {
				const first = await observe(LAST_RELEASE, story);
				for (const seed of [2, 3, 4]) assert.deepEqual(await observe(LAST_RELEASE, story, seed), first);
			});
});
