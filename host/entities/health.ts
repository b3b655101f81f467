/** The health of each board, by the rules of `balsa status`. */
import { stoppedJobs } from "../../application/problems/stopped-jobs.ts";
import { type Problem, SILENT_MS, THE_SITE } from "../../core/wire/problems.ts";
import type { BalsaClient } from "../../platform/node/client/client.ts";
import { roleOf } from "../../sim/stream/views.ts";
import type { Diagnosis } from "../admin/status-problems.ts";
import { allProblems, type Survey, survey } from "../admin/status-survey.ts";
import type { Target } from "../connect/target.ts";
import type { BoardNames, BoardRow } from "./model.ts";

/** A board that is silent for so long counts as absent. */
const TIMEOUT_MS = 1500;
/** Each question is repeated this often. If three in ten datagrams are lost, one question in 3,000 then gets no answer. */
const REPEAT_MS = 125;
/** A board that answers this computer still does no work if the leader has had no word of it for so long. */
const CUT_OFF_MS = 4000;

export interface Checkup {
	/** Sorted by id. */
	readonly boards: readonly BoardRow[];
	/** Each names at least one of the boards. */
	readonly diagnoses: readonly Diagnosis[];
}

export class Health {
	readonly #client: BalsaClient;
	readonly #target: Target;
	readonly #names: BoardNames;
	#ids: readonly number[] = [];
	/** By id: when the board last had no NO_ANSWER, or else when it was first asked. */
	readonly #heardMs = new Map<number, number>();

	constructor(client: BalsaClient, target: Target, names: BoardNames = {}) {
		this.#names = names;
		this.#client = client;
		this.#target = target;
		client.connection.nodeRetryMsMax = REPEAT_MS;
	}

	/** Asks all members, also those that the command line does not name. */
	async ask(): Promise<Checkup> {
		const found = await survey(this.#client, this.#target, TIMEOUT_MS);
		const asked = found.rows.map(({ member }) => member.id);
		// A problem that names none of the boards must not get lost, so all of them have it.
		const surveyed = allProblems(found).map((one) => {
			const members = one.members.filter((id) => asked.includes(id));
			return { ...one, members: members.length > 0 ? members : asked };
		});
		// Only a leader knows for certain that a member was removed.
		const missed = found.leader === 0 ? this.#ids.filter((id) => !asked.includes(id)) : [];
		const diagnoses = [...surveyed, ...cutOff(found, surveyed), ...missed.map(unreached)];
		this.#ids = [...asked, ...missed].sort((a, b) => a - b);
		return { boards: this.#ids.map((id) => this.#row(id, found, diagnoses)), diagnoses };
	}

	#row(id: number, { rows }: Survey, diagnoses: readonly Diagnosis[]): BoardRow {
		const status = rows.find(({ member }) => member.id === id)?.answer.status;
		const isSilent = diagnoses.some(({ code, members }) => code === "NO_ANSWER" && members.includes(id));
		const heardMs = (isSilent && this.#heardMs.get(id)) || performance.now();
		this.#heardMs.set(id, heardMs);
		return {
			id,
			name: this.#names[id],
			role: status === undefined ? "silent" : roleOf(status["role"], status["memberRole"]),
			isJustLost: isSilent && performance.now() < heardMs + SILENT_MS,
		};
	}
}

function silence(id: number, message: string): Diagnosis {
	return { code: "NO_ANSWER", members: [id], isClusterWide: false, message };
}

function unreached(id: number): Diagnosis {
	return silence(id, `no member that answers knows where member ${id} is: name all members in --cluster`);
}

/** Finds the members that the leader does not hear, and whose node gives no reason. A quiesced leader hears nobody. */
function cutOff({ leader, peers, rows }: Survey, known: readonly Diagnosis[]): Diagnosis[] {
	if (rows.find(({ member }) => member.id === leader)?.answer.status?.["quiet"] === 1) return [];
	const explained = known.flatMap(({ members, text }) => (text === undefined ? members : []));
	return peers
		.filter(({ id, silentMs }) => id !== leader && silentMs >= CUT_OFF_MS && !explained.includes(id))
		.filter(({ id }) => rows.some(({ member }) => member.id === id))
		.map(({ id }) => silence(id, `the leader does not hear member ${id}: check its network (docs/operate.md)`));
}

function problemsOf({ code, isOfSite, isWarning, members, name = "", text = "" }: Diagnosis): Problem[] {
	return (isOfSite ? [THE_SITE] : members).map((board) => ({
		code,
		board,
		name,
		text,
		...(isWarning && { isWarning }),
	}));
}

/**
 * @param last the previous result. The alarms of a board that has fallen silent stay, as the last that is known of it
 * @returns the list of problems in the form in which the boards keep theirs (application/problems/list.ts)
 */
export function listOf(diagnoses: readonly Diagnosis[], last: readonly Problem[] = []): Problem[] {
	const stopped = diagnoses.filter(({ isStopped }) => isStopped).flatMap(problemsOf);
	const problems = [
		...stoppedJobs(stopped.sort((a, b) => a.board - b.board)),
		...diagnoses.filter(({ isStopped }) => !isStopped).flatMap(problemsOf),
	];
	const isSilent = (id: number) => problems.some(({ board, code }) => board === id && code === "NO_ANSWER");
	const lastKnown = last.filter(({ board, code }) => code === "ALARM" && isSilent(board));
	// Boards may give one alarm of the site different texts.
	const isSame = (one: Problem, other: Problem) =>
		one.code === other.code && one.board === other.board && one.name === other.name;
	return [...problems, ...lastKnown.map((alarm) => ({ ...alarm, isLastKnown: true }))].filter(
		(one, at, all) => all.findIndex((other) => isSame(one, other)) === at,
	);
}
