/** A board's serial line, which three parties share: a person, `balsa adopt`, and a browser that speaks Improv. */
import { between, type Slices } from "../../../core/slices.ts";
import { consoleOpen, consoleRead, consoleWrite } from "../../../platform/moddable/natives";
import { printLine } from "../abort.ts";
import type { Task } from "../task.ts";
import { type Adoptee, respond } from "./adoption.ts";
import { CHECKED } from "./checked-line.ts";
import { type Actions, Console } from "./console.ts";
import { Improv, type ImprovBoard } from "./improv.ts";
import { LineReader } from "./line.ts";

const READ_BYTES = 64;
/** As much as the driver's buffer holds. A sender that never stops must not keep the node from its turns. */
const READS_PER_STEP = 16;
/** A script that types `show` after `format` wants the result. A person who waits this long wants to know how far it is. */
const PATIENCE_MS = 1000;

export class Serial {
	/** Lines for which the output had no room. */
	linesLost = 0;
	private readonly typed = new Uint8Array(READ_BYTES);
	/** How many bytes that has, and how many of them are handled. */
	private count = 0;
	private at = 0;
	private readonly lines: LineReader;
	private readonly improv: Improv;
	private readonly board: Actions & Adoptee;
	private readonly task: Task;
	/** A line that waits until the task has ended, and since when. The bytes behind it wait too, so all keep their order. */
	private held: string | null = null;
	private heldMs = 0;

	constructor(board: Actions & Adoptee & ImprovBoard, task: Task) {
		consoleOpen();
		this.board = board;
		this.task = task;
		this.improv = new Improv(board);
		this.lines = new LineReader(
			(line) => {
				this.held = line;
			},
			consoleWrite,
			board,
		);
	}

	/** Handles the bytes that have come. Without any, it allocates nothing. */
	step(nowMs: number): void {
		const { improv, lines, typed } = this;
		for (let reads = 0; this.held === null || this.release(this.held, nowMs);) {
			if (this.at === this.count) {
				this.at = 0;
				this.count = reads++ < READS_PER_STEP ? consoleRead(typed) : 0;
				if (this.count === 0) break;
			}
			const byte = typed[this.at++];
			if (improv.push(byte)) lines.discard();
			else lines.push(byte);
			this.heldMs = nowMs;
		}
		improv.step(nowMs);
	}

	/** Executes the line that is held, if it may. @returns false if it must wait */
	private release(held: string, nowMs: number): boolean {
		if (this.task.isBusy && (nowMs - this.heldMs < PATIENCE_MS || !/^\s*(show|help)\s*$/.test(held))) return false;
		this.held = null;
		this.execute(held);
		return true;
	}

	/** A function of its own, because XS allocates the variables of a closure as soon as it enters their function. */
	private execute(line: string): void {
		const { board, task } = this;
		if (line.startsWith(CHECKED)) task.begin("adoption", this.answer(line));
		else
			new Console(
				board,
				(text) => this.print(text),
				(name, slices) => task.begin(name, slices),
			).execute(line);
	}

	private *answer(line: string): Slices<void> {
		this.print((yield* between(0, 1, respond(this.board, line))) || "refused: the line is damaged");
	}

	print(line: string): void {
		if (!printLine(line)) this.linesLost++;
	}
}
