/**
 * Makes a cluster of the boards at some serial ports, by a two-phase commit (firmware/board/serial/adoption.ts). The boards hold the
 * decision: if one of them is committed, all were prepared, and a later run only commits the rest. If none is, no node has
 * run, and a later run begins again with another cluster id.
 */
import type { Secret } from "../../../../core/journal/secret.ts";
import { keyName } from "../../../../firmware/board/key.ts";
import { clusterIdText, randomClusterId } from "../../../../platform/node/drivers/cluster-id.ts";
import { ensureSecretFile, readSecretFile } from "../../../../platform/node/files/secret-file.ts";
import { refused } from "../../../terminal/exit.ts";
import { hexOf } from "../../../terminal/parse.ts";
import { BoardLine, type BoardState, type Patience } from "./board-line.ts";

export interface SetUp extends Patience {
	/** null if the boards keep the network that they have. */
	readonly network: { readonly ssid: string; readonly password: string } | null;
	/** The meeting channel of the spare path, or "off". Without it, a new member follows its build. */
	readonly spareChannel?: string | undefined;
	/** Gets progress, line by line. */
	readonly report: (line: string) => void;
}

export interface Adoption extends SetUp {
	/** Paths of serial ports. New members get their ids in this order. */
	readonly ports: readonly string[];
	/** It is made if it does not exist. */
	readonly secretFile: string;
	/** It may refuse a new cluster, by throwing. */
	readonly beforeFormat?: () => void;
}

/** A board in these states has promised nothing. */
export const FREE = ["NEW_BOARD", "PREPARING", "PREPARED", "NO_KEY"];

/** Every country allows the channels up to this one. */
const MEETING_CHANNEL_MAX = 11;

export function keyWord({ bytes, id }: Secret): string {
	return `${id} ${hexOf(bytes)}`;
}

/** Unlike `Promise.all`, it fails only when no board is at work any longer. */
async function all(steps: readonly Promise<BoardState>[]): Promise<BoardState[]> {
	await Promise.allSettled(steps);
	return Promise.all(steps);
}

/** Refuses with a name, the boards that are wrong, and an explanation, if any board is wrong. */
function refuseAny(name: string, wrong: readonly BoardState[], explanation: string): void {
	if (wrong.length > 0) throw refused(`${name}: ${wrong.map(({ path }) => path).join(", ")}: ${explanation}`);
}

function checkMembers(boards: readonly BoardState[], cluster: string, secretFile: string): void {
	refuseAny(
		"NOT_A_MEMBER",
		boards.filter((board) => board.cluster !== cluster),
		`not in the cluster ${cluster}, which another of these boards already runs. Adopt it alone, with --add or --replace`,
	);
	const key = keyName(readSecretFile(secretFile));
	refuseAny(
		"OTHER_KEY",
		boards.filter(({ keys }) => !keys.includes(key)),
		`the key is not that of ${secretFile}. Name the cluster's file with --secret-file`,
	);
}

export const ERASE =
	"Erasing loses the board's journal, key and settings, or another firmware's data. `python -m esptool read-flash 0 ALL board.bin` saves them. Then run `balsa esp32 flash --erase --force`, and this command again (docs/esp32.md)";

const ONE_BY_ONE =
	"That is expected until most members have power and this network, so go on with the other boards (docs/network.md#a-new-router-or-password)";
const GUEST_NETWORK = "guest network may keep the boards apart: run this command again with another --ssid";

/** @param isWhole true if all members are known to be plugged in */
function adviceWithoutLeader(isWhole: boolean, plugged: number): string {
	if (isWhole) return `A ${GUEST_NETWORK}`;
	return plugged === 1 ? ONE_BY_ONE : `${ONE_BY_ONE}. If there are no others, a ${GUEST_NETWORK}`;
}

export function checkNetworks(boards: readonly BoardState[], { network }: SetUp): void {
	refuseAny(
		"NO_NETWORK",
		boards.filter(({ ssid }) => network === null && ssid === ""),
		"no Wi-Fi is set. Name one with --ssid",
	);
}

/** First members that begin at different levels would not accept each other. */
function checkLevels(boards: readonly BoardState[]): void {
	const highest = Math.max(...boards.map(({ level }) => level));
	refuseAny(
		"OLDER_FIRMWARE",
		boards.filter(({ level }) => level < highest),
		"the first members of a cluster need the same release of Balsa. Flash these boards like the others, and run this command again",
	);
}

/** Only reads. @returns the cluster that an earlier run has committed, if there is one */
async function survey(lines: readonly BoardLine[], adoption: Adoption): Promise<string | undefined> {
	const boards = await all(lines.map((line) => line.ask("state")));
	const twice = boards.filter((board) => boards.some((other) => other !== board && other.mac === board.mac));
	refuseAny("SAME_BOARD", twice, "these ports lead to one board. Name each board once");
	const used = boards.filter(({ admission }) => admission !== "ADMITTED" && !FREE.includes(admission));
	refuseAny("NOT_BLANK", used, `${used.map(({ admission }) => admission).join(", ")}. ${ERASE}`);
	checkNetworks(boards, adoption);
	const cluster = boards.find(({ admission }) => admission === "ADMITTED")?.cluster;
	if (cluster !== undefined) checkMembers(boards, cluster, adoption.secretFile);
	return cluster;
}

