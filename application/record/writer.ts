/**
 * Writes an output's record: the key that stores an output pin's on/off state, running time and number of starts. Each
 * write is a compare-and-swap, so the time and the starts that this board has counted are added at most once.
 */
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import { EXCLUDING, leaseIdBound, waiterRange } from "../../core/client/keys.ts";
import { bytesOf } from "../../core/client/recipes/names.ts";
import { TRANSACTION } from "../../core/command.ts";
import { TARGET_CREATE_REVISION, TARGET_MOD_REVISION } from "../../core/program.ts";
import { DONE, OUTCOME_UNKNOWN } from "../../core/reasons.ts";
import { Draft } from "../calls/transaction.ts";
import type { Place } from "../job/place.ts";
import { BackgroundRequest } from "../runtime/background-request.ts";
import { textOf } from "../runtime/data.ts";
import { isPassing } from "../runtime/errors.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { isOff, NO_JOB, type RecordValue, recordText, type StoredState } from "./value.ts";
import type { RecordWatch } from "./watch.ts";

/** The pause after a refused write. It is long, because each refusal is a log entry that wears the flash. */
const REFUSED_MS = 30_000;
const BLANK: RecordValue = Object.freeze({ state: "unknown", starts: 0, seconds: 0, holder: 0, enrolled: 0 });

/**
 * The running time and the starts to add to an output pin's stored totals. Every retry is a compare-and-swap with the
 * same amounts and the same expected revision, so at most one is applied.
 */
interface Addition {
	readonly base: RecordValue;
	readonly modRevision: number;
	readonly seconds: number;
	readonly starts: number;
	mayBeApplied: boolean;
}

export class RecordWriter extends BackgroundRequest {
	/** The output's running time that is counted, but not yet in the stored record. */
	unsavedMs = 0;
	/** How many starts of the output are counted, but not yet in the stored record. */
	unsavedStarts = 0;
	readonly watch: RecordWatch;
	/**
	 * The revision that this board's last compare-and-swap expected of the key that stores the pin's state. If that write
	 * was refused, a change of the revision ends the backoff early.
	 */
	private triedRevision = 0;
	/**
	 * The revision that this board's last compare-and-swap to "off" expected of the key that stores the pin's state. The
	 * pin must not turn on until the key has a newer revision, because until then that write could still be applied.
	 */
	private offRevision = 0;
	/** The store's revision in the reply to the last write. The next write waits until the local replica reaches it. */
	private answered = 0;
	private addition: Addition | undefined = undefined;
	private program: Uint8Array | undefined = undefined;

	constructor(runtime: Runtime, watch: RecordWatch) {
		super(runtime);
		this.watch = watch;
	}

	protected get subject(): string {
		return `outputRecord("${textOf(this.watch.key)}")`;
	}

	/**
	 * True if the pin's state in the replicated store allows the pin to turn on: it is not "off", and no pending write of
	 * this board can change it to "off".
	 */
	get allowsOn(): boolean {
		const { modRevision, value } = this.watch;
		return !value || (!isOff(value.state) && modRevision > this.offRevision);
	}

	/**
	 * Infers from the pin's stored running time and starts whether this board's last update of them was applied.
	 * @returns true if the next write may start
	 */
	settle(): boolean {
		const { addition, watch } = this;
		if (this.isUnderWay || watch.revision < this.answered) return false;
		// A refused write starts a backoff. End it early if the key has changed since: a full store refuses to create the
		// key, but accepts an overwrite once another board has created it.
		if (this.refusal !== DONE && watch.modRevision !== this.triedRevision) {
			this.refusal = DONE;
			this.dueMs = 0;
		}
		if (!addition || (addition.mayBeApplied && addition.modRevision === watch.modRevision)) return true;
		const { base, mayBeApplied, seconds, starts } = addition;
		const now = watch.value ?? BLANK;
		// If the stored running time and starts have grown by at least this board's addition, assume that its write was
		// applied. The growth may come from another board, but counting too little is better than counting twice.
		if (mayBeApplied && now.seconds >= base.seconds + seconds && now.starts >= base.starts + starts) {
			this.unsavedMs -= 1000 * seconds;
			this.unsavedStarts -= starts;
		}
		this.addition = undefined;
		return true;
	}

	/**
	 * Starts a compare-and-swap of the key that stores the output pin's state, running time and number of starts.
	 * @param place this board's entry in the queue of candidates for the job
	 * @param state undefined keeps the stored state. Otherwise `place` must be first in the queue, or the queue must be
	 * empty
	 * @param enrols true declares that this board will record the output's state while it holds the job
	 * @returns false if no write was started, so the caller must try again later
	 */
	offer(place: Place, state: StoredState | undefined, enrols: boolean): boolean {
		this.attempt(this.runtime.nowMs);
		if (!this.isUnderWay) return false;
		const { front, modRevision, value: base = BLANK } = this.watch;
		if (isOff(state)) this.offRevision = modRevision;
		const enrolled = enrols ? place.position : base.enrolled;
		this.prepare(state ?? base.state, state ? front : base.holder, enrolled, state && place);
		return true;
	}

	/**
	 * Like `offer`, for an output without a job.
	 * @param state undefined keeps the stored state
	 */
	offerOwn(state: StoredState | undefined, ownLease: number): boolean {
		this.attempt(this.runtime.nowMs);
		if (!this.isUnderWay) return false;
		const { lease, value: base = BLANK } = this.watch;
		if (state) this.prepare(state, ownLease, NO_JOB);
		else this.prepare(base.state, lease || base.holder, lease ? NO_JOB : base.enrolled);
		return true;
	}

	/** @param place fences the write */
	private prepare(state: StoredState, holder: number, enrolled: number, place?: Place): void {
		const { key, modRevision, value: base = BLANK } = this.watch;
		const unsaved = Math.floor(this.unsavedMs / 1000);
		this.addition ??= { base, modRevision, seconds: unsaved, starts: this.unsavedStarts, mayBeApplied: false };
		this.triedRevision = modRevision;
		const starts = base.starts + this.addition.starts;
		const seconds = base.seconds + this.addition.seconds;
		const draft = new Draft(this.runtime.host.limits).expect(key, TARGET_MOD_REVISION, modRevision);
		if (place) this.fence(draft, place);
		const text = recordText({ state, starts, seconds, holder, enrolled });
		this.program = new Uint8Array(draft.set(key, bytesOf(text)).program);
	}

	/** Adds a condition that makes the write fail if another board may hold the job when the write is applied. */
	private fence(draft: Draft, place: Place): void {
		const { front, leaseIdMax, name, revision } = this.watch;
		const { 0: from, 1: to } = waiterRange(name, EXCLUDING, leaseIdBound(leaseIdMax));
		if (front === 0) draft.expectNoNewKey(from, to, revision);
		else draft.expect(place.key, TARGET_CREATE_REVISION, front);
	}

	begin(client: Client, call: number): number {
		const program = this.program as Uint8Array;
		return client.write(call, TRANSACTION, 0, program, 0, program.length, program, 0, 0);
	}

	protected ended(reason: number, call: Call | null): void {
		this.program = undefined;
		if (reason === DONE && call) this.answered = call.revision;
		if (reason === DONE ? call?.holds : reason === OUTCOME_UNKNOWN) (this.addition as Addition).mayBeApplied = true;
		if (this.refusal !== DONE && !isPassing(reason)) this.dueMs += REFUSED_MS;
	}
}
