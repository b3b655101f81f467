/** The screen of `npm start`: the state of each member, recent events, and commands to type next. */

import { styleText } from "node:util";
import { LEADER } from "../../../core/raft/data/role.ts";
import type { StatusAnswer } from "../../../platform/node/client/client.ts";
import type { Endpoint } from "../../../platform/node/drivers/network.ts";
import { STATUS_COLUMNS } from "../../admin/status-table.ts";
import type { PinLevels } from "../../emulator/application-lines.ts";
import type { MemberState } from "../../emulator/state.ts";
import { consolePath, consolesIn } from "../../emulator/terminal.ts";
import { IS_INSTALLED } from "../../paths.ts";
import { quoted } from "../../terminal/help.ts";

export interface MemberView extends Endpoint {
	readonly state: MemberState;
	readonly answer: StatusAnswer;
	/** Of its application. */
	readonly output?: { readonly pins: PinLevels; readonly lastLine: string };
}

export interface View {
	readonly members: readonly MemberView[];
	/** Recent events; the last one is the newest. */
	readonly events: readonly string[];
	/** The folder's path as people see it. */
	readonly folder: string;
	readonly hasApplication?: boolean;
	readonly hasConsoles?: boolean;
}

export interface Size {
	readonly columns: number;
	readonly rows: number;
	readonly hasColors: boolean;
}

/** The number of columns, the first ones of `STATUS_COLUMNS`. It is fixed, so that nothing jumps. */
const WIDTHS = [13, 6, 8, 8, 7, 9, 15, 9];

const COLUMNS = STATUS_COLUMNS.slice(0, WIDTHS.length);
/** Beside an application, its pins and its last line have the room from here on: after role, term and last entry. */
const APPLICATION_AT = 32;

/** The command, as the user started it. */
const BALSA = IS_INSTALLED ? (process.env["npm_command"] === undefined ? "balsa" : "npx balsa") : "./balsa";

/** Those that are neither events nor hints. */
const OTHER_LINES = 13;
const EVENTS_MIN = 3;

type Style = "bold" | "red";

/** Text instead of numbers for a member that is not asked. */
const STATE_WORDS: { readonly [state in MemberState]: string } = Object.freeze({
	running: "no answer",
	host: "no answer (runs on the host)",
	off: "off: no power",
	paused: "paused: its process stands still",
	frozen: "frozen: its clock stands still",
});

/** @returns the leader of the latest term among the members that answer */
export function leaderOf(members: readonly MemberView[]): MemberView | undefined {
	let found: MemberView | undefined;
	for (const member of members) {
		const { status } = member.answer;
		if (status?.role === LEADER && status.term > (found?.answer.status?.term ?? 0)) found = member;
	}
	return found;
}

/** @returns one sentence that names the leader and counts the members that answer */
export function summary(members: readonly MemberView[]): string {
	const leader = leaderOf(members);
	const answering = members.filter((member) => member.answer.status !== undefined).length;
	const present = `${answering} of ${members.length} answer`;
	if (leader === undefined) return `no leader; ${present}.`;
	const { commitIndex, singleCopy, term } = leader.answer.status ?? {};
	const copy = singleCopy === 1 ? ", which no other board stores (single copy)" : "";
	return `board ${leader.id} leads term ${term}, committed up to entry ${commitIndex}${copy}; ${present}.`;
}

/** Commands to type. The examples use the leader, because its loss is the most interesting one. */
export function whatToType(leader: number): string[] {
	return [
		"Type in another terminal, in this folder:",
		`  ${BALSA} put hello world      ${BALSA} get hello        ${BALSA} status`,
		`  ${BALSA} node kill ${leader}          ${BALSA} node start ${leader}     ${BALSA} --help`,
		`  ${BALSA} net isolate ${leader}        ${BALSA} net heal`,
	];
}

function shellWord(path: string): string {
	return /^[\w./-]+$/.test(path) ? path : quoted(path);
}

export function consoleLine(folder: string, id: number): string {
	return `Each board has a serial console: screen ${shellWord(consolePath(folder, id))}`;
}

