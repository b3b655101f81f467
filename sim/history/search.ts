/**
 * The search of Wing and Gong (1993) for an order in which every answer is right, revision by revision, with
 * Lowe's (2017) memory of failed attempts. An answered operation belongs at the revision of its answer.
 * A revision that no answer claims was taken by a write with an unknown outcome: the search tries each
 * candidate. An unknown write may take effect at any time after its call, or never.
 *
 * The keys are independent: most writes touch one key, so the next answer on that key exposes a wrong guess.
 * What answers say about a key (`statements.ts`) rules out many guesses beforehand.
 */
import { Absences } from "./absences.ts";
import { type Effect, effectsOf, isInRange, mayPut } from "./effects.ts";
import type { Answered, Operation } from "./history.ts";
import { isCounted, isTold, type KeyState, NEVER_WRITTEN } from "./key-state.ts";
import { nameOf, type Statements } from "./statements.ts";
import { type Timeline, type Violation, violation } from "./timeline.ts";
import { explain, explainRange } from "./words.ts";

const NONE = -1;

export class Search {
	/** Number of revisions tried. */
	steps = 0;
	/** Why the attempt that got furthest failed. */
	violation: Violation | null = null;
	private deepest = NONE;
	private readonly stepsMax: number;
	private readonly timeline: Timeline;
	private readonly statements: Statements;
	/** All written keys in ascending order, and their index in it. */
	private readonly keys: string[];
	private readonly keyAt = new Map<string, number>();
	/** By key. */
	private readonly states: KeyState[] = [];
	/** By slot in the timeline: the indices of the written keys, their states before, and the guess's place in `order`. */
	private readonly written: number[][] = [];
	private readonly before: KeyState[][] = [];
	private readonly chosen: number[] = [];
	/** By unknown write: whether it has a slot, and the previous write that could be exchanged with it. */
	private readonly isUsed: boolean[] = [];
	private readonly twin: number[] = [];
	private readonly tried = new Set<string>();
	private readonly absences: Absences;
	private readonly order: readonly number[];

	/**
	 * @param stepsMax revisions that are tried before the search gives up
	 * @param order the positions of the unknown writes, in the order in which they are guessed
	 */
	constructor(timeline: Timeline, statements: Statements, stepsMax: number, order: readonly number[]) {
		this.order = order;
		this.stepsMax = stepsMax;
		this.timeline = timeline;
		this.statements = statements;
		for (let slot = 0; slot <= timeline.last; slot++) this.addKey(timeline.writers[slot]);
		for (let i = 0; i < timeline.unknown.length; i++) this.addKey(timeline.unknown[i]);
		this.keys = [...this.keyAt.keys()].sort();
		for (let i = 0; i < this.keys.length; i++) {
			this.keyAt.set(this.keys[i], i);
			this.states.push(NEVER_WRITTEN);
		}
		for (let slot = 0; slot <= timeline.last; slot++) {
			this.written.push([]);
			this.before.push([]);
			this.chosen.push(NONE);
		}
		this.absences = new Absences(timeline, statements.versions, this.keys);
		this.pairTwins();
	}

	private addKey(write: Operation | null): void {
		if (write === null) return;
		if (write.operation !== "deleteRange") this.keyAt.set(write.key, 0);
		if (write.operation === "transaction") this.keyAt.set(write.to, 0);
	}

	/**
	 * Two deletes of a key can be exchanged, and so can two puts whose values nobody saw. The search uses the one
	 * that was called first, which saves half of the guesses or more.
	 */
	private pairTwins(): void {
		const last = new Map<string, number>();
		const { unknown } = this.timeline;
		for (let i = 0; i < unknown.length; i++) {
			const { expected, key, operation, to, value } = unknown[i];
			const { seen } = this.statements;
			this.isUsed.push(false);
			const isSeen = value !== null && (seen.has(nameOf(key, value)) || seen.has(nameOf(to, value)));
			const kind = `${operation} ${key} ${to} ${expected} ${isSeen ? i : ""}`;
			this.twin.push(last.get(kind) ?? NONE);
			last.set(kind, i);
		}
	}

