/** The serial line of a board that is only a client. It takes the requests of `balsa adopt --client` (../../board/serial/adoption.ts). */
import { consoleOpen, consoleRead, consoleWrite } from "../../../platform/moddable/natives";
import { printLine } from "../../board/abort.ts";
import { formatCluster } from "../../board/identity.ts";
import { CHECKED, checkedLine, checkedWords } from "../../board/serial/checked-line.ts";
import { LineReader } from "../../board/serial/line.ts";
import { checkNetwork, type Settings, type TextStore } from "../../board/settings.ts";
import { messageOf } from "../../board/text.ts";
import { CLIENT, CONTACTS, ENROLMENT, parseContacts, parseEnrolment } from "./enrolment.ts";

const READ_BYTES = 256;

export interface Adoptee {
	readonly mac: string;
	readonly address: string;
	readonly settings: Settings;
	readonly store: TextStore;
	setNetwork(ssid: string, password: string): void;
	/** A request has come, and more may follow. */
	stayAwake(): void;
	/** The last request has come. The board restarts if it has a new key. */
	commit(): void;
}

/** @returns the cluster and the client's id, or nothing if the board has no key */
function enrolmentWords({ store }: Adoptee): string[] {
	try {
		const enrolment = parseEnrolment(store.read(ENROLMENT));
		return [formatCluster(enrolment), String(enrolment.key.user)];
	} catch {
		return [];
	}
}

function execute(board: Adoptee, command: string, [first = "", second = ""]: readonly string[]): void {
	board.settings.checkVersion();
	if (command === "wifi") {
		checkNetwork(first, second);
		board.setNetwork(first, second);
	} else if (command === "enrol") {
		parseEnrolment(first);
		parseContacts(second);
		board.store.write(CONTACTS, second);
		board.store.write(ENROLMENT, first);
	} else if (command === "commit") board.commit();
	else if (command !== "state") throw new Error("this board is only a client; adopt it with --client");
}

/** @returns "" for a line that needs no response */
function respond(board: Adoptee, line: string): string {
	if (!line.startsWith(CHECKED)) return "this board is only a client, and has no commands; see `balsa adopt --client`";
	const [number, mac, command, ...rest] = checkedWords(line);
	// A terminal that echoes sends the board its own responses.
	if (command === undefined || mac === "done" || mac === "refused") return "";
	try {
		if (mac !== "" && mac !== board.mac) throw new Error(`this is the board ${board.mac}, not ${mac}`);
		board.stayAwake();
		execute(board, command, rest);
		const { address, settings } = board;
		const network = [settings.ssid, address, String(settings.port)];
		return checkedLine([number, "done", board.mac, ...network, "0", CLIENT, ...enrolmentWords(board)]);
	} catch (error) {
		return checkedLine([number, "refused", messageOf(error)]);
	}
}

export class ClientConsole {
	private readonly typed = new Uint8Array(READ_BYTES);
	private readonly lines: LineReader;

	constructor(board: Adoptee) {
		consoleOpen();
		this.lines = new LineReader((line) => this.print(respond(board, line)), consoleWrite);
	}

	/** Handles the bytes that have come. Without any, it allocates nothing. */
	step(): void {
		const count = consoleRead(this.typed);
		for (let at = 0; at < count; at++) this.lines.push(this.typed[at]);
	}

	print(line: string): void {
		if (line !== "") printLine(line);
	}
}
