/** The previous release had other rules for a program that fails. Each build copes with what the other one has left. */
import assert from "node:assert/strict";
import type { Board, BoardsOptions } from "../../host/exports/testing.ts";
import { format } from "../site/run.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { wordedEventsOf } from "../stored/well.ts";
import { checkOut, inHistory } from "./builds.ts";
import { type Act, fill, PROGRAM, Site } from "./site.ts";

const CLIENT = 101;

/** Three members at the level of the release. */
function startSite(sources: string | undefined, options: Partial<BoardsOptions> = {}): Promise<Site> {
	const wire = (board: Board) => {
		board.sources = sources;
		if (board.id !== CLIENT) format(board, LAST_RELEASE.level);
	};
	return Site.start({ boards: { ...options, wire } });
}

function runEverywhere(site: Site, main: Act, sources?: string): void {
	for (const board of site.boards.all) {
		site.mains.set(board.id, main);
		board.sources = sources;
		board.powerOn();
	}
}

async function readsOldEvents(): Promise<void> {
	const old = checkOut(LAST_RELEASE.commit);
	const site = await startSite(old);
	const { boards } = site;
	const failures = () => wordedEventsOf(site.board(3)).filter(({ code }) => code?.startsWith("PROGRAM_"));
	const log: Act = (kit) => kit.keepEvents(kit.cluster);
	runEverywhere(site, log, old);
	await boards.advance(15_000);
	await site.run(3, ({ cluster }) => fill(cluster));
	await site.run(1, ({ cluster }) => void cluster.put("one more", ""));
	await boards.advance(10_000);
	for (let at = 0; at < 20; at++) await boards.wait(site.board(3).cluster.delete(`filler${at}`));
	await boards.until(() => failures().length > 0, 120_000);

	runEverywhere(site, log);
	await boards.advance(120_000);
	const error = "ClusterError: NO_SPACE: the put of one more did not happen";
	const told = failures().map(({ message }) => message);
	assert.deepEqual(told, [
		`the program has reported an error: ${error} (board 1)`,
		"Over: the program has reported an error (board 1)",
	]);
}

async function goesBack(): Promise<void> {
	const site = await startSite(undefined, { clients: { program: PROGRAM, prefix: "" } });
	const { boards } = site;
	const client = site.board(CLIENT);
	const old = checkOut(LAST_RELEASE.commit);
	await site.put("mode", "on");
	void site.order(CLIENT, ({ cluster }) => cluster.sleep(5000));
	await boards.until(() => client.isAsleep);
	boards.setWifi(false);
	runEverywhere(site, ({ cluster }) => cluster.read("mode"));
	await boards.until(() => boards.all.every(({ chip }) => chip.nvs.get("resumed") && chip.nvs.get("plainImage")));
	assert.ok(client.chip.nvs.get("sleeps"));

	const listed = new Set<string>();
	const work: Act = (kit) => {
		kit.cluster.lead("pump", site.job(kit));
		kit.problems(kit.cluster, (problems) => problems.map(({ code }) => listed.add(code)));
	};
	boards.setWifi(true);
	// The members then return to today's code, with the settings that the release has not touched.
	for (const sources of [old, undefined]) {
		runEverywhere(site, work, sources);
		client.sources = sources;
		client.powerOn();
		const boots = boards.network.boards.map((board) => board.boots);
		await boards.advance(60_000);
		assert.equal(await site.run(CLIENT, ({ cluster }) => cluster.read("mode")), "on");
		assert.deepEqual([boards.all.filter(({ jobs }) => jobs.has("pump")).length, [...listed]], [1, []]);
		assert.deepEqual(
			boards.network.boards.map((board) => board.boots),
			boots,
		);
	}
	for (const { chip } of boards.all) assert.ok(!chip.nvs.get("resumed"));
}

describe(`a failure of the program, between ${LAST_RELEASE.version} and today's code`, () =>
	inHistory([LAST_RELEASE], () => {
		it("is still among the events after an update, and ends there", readsOldEvents);
		it("leaves no setting that harms a board which goes back", goesBack);
	}));