	/** @returns true if there is an order, false if there is none, null if the search gave up */
	run(): boolean | null {
		let slot = 0;
		if (!this.observe(0)) return false;
		while (slot < this.timeline.last) {
			if (this.steps > this.stepsMax) return null;
			slot++;
			const writer = this.timeline.writers[slot];
			const isPlaced = writer === null ? this.isNew(slot) && this.guess(slot, 0) : this.take(slot, writer);
			if (isPlaced) continue;
			slot = this.goBack(slot - 1);
			if (slot === NONE) return false;
		}
		return true;
	}

	/** Goes back to the last guess that has another choice. @returns its slot, or NONE */
	private goBack(from: number): number {
		for (let slot = from; slot > 0; slot--) {
			this.undo(slot);
			if (this.timeline.writers[slot] === null && this.guess(slot, this.chosen[slot] + 1)) return slot;
		}
		return NONE;
	}

	/** Places an answered write. */
	private take(slot: number, writer: Answered): boolean {
		this.steps++;
		const before = this.stateOf(writer.key);
		const effects = this.effectsOf(writer);
		if (effects.length === 0) return this.fail(slot, writer, before);
		this.write(slot, effects, writer);
		if (this.isWriteTold(writer, effects, before)) {
			if (this.observe(slot)) return true;
		} else this.fail(slot, writer, before);
		this.undo(slot);
		return false;
	}

	/** @returns true if a write that has just taken effect got the right answer */
	private isWriteTold(writer: Answered, effects: readonly Effect[], before: KeyState): boolean {
		if (writer.operation === "deleteRange") return isCounted(writer.answer, effects.length);
		const reportsStateBefore = writer.operation === "delete" || writer.operation === "transaction";
		return isTold(writer, writer.answer, reportsStateBefore ? before : this.stateOf(writer.key));
	}

	private effectsOf(write: Operation): Effect[] {
		return effectsOf(write, this.keys, (key) => this.stateOf(key));
	}

	/** Places one of the unknown writes, beginning with place `from` of `order`, at a revision that no answer claims. */
	private guess(slot: number, from: number): boolean {
		const { unknown } = this.timeline;
		let tried = 0;
		for (let place = from; place < unknown.length; place++) {
			const i = this.order[place];
			if (!this.mayStand(slot, i)) continue;
			this.steps++;
			tried++;
			this.isUsed[i] = true;
			this.chosen[slot] = place;
			this.write(slot, this.effectsOf(unknown[i]), unknown[i]);
			if (this.observe(slot)) return true;
			this.undo(slot);
		}
		if (from === 0 && tried === 0) this.failGap(slot);
		return false;
	}

	private mayStand(slot: number, candidate: number): boolean {
		const { after, first, unknown } = this.timeline;
		const { slots, traces } = this.statements;
		const write = unknown[candidate];
		if (this.isUsed[candidate] || after[candidate] >= slot) return false;
		const twin = this.twin[candidate];
		if (twin !== NONE && !this.isUsed[twin]) return false;
		for (const trace of traces[slot])
			if (!mayPut(write, trace.key) || (trace.value !== null && trace.value !== write.value)) return false;
		const own = slots.get(write.id);
		if (own !== undefined && own !== slot) return false;
		const effects = this.effectsOf(write);
		if (effects.length === 0 || !effects.every((effect) => this.mayChange(slot, effect, first))) return false;
		for (let key = 0; key < this.keys.length; key++)
			if (this.isThereAfter(key, effects) && !this.absences.admit(this.keys[key], slot)) return false;
		return true;
	}

	/** @returns true if a key exists when a write has had its effects */
	private isThereAfter(key: number, effects: readonly Effect[]): boolean {
		const effect = effects.find((each) => each.key === this.keys[key]);
		return effect === undefined ? this.states[key].isThere : effect.isPut;
	}

	private mayChange(slot: number, effect: Effect, first: number): boolean {
		const { statements } = this;
		const state = this.stateOf(effect.key);
		// Another client later still read the key as its last write had left it.
		const trace = state.isThere ? statements.traceOf(state.modRevision - first, effect.key) : undefined;
		return (trace === undefined || trace.until < slot) && statements.versions.admit(effect, state, slot);
	}

	private write(slot: number, effects: readonly Effect[], write: Operation): void {
		const keys = effects.map(({ key }) => this.keyAt.get(key) as number);
		this.written[slot] = keys;
		this.before[slot] = keys.map((key) => this.states[key]);
		for (let i = 0; i < keys.length; i++)
			this.states[keys[i]] = this.before[slot][i].after(write, effects[i].isPut, this.timeline.first + slot);
	}

