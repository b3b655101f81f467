/** The faults of the soak that keep both processors busy, or fail if an election begins. */
import { soak, withBoardsOf } from "../../../scripts/verify/soak/run.ts";

const PLAIN = { profile: "M", hasKey: false, seed: 7, pauseMs: 0, isBrief: true } as const;
const KEYED = { ...PLAIN, hasKey: true };

describe("boards under load", () => {
	it("hand the leadership over sooner than an election could, and serve while they drop a flood of junk", () =>
		withBoardsOf(PLAIN, (boards) => soak(boards, PLAIN, ["hand-over", "hand-over", "junk"], () => {})));

	it("obey no repeated or forged datagram if they have a key, and serve all the while", () =>
		withBoardsOf(KEYED, (boards) => soak(boards, KEYED, ["forgeries"], () => {})));
});
