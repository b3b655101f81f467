/** Five real boards at work allocate nothing. */
import { expectNothingAllocated } from "../../scripts/harness/allocation.ts";
import { withBoards } from "../../scripts/harness/boards/boards.ts";

describe("boards", () => {
	it("allocate nothing for an entry, a read or a message in steady state", () =>
		withBoards("allocation", (boards) => expectNothingAllocated(boards, 1000)));
});