	private undo(slot: number): void {
		const keys = this.written[slot];
		for (let i = 0; i < keys.length; i++) this.states[keys[i]] = this.before[slot][i];
		if (this.timeline.writers[slot] === null) this.isUsed[this.order[this.chosen[slot]]] = false;
	}

	/** @returns true if every read of the store at this revision has a right answer */
	private observe(slot: number): boolean {
		const observers = this.timeline.observers[slot];
		for (let i = 0; i < observers.length; i++) {
			const observer = observers[i];
			if (observer.operation === "range") {
				if (!this.isPage(slot, observer)) return false;
				continue;
			}
			const state = this.stateOf(observer.key);
			if (observer.operation === "deleteRange") {
				if (!isCounted(observer.answer, this.effectsOf(observer).length)) return this.fail(slot, observer, state);
				continue;
			}
			if (!isTold(observer, observer.answer, state)) return this.fail(slot, observer, state);
		}
		return true;
	}

	/** A range reads every key between its ends; a page that was cut reads up to its last key. */
	private isPage(slot: number, range: Answered): boolean {
		const { more, pairs } = range.answer;
		if (range.reason !== "DONE") return this.failRange(slot, range, null, null);
		let next = 0;
		let isCut = false;
		for (let key = 0; key < this.keys.length; key++) {
			const name = this.keys[key];
			const state = this.states[key];
			if (!state.isThere || !isInRange(name, range)) continue;
			if (next === pairs.length && more) {
				isCut = true;
				break;
			}
			const pair = pairs[next];
			if (pair === undefined || pair.key !== name || pair.value !== state.value || !state.isDescribedBy(pair))
				return this.failRange(slot, range, name, state);
			next++;
		}
		if (next < pairs.length) return this.failRange(slot, range, pairs[next].key, this.stateOf(pairs[next].key));
		if (more !== isCut || (range.limit > 0 && pairs.length > range.limit))
			return this.failRange(slot, range, null, null);
		return true;
	}

	private stateOf(key: string): KeyState {
		const at = this.keyAt.get(key);
		return at === undefined ? NEVER_WRITTEN : this.states[at];
	}

	/** Lowe's memory: with the same used writes and state at the same revision, the search fails again. */
	private isNew(slot: number): boolean {
		let name = `${slot}`;
		for (let i = 0; i < this.states.length; i++) name += ` ${this.states[i].name}`;
		for (let i = 0; i < this.isUsed.length; i++) if (this.isUsed[i]) name += `,${i}`;
		if (this.tried.has(name)) return false;
		this.tried.add(name);
		return true;
	}

	/** Keeps the reason if this attempt got further than all others. */
	private fail(slot: number, operation: Answered, state: KeyState): false {
		if (slot > this.deepest) {
			this.deepest = slot;
			const others = state.writer === null ? [] : [state.writer];
			this.violation = violation(operation, explain(operation, state), others);
		}
		return false;
	}

	private failRange(slot: number, range: Answered, key: string | null, state: KeyState | null): false {
		if (slot > this.deepest) {
			this.deepest = slot;
			const others = state === null || state.writer === null ? [] : [state.writer];
			this.violation = { ...violation(range, explainRange(key, state), others), key };
		}
		return false;
	}

	/** Names the operation that saw a revision which no write can have taken. */
	private failGap(slot: number): void {
		if (slot <= this.deepest) return;
		this.deepest = slot;
		const trace = this.statements.traces[slot][0];
		const key = trace?.key ?? null;
		const witness = trace?.by ?? this.nextAnswer(slot);
		const subject = key === null ? "" : ` of key ${key}`;
		const what = `knows of revision ${this.timeline.first + slot}${subject}, which no write can have taken: lost, or done twice`;
		const before = key === null ? null : this.stateOf(key).writer;
		this.violation = {
			...violation(witness, before === null ? what : `${what}; before it`, before === null ? [] : [before]),
			key,
		};
	}

	private nextAnswer(slot: number): Answered {
		for (let at = slot; ; at++) {
			const witness = this.timeline.witnesses[at];
			if (witness !== null) return witness;
		}
	}
}
