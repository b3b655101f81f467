/** Five boards serve writers and watchers, while one fault after the other happens. */
import { buildFirmware, buildProgress } from "../../../host/build/board-firmware.ts";
import { expect } from "../../../host/emulator/expect.ts";
import { MEMBERS } from "../../../host/emulator/local-cluster.ts";
import { Random } from "../../../sim/random.ts";
import { type Boards, withBoards } from "../../harness/boards/boards.ts";
import type { Say } from "../../harness/boards/program.ts";
import { Watchers } from "../../harness/boards/watchers.ts";
import { Writers } from "../../harness/boards/writers.ts";
import { type Load, PATIENCE_MS, type Setup } from "./load.ts";
import { type FaultName, MENU } from "./menu.ts";

const WRITERS_OF_A_KIND = 4;
const HASTY_MS = 1000;
const WITH_MERGES = { entry: "scripts/verify/firmware/large.firmware.ts", name: "large", profile: "F" } as const;

/** Boots five boards with new flash, and removes them when `work` has returned. */
export async function withBoardsOf<Result>({ hasKey, profile }: Setup, work: (boards: Boards) => Promise<Result>) {
	const image = profile === "F" ? await buildFirmware(buildProgress, WITH_MERGES) : undefined;
	return withBoards("soak", work, hasKey, profile, image);
}

/** @throws Unmet unless the boards serve every client again, and none of them has crashed */
async function expectService({ boards, writers }: Load): Promise<void> {
	await boards.leader(MEMBERS, 1, PATIENCE_MS);
	writers.check();
	await writers.progress(1, PATIENCE_MS);
	expect(boards.consoles.crashes.length === 0, "no board to crash", boards.consoles.crashes.join());
}

async function disturb(load: Load, faults: Iterable<FaultName>, say: Say): Promise<Map<FaultName, number>> {
	const turns = new Map<FaultName, number>();
	await expectService(load);
	for (const name of faults) {
		const turn = turns.get(name) ?? 0;
		turns.set(name, turn + 1);
		try {
			say(`${name}: ${await MENU[name].fault(load, turn)}`);
			await expectService(load);
		} catch (error) {
			(error as Error).message = `${name}: ${(error as Error).message}`;
			throw error;
		}
	}
	return turns;
}

/**
 * @param say gets a line for each fault
 * @throws Unmet if a write is lost or was applied twice, states differ, a term has two leaders, a watch misses an event,
 * a board crashes, or a fault finds its own promise broken
 */
export async function soak(boards: Boards, setup: Setup, faults: Iterable<FaultName>, say: Say) {
	await boards.leader(MEMBERS, 1, PATIENCE_MS);
	const patient = await Writers.open(boards, "patient", WRITERS_OF_A_KIND, PATIENCE_MS);
	const writers = patient.with(await Writers.open(boards, "hasty", WRITERS_OF_A_KIND, HASTY_MS));
	const watchers = await Promise.all(MEMBERS.map((id) => Watchers.open(boards, id, ["patient0/0"])));
	writers.start(setup.pauseMs);
	const load = { ...setup, boards, patient, writers, random: new Random(setup.seed) };
	const turns = await disturb(load, faults, say).finally(() => writers.halt());
	await writers.stop();
	await writers.readBack(MEMBERS);
	for (const watcher of watchers) await watcher.close();
	await writers.close();
	return {
		faults: Object.fromEntries(turns),
		acknowledged: writers.acknowledged,
		unknown: writers.sum((writer) => writer.unknown),
		reads: writers.sum((writer) => writer.reads),
		events: watchers.reduce((sum, { events }) => sum + events, 0),
		elections: boards.consoles.elections,
		snapshotsInstalled: boards.consoles.snapshotsInstalled,
		slowestWriteMs: writers.slowestMs,
	};
}
