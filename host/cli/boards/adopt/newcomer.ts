/**
 * Makes the board at a serial port a member of a running cluster. Its node starts only when the cluster has it as a learner.
 * So the members always show the last incarnation that may have run, and no second board can get that one.
 *
 *   the board is prepared ──> it is a learner ──> its node starts ──> it votes, perhaps in place of another
 */
import { isVoting } from "../../../../core/configuration.ts";
import type { Secret } from "../../../../core/journal/secret.ts";
import { BalsaClient } from "../../../../platform/node/client/client.ts";
import {
	incarnationName,
	type MemberRow,
	type Membership,
	type Newcomer,
} from "../../../../platform/node/client/membership.ts";
import { clusterIdText } from "../../../../platform/node/drivers/cluster-id.ts";
import { addressNumber } from "../../../../platform/node/drivers/network.ts";
import { Administration } from "../../../admin/administration.ts";
import { SWITCH_OFF } from "../../../admin/cautions.ts";
import { imageNotes } from "../../../admin/image-note.ts";
import { spareReportOf } from "../../../admin/spare-report.ts";
import { meetMembers } from "../../../connect/connection.ts";
import type { Target } from "../../../connect/target.ts";
import { CommandFailure, refused } from "../../../terminal/exit.ts";
import type { MemberName } from "../../../terminal/parse.ts";
import {
	checkNetworks,
	ERASE,
	FREE,
	joinNetwork,
	keyWord,
	type SetUp,
	setSparePath,
	spareOffNote,
	wantedChannel,
} from "./adopt.ts";
import { BoardLine, type BoardState } from "./board-line.ts";

export interface Arrival extends SetUp {
	readonly port: string;
	readonly target: Target;
	/** The cluster's key, if it has one. */
	readonly secret: Secret | undefined;
	readonly member: MemberName;
	/** True if the board takes the place of the member with that id. */
	readonly replaces: boolean;
}

/** Time limit of a question to a member that may be dead. */
const ASK_MS = 3000;

/** Each change has a time limit of its own. */
type Administer = () => Administration;

/** @returns true if an earlier run has started the board's node @throws CommandFailure if the board is in other use */
function hasStarted(board: BoardState, page: Membership, { member, target }: Arrival): boolean {
	const { admission, cluster, id, path } = board;
	if (FREE.includes(admission) || admission === "JOURNAL_LOST") return false;
	if (admission !== "ADMITTED") throw refused(`NOT_BLANK: ${path}: ${admission}. ${ERASE}`);
	if (cluster === clusterIdText(target) && id === member.id && page.find(board) !== undefined) return true;
	throw refused(`NOT_BLANK: ${path}: it has the journal of node ${id} of the cluster ${cluster}. ${ERASE}`);
}

/** @returns the learner that an earlier run has left, or that the board replaces @throws CommandFailure for a wrong id */
function formerLearner(board: BoardState, page: Membership, { member, replaces }: Arrival): MemberRow | undefined {
	const { id } = member;
	const rows = page.incarnationsOf(id);
	const isOwn = ({ address, role }: MemberRow) => !isVoting(role) && address === addressNumber(board.address);
	if (replaces && rows.length === 0) throw refused(`NO_SUCH_MEMBER: ${id} is not a member; --add ${id} adds it`);
	if (!replaces && !rows.every(isOwn))
		throw refused(`ALREADY_A_MEMBER: another board is member ${id}; give a free id, or --replace ${id}`);
	return rows.find(({ role }) => !isVoting(role));
}

function placeOf({ address, id, incarnation, port }: BoardState): Newcomer {
	return { id, incarnation, address: addressNumber(address), port, isWitness: false };
}

/** Prepares the board with an incarnation that no member has, and adds that as a learner. */
async function enrol(line: BoardLine, board: BoardState, administer: Administer, arrival: Arrival): Promise<void> {
	const { member, report, secret, target } = arrival;
	const page = await administer().page();
	const former = formerLearner(board, page, arrival);
	const next = (page.incarnationsOf(member.id).at(-1)?.incarnation ?? 0) + 1;
	const name = incarnationName({ id: member.id, incarnation: Math.max(next, member.incarnation ?? 1) });
	report(`formatting the board as ${name}, ${secret === undefined ? "without a key" : "with the cluster's key"}`);
	const prepared = await line.ask("join", clusterIdText(target), name, secret === undefined ? "" : keyWord(secret));
	const place = placeOf({ ...prepared, address: board.address });
	await (former === undefined ? administer().add(place) : administer().replace(former, place));
}

/** Lets the board vote. If it replaces a learner, it stays one. */
async function promote(place: Newcomer, administer: Administer, { replaces }: Arrival): Promise<void> {
	const voter = (await administer().page()).incarnationsOf(place.id).find(({ role }) => isVoting(role));
	if (voter?.incarnation === place.incarnation || (voter === undefined && replaces)) return;
	await (voter === undefined ? administer().promote(place) : administer().replace(voter, place)).catch((error) => {
		if (!(error instanceof CommandFailure && error.message.startsWith("NOT_CAUGHT_UP"))) throw error;
		throw refused(
			`NOT_CAUGHT_UP: ${incarnationName(place)} is a learner, and has not copied the log in time. It needs the network and the profile of the others. Check both, and run this command again`,
		);
	});
}

/** @returns the meeting channel of the members, if they have the spare path */
async function clusterChannel(client: BalsaClient, ids: readonly number[]): Promise<string | undefined> {
	const metrics = await Promise.all(ids.map((id) => client.metrics(id, ASK_MS)));
	return metrics.map((one) => spareReportOf(one?.samples ?? [])?.channel.toString()).find(Boolean);
}

/**
 * @returns the board, when it is a member
 * @throws CommandFailure by name; a second run continues from any state that this one leaves
 */
export async function adoptNewcomer(arrival: Arrival): Promise<BoardState> {
	const { port, report, secret, target, timeoutMs } = arrival;
	const client = await BalsaClient.open({ ...target, ...(secret && { key: secret }), timeoutMs });
	const administer = () => new Administration(client, { timeoutMs, stage: report });
	const members = () => meetMembers(client, { timeout: timeoutMs });
	const line = new BoardLine(port, arrival);
	try {
		report("asking the board for its state, and the cluster for its members");
		const found = await line.ask("state");
		const isStarted = hasStarted(found, await administer().page(), arrival);
		checkNetworks([found], arrival);
		const [joined] = await joinNetwork([line], arrival);
		if (!isStarted) await enrol(line, joined, administer, arrival);
		const follows = arrival.spareChannel === undefined && !isStarted && (await wantedChannel(line)) > 0;
		const others = follows ? (await members()).filter((id) => id !== arrival.member.id) : [];
		const channel = arrival.spareChannel ?? (await clusterChannel(client, others));
		if (follows && channel === undefined) report(spareOffNote(port));
		await setSparePath([line], channel);
		const board = { ...(await line.ask("commit", clusterIdText(target))), address: joined.address };
		await promote(placeOf(board), administer, arrival);
		if (arrival.replaces) report(SWITCH_OFF);
		// The board is a member now, so a failure to compare the images is no failure of the command.
		for (const note of await imageNotes(client, await members().catch(() => []), ASK_MS)) report(`note: ${note}`);
		return board;
	} finally {
		line.close();
		client.destroy();
	}
}
