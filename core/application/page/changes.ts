/** Notices that a control of the page has changed, on whichever board, so that a failed program gets another try. */
import { crc32c } from "../../bytes";
import { bytesOf } from "../../client/recipes/names";
import type { Activity, Runtime } from "../runtime";

const STEP_MS = 50;
/** The reply to the change must leave before the board restarts. */
const REPLY_MS = 3000;
/** A program that itself changes a control before it crashes must leave the owner some time with the page. */
const UPTIME_MS_MIN = 20_000;

export class Changes implements Activity {
	isOver = false;
	readonly outlivesProgram = true;
	private readonly runtime: Runtime;
	private readonly keys: readonly string[];
	private readonly program: { readonly isLeftOut: boolean; retry(): void };
	/** Of each key's value, once it has been read. */
	private readonly checksums: number[] = [];
	private at = 0;
	private dueMs = 0;
	private hasChanged = false;

	constructor(runtime: Runtime, keys: readonly string[], program: Changes["program"]) {
		this.runtime = runtime;
		this.keys = keys;
		this.program = program;
	}

	turn(nowMs: number): number {
		if (this.isOver || !this.program.isLeftOut || this.keys.length === 0) return Infinity;
		if (nowMs < this.dueMs) return this.dueMs;
		this.isOver = this.hasChanged;
		if (this.isOver) this.program.retry();
		else this.hasChanged = this.readNext();
		this.dueMs = this.hasChanged ? Math.max(nowMs + REPLY_MS, UPTIME_MS_MIN) : nowMs + STEP_MS;
		return this.dueMs;
	}

	/** @returns true if the next key has changed since the boot */
	private readNext(): boolean {
		const { at, checksums, keys } = this;
		const { side } = this.runtime;
		const view = side.local();
		if (view === undefined) return false;
		const entry = view.get(bytesOf(keys[at]));
		const before = checksums[at];
		checksums[at] = entry ? crc32c(0, entry.value, 0, entry.value.length) : -1;
		this.at = (at + 1) % keys.length;
		return before === undefined ? (entry?.modRevision ?? 0) > side.bootRevision : before !== checksums[at];
	}

	close(): void {
		this.isOver = true;
	}
}
