/**
 * Improv Wi-Fi over the serial line (https://www.improv-wifi.com/serial/), by which a browser gives a board its network. Its
 * packets share the line with the console: "IMPROV", version 1, type, length, data, and the sum of all these bytes.
 */
import { chipName, consoleWriteBytes, milliseconds } from "../../../platform/moddable/natives";
import type { Station } from "../../../platform/moddable/station.ts";
import { checkNetwork, type Settings } from "../settings.ts";
import { bytesOf, decode } from "../text.ts";

/** As in host/page/flasher/manifest.json: ESP Web Tools compares them. */
const FIRMWARE = "Balsa";
/** A board cannot import package.json, so `npm run reference` copies the version from there. */
const VERSION = "0.10.0";
const HEADER = "IMPROV\x01";

const TYPE_STATE = 1;
const TYPE_ERROR = 2;
const TYPE_COMMAND = 3;
const TYPE_RESULT = 4;
const STATE_READY = 2;
const STATE_PROVISIONING = 3;
const STATE_PROVISIONED = 4;
const ERROR_NONE = 0;
const ERROR_INVALID = 1;
const ERROR_UNKNOWN_COMMAND = 2;
const ERROR_CANNOT_CONNECT = 3;
const COMMAND_NETWORK = 1;
const COMMAND_STATE = 2;
const COMMAND_INFORMATION = 3;

/** After this time, a packet that lacks bytes gives the line back to the console. It is longer than an erase. */
const PACKET_MS_MAX = 500;
/** A browser waits for 30 s. */
const JOIN_MS_MAX = 25_000;

export interface ImprovBoard {
	readonly mac: string;
	readonly settings: Settings;
	readonly station: Station | null;
}

// All texts of bytes here have one character for each byte.

function checksum(bytes: string): string {
	let sum = 0;
	for (let at = 0; at < bytes.length; at++) sum += bytes.charCodeAt(at);
	return String.fromCharCode(sum & 0xff);
}

function withLength(bytes: string): string {
	return String.fromCharCode(bytes.length) + bytes;
}

/** @returns the bytes after the length at `at` @throws Error if there are fewer */
function fieldAt(bytes: string, at: number): string {
	const end = at + 1 + bytes.charCodeAt(at);
	if (!(end <= bytes.length)) throw new Error("a field is cut off");
	return bytes.slice(at + 1, end);
}

/** A client looks for packets only at the beginning of a line. */
function send(type: number, first: number, rest = ""): void {
	const packet = HEADER + String.fromCharCode(type) + withLength(String.fromCharCode(first) + rest);
	consoleWriteBytes(bytesOf(`\n${packet}${checksum(packet)}\n`));
}

function sendResult(command: number, texts: readonly string[]): void {
	send(TYPE_RESULT, command, withLength(texts.map(withLength).join("")));
}

export class Improv {
	private readonly board: ImprovBoard;
	/** How many bytes of the header have come; and the bytes after a whole header. */
	private matched = 0;
	private packet = "";
	private packetEndMs = Infinity;
	/** The network that the station tries. The board keeps it only when the station has joined it. */
	private trial: { readonly ssid: string; readonly password: string; readonly endMs: number } | null = null;

	constructor(board: ImprovBoard) {
		this.board = board;
	}

	/** Takes a byte of the serial line. @returns true if it belongs to a packet, from the header's last byte on */
	push(byte: number): boolean {
		if (this.matched < HEADER.length) {
			if (byte !== HEADER.charCodeAt(this.matched)) this.matched = 0;
			if (byte === HEADER.charCodeAt(this.matched)) this.matched++;
			if (this.matched < HEADER.length) return false;
			this.packetEndMs = milliseconds() + PACKET_MS_MAX;
			return true;
		}
		this.packet += String.fromCharCode(byte);
		if (this.packet.length === 3 + this.packet.charCodeAt(1)) this.endPacket();
		return true;
	}

	/** Does what is due. Call it when no more bytes wait. */
	step(nowMs: number): void {
		if (nowMs >= this.packetEndMs) this.endPacket();
		const { trial } = this;
		if (trial === null) return;
		const { settings, station } = this.board;
		if (station?.hasJoined(trial.ssid, trial.password)) {
			this.trial = null;
			settings.setNetwork(trial.ssid, trial.password);
			this.sendState(COMMAND_NETWORK);
		} else if (nowMs >= trial.endMs) {
			this.trial = null;
			station?.use(settings.networks);
			send(TYPE_ERROR, ERROR_CANNOT_CONNECT);
			send(TYPE_STATE, STATE_READY);
		}
	}

	private endPacket(): void {
		const { packet } = this;
		this.matched = 0;
		this.packet = "";
		this.packetEndMs = Infinity;
		// Other types come from a terminal that echoes the board's own packets.
		if (packet.charCodeAt(0) !== TYPE_COMMAND) return;
		try {
			const body = packet.slice(0, -1);
			if (packet !== body + checksum(HEADER + body)) throw new Error("the checksum is wrong");
			const data = fieldAt(body, 1);
			send(TYPE_ERROR, ERROR_NONE);
			this.execute(data.charCodeAt(0), fieldAt(data, 1));
		} catch {
			send(TYPE_ERROR, ERROR_INVALID);
		}
	}

	private execute(command: number, data: string): void {
		if (command === COMMAND_NETWORK) {
			const ssid = fieldAt(data, 0);
			this.tryNetwork(decode(ssid), decode(fieldAt(data, 1 + ssid.length)));
		} else if (command === COMMAND_STATE) this.sendState(command);
		else if (command === COMMAND_INFORMATION) {
			const family = chipName()
				.toUpperCase()
				.replace(/32(?=.)/, "32-");
			sendResult(command, [FIRMWARE, VERSION, family, `balsa-${this.board.mac}`]);
		}
		// That includes the scan for networks, during which a member would be deaf. The browser then asks for the name.
		else send(TYPE_ERROR, ERROR_UNKNOWN_COMMAND);
	}

	private tryNetwork(ssid: string, password: string): void {
		checkNetwork(ssid, password);
		this.trial = { ssid, password, endMs: milliseconds() + JOIN_MS_MAX };
		this.board.station?.join(ssid, password);
		send(TYPE_STATE, STATE_PROVISIONING);
	}

	private sendState(command: number): void {
		if (this.trial !== null) send(TYPE_STATE, STATE_PROVISIONING);
		else if (!this.board.station?.reconnector.isJoined) send(TYPE_STATE, STATE_READY);
		else {
			send(TYPE_STATE, STATE_PROVISIONED);
			// The board has no web page to name.
			sendResult(command, []);
		}
	}
}
