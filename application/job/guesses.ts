/**
 * Without a copy of the store, `get` gives `undefined` also for a key that exists. Such a read is a guess, and so is an
 * empty `list`, a watch that is still silent, and a value of `lastKnown`. When the copy arrives, each wrong guess takes
 * back the "on" that the program may have computed from it:
 *
 *   pump.write(get("mode") !== "off")      void: the pin is off until the next write
 *   mode = get("mode") … write(mode …)     doubtful, because the write has come later, and may be unrelated: the pin does
 *                                          not start before the program has had time to read and to write again
 *   pump.write(get(…) …); valve.write(1)   a constant, which stands
 */
import { compare } from "../../core/bytes.ts";
import type { Finding } from "../../core/wire/problems.ts";
import type { LocalView } from "../access/side.ts";
import { textOf } from "../runtime/data.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";
import type { Habit } from "./habit.ts";

/** The last guess stands for all further ones. A set of guesses is a number with a bit for each. */
const GUESSES_MAX = 16;
/** The time that a program gets, after the copy has arrived, to replace a doubtful write. */
const DOUBT_MS = 15_000;
/** An output whose void write has not been replaced for so long is listed as a warning. */
const VOID_MS = 60_000;

type Verb = "get" | "list" | "watch";

interface Guess {
	readonly verb: Verb;
	/** For `list` and `watch`, the prefix. */
	readonly key: Uint8Array;
	readonly value: string | undefined;
}

/** What this file needs of the class of that name, which imports it. */
interface JobOutput extends Habit {
	readonly pin: number;
	readonly isOn: boolean;
	readonly outputs: { readonly owner: { readonly heldToken: number; readonly isOpen: boolean } };
	isWanted: boolean;
	want(isOn: boolean): void;
}

/** An output's last write, which was "on". */
interface Claim {
	readonly output: JobOutput;
	/** The guesses that the same code had just made. */
	readonly sources: number;
	/** The guesses that the program may have kept in variables. */
	readonly suspects: number;
	readonly hadCopy: boolean;
	/** When the write takes effect after all; Infinity if it is void. */
	dueMs: number;
}

function beginsWith(key: Uint8Array, prefix: Uint8Array): boolean {
	return compare(key, 0, Math.min(key.length, prefix.length), prefix, 0, prefix.length) === 0;
}

class Guesses implements Activity {
	isOver = false;
	private readonly runtime: Runtime;
	private readonly all: Guess[] = [];
	private claims: Claim[] = [];
	/** The guesses that no later read has replaced. */
	private kept = 0;
	/** The guesses since the last turn. A read that follows a write begins a new set. */
	private fresh = 0;
	/** What has followed the fresh guesses: the opening of an output, or a write with a level of this type. */
	private sequel: "opening" | "boolean" | "number" | undefined = undefined;
	private wrong = 0;
	/** The guesses that a watch corrects as soon as the copy is there. */
	private watched = 0;
	/** When the guesses were compared with the copy; Infinity until then. */
	private judgedMs = Infinity;

	constructor(runtime: Runtime) {
		this.runtime = runtime;
	}

	get isPassive(): boolean {
		return true;
	}

	noteRead(verb: Verb, key: Uint8Array, value: string | undefined, hasCopy: boolean): void {
		const { all } = this;
		if (this.sequel) this.fresh = 0;
		this.sequel = undefined;
		let index = -1;
		for (let at = 0; at < all.length; at++) {
			if (all[at].verb !== verb || all[at].key.length !== key.length || !beginsWith(key, all[at].key)) continue;
			this.kept &= ~(1 << at);
			if (all[at].value === value) index = at;
		}
		if (hasCopy) return;
		if (index < 0) index = this.add(verb, key, value);
		this.kept |= 1 << index;
		if (verb !== "watch") this.fresh |= 1 << index;
		this.judgedMs = Infinity;
		this.runtime.host.wake();
	}

	private add(verb: Verb, key: Uint8Array, value: string | undefined): number {
		const { all } = this;
		if (all.length < GUESSES_MAX - 1) all.push({ verb, key, value });
		else all[GUESSES_MAX - 1] ??= { verb: "list", key: new Uint8Array(0), value: undefined };
		return all.length - 1;
	}

	noteOpening(): void {
		this.sequel ??= "opening";
	}

	/** @returns whether the output may be on after this write */
	allows(output: JobOutput, level: number | boolean): boolean {
		const hadCopy = this.runtime.isReady;
		const hadClaim = this.forget(output);
		const { fresh, sequel } = this;
		const isNumber = typeof level === "number";
		if (sequel === undefined || sequel === "opening") this.sequel = isNumber ? "number" : "boolean";
		if (!level) return false;
		// Nobody can see where a level comes from. But a comparison gives a boolean, and a constant is usually 1.
		const followsGuess = fresh !== 0 && !(isNumber && sequel === "boolean");
		if (isNumber && !followsGuess && !hadClaim && (hadCopy || output.gapMs === undefined)) return true;
		// `if (isWanted) job.output(4).write(1)` is never repeated. That program closes the job if it has been wrong.
		const sources = followsGuess && !(isNumber && sequel === "opening") ? fresh : 0;
		const claim = { output, sources, suspects: this.kept, hadCopy, dueMs: 0 };
		if (this.judgedMs < Infinity && this.stands(claim)) return true;
		this.claims.push(claim);
		// A holder can lose its copy for a moment. Only an output that needs no majority starts on a guess.
		return this.judgedMs === Infinity && (output.isWanted || output.outputs.owner.heldToken === 0);
	}

