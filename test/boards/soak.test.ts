/** The short form of `npm run check -- soak`. The faults that need a quiet computer are in alone/. */
import assert from "node:assert/strict";
import { expectRest } from "../../scripts/verify/soak/members.ts";
import { soak, withBoardsOf } from "../../scripts/verify/soak/run.ts";

/** The pause leaves a part of the processors to other tests. */
const SETUP = { profile: "M", hasKey: false, seed: 7, pauseMs: 20, isBrief: true } as const;

describe("boards under load", () => {
	it("lose nothing and apply nothing twice when their power fails, and a flash rots, is old, foreign, random or short", () =>
		withBoardsOf(SETUP, async (boards) => {
			const faults = ["power-cut", "torn-program", ...new Array<"damaged-flash">(5).fill("damaged-flash")] as const;
			let told = "";
			await soak(boards, SETUP, faults, (line) => (told += `${line}\n`));
			assert.equal(boards.consoles.tornPrograms, 3);
			assert.match(told, /an older copy, and is back by itself as \d\.[2-9]/);
			assert.match(told, /another board, and is back after FOREIGN_IDENTITY as \d\.[3-9]/);
		}));

	it("are replaced, added and removed while clients notice only a delay, and rest afterwards", () =>
		withBoardsOf(SETUP, async (boards) => {
			let told = "";
			await soak(boards, SETUP, ["replace", "board-joins", "process-joins"], (line) => (told += `${line}\n`));
			// The leader promotes a later incarnation by itself, and may finish between two looks of the command.
			assert.match(told, /^replace: 1\.2: learner; ((joint|1\.2: [^;]+); )*done: 1\.2 has replaced 1\.1;/);
			await expectRest(boards);
		}));
});
