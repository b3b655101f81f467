/**
 * `npm run check -- rolling`: changes the members while clients write. Each board in turn is replaced by a fresh one. Another
 * board and a process of this machine join and leave. Leadership moves from board to board, and each board drains. No
 * acknowledged write may be lost, no client may see an error, and no hand-over may interrupt the service for longer
 * than an election.
 */

import { expect, pause, waitFor } from "../../host/emulator/expect.ts";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import {
	type Boards,
	ELECTION_MS_MAX,
	ELECTION_TIMEOUT_MS,
	type Statuses,
	withBoards,
} from "../harness/boards/boards.ts";
import { balsa, type CommandReport } from "../harness/boards/command.ts";
import { HostProcess } from "../harness/boards/host-process.ts";
import { runProgram, type Say, seconds } from "../harness/boards/program.ts";
import { type Interruptions, interruptionsOf, Service } from "../harness/boards/service.ts";
import type { Writer } from "../harness/boards/writer.ts";
import { Writers } from "../harness/boards/writers.ts";

interface RollingOptions {
	/** Number of boards that are replaced by fresh ones, one after the other. */
	readonly replace: number;
	/** Number of leadership transfers to a named member. */
	readonly transfers: number;
	/** Number of boards that are drained, one after the other, each while it leads. */
	readonly drain: number;
	/** Number of clients that write all the time. */
	readonly sessions: number;
}

/** Longer than several elections: a call without an answer in this time is an error. */
const PATIENCE_MS = 30_000;
/** Time limit for the service to return, whatever happened. */
const BACK_MS = 30_000;
/** Ids of a board and a process that join and leave. */
const BOARD = 6;
const PROCESS = 7;
const QUIET_AFTER_MS = 1000;
/** Twenty heartbeats. */
const REST_MS = 3000;

class Rolling {
	readonly commands: CommandReport[] = [];
	readonly pauses = { transfer: [] as number[], drain: [] as number[], replace: [] as number[], join: [] as number[] };
	readonly #boards: Boards;
	readonly #writers: Writers;
	readonly #service: Service;
	readonly #say: Say;

