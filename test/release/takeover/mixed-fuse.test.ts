import { inHistory, todaysSeed } from "../builds";
import { tryMixedFuse } from "./mixed-fuse";
import { WITH_BACKOFF } from "./site";

describe("a fair share beside a share of 0.4.0", () =>
	inHistory([WITH_BACKOFF], () => {
		const first = todaysSeed();
		for (let seed = first; seed < first + 3; seed++)
			it(`stays within the total: seed ${seed}`, () => tryMixedFuse(seed));
	}));
