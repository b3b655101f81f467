/** What `balsa lock` and `balsa elect` do while they hold a lock or lead: run a command, or wait for Ctrl-C. */
import { constants } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { Command } from "commander";
import { RecipeFailure } from "../../../core/client/recipes/driver.ts";
import { LEAVE_MS, type LineOptions, type Ownership } from "../../../core/client/recipes/line.ts";
import { TIMEOUT_MS } from "../../../core/client/timing.ts";
import { DONE, reasonName } from "../../../core/reasons.ts";
import type { BalsaClient } from "../../../platform/node/client/client.ts";
import { addConnectionOptions, type ConnectionOptions, withClient } from "../../connect/connection.ts";
import { CommandFailure, failureOf, refused } from "../../terminal/exit.ts";
import { logOf, type Output } from "../../terminal/output.ts";
import { integer, milliseconds } from "../../terminal/parse.ts";
import { Job } from "./job.ts";

/** It was lost while the command ran. sysexits.h has this number for what may work at another time. */
const EXIT_LOST = 75;
/** As for a shell: there is no such program; and what is added to the number of the signal that ended the program. */
const EXIT_NOT_FOUND = 127;
const EXIT_SIGNAL = 128;
const SECONDS_MAX = 86_400;
/** Closing the session only helps other clients. */
const CLOSE_TIMEOUT_MS = 1000;
const GRACE_MS = 5000;
/** How long the processes may take to end after SIGKILL. */
const KILL_MS = 1000;
/** These end the command. */
const ENDING: readonly NodeJS.Signals[] = ["SIGTERM", "SIGHUP"];
/** Ctrl-C and Ctrl-\. The command decides what they mean. */
const TYPED: readonly NodeJS.Signals[] = ["SIGINT", "SIGQUIT"];

export interface HoldOptions extends ConnectionOptions {
	ttl: number;
	grace: number;
	wait?: number;
	keepTrying?: boolean;
}

/** For the help of both commands. */
export const HOLD_HELP = `
COMMAND runs while this program holds the lock (or has won the election). Its environment has the fencing token in
BALSA_TOKEN, and the name of the lock's key in BALSA_KEY (docs/client.md). Without COMMAND, the lock is held until Ctrl-C.

If balsa gets a signal, or loses the lock because no member can be reached, it stops COMMAND and all processes that
COMMAND has started: first with SIGTERM, and after --grace with SIGKILL. No other program gets the lock before that,
unless somebody deletes its key or revokes its lease.

If COMMAND exits by itself, the processes that it has left behind are stopped in the same way, before the lock is
released. To start a daemon that keeps running, give it its own session with setsid.

If balsa itself is killed with SIGKILL, the next holder waits until the lease ends. COMMAND's process group is killed too,
except at a terminal, where COMMAND keeps running even when another program has the lock.

Exit codes: that of COMMAND; 1 if --wait ran out, or the cluster did not answer within --timeout; ${EXIT_LOST} if the lock was lost.`;

export function addHoldOptions(command: Command): Command {
	return addConnectionOptions(command, TIMEOUT_MS)
		.option(
			"--ttl <seconds>",
			"how long the lock lasts without the cluster; with COMMAND, its lease is longer by --grace and a second",
			integer(1, SECONDS_MAX),
			10,
		)
		.option("--grace <ms>", "how long the command may take to end, before it gets SIGKILL", milliseconds, GRACE_MS)
		.option(
			"--wait <ms>",
			"give up after this time; by default, wait for as long as another program holds it",
			milliseconds,
		)
		.option(
			"--keep-trying",
			"also keep waiting while the cluster is down or has no free lease; --wait without --timeout implies this",
		)
		.option("--end-all", "has no effect: the processes that the command leaves behind always end")
		.hook("preAction", () => {
			if (command.getOptionValue("wait") !== undefined && command.getOptionValueSource("timeout") === "default")
				command.setOptionValue("keepTrying", true);
		});
}

/** Ctrl-C and `kill`, from now until `ignore`. */
class Signals {
	readonly first: Promise<NodeJS.Signals>;
	/** Gets each signal. */
	hear: (signal: NodeJS.Signals) => void = () => undefined;
	readonly #listen: (signal: NodeJS.Signals) => void;

	constructor() {
		let found: (signal: NodeJS.Signals) => void;
		this.first = new Promise((resolve) => {
			found = resolve;
		});
		this.#listen = (signal) => {
			found(signal);
			this.hear(signal);
		};
		for (const signal of [...ENDING, ...TYPED]) process.on(signal, this.#listen);
	}

