/**
 * A board's part of `balsa adopt`, which is a two-phase commit. A prepared board has its journal and key, but its node does
 * not start. It has promised nothing, so it may be prepared again. A committed board may have voted (pitfall 67).
 *
 *   NEW_BOARD ── prepare ──> PREPARING ──> PREPARED ── commit ──> ADMITTED
 *                                ^── prepare ──┘
 *
 * `join` is the `prepare` of a board for a running cluster. It also takes a board that has lost its journal.
 *
 * The request `NUMBER MAC COMMAND…` gets the response `NUMBER done|refused …`. The program repeats a request until it has a
 * response, so a second copy of a request changes nothing. MAC is that of the board, or empty for any.
 */
import { readSecrets } from "../../../core/journal/secret.ts";
import { HIGHEST_LEVEL } from "../../../core/level.ts";
import { between, type Slices } from "../../../core/slices.ts";
import { formatMember, formatWaiting, type Seat } from "../format.ts";
import { DEFAULT_PORT, formatCluster, parseJoiner } from "../identity.ts";
import { checkJournalVersion, journalOwner } from "../journal-owner.ts";
import { keyName, parseKey } from "../key.ts";
import {
	ADMITTED,
	admissionName,
	checkNetwork,
	JOURNAL_LOST,
	NEW_BOARD,
	PREPARED,
	PREPARING,
	parseSpareChannel,
} from "../settings.ts";
import { fromHex, messageOf } from "../text.ts";
import { checkedLine, checkedWords } from "./checked-line.ts";

export interface Adoptee extends Seat {
	/** IPv4 in dotted form, "" while the board has not joined a network. */
	readonly address: string;
	/** The leader's id, 0 if the node knows none or does not run. */
	readonly leader: number;
	setNetwork(ssid: string, password: string): void;
	setSpareChannel(channel: number): void;
	restartSoon(): void;
	/** The radio's channel if the build asks for the spare path and can have it, else 0. */
	readonly wantedChannel?: number;
	/** Follows an order of `balsa wifi`, and offers it to the others. @returns who has it; nothing while no node runs */
	passOn?(order: Uint8Array): string[];
}

/** @returns the admission's name or DAMAGED; then cluster id, node id, keys and incarnation, if there is a journal */
function journalWords({ flash, mac, settings }: Seat): string[] {
	if (settings.adoption === PREPARING) return [admissionName(PREPARING)];
	try {
		const owner = journalOwner(flash);
		const admission = admissionName(settings.admit(owner, mac));
		if (owner === null) return [admission];
		const keys = readSecrets(flash).map(keyName);
		return [admission, formatCluster(owner), String(owner.id), ...keys, `incarnation ${owner.incarnation}`];
	} catch {
		return ["DAMAGED"];
	}
}

function* prepare(board: Seat, [cluster, node, members, key]: readonly string[]): Slices<void> {
	const { settings } = board;
	const [admission, present] = journalWords(board);
	if (settings.adoption === PREPARED && present === cluster) return;
	if (settings.adoption === null && admission !== admissionName(NEW_BOARD)) throw new Error("the board is not blank");
	const secret = parseKey(key);
	settings.setAdoption(PREPARING);
	yield* between(0, 1, formatMember(board, cluster, node, members, [secret]));
	settings.setAdoption(PREPARED);
}

function* join(board: Seat, [cluster, node, key]: readonly string[]): Slices<void> {
	const { settings } = board;
	const identity = parseJoiner(cluster, node);
	const secrets = key === "" ? [] : [parseKey(key)];
	const [admission, ...present] = journalWords(board);
	const wanted = [cluster, identity.id, ...secrets.map(keyName), `incarnation ${identity.incarnation}`];
	if (settings.adoption === PREPARED && present.join() === wanted.join()) return;
	if (admission === admissionName(JOURNAL_LOST)) {
		if (!settings.isLaterIncarnation(identity))
			throw new Error(`this board was ${node} or later; give a later incarnation as ID.INCARNATION`);
	} else if (settings.adoption === null && admission !== admissionName(NEW_BOARD))
		throw new Error("the board is not blank");
	settings.setAdoption(PREPARING);
	yield* between(0, 1, formatWaiting(board, identity, DEFAULT_PORT, secrets));
	settings.setAdoption(PREPARED);
}

function commit(board: Adoptee, cluster: string): void {
	const [, present = null] = journalWords(board);
	if (present !== cluster) throw new Error("the board is not prepared for this cluster");
	if (board.settings.adoption === null) return;
	board.settings.setAdoption(null);
	board.restartSoon();
}

/** A board that is not committed yet restarts at its commit. */
function setSpare(board: Adoptee, channel: number): void {
	if (channel === board.settings.spareChannel) return;
	board.setSpareChannel(channel);
	if (journalWords(board)[0] === admissionName(ADMITTED)) board.restartSoon();
}

/** Executes a checked line. @returns the response, which has the board's state; "" for a damaged line */
export function* respond(board: Adoptee, line: string): Slices<string> {
	const [number, mac, command, ...rest] = checkedWords(line);
	// A terminal that echoes sends the board its own responses.
	if (command === undefined || mac === "done" || mac === "refused") return "";
	try {
		if (mac !== "" && mac !== board.mac) throw new Error(`this is the board ${board.mac}, not ${mac}`);
		board.settings.checkVersion();
		checkJournalVersion(board.flash);
		let more: string[] = [];
		if (command === "wifi") {
			checkNetwork(rest[0], rest[1]);
			board.setNetwork(rest[0], rest[1]);
		} else if (command === "prepare") {
			yield* between(0, 1, prepare(board, rest));
			more = [`level ${HIGHEST_LEVEL}`];
		} else if (command === "join") yield* between(0, 1, join(board, rest));
		else if (command === "commit") commit(board, rest[0]);
		else if (command === "spare") setSpare(board, parseSpareChannel(rest[0]));
		else if (command === "channel") more = [`channel ${board.wantedChannel}`, `spare ${board.settings.spareChannel}`];
		else if (command === "offer" && board.passOn) more = board.passOn(fromHex(rest[0]));
		else if (command !== "state") throw new Error(`this firmware has no request ${command}`);
		const { address, leader, settings } = board;
		const network = [settings.ssid, address, String(settings.port)];
		return checkedLine([number, "done", board.mac, ...network, String(leader), ...journalWords(board), ...more]);
	} catch (error) {
		return checkedLine([number, "refused", messageOf(error)]);
	}
}
