/** A board's serial line, which three parties share: a person, `balsa adopt`, and a browser that speaks Improv. */
import { consoleOpen, consoleRead, consoleWrite } from "../../platform/moddable/natives";
import { type Adoptee, respond } from "./adoption";
import { CHECKED } from "./checked-line";
import { type Actions, Console } from "./console";
import { Improv, type ImprovBoard } from "./improv";
import { LineReader } from "./line";

const READ_BYTES = 64;
/** As much as the driver's buffer holds. A sender that never stops must not keep the node from its turns. */
const READS_PER_STEP = 16;

export class Serial {
	/** Lines for which the output had no room. */
	linesLost = 0;
	private readonly isOpen = consoleOpen();
	private readonly typed = new Uint8Array(READ_BYTES);
	private readonly lines: LineReader;
	private readonly improv: Improv;

	constructor(board: Actions & Adoptee & ImprovBoard) {
		this.improv = new Improv(board);
		this.lines = new LineReader((line) => {
			if (line.startsWith(CHECKED)) this.print(respond(board, line) || "refused: the line is damaged");
			else new Console(board, (text) => this.print(text)).execute(line);
		}, consoleWrite);
	}

	/** Handles the bytes that have come. Without any, it allocates nothing. */
	step(nowMs: number): void {
		const { improv, lines, typed } = this;
		let count = READ_BYTES;
		for (let read = 0; read < READS_PER_STEP && count === READ_BYTES; read++) {
			count = consoleRead(typed);
			for (let at = 0; at < count; at++) {
				if (improv.push(typed[at])) lines.discard();
				else lines.push(typed[at]);
			}
		}
		improv.step(nowMs);
	}

	/** In a debug build, the line goes to the debugger. */
	print(line: string): void {
		if (!this.isOpen) (globalThis as { trace?: (text: string) => void }).trace?.(`${line}\n`);
		else if (!consoleWrite(`${line}\r\n`)) this.linesLost++;
	}
}
