import { LAST_RELEASE } from "../../stored/releases.ts";
import { inHistory, todaysSeed } from "../builds.ts";
import { tryExclusion } from "./safety.ts";

describe("jobs with each kind of lease", () =>
	inHistory([LAST_RELEASE], () => {
		// Any four seeds in a row have a low level and the highest, and both three and five boards.
		const first = todaysSeed();
		for (let seed = first; seed < first + 4; seed++)
			it(`never have two holders, during and after an update from ${LAST_RELEASE.version}: seed ${seed}`, () =>
				tryExclusion(seed));
	}));
