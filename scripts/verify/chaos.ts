/**
 * `npm run check -- chaos`: cuts the power of leaders and followers at random moments under load, with up to two boards dead at
 * once. Further rounds damage the flash of a dead board. Every acknowledged write must be there afterwards, and each
 * write exactly once.
 */

import { expect, pause, waitFor } from "../../host/emulator/expect.ts";
import { writeTornByte } from "../../host/emulator/flash-file.ts";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { Random } from "../../sim/random.ts";
import { type Boards, SMALL_JOURNAL, withBoards } from "../harness/boards/boards.ts";
import { FlashDamage } from "../harness/boards/flash-damage.ts";
import { runProgram, type Say, seconds } from "../harness/boards/program.ts";
import { Writers } from "../harness/boards/writers.ts";

interface Options {
	/** Number of kills, each with a restart. */
	readonly rounds: number;
	/** Decides which boards are killed, and the pauses in between; the boards' own timing varies. */
	readonly seed: number;
	/** Also loses and delays frames between the boards, so that data in flight dies with its sender. */
	readonly badNetwork?: boolean;
	/** Each kill comes in the middle of a program of the flash. */
	readonly torn?: boolean;
	/** Number of further rounds, in which the flash of a dead board is damaged. */
	readonly damage?: number;
	readonly smallJournal?: boolean;
}

const WRITERS = 4;
/** Half of the writers wait long enough for any election. The others give up early, and so get unknown outcomes. */
const IMPATIENT_MS = 1000;
const DEAD_MAX = 2;
/** Time from one kill to the next, and from a kill to the restart: some kills hit an election, others normal work. */
const PAUSE_MS_MAX = 4000;
/** A torn program comes within so many programmed bytes. The wait for it takes the place of the pauses. */
const TORN_BYTES_MAX = 4096;
const LOSS_PERCENT_MAX = 30;
const JITTER_MS_MAX = 100;
const HEAL_MS = 30_000;
const SEED_MAX = 0xffffffff;

export class Chaos {
	leaderKills = 0;
	/** Rounds in which two boards were dead at once. */
	twoDead = 0;
	readonly #boards: Boards;
	readonly #random: Random;
	readonly #tears: boolean;
	/** The dead boards, the longest dead first. */
	readonly #dead: number[] = [];

	constructor(boards: Boards, seed: number, tears = false) {
		this.#tears = tears;
		this.#boards = boards;
		this.#random = new Random(seed);
	}

