/** The commands transfer and drain. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Command } from "commander";
import { TIMEOUT_MS } from "../../core/client/timing.ts";
import { DONE, NO_TARGET, OUTCOME_UNKNOWN } from "../../core/reasons.ts";
import type { BalsaClient, Status } from "../../platform/node/client/client.ts";
import { addConnectionOptions, type ConnectionOptions, withClient } from "../connect/connection.ts";
import { type CommandFailure, failureOf } from "../terminal/exit.ts";
import { example } from "../terminal/help.ts";
import type { Output } from "../terminal/output.ts";
import { memberId } from "../terminal/parse.ts";
import { followJob, runningJobs } from "./drained-jobs.ts";

/** Pause between two requests for the status of a draining member. */
const LOOK_MS = 50;
/** Time limit of one such request. */
const STATUS_MS = 500;
const ROLE_LEADER = 3;

const UNKNOWN_LEADER =
	"no answer in time: leadership may have moved, or may still move. `balsa status` shows which member leads. A member that drains refuses to lead: `balsa drain MEMBER --end` lets it";

interface DrainOptions extends ConnectionOptions {
	end?: boolean;
}

function failureOfOrder(reason: number): CommandFailure {
	return failureOf(reason, reason === OUTCOME_UNKNOWN ? UNKNOWN_LEADER : undefined);
}

/** @returns the status of a member, or undefined if it does not answer in time */
async function look(client: BalsaClient, id: number): Promise<Status | undefined> {
	return (await client.status(id, STATUS_MS)).status;
}

/** Waits until the member no longer leads. @returns its last status */
async function untilFollower(client: BalsaClient, id: number, timeoutMs: number): Promise<Status | undefined> {
	const endMs = Date.now() + timeoutMs;
	let status = await look(client, id);
	// The next leader is unknown until it has sent a message: right after a loss of leadership there is none.
	while ((status === undefined || status.role === ROLE_LEADER || status.leader === 0) && Date.now() < endMs) {
		await sleep(LOOK_MS);
		status = await look(client, id);
	}
	return status;
}

export function addLeaderCommands(balsa: Command, output: Output): void {
	addConnectionOptions(balsa.command("transfer"), TIMEOUT_MS)
		.argument("[member]", "id of the next leader (default: any other member)", memberId)
		.description("Hand leadership over to another member, and wait until it leads. Writes are delayed for a moment.")
		.addHelpText("after", example("transfer 2", "transfer"))
		.action(async (member: number | undefined, options: ConnectionOptions) => {
			const answer = await withClient(options, (client) => client.transfer(member ?? 0));
			if (answer.reason !== DONE) throw failureOfOrder(answer.reason);
			output.out(`leader ${answer.leader}, term ${answer.term}\n`);
		});
	addConnectionOptions(balsa.command("drain"), TIMEOUT_MS)
		.argument("<member>", "id of the member", memberId)
		.option("--end", "allow the member to lead and to take jobs again")
		.description(
			"Move a member's jobs and the Raft leadership to other members, for example before maintenance. Until it restarts or you give --end, it takes them only if no other member can.",
		)
		.addHelpText("after", example("drain 2", "drain 2 --end"))
		.action(async (member: number, options: DrainOptions) => {
			await withClient(options, async (client) => {
				const jobs = options.end ? [] : await runningJobs(client, member);
				const answer = await client.drain(member, options.end !== true);
				if (answer.reason !== DONE) throw failureOfOrder(answer.reason);
				if (options.end) return output.out(`member ${member} may lead again\n`);
				const [status, ...lines] = await Promise.all([
					untilFollower(client, member, options.timeout),
					...jobs.map((job) => followJob(client, member, job, options.timeout)),
				]);
				for (const line of lines) output.out(line);
				if (status?.role === ROLE_LEADER)
					throw failureOf(
						NO_TARGET,
						`member ${member} drains, but still leads, because no other member can take over. \`balsa status\` shows which members run; \`balsa drain MEMBER --end\` lets one lead again`,
					);
				output.out(`member ${member} drains; the leader is ${status?.leader || "not known"}\n`);
			});
		});
}
