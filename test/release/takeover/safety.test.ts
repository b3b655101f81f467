import { inHistory } from "../builds";
import { tryExclusion } from "./safety";
import { WITH_BACKOFF, WITH_FLOOR } from "./site";

describe("jobs with each kind of lease", () =>
	inHistory([WITH_FLOOR, WITH_BACKOFF], () =>
		it("never have two holders, beside members of 0.3.0 or 0.4.0, and after the level is raised", async () => {
			for (let seed = 1; seed <= 4; seed++) await tryExclusion(seed);
		}),
	));
