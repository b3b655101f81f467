/**
 * Retries a failed program when a key that the web page can set gets a new value, from any writer. Each retry restarts
 * the board, which may cost the cluster its majority. So the retries back off, unless a person made the change on the
 * page.
 */
import { crc32c } from "../../core/bytes.ts";
import { bytesOf } from "../../core/client/recipes/names.ts";
import { type Activity, LOOK_MS, type Runtime } from "../runtime/runtime.ts";
import { LINKS_KEY } from "./protocol.ts";

const STEP_MS = 50;
/** How long the board's restart is delayed, so that the HTTP reply to the user's change goes out first. */
const REPLY_MS = 3000;
/**
 * The least uptime before the first and the second retry of a failed program. Even the first retry waits, so that a
 * program that writes the page's keys itself does not cause a restart right after each boot.
 */
const WAITS_MS = Object.freeze([20_000, 80_000]);

export class Changes implements Activity {
	isOver = false;
	private readonly runtime: Runtime;
	private readonly keys: readonly string[];
	private readonly program: {
		readonly isLeftOut: boolean;
		readonly retries: number;
		readonly crashRevision: number;
		retry(retries: number): void;
	};
	/** The checksum of the last value read from each key that the web page can change. */
	private readonly checksums: number[] = [];
	private at = 0;
	private dueMs = 0;
	private hasChanged = false;
	private isDue = false;

	constructor(runtime: Runtime, keys: readonly string[], program: Changes["program"]) {
		this.runtime = runtime;
		this.keys = keys;
		this.program = program;
	}

	get outlivesProgram(): boolean {
		return true;
	}

	turn(nowMs: number): number {
		if (this.isOver || !this.program.isLeftOut || this.keys.length === 0) return Infinity;
		if (nowMs < this.dueMs) return this.dueMs;
		const { isByPerson, program } = this;
		this.isOver = this.isDue;
		if (this.isOver) program.retry(program.retries + (isByPerson ? 0 : 1));
		this.hasChanged ||= this.readNext();
		const waitMs = WAITS_MS[isByPerson ? 0 : program.retries] ?? Infinity;
		this.isDue = this.hasChanged && nowMs + REPLY_MS >= waitMs;
		this.dueMs = nowMs + (this.isDue ? REPLY_MS : this.hasChanged ? LOOK_MS : STEP_MS);
		return this.dueMs;
	}

	/**
	 * The store's revision when the failed program last ran; only later changes justify a retry. It is below the revision
	 * at this boot if the store changed between the crash and the boot.
	 */
	private get triedRevision(): number {
		return Math.min(this.runtime.side.bootRevision, this.program.crashRevision);
	}

	/**
	 * True if a person has changed a value on the web page since the program failed. The page marks such a change by
	 * rewriting LINKS_KEY.
	 */
	private get isByPerson(): boolean {
		const { side } = this.runtime;
		return this.hasChanged && (side.local()?.find(bytesOf(LINKS_KEY))?.modRevision ?? 0) > this.triedRevision;
	}

	/**
	 * Checks one of the keys that the web page can change, a different one in each call.
	 * @returns true if that key has changed since the failed program last ran
	 */
	private readNext(): boolean {
		const { at, checksums, keys } = this;
		const { side } = this.runtime;
		const view = side.local();
		if (view === undefined) return false;
		const entry = view.get(bytesOf(keys[at]));
		const before = checksums[at];
		checksums[at] = entry ? crc32c(0, entry.value, 0, entry.value.length) : -1;
		this.at = (at + 1) % keys.length;
		return before === undefined ? (entry?.modRevision ?? 0) > this.triedRevision : before !== checksums[at];
	}

	close(): void {
		this.isOver = true;
	}
}