/** What to type while the boards are blank. */
export function howToAdopt(folder: string): string[] {
	return [
		"The boards are blank. To make them a cluster, type in another terminal, in this folder:",
		`  ${BALSA} adopt ${shellWord(consolesIn(folder))}/* --ssid barn > rehearsal.env`,
		consoleLine(folder, 1),
	];
}

/** @param folder folder with the boards' data */
export function closingLine(folder: string): string {
	return `Ctrl-C ends the boards. Their flash stays in ${folder} for the next start.`;
}

/** @returns at most `rows - 1` lines of at most `columns` characters; a small screen loses the last lines */
export function screen(view: View, size: Size): string[] {
	const { members, events } = view;
	// A terminal that does not know its size reports 0 for both (a serial line, a container).
	const rows = size.rows || 24;
	const columns = size.columns || 80;
	const leader = leaderOf(members);
	const hints = whatToType(leader?.id ?? members[0].id);
	if (view.hasConsoles) hints.push(consoleLine(view.folder, members[0].id));
	const room = Math.max(EVENTS_MIN, rows - OTHER_LINES - hints.length);
	const recent = events.slice(-room);
	const head = line(
		"node",
		COLUMNS.map(([name]) => name),
	);
	const plain = [head, ...members.map(rowOf)];
	const table = view.hasApplication ? withApplication(plain, members) : plain;
	const lines: [string, (Style | undefined)?][] = [
		[`Balsa: ${summary(members)}`, "bold"],
		[""],
		[table[0]],
		...members.map((member, at): [string, (Style | undefined)?] => [table[at + 1], styleOf(member, leader)]),
		[""],
		["What happened:"],
		...recent.map((event): [string] => [`  ${event}`]),
		...Array.from({ length: room - recent.length }, (): [string] => [""]),
		[""],
		...hints.map((line): [string] => [line]),
		[closingLine(view.folder)],
	];
	return lines.slice(0, rows - 1).map(([line, style]) => {
		const cut = line.slice(0, columns);
		return style === undefined || !size.hasColors ? cut : styleText(style, cut, { validateStream: false });
	});
}

/** @param cells the role first, aligned to the left */
function line(node: string, [role, ...numbers]: readonly string[]): string {
	return node.padEnd(5) + role.padEnd(WIDTHS[0]) + numbers.map((cell, at) => cell.padStart(WIDTHS[at + 1])).join("");
}

function rowOf({ answer: { status }, id, state }: MemberView): string {
	if (status === undefined) return line(String(id), [STATE_WORDS[state]]);
	const cells = COLUMNS.map(([, text]) => text(status));
	return line(String(id), [cells[0].split(",")[0], ...cells.slice(1)]);
}

/** @param table its head, and a row for each member */
function withApplication(table: readonly string[], members: readonly MemberView[]): string[] {
	const levels = members.map(({ output }) => Object.entries(output?.pins ?? {}).map((pin) => pin.join("=")));
	const pins = ["pins", ...levels.map((each) => each.join(" "))];
	const said = ["last line", ...members.map(({ output }) => output?.lastLine ?? "")];
	const width = Math.max(...pins.map(({ length }) => length));
	// The words for a member that does not answer lose their explanation.
	return table.map((row, at) =>
		`${row
			.replace(/(:| \().*/, "")
			.slice(0, APPLICATION_AT)
			.padEnd(APPLICATION_AT)}   ${pins[at].padEnd(width)}   ${said[at]}`.trimEnd(),
	);
}

function styleOf(member: MemberView, leader: MemberView | undefined): Style | undefined {
	if (member.answer.status === undefined) return "red";
	return member === leader ? "bold" : undefined;
}

/** @returns the whole cluster in one line, for output that is not a terminal */
export function statusLine(members: readonly MemberView[]): string {
	const each = members.map(({ answer, id, state }) => {
		if (answer.status === undefined) return `${id}: ${state === "running" ? "no answer" : state}`;
		return `${id}: ${answer.status.appliedIndex}`;
	});
	return `${summary(members)} Applied ${each.join(", ")}`;
}
