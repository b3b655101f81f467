import { inHistory, todaysSeed } from "../builds";
import { tryExclusion } from "./safety";
import { MIXED_RELEASES } from "./site";

describe("jobs with each kind of lease", () =>
	inHistory(MIXED_RELEASES, () => {
		// Any four seeds in a row have each release, and both three and five boards.
		const first = todaysSeed();
		for (let seed = first; seed < first + 4; seed++)
			it(`never have two holders, beside members of a release, and after the level is raised: seed ${seed}`, () =>
				tryExclusion(seed));
	}));