	ignore(): void {
		for (const signal of [...ENDING, ...TYPED]) process.off(signal, this.#listen);
	}
}

function lost(what: string): CommandFailure {
	return new CommandFailure(
		EXIT_LOST,
		`LOST: ${what} was lost, and another program may have it; check the cluster with \`balsa status\`, then start again`,
	);
}

/** Runs a command until all its processes have ended. @throws CommandFailure with its exit code, unless that is 0 */
async function run(
	words: readonly string[],
	owned: Ownership,
	what: string,
	signals: Signals,
	{ grace }: HoldOptions,
): Promise<void> {
	const job = new Job(words, { BALSA_TOKEN: String(owned.token), BALSA_KEY: Buffer.from(owned.key).toString() });
	let ending: Promise<void> | undefined;
	const end = (signal: NodeJS.Signals) => (ending ??= job.end(signal, Math.min(grace, owned.keptMs() - KILL_MS)));
	let isLost = false;
	void owned.ended.then(() => {
		isLost = true;
		return end("SIGTERM");
	});
	signals.hear = (signal) => {
		if (ENDING.includes(signal) && ending === undefined) void end(signal);
		// A terminal tells all programs in the foreground by itself.
		else if (ENDING.includes(signal) || !job.isAtTerminal) job.signal(signal);
	};
	const [code, signal] = await job.exited.catch((error: Error) => {
		throw new CommandFailure(EXIT_NOT_FOUND, `the command does not start: ${error.message}`);
	});
	await job.settle();
	await end("SIGTERM");
	if (isLost) throw lost(what);
	const exitCode = code ?? EXIT_SIGNAL + (signal === null ? 0 : constants.signals[signal]);
	if (exitCode !== 0) throw new CommandFailure(exitCode, "");
}

/** As `withClient`, for tasks that use recipes. */
export async function withRecipes<Result>(
	options: ConnectionOptions,
	task: (client: BalsaClient) => Promise<Result>,
): Promise<Result> {
	try {
		return await withClient(options, task);
	} catch (error) {
		throw error instanceof RecipeFailure ? failureOf(error.reason) : error;
	}
}

/**
 * Waits for an ownership, uses it, and releases it.
 * @param what people call it
 * @param words of the command to run; empty to wait for Ctrl-C
 */
export async function hold(
	options: HoldOptions,
	output: Output,
	what: string,
	words: readonly string[],
	own: (client: BalsaClient, wait: LineOptions) => Promise<Ownership | undefined>,
): Promise<void> {
	const log = logOf(output);
	let delay = DONE;
	const wait = {
		onDelay: (reason: number) => {
			if (delay === DONE && options.wait === undefined && options.keepTrying)
				log.error(`balsa: note: ${reasonName(reason)}; still trying for ${what} (--wait limits that)`);
			delay = reason;
		},
		keepTrying: options.keepTrying === true,
		seconds: options.ttl,
		followSeconds: words.length > 0 ? Math.ceil((options.grace + KILL_MS) / 1000) : 0,
		...(options.wait === undefined ? {} : { waitMs: options.wait }),
	};
	const use = async (client: BalsaClient, signals: Signals): Promise<void> => {
		const owned = await own(client, { ...wait, stop: signals.first });
		if (owned === undefined) {
			const signal = await Promise.race([signals.first, undefined]);
			if (signal !== undefined) throw new CommandFailure(EXIT_SIGNAL + constants.signals[signal], "");
			if (delay !== DONE) throw failureOf(delay);
			throw refused(`TAKEN: another program has ${what}; try again, or wait longer (--wait)`);
		}
		try {
			if (words.length > 0) return await run(words, owned, what, signals, options);
			log.out(`${what}: token ${owned.token}, key ${Buffer.from(owned.key).toString()}\n`);
			const signal = await Promise.race([signals.first, owned.ended]);
			if (signal === undefined) throw lost(what);
		} finally {
			const released = owned.release().then(() => client.closeSession(CLOSE_TIMEOUT_MS));
			await Promise.race([released, signals.first.then(() => sleep(LEAVE_MS, undefined, { ref: false }))]);
		}
	};
	// While the cluster is looked for, there is nothing to release, and a signal ends this process as usual.
	await withRecipes(options, (client) => {
		const signals = new Signals();
		return use(client, signals).finally(() => signals.ignore());
	});
}