export async function joinNetwork(lines: readonly BoardLine[], { network, report }: SetUp): Promise<BoardState[]> {
	report("waiting until each board has joined the network");
	if (network !== null) await all(lines.map((line) => line.ask("wifi", network.ssid, network.password)));
	const boards = await all(lines.map((line) => line.until(({ address }) => address !== "")));
	refuseAny(
		"NO_NETWORK",
		boards.filter(({ address }) => address === ""),
		"no address from the Wi-Fi. Check its name, its password and that it has 2.4 GHz, and run this command again",
	);
	return boards;
}

/** Call it when the boards have their key. A running member restarts if its setting changes. */
export async function setSparePath(lines: readonly BoardLine[], spareChannel?: string): Promise<void> {
	if (spareChannel !== undefined) await all(lines.map((line) => line.ask("spare", spareChannel)));
}

/** @returns undefined for a firmware without that request */
async function askChannel(line: BoardLine): Promise<BoardState | undefined> {
	try {
		return await line.ask("channel");
	} catch (error) {
		if (String(error).includes("has no request")) return undefined;
		throw error;
	}
}

/** @returns the router's channel if the build of a prepared board asks for the spare path, else 0 */
export async function wantedChannel(line: BoardLine): Promise<number> {
	return (await askChannel(line))?.channel ?? 0;
}

/** @returns the meeting channel for a new cluster, if its boards want one */
async function meetingChannel(lines: readonly BoardLine[], { report }: SetUp): Promise<string | undefined> {
	for (const line of lines) {
		const router = await wantedChannel(line);
		if (router === 0) continue;
		const channel = Math.min(router, MEETING_CHANNEL_MAX);
		report(`switching the spare path on, with meeting channel ${channel}`);
		if (channel < router)
			report(`note: the router is on channel ${router}; better set it to ${channel} (docs/network.md)`);
		return String(channel);
	}
	return undefined;
}

/** Its owner may have switched the path off, so only a new cluster gets it unasked. */
export function spareOffNote(path: string): string {
	return `note: the firmware at ${path} asks for the spare path, but it is off, so jobs stop without the router. Run \`balsa adopt --spare-channel\` for every board (docs/network.md)`;
}

/** The boards of a restored cluster have never been adopted. */
async function noteSpareOff(lines: readonly BoardLine[], { report }: SetUp): Promise<void> {
	for (const line of lines) {
		const board = await askChannel(line);
		if (board?.isSpareOff && board.channel > 0) report(spareOffNote(board.path));
	}
}

/** @returns the id of the new cluster */
async function prepare(
	lines: readonly BoardLine[],
	boards: readonly BoardState[],
	adoption: Adoption,
): Promise<string> {
	const { beforeFormat, report, secretFile } = adoption;
	beforeFormat?.();
	const secret = ensureSecretFile(secretFile, 1);
	const key = keyWord(secret);
	const cluster = clusterIdText(randomClusterId());
	const members = boards.map(({ address }, at) => `${at + 1}=${address}`).join();
	report(`formatting each board, with the key of ${secretFile}`);
	const prepared = await all(lines.map((line, at) => line.ask("prepare", cluster, String(at + 1), members, key)));
	checkMembers(prepared, cluster, secretFile);
	checkLevels(prepared);
	return cluster;
}

/**
 * @returns the boards, when each of them knows a leader
 * @throws CommandFailure by name; a second run continues from any state that this one leaves
 */
export async function adopt(adoption: Adoption): Promise<BoardState[]> {
	const lines = adoption.ports.map((path) => new BoardLine(path, adoption));
	const serves = ({ address, leader }: BoardState) => address !== "" && leader !== 0;
	try {
		adoption.report("asking each board for its state");
		const committed = await survey(lines, adoption);
		const joined = await joinNetwork(lines, adoption);
		const cluster = committed ?? (await prepare(lines, joined, adoption));
		const isNew = committed === undefined;
		await setSparePath(lines, adoption.spareChannel ?? (isNew ? await meetingChannel(lines, adoption) : undefined));
		if (!isNew && adoption.spareChannel === undefined) await noteSpareOff(lines, adoption);
		await all(lines.map((line) => line.ask("commit", cluster)));
		adoption.report("waiting until each board knows a leader");
		const boards = await all(lines.map((line) => line.until(serves)));
		refuseAny(
			"NO_LEADER",
			boards.filter((board) => !serves(board)),
			`set up, but without a leader. ${adviceWithoutLeader(isNew, lines.length)}`,
		);
		return boards;
	} finally {
		for (const line of lines) line.close();
	}
}