	constructor(boards: Boards, writers: Writers, sessions: number, say: Say) {
		this.#boards = boards;
		this.#writers = writers;
		this.#service = new Service(2 * sessions);
		this.#say = say;
		writers.onAcknowledged(this.#service.acknowledged);
	}

	/**
	 * @param isOrderly true to drain the board before its power is cut; otherwise it is cut at once, even if it leads
	 */
	async replace(id: number, isOrderly: boolean): Promise<void> {
		const paused = await this.#service.interruptionBy(async () => {
			if (isOrderly) await this.command("drain", `${id}`);
			await this.command("node", "renew", `${id}`);
			await this.command("member", "replace", `${id}`, `${id}`);
		}, BACK_MS);
		this.pauses.replace.push(paused);
		this.#tell(`board ${id} replaced${isOrderly ? "" : ", its power cut without a word"}`, paused, true);
	}

	/** Adds another board, lets it lead, and removes it. */
	async boardJoins(): Promise<void> {
		await this.command("node", "add", `${BOARD}`);
		await this.#joinAndLeave(BOARD, "board");
		await this.command("node", "remove", `${BOARD}`);
	}

	/** Does the same with a process of this machine, which runs the same code on Node.js. */
	async processJoins(): Promise<void> {
		const host = await HostProcess.join(this.#boards.cluster, PROCESS);
		try {
			await this.#joinAndLeave(PROCESS, "process");
		} finally {
			await host.end();
		}
		await this.#boards.cluster.request({ command: "node", action: "detach", id: PROCESS });
		await this.command("node", "remove", `${PROCESS}`);
	}

	async #joinAndLeave(member: number, what: string): Promise<void> {
		const id = `${member}`;
		const joined = await this.#service.interruptionBy(() => this.command("member", "add", id), BACK_MS);
		this.#tell(`${what} ${id} added`, joined, true);
		await this.command("transfer", id);
		const left = await this.#service.interruptionBy(() => this.command("member", "remove", id), BACK_MS);
		this.#tell(`${what} ${id} removed while it led`, left, true);
		this.pauses.join.push(joined, left);
	}

	async transfer(number: number): Promise<void> {
		const { id: leader } = await this.#boards.elected(MEMBERS);
		const target = MEMBERS[(MEMBERS.indexOf(leader) + 1) % MEMBERS.length];
		const paused = await this.#service.interruptionBy(() => this.command("transfer", `${target}`), ELECTION_MS_MAX);
		this.pauses.transfer.push(paused);
		this.#tell(`transfer ${number}: ${leader} to ${target}`, paused);
	}

	async drain(id: number): Promise<void> {
		await this.command("transfer", `${id}`);
		const paused = await this.#service.interruptionBy(() => this.command("drain", `${id}`), ELECTION_MS_MAX);
		this.pauses.drain.push(paused);
		await this.command("drain", `${id}`, "--end");
		this.#tell(`board ${id} drained while it led`, paused);
	}

	async command(...words: readonly string[]): Promise<void> {
		this.#writers.check();
		this.commands.push(await balsa(this.#boards, ...words));
	}

	/** An idle cluster quiesces when it is configured to, and sends heartbeats again afterwards. */
	async rest(): Promise<void> {
		await this.#writers.close();
		await this.command("member", "set", "--quiet-after", `${QUIET_AFTER_MS}`);
		const { ethernet } = this.#boards.cluster;
		let frames = ethernet.frames;
		let sinceMs = performance.now();
		await waitFor(
			`no frame for ${REST_MS} ms`,
			BACK_MS,
			() => {
				if (ethernet.frames !== frames) sinceMs = performance.now();
				frames = ethernet.frames;
				return performance.now() - sinceMs;
			},
			(silentMs) => silentMs >= REST_MS,
			(silentMs) => `${Math.round(silentMs)} ms of silence`,
		);
		await pause(REST_MS);
		const atRest = ethernet.frames - frames;
		expect(atRest === 0, "a cluster at rest to send nothing", `${atRest} frames in ${REST_MS} ms`);
		// A question wakes a board; if it leads, it also wakes the others.
		const resting = [...(await this.#boards.statuses(MEMBERS)).values()].filter((status) => status.quiet === 1);
		expect(resting.length > 0, "a board to say that it rested when it was asked", "none does");
		await this.command("member", "set", "--quiet-after", "0");
		const before = ethernet.frames;
		await waitFor(
			"heartbeats again",
			BACK_MS,
			() => ethernet.frames - before,
			(count) => count > 2 * MEMBERS.length,
		);
		this.#say(
			`told to rest after ${QUIET_AFTER_MS} ms: 0 frames in ${REST_MS} ms; heartbeats again when told otherwise`,
		);
	}

	/** @param hasStages true if the last command printed its stages */
	#tell(what: string, pausedMs: number, hasStages = false): void {
		const way = hasStages ? ` (${this.commands[this.commands.length - 1].stages.join(", ")}, done)` : "";
		this.#say(`${what}${way}; longest pause ${pausedMs} ms, ${this.#service.count} writes so far`);
	}
}

/**
 * @returns the slowest and fastest clock of the boards, in milliseconds per millisecond of the host: an emulated board
 * may run slower
 */
function clockRates(before: Statuses, after: Statuses, elapsedMs: number): readonly [number, number] {
	const rates = [...after].map(([id, status]) => (status.uptimeMs - (before.get(id)?.uptimeMs ?? 0)) / elapsedMs);
	return [Math.min(...rates), Math.max(...rates)];
}

/** @throws Unmet if a write is lost, a client sees an error, or a transfer takes too long */
export async function rolling(boards: Boards, options: RollingOptions, say: Say) {
	const startMs = performance.now();
	await boards.leader(MEMBERS);
	const writers = await Writers.open(boards, "w", options.sessions, PATIENCE_MS);
	const run = new Rolling(boards, writers, options.sessions, say);
	writers.start();
	for (const [at, id] of MEMBERS.slice(0, options.replace).entries()) await run.replace(id, at % 2 === 1);
	await run.boardJoins();
	await run.processJoins();
	const [clocks, clocksMs] = [await boards.statuses(MEMBERS), performance.now()];
	for (let number = 1; number <= options.transfers; number++) await run.transfer(number);
	for (const id of MEMBERS.slice(0, options.drain)) await run.drain(id);
	const rates = clockRates(clocks, await boards.statuses(MEMBERS), performance.now() - clocksMs);
	await writers.stop();
	const errors = (["unknown", "refused", "unread"] as const satisfies readonly (keyof Writer)[]).map(
		(kind) => `${writers.sum((writer) => writer[kind])} ${kind}`,
	);
	expect(
		errors.every((error) => error.startsWith("0 ")),
		"no client to be told of an error",
		errors.join(", "),
	);
	const { drain, join, replace, transfer } = run.pauses;
	const longest = Math.max(0, ...transfer, ...drain);
	const limit = `no transfer or drain to interrupt service for more than ${ELECTION_TIMEOUT_MS} ms`;
	expect(longest <= ELECTION_TIMEOUT_MS, limit, `${longest} ms`);
	await writers.readBack(MEMBERS);
	say(`${writers.acknowledged} acknowledged writes read back, none was lost`);
	await run.rest();
	return {
		acknowledged: writers.acknowledged,
		reads: writers.sum((writer) => writer.reads),
		commands: run.commands,
		interruptions: {
			transfer: interruptionsOf(transfer),
			drain: interruptionsOf(drain),
			replace: interruptionsOf(replace),
			join: interruptionsOf(join),
		},
		clockRates: rates,
		slowestWriteMs: writers.slowestMs,
		milliseconds: Math.round(performance.now() - startMs),
	};
}

function inWords(what: string, { all, count, longest, median, p90 }: Interruptions): string {
	const sorted = [...all].sort((one, other) => one - other).join(" ");
	return `${what}: ${count} times, median ${median} ms, 90 % within ${p90} ms, longest ${longest} ms\n  ${sorted}`;
}

if (import.meta.main) {
	const command = npmCommand(
		"check -- rolling",
		"Changes five emulated boards under load: replaces each in turn by a fresh one, adds and removes a sixth and a process of this machine, moves leadership again and again, and drains each board. Checks that nothing is lost and that the service is not interrupted.",
	)
		.option(
			"--replace <n>",
			"number of boards to replace, from the first one",
			integer(0, MEMBERS.length),
			MEMBERS.length,
		)
		.option("--transfers <n>", "number of leadership transfers", integer(0, 10_000), 50)
		.option("--drain <n>", "number of boards to drain, from the first one", integer(0, MEMBERS.length), MEMBERS.length)
		.option("--sessions <n>", "number of clients that write all the time", integer(1, 16), 4);
	await runProgram<RollingOptions>(command, async (options, say) => {
		const report = await withBoards("rolling", (boards) => rolling(boards, options, say));
		const { acknowledged, interruptions, milliseconds, reads, slowestWriteMs } = report;
		const [slowest, fastest] = report.clockRates;
		say(`${acknowledged} writes acknowledged, 0 lost: all read back; ${reads} reads among them; 0 client errors.`);
		say(
			`Longest time without an acknowledged write for anybody, around each (bound for transfer and drain: ${ELECTION_TIMEOUT_MS} ms):`,
		);
		for (const [what, times] of Object.entries(interruptions)) if (times.count > 0) say(inWords(what, times));
		say(
			`The boards' clocks ran at ${slowest.toFixed(3)} to ${fastest.toFixed(3)} of the host's; the slowest write took ${seconds(slowestWriteMs)}; in all ${seconds(milliseconds)}.`,
		);
		return report;
	});
}
