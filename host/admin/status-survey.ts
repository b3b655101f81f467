/** Asks all members of a cluster for their statuses, also those that the command line does not name. */
import { setTimeout as sleep } from "node:timers/promises";
import { askNode } from "../../core/client/node-calls.ts";
import { READY } from "../../core/journal/status.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import { DONE } from "../../core/reasons.ts";
import { MEMBERS_OF_ANY, OPERATION_MEMBERS } from "../../core/wire/client-messages.ts";
import { METRIC_STORE_FULL } from "../../core/wire/records.ts";
import { membersOf } from "../../platform/node/client/answers.ts";
import type { BalsaClient, Peer, StatusAnswer } from "../../platform/node/client/client.ts";
import type { Verb } from "../../platform/node/client/connection.ts";
import type { Endpoint } from "../../platform/node/drivers/network.ts";
import { statusAt } from "../connect/identify.ts";
import type { Target } from "../connect/target.ts";
import { leaderOf, pathNotes, takesNothing } from "./path-notes.ts";
import { askPrograms } from "./program-problems.ts";
import { type SpareReports, spareProblems, spareReportOf } from "./spare-report.ts";
import {
	type Asked,
	type Diagnosis,
	HEARD_MS,
	problemsOf,
	silenceProblems,
	waitingProblems,
} from "./status-problems.ts";
import { witnessStatus } from "./witness-status.ts";

/** Time limit for a question to a node that does not run. */
const SILENT_MS = 1000;
/** Time limit for a member that the command line does not name, and that the leader has missed for long. */
const MISSED_MS = 250;

interface Surveyed {
	readonly member: Endpoint;
	readonly answer: StatusAnswer;
}

export interface Survey {
	/** The members of the command line in its order, and then the others. */
	readonly rows: readonly Surveyed[];
	/** 0 if no member that answers leads. */
	readonly leader: number;
	/** What the leader says of the members. */
	readonly peers: readonly Peer[];
	readonly isFull: boolean;
	/** The problems of the members' programs and of their work. */
	readonly programs?: readonly Diagnosis[];
	readonly spare?: SpareReports;
}

function leaderAmong(rows: readonly Surveyed[]): number {
	const answers = rows.map(({ answer }) => answer);
	return leaderOf(answers, (role) => role === LEADER);
}

function runs({ answer }: Surveyed): boolean {
	return answer.status?.["journal"] === READY;
}

/**
 * A node that does not run answers only in cluster 0, so a silent member is asked there for the reason. Both
 * questions end together, because the answers of the other members grow old meanwhile.
 */
async function ask(client: BalsaClient, asked: Endpoint, timeoutMs: number): Promise<Surveyed> {
	const where = () => client.connection.endpoints.find(({ id }) => id === asked.id) ?? asked;
	const askReason = () => statusAt({ clusterHigh: 0, clusterLow: 0 }, where(), Math.min(SILENT_MS, timeoutMs));
	let asking: Promise<StatusAnswer> | undefined;
	const timer = setTimeout(() => (asking = askReason()), Math.max(timeoutMs - SILENT_MS, timeoutMs / 3));
	const answer = await client.status(asked.id, timeoutMs).finally(() => clearTimeout(timer));
	const reason = answer.status === undefined ? await (asking ?? askReason()) : answer;
	return { member: where(), answer: reason.status === undefined ? answer : reason };
}

/** @returns the members as this one knows them, whether it leads or not. The client can then ask each of them */
async function membersAt(client: BalsaClient, source: number, timeoutMs: number): Promise<Endpoint[]> {
	const { connection } = client;
	const verb: Verb = (core, call) => askNode(core, call, source, OPERATION_MEMBERS, MEMBERS_OF_ANY);
	const answer = await connection.call(timeoutMs, verb, membersOf);
	connection.introduce(answer);
	const members = connection.endpoints.filter(({ id }) => answer.membership?.rows.some((row) => row.id === id));
	return members.sort((one, other) => one.id - other.id);
}

/** @returns the best member to ask for the others: the leader, or else any that runs */
function sourceAmong(rows: readonly Surveyed[]): Surveyed | undefined {
	const leader = leaderAmong(rows);
	return rows.find(({ member }) => member.id === leader) ?? rows.find(runs);
}

