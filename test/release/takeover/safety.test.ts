import { inHistory, todaysSeed } from "../builds";
import { tryExclusion } from "./safety";
import { WITH_BACKOFF, WITH_FLOOR } from "./site";

describe("jobs with each kind of lease", () =>
	inHistory([WITH_FLOOR, WITH_BACKOFF], () => {
		// Any four seeds in a row have both releases, and both three and five boards.
		const first = todaysSeed();
		for (let seed = first; seed < first + 4; seed++)
			it(`never have two holders, beside members of 0.3.0 or 0.4.0, and after the level is raised: seed ${seed}`, () =>
				tryExclusion(seed));
	}));