	/** @returns a description of what was done */
	async round(isBadNetwork: boolean): Promise<string> {
		const boards = this.#boards;
		const network = isBadNetwork ? await this.#weather() : "";
		await this.#pause();
		if (this.#dead.length === DEAD_MAX) await this.restart();
		const leader = await boards.elected(boards.alive, 1, 0).then(
			(found) => found.id,
			() => undefined,
		);
		const victims = boards.alive.filter((id) => id !== leader);
		const takesLeader = leader !== undefined && this.#random.chance(500);
		const victim = takesLeader ? leader : victims[this.#random.below(victims.length)];
		if (takesLeader) this.leaderKills += 1;
		if (this.#tears) await this.#tear(victim);
		await boards.cluster.request({ command: "node", action: "kill", id: victim });
		this.#dead.push(victim);
		const dead = this.#dead.join(" and ");
		if (this.#dead.length === DEAD_MAX) this.twoDead += 1;
		if (this.#random.chance(500)) {
			await this.#pause();
			await this.restart();
		}
		return `killed ${takesLeader ? "leader" : "board"} ${victim}, dead were ${dead}${network}`;
	}

	/** Starts all boards again, and repairs the network. */
	async end(): Promise<void> {
		await this.#boards.cluster.request({ command: "net", action: "heal" });
		while (this.#dead.length > 0) await this.restart();
		await this.#boards.leader(MEMBERS, 1, HEAL_MS);
	}

	async restart(): Promise<void> {
		const id = this.#dead.shift() as number;
		await this.#boards.cluster.request({ command: "node", action: "start", id });
	}

	/** The network is whole in half of the rounds. Clients always reach all boards. */
	async #weather(): Promise<string> {
		const { cluster } = this.#boards;
		await cluster.request({ command: "net", action: "heal" });
		if (this.#random.chance(500)) return "";
		const percent = this.#random.between(1, LOSS_PERCENT_MAX);
		const jitter = this.#random.between(1, JITTER_MS_MAX);
		for (const from of MEMBERS)
			for (const to of MEMBERS) {
				if (from === to) continue;
				await cluster.request({ command: "net", action: "loss", percent, from, to });
				await cluster.request({ command: "net", action: "delay", milliseconds: 0, jitter, from, to });
			}
		return `, frames ${percent} % lost and up to ${jitter} ms late`;
	}

	/** Waits until the board has stopped in the middle of a program. */
	async #tear(id: number): Promise<void> {
		const { cluster, consoles } = this.#boards;
		const before = consoles.tornPrograms;
		writeTornByte(cluster.member(id).record.flash, this.#random.between(1, TORN_BYTES_MAX));
		await waitFor(`board ${id} to tear a program`, 4 * HEAL_MS, () => consoles.tornPrograms > before, Boolean);
	}

	#pause(): Promise<void> {
		return pause(this.#tears ? 0 : this.#random.below(PAUSE_MS_MAX));
	}
}

/** @throws Unmet if an acknowledged write is lost or one was applied twice */
export async function chaos(boards: Boards, options: Options, say: Say) {
	const { badNetwork = false, damage = 0, rounds, seed, torn } = options;
	const startMs = performance.now();
	await boards.leader(MEMBERS);
	const patient = await Writers.open(boards, "patient", WRITERS);
	const writers = patient.with(await Writers.open(boards, "hasty", WRITERS, IMPATIENT_MS));
	writers.start();
	const run = new Chaos(boards, seed, torn);
	for (let round = 1; round <= rounds; round++) {
		const told = await run.round(badNetwork);
		writers.check();
		const { elections } = boards.consoles;
		say(`round ${round}: ${told}; ${writers.acknowledged} acknowledged, ${elections} elections`);
	}
	await run.end();
	const flashes = new FlashDamage(boards, patient, new Random(seed));
	for (let round = 0; round < damage; round++) {
		say(`damage ${round + 1}: ${await flashes.round(round)}; ${writers.acknowledged} acknowledged`);
		writers.check();
	}
	await writers.progress();
	await writers.stop();
	await writers.readBack();
	expect(boards.consoles.crashes.length === 0, "no board to crash", boards.consoles.crashes.join());
	const { elections, snapshotsInstalled, tornPrograms } = boards.consoles;
	return {
		seed,
		rounds,
		tornPrograms,
		damage,
		leaderKills: run.leaderKills,
		twoDead: run.twoDead,
		acknowledged: writers.acknowledged,
		unknown: writers.sum((writer) => writer.unknown),
		refused: writers.sum((writer) => writer.refused),
		reads: writers.sum((writer) => writer.reads),
		elections,
		snapshotsInstalled,
		slowestWriteMs: writers.slowestMs,
		milliseconds: Math.round(performance.now() - startMs),
	};
}

if (import.meta.main) {
	const command = npmCommand(
		"check -- chaos",
		"Kills boards at random moments under load, restarts them, and checks that no acknowledged write is lost.",
	)
		.option("--rounds <n>", "kills", integer(0, 100_000), 50)
		.option("--torn", "each kill comes in the middle of a program of the flash")
		.option("--damage <n>", "further rounds, in which the flash of a dead board is damaged", integer(0, 10_000), 0)
		.option("--seed <n>", "decides who is killed and when", integer(0, SEED_MAX), Math.floor(Math.random() * SEED_MAX))
		.option("--bad-network", "lose and delay frames between boards as well")
		.option(...SMALL_JOURNAL);
	await runProgram<Options>(command, async (options, say) => {
		say(`${options.rounds} rounds, seed ${options.seed}`);
		const profile = options.smallJournal ? "A" : "M";
		const report = await withBoards("chaos", (boards) => chaos(boards, options, say), false, profile);
		const { acknowledged, elections, leaderKills, reads, refused, rounds, snapshotsInstalled, twoDead, unknown } =
			report;
		say(
			`No write was lost, and none happened twice: ${acknowledged} writes acknowledged, ${unknown} with an unknown outcome, ${refused} refused, ${reads} reads.`,
		);
		say(
			`${rounds} rounds: ${leaderKills} leaders and ${rounds - leaderKills} others killed, two dead at once in ${twoDead}; ${report.tornPrograms} torn programs, ${report.damage} damaged flashes, ${elections} elections, ${snapshotsInstalled} snapshots installed; the slowest write ${seconds(report.slowestWriteMs)}; in all ${seconds(report.milliseconds)}.`,
		);
		return report;
	});
}
