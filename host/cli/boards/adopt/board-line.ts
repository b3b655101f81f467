/** Requests to the console of one board (firmware/board/serial/adoption.ts), repeated until the board responds. */
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { checkedLine, checkedWords } from "../../../../firmware/board/serial/checked-line.ts";
import { LINE_BYTES_MAX } from "../../../../firmware/board/serial/line.ts";
import { refused } from "../../../terminal/exit.ts";
import { SerialPort } from "./serial-port.ts";

export interface BoardState {
	/** Of its serial port. */
	readonly path: string;
	readonly mac: string;
	readonly ssid: string;
	/** "" until it has joined the network. */
	readonly address: string;
	readonly port: number;
	/** The leader's id, 0 for none. */
	readonly leader: number;
	/** A name of firmware/board/settings.ts, or DAMAGED. */
	readonly admission: string;
	/** "" and 0 without a journal. */
	readonly cluster: string;
	readonly id: number;
	/** Also 0 if the firmware is too old to say it. */
	readonly incarnation: number;
	/** As `keyName` gives them. */
	readonly keys: readonly string[];
	/** After the request `prepare`: the level at which its cluster begins; 0 if the firmware is too old to say it. */
	readonly level: number;
	/** After the request `channel`: the router's channel if the build asks for the spare path, else 0. */
	readonly channel: number;
	/** After the same request: true if the spare path is off. */
	readonly isSpareOff: boolean;
	/** After the request `offer`: each member's id, and whether it has taken the order. Empty while no node runs. */
	readonly takers: ReadonlyMap<number, boolean>;
}

export interface Patience {
	/** How long a board may take for one step. */
	readonly timeoutMs: number;
	/** The time after which a request is repeated. */
	readonly retryMs: number;
}

const READS_PER_TRY = 5;
/** The console refuses a line with a control key. So this ends what is left of an earlier line, and does not execute it. */
const FRESH_LINE = "\x03\r";

export class BoardLine {
	private readonly path: string;
	private readonly patience: Patience;
	private port: SerialPort | null = null;
	/** Known from the first response on. Another board that gets this port's name then refuses each request. */
	private mac = "";
	private unfinished = "";

	constructor(path: string, patience: Patience) {
		this.path = path;
		this.patience = patience;
	}

	/** @returns the board's state after the command @throws CommandFailure NO_PORT, NO_ANSWER or BOARD_REFUSES */
	async ask(...command: string[]): Promise<BoardState> {
		const { path, patience } = this;
		const number = randomBytes(4).toString("hex");
		const request = checkedLine([number, this.mac, ...command]);
		const endMs = performance.now() + patience.timeoutMs;
		do {
			const response = await this.exchange(request, number).catch(async (error: Error) => {
				this.close();
				// A chip's own USB port may disappear while the chip restarts.
				if (this.mac !== "") return sleep(patience.retryMs, undefined);
				throw refused(
					`NO_PORT: ${path}: ${error.message}. Check the cable, and your right to use the port (group dialout)`,
				);
			});
			if (response !== undefined) return this.stateOf(response);
		} while (performance.now() < endMs);
		throw refused(
			`NO_ANSWER: ${path} did not answer in ${patience.timeoutMs} ms. It needs a release build of Balsa, and no other program on its port. If its cable leads to the chip's own USB port, build for the target that ends in _cdc, such as esp32/esp32c6_cdc. Then run this command again`,
		);
	}

	/** Repeats a request. @returns the first state that is as wanted, or the last one when the time is over */
	async until(isWanted: (state: BoardState) => boolean, request = ["state"]): Promise<BoardState> {
		const endMs = performance.now() + this.patience.timeoutMs;
		for (;;) {
			const state = await this.ask(...request);
			if (isWanted(state) || performance.now() >= endMs) return state;
			await sleep(this.patience.retryMs);
		}
	}

	close(): void {
		this.port?.close();
		this.port = null;
	}

	private async exchange(request: string, number: string): Promise<string[] | undefined> {
		this.port ??= new SerialPort(this.path);
		this.port.write(Buffer.from(`${FRESH_LINE}${request}\r`));
		for (let read = 0; read < READS_PER_TRY; read++) {
			await sleep(this.patience.retryMs / READS_PER_TRY);
			const lines = (this.unfinished + this.port.read().toString("latin1")).split(/[\r\n]/);
			this.unfinished = (lines.pop() ?? "").slice(-LINE_BYTES_MAX);
			// Another firmware may echo the request.
			const response = lines
				.filter((line) => line !== request)
				.map(checkedWords)
				.find(([answered]) => answered === number);
			if (response !== undefined) return response;
		}
		return undefined;
	}

	private stateOf([, outcome, ...words]: readonly string[]): BoardState {
		const { path } = this;
		if (outcome !== "done") throw refused(`BOARD_REFUSES: ${path}: ${words[0]}. Fix that, and run this command again`);
		const [mac, ssid, address, port, leader, admission, cluster = "", id = 0, ...rest] = words;
		const valuesOf = (name: string) => rest.filter((word) => word.startsWith(`${name} `));
		const wordOf = (name: string) => valuesOf(name)[0]?.split(" ")[1] ?? "0";
		const slots = wordOf("slots").split(",").map(Number);
		const takers = new Map(slots.map((one, slot) => [one, (Number(wordOf("taken")) & (1 << slot)) !== 0]));
		takers.delete(0);
		this.mac = mac;
		return {
			path,
			mac,
			ssid,
			address,
			port: Number(port),
			leader: Number(leader),
			admission,
			cluster,
			id: Number(id),
			incarnation: Number(wordOf("incarnation")),
			keys: valuesOf("key"),
			level: Number(wordOf("level")),
			channel: Number(wordOf("channel")),
			isSpareOff: valuesOf("spare").includes("spare 0"),
			takers,
		};
	}
}