/** Asks the members that are not among `rows` yet. */
async function askOthers(client: BalsaClient, rows: readonly Surveyed[], timeoutMs: number): Promise<Surveyed[]> {
	const isOther = (id: number) => rows.every(({ member }) => member.id !== id);
	// The members of the command line may have died since the client has learned of others.
	const learned = client.connection.endpoints.filter(({ id }) => isOther(id));
	const askLearned = async (member: Endpoint) => ({ member, answer: await client.status(member.id, timeoutMs) });
	const source = sourceAmong(rows) ?? sourceAmong(await Promise.all(learned.map(askLearned)));
	if (source === undefined) return [];
	const { peers } = await client.peers(source.member.id, timeoutMs);
	// Ask for the configuration only if a member is missing, because that question wakes a quiesced cluster.
	if (!peers.some(({ id }) => isOther(id))) return [];
	const others = (await membersAt(client, source.member.id, timeoutMs)).filter(({ id }) => isOther(id));
	const isBeating = leaderAmong([source]) !== 0 && source.answer.status?.["quiet"] !== 1;
	return Promise.all(
		others.map((member) => {
			const isMissed = isBeating && peers.every(({ id, silentMs }) => id !== member.id || silentMs > timeoutMs);
			return ask(client, member, isMissed ? Math.min(MISSED_MS, timeoutMs) : timeoutMs);
		}),
	);
}

/** Followers name their leader for a while after its death. A later answer shows whether they still hear it. */
async function askAgain(
	client: BalsaClient,
	rows: readonly Surveyed[],
	sinceMs: number,
	timeoutMs: number,
): Promise<Surveyed[]> {
	await sleep(Math.max(0, sinceMs + 2 * HEARD_MS - performance.now()));
	return Promise.all(
		rows.map(async (row) => {
			const answer = runs(row) ? await client.status(row.member.id, timeoutMs) : row.answer;
			return answer.reason === DONE ? { ...row, answer } : row;
		}),
	);
}

/** Fills in what the leader knows of the witnesses, which do not answer a client key. */
function withWitnesses(rows: readonly Surveyed[], leader: number, peers: readonly Peer[]): Surveyed[] {
	const led = rows.find(({ member }) => member.id === leader)?.answer.status;
	return rows.map(({ answer, member }) => {
		const status = answer.status === undefined ? witnessStatus(member.id, led, peers) : undefined;
		return { member, answer: status === undefined ? answer : { ...answer, reason: DONE, status } };
	});
}

/** @param timeoutMs limits each question, because any member can die between two of them */
export async function survey(client: BalsaClient, target: Target, timeoutMs: number): Promise<Survey> {
	const startMs = performance.now();
	let rows = await Promise.all(target.members.map((member) => ask(client, member, timeoutMs)));
	rows.push(...(await askOthers(client, rows, timeoutMs)));
	if (leaderAmong(rows) === 0 && rows.some((row) => runs(row) && row.answer.status?.["leader"] !== 0))
		rows = await askAgain(client, rows, startMs, timeoutMs);
	const leader = leaderAmong(rows);
	const running = rows.filter(runs).map(({ member }) => member.id);
	const programs = await askPrograms(client, running, timeoutMs);
	const [peers, ...metrics] = await Promise.all([
		leader === 0 ? [] : client.peers(leader, timeoutMs).then((answer) => answer.peers),
		...running.map((id) => client.metrics(id, timeoutMs)),
	]);
	const spare = new Map(metrics.flatMap((one, at) => (one ? [[running[at], spareReportOf(one.samples)]] : [])));
	const isFull = metrics[running.indexOf(leader)]?.samples.some(([metric]) => metric === METRIC_STORE_FULL) === true;
	if (target.key?.user) rows = withWitnesses(rows, leader, peers);
	return { rows, programs, leader, peers, isFull, spare };
}

function askedOf({ rows }: Survey): Asked[] {
	return rows.map(({ answer, member }) => ({ id: member.id, status: answer.status }));
}

/** The members' probes are for the incarnation that they know, so a node that waits to be added answers none. */
export function membersSpare(found: Survey): SpareReports {
	const waiting = waitingProblems(askedOf(found), found.peers).flatMap(({ members }) => members);
	return new Map([...(found.spare ?? [])].filter(([id]) => !waiting.includes(id)));
}

/** @returns the problems: those that the statuses show, and those that only a survey finds */
export function allProblems(found: Survey): Diagnosis[] {
	const { isFull, leader, peers, programs = [] } = found;
	const asked = askedOf(found);
	const problems = [...problemsOf(asked, peers), ...programs, ...spareProblems(membersSpare(found))];
	const add = (code: string, members: number[], message: string, more?: Partial<Diagnosis>) =>
		problems.push({ code, members, message, isClusterWide: false, ...more });
	for (const peer of peers.filter(takesNothing)) add("TOO_LONG_FOR_PATH", [peer["id"]], pathNotes(leader, [peer])[0]);
	const led = asked.find(({ id }) => id === leader)?.status;
	if (isFull && led !== undefined)
		add(
			"NO_SPACE",
			asked.filter(({ status }) => status !== undefined && status["witness"] !== 1).map(({ id }) => id),
			`the store is full, with ${led["keys"]} keys in ${led["liveBytes"]} bytes, so it may refuse new keys, longer values, locks and elections: save them with \`balsa backup\`, then delete keys (docs/store.md)`,
			{ isOfSite: true },
		);
	return [...problems, ...waitingProblems(asked, peers), ...silenceProblems(asked)];
}
