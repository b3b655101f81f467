/** The power fails at every program and erase, and the journal keeps its promises (cuts.ts). */
import assert from "node:assert/strict";
import { format } from "../../../../core/journal/boot/format.ts";
import { openJournal } from "../../../../core/journal/boot/open.ts";
import { READY, statusName } from "../../../../core/journal/status.ts";
import { SimulatedFlash } from "../../../../sim/flash/simulated-flash.ts";
import { Random } from "../../../../sim/random.ts";
import { cases, IS_QUICK } from "../../../cases.ts";
import { CUTS, CutFailure, CutSums, caseNamed, cutAt, cutLife, nameOf } from "../cuts.ts";
import { FIRST_STREAM, formatted, IDENTITY, LIMITS, Model, opened, SECTOR, SECTORS } from "../model.ts";
import { readyJournal } from "../ready.ts";

/** `npm run check -- power-cuts` runs more. */
const CASES = cases(100_000);

describe("journal under power cuts", () => {
	it("loses nothing acknowledged and keeps nothing half, in 100,000 cases", () => {
		const sums = new CutSums();
		for (let life = 1; sums.cases < CASES; life++) cutLife(life, sums);
		console.log(`      ${JSON.stringify(sums)}`);
		assert(IS_QUICK || (sums.whole > 100 && sums.moves > 0));
	});

	it("repeats a case by its name", () => {
		for (const name of ["2/40/prefix", "2/40/bits/1/unstable"]) {
			const named = caseNamed(name);
			assert(named !== null);
			assert.equal(nameOf(named), name);
			const sums = new CutSums();
			cutLife(named.life, sums, named);
			assert.equal(sums.cases, named.again === undefined ? 1 : 2);
			assert.match(new CutFailure(named, new Error("lost")).message, new RegExp(`^${name}: lost$`));
		}
		for (const name of ["", "2", "2/40/torn", "2/40/bits/1", "2/40/bits/1/torn"]) assert.equal(caseNamed(name), null);
	});
});

describe("format under power cuts", () => {
	it("leaves the old node, no node, or the whole new node, and the next format works", () => {
		const counts: Record<string, number> = {};
		const random = new Random(77);
		const next = { ...IDENTITY, incarnation: 9 };
		const image = new SimulatedFlash(SECTORS * SECTOR, SECTOR);
		const used = formatted();
		opened(used).writeHardState(1, 2, 1);
		const blank = new SimulatedFlash(SECTORS * SECTOR, SECTOR);
		const cut = (start: typeof used, operation: number) => {
			let wasCut = false;
			for (const way of [...CUTS, ...CUTS, ...CUTS]) {
				image.become(start);
				wasCut = cutAt(image, operation, way, random, () => format(image, LIMITS, next, FIRST_STREAM, 0xabcd));
				if (!wasCut) break;
				const where = `${way}, operation ${operation}`;
				let lives = false;
				for (let boot = 0; boot < 5; boot++) {
					const operations = image.operations;
					const journal = openJournal(image, LIMITS);
					const status = statusName(typeof journal === "number" ? journal : READY);
					counts[status] = (counts[status] ?? 0) + 1;
					if (typeof journal === "number") {
						assert.equal(image.operations, operations, `${where}: a refused flash has changed`);
						assert(!lives, `${where}: the journal no longer opens`);
					} else if (journal.incarnation === next.incarnation) {
						assert.equal(new Model().difference(journal), "", where);
						lives = true;
					} else {
						// The format erases the superblocks first. One of them is enough for the old node, of which all else is there.
						assert(operation <= 1, where);
					}
				}
				format(image, LIMITS, next, FIRST_STREAM, 0xabcd);
				for (let boot = 0; boot < 5; boot++) readyJournal(image, LIMITS, next);
			}
			return wasCut;
		};
		for (const start of [blank, used]) for (let operation = 0; cut(start, operation); operation++);
		console.log(`      ${JSON.stringify(counts)}`);
		assert(counts["UNFORMATTED"] > 0 && counts["SUPERBLOCK_DAMAGED"] > 0 && counts["READY"] > 0);
	});
});