	/** @returns true if the output had a claim */
	private forget(output: JobOutput): boolean {
		const at = this.claims.findIndex((claim) => claim.output === output);
		if (at >= 0) this.claims.splice(at, 1);
		return at >= 0;
	}

	/** Decides on a write once the wrong guesses are known. If it does not stand, this sets its `dueMs`. */
	private stands(claim: Claim): boolean {
		const { hadCopy, output, sources, suspects } = claim;
		const nextWriteMs = hadCopy ? 0 : output.writtenMs + 2 * (output.gapMs ?? 0);
		claim.dueMs = sources & this.wrong ? Infinity : Math.max(this.judgedMs + DOUBT_MS, Math.ceil(nextWriteMs));
		if (claim.dueMs === Infinity) return false;
		// A mere doubt never stops a machine that runs.
		const isDoubtful = (suspects & this.wrong & ~(hadCopy ? this.watched : 0)) !== 0 && !output.isOn;
		return !isDoubtful || this.runtime.nowMs >= claim.dueMs;
	}

	private judge(copy: LocalView): void {
		const { all, runtime } = this;
		this.wrong = 0;
		for (let at = 0; at < all.length; at++) {
			const { key, value, verb } = all[at];
			if (verb === "get" ? copy.value(key, false) !== value : this.hasKeys(key)) this.wrong |= 1 << at;
			if (all.some((other) => other.verb === "watch" && beginsWith(key, other.key))) this.watched |= 1 << at;
		}
		this.judgedMs = runtime.nowMs;
		for (const claim of this.claims) claim.output.isWanted = this.stands(claim);
		this.claims = this.claims.filter(({ output }) => !output.isWanted);
		runtime.host.wake();
	}

	private hasKeys(prefix: Uint8Array): boolean {
		for (const _ of this.runtime.side.pairs(prefix, true)) return true;
		return false;
	}

	/** Judges after all other activities, so that a pin stays on if a watch writes it again in this turn. */
	private judgeLast(copy: LocalView): void {
		const turn = () => {
			this.judge(copy);
			return Infinity;
		};
		this.runtime.begin({ isOver: true, close() {}, turn });
	}

	turn(nowMs: number): number {
		this.fresh = 0;
		if (this.isOver) return Infinity;
		if (this.judgedMs === Infinity) {
			const copy = this.runtime.side.local();
			if (copy) this.judgeLast(copy);
			return Infinity;
		}
		const { claims } = this;
		const endMs = (this.kept & this.wrong & ~this.watched) === 0 ? 0 : this.judgedMs + DOUBT_MS;
		let dueMs = nowMs < endMs ? endMs : Infinity;
		for (let at = 0; at < claims.length; at++) {
			const { output } = claims[at];
			if (nowMs >= claims[at].dueMs) output.want(true);
			if (output.isWanted || !output.outputs.owner.isOpen) claims.splice(at--, 1);
			else dueMs = Math.min(dueMs, claims[at].dueMs);
		}
		if (claims.length === 0 && nowMs >= endMs) this.close();
		return dueMs;
	}

	problem(): Finding | undefined {
		if (this.runtime.nowMs < this.judgedMs + VOID_MS) return undefined;
		const claim = this.claims.find(({ dueMs }) => dueMs === Infinity);
		if (!claim) return undefined;
		const { key } = this.all[31 - Math.clz32(claim.sources & this.wrong)];
		const text = `pin ${claim.output.pin} is off until it is written again, because "${textOf(key)}" was not known yet`;
		return { code: "PROGRAM_ERROR", name: `pin ${claim.output.pin}`, text, isWarning: true };
	}

	close(): void {
		this.isOver = true;
		delete this.runtime.guesses;
	}
}

export function guessesOf(runtime: Runtime): Guesses | undefined {
	return runtime.guesses as Guesses | undefined;
}

/**
 * Call it for each read of the program from this board's copy, after `Side.local`.
 * @param value what the program gets for a key although there is no copy
 */
export function noteRead(runtime: Runtime, verb: Verb, key: Uint8Array, value?: string): void {
	const hasCopy = runtime.side.isReady;
	if (!hasCopy && runtime.side.isMember && runtime.host.outputs)
		runtime.guesses ??= runtime.begin(new Guesses(runtime));
	guessesOf(runtime)?.noteRead(verb, key, value, hasCopy);
}
