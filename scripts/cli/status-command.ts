/** The command status: one line for each member. */
import type { Command } from "commander";
import { LEADER } from "../../core/raft/data/role";
import { DONE, UNREACHABLE } from "../../core/reasons";
import { BalsaClient, type StatusAnswer } from "../../platform/node/client";
import { addConnectionOptions, type ConnectionOptions } from "./connection";
import { failureOf, refused } from "./exit";
import { levelNotes } from "./level-note";
import type { Output } from "./output";
import { leaderOf, pathNotes } from "./path-notes";
import { memberJson, peerJson } from "./status-json";
import { problemsOf } from "./status-problems";
import { STATUS_COLUMNS, table } from "./status-table";
import { type Target, targetOf } from "./target";

const TIMEOUT_MS = 1500;
/** Time limit for a question to a node that does not run. */
const SILENT_MS = 1000;

interface StatusOptions extends ConnectionOptions {
	json?: boolean;
}

/** A node that does not run answers only in cluster 0, so silent members are asked there for the reason. */
async function askSilent(
	target: Target,
	answers: readonly StatusAnswer[],
	timeoutMs: number,
): Promise<readonly StatusAnswer[]> {
	const silent = target.members.filter((_, i) => answers[i].status === undefined);
	if (silent.length === 0) return answers;
	const client = await BalsaClient.open({ clusterHigh: 0, clusterLow: 0, members: silent, timeoutMs });
	const reasons = await client.statuses().finally(() => client.destroy());
	return answers.map((answer, i) => {
		const reason = reasons[silent.indexOf(target.members[i])];
		// A running member is silent in cluster 0: a node that answers there has stopped.
		return reason?.status === undefined ? answer : reason;
	});
}

/**
 * For members that follow a leader which the command line does not name. The client finds it as it would for a write.
 * @returns its id, or 0
 */
async function findLeader(client: BalsaClient, target: Target, answers: readonly StatusAnswer[]): Promise<number> {
	const isOther = (id: number) => id !== 0 && target.members.every((member) => member.id !== id);
	if (!answers.some(({ status }) => isOther(status?.["leader"] ?? 0))) return 0;
	const { member, reason } = await client.members();
	return reason === DONE ? member : 0;
}

/** Asks every member for its status, and then the leader for its peers. */
async function ask(client: BalsaClient, target: Target, json = false) {
	const answers = await client.statuses();
	const leader = leaderOf(answers, (role) => role === LEADER) || (await findLeader(client, target, answers));
	const peers = leader === 0 ? [] : (await client.peers(leader)).peers;
	return { answers, leader, peers, advice: json ? [] : await levelNotes(client, peers) };
}

export function addStatusCommand(balsa: Command, output: Output): void {
	addConnectionOptions(balsa.command("status"), TIMEOUT_MS)
		.description("Print one line for each member: its role, its progress, and its use of memory and flash.")
		.option("--json", "print a JSON array with everything that the members report")
		.addHelpText(
			"after",
			`
Columns: packets are received/sent, and programs are writes to the flash. The hash is that of the replicated state: it is
equal on members that applied the same index. A witness keeps no state. "single copy" says that only the leader has all
committed entries in its state, so nothing serves while it is away.
A line below the table names a member that answers heartbeats but takes no entries: the path to it loses long datagrams.
A node whose flash is blank or damaged is no member. It says why, and answers nothing else.
The exit code is 1 if no member answers, no member leads (NO_LEADER), two members lead one term (TWO_LEADERS), or members
that applied the same index have different states (STATES_DIFFER). A line says which. In JSON, each member has its "problems".

Example:
  balsa status --json`,
		)
		.action(async (options: StatusOptions) => {
			const target = await targetOf(options);
			const client = await BalsaClient.open({ ...target, timeoutMs: options.timeout });
			const found = await ask(client, target, options.json).finally(() => client.destroy());
			const { advice, answers: asked, leader, peers } = found;
			const answers = await askSilent(target, asked, Math.min(SILENT_MS, options.timeout));
			const problems = problemsOf(
				target.members.map(({ id }, i) => ({ id, status: answers[i].status })),
				peers,
			);
			if (options.json) {
				const members = target.members.map((member, i) => ({
					...memberJson(member, answers[i], problems),
					...(member.id === leader ? { peers: peers.map(peerJson) } : {}),
				}));
				output.out(`${JSON.stringify(members, null, 2)}\n`);
			} else {
				const notes = problems.map(({ name, text }) => `${name}: ${text}`);
				const silent = target.members.filter((_, i) => answers[i].status === undefined).map(({ id }) => id);
				if (silent.length > 0)
					notes.push(`NO_ANSWER: check the power and the network of member ${silent.join(" and ")} (docs/operate.md)`);
				if (answers.some(({ status }) => status !== undefined && status["bootEpoch"] > 0 && status["keyId"] === 0))
					notes.push("This cluster has no secret key: anyone in its network can change everything (docs/security.md)");
				const rows = target.members.map(({ id }, i) => {
					const { status } = answers[i];
					const cells = status === undefined ? ["no answer"] : STATUS_COLUMNS.map(([, text]) => text(status));
					return [String(id), ...cells];
				});
				const lines = table([["node", ...STATUS_COLUMNS.map(([head]) => head)], ...rows], 2);
				output.out(`${[...lines, ...pathNotes(leader, peers), ...advice, ...notes].join("\n")}\n`);
			}
			if (answers.every((answer) => answer.reason !== DONE)) throw failureOf(UNREACHABLE);
			const [worst] = problems.filter(({ isOfCluster }) => isOfCluster);
			if (worst !== undefined) throw refused(`${worst.name}: ${worst.text}`);
		});
}
