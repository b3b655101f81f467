import { inHistory } from "../builds";
import { tryMixedFuse } from "./mixed-fuse";
import { WITH_BACKOFF } from "./site";

describe("a fair share beside a share of 0.4.0", () =>
	inHistory([WITH_BACKOFF], () =>
		it("stays within the total", async () => {
			for (let seed = 1; seed <= 3; seed++) await tryMixedFuse(seed);
		}),
	));
