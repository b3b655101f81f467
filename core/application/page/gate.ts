/** Decides what a token may do, and makes sure that the board's copy of the store is recent enough to tell. */
import type { Call } from "../../client/call";
import type { Client } from "../../client/client";
import type { Verb } from "../../client/recipes/driver";
import { bytesOf } from "../../client/recipes/names";
import { OPERATIONS_LEVEL } from "../../level";
import { DONE, KEY_NOT_FOUND } from "../../reasons";
import { CURRENT } from "../../secure/keys";
import { Request } from "../calls";
import { clusterKeysOf, levelOf } from "../member/roster";
import { SavedKeys } from "../member/saved-keys";
import type { Runtime } from "../runtime";
import type { LocalView } from "../side";
import { Refusal } from "./http";
import { LINKS_KEY, tokensOf } from "./protocol";

/** Requests within this interval share one read from the leader. So a revoked link can still read for this long. */
const FRESH_MS = 1000;
/** How long a request waits for a leader. An election fits into it. */
const PATIENCE_MS = 3000;
/** The client needs so many reads at a time: the page's own, the report of problems, and the renewal of a lease. */
const READS = 3;

export type Waiting<Result> = Generator<undefined, Result, undefined>;

/** A request of the page to the cluster. It does not count towards the program's limit of eight waiting calls. */
export class PageRequest extends Request {
	readonly startMs: number;
	/** Undefined until the call has ended. */
	reason: number | undefined = undefined;
	revision = 0;
	holds = false;
	private readonly verb: Verb;

	constructor(runtime: Runtime, timeoutMs: number, verb: Verb) {
		super();
		this.startMs = runtime.nowMs;
		this.verb = verb;
		runtime.calls.add(this, this.startMs + timeoutMs);
	}

	override get isUrgent(): boolean {
		return true;
	}

	begin(client: Client, call: number): number {
		return this.verb(client, call);
	}

	end(reason: number, call: Call | null): void {
		this.reason = reason;
		this.revision = call?.revision ?? 0;
		this.holds = call?.holds === true;
	}
}

export interface Pass {
	readonly mayWrite: boolean;
	/** The value of LINKS_KEY for which the token is valid. */
	readonly salt: Uint8Array;
}

export function noMajority(): Refusal {
	return new Refusal(503, "This board cannot reach a majority of the boards.");
}

/** Takes the same time wherever the two differ. */
function isSame(given: string, token: string): boolean {
	let difference = given.length ^ token.length;
	for (let at = 0; at < token.length; at++) difference |= given.charCodeAt(at) ^ token.charCodeAt(at);
	return difference === 0;
}

export class Gate {
	private readonly runtime: Runtime;
	private readonly key = bytesOf(LINKS_KEY);
	/** The latest linearizable read. */
	private read: PageRequest | undefined = undefined;
	declare private saved?: SavedKeys;

	constructor(runtime: Runtime) {
		this.runtime = runtime;
	}

	/** The board's copy of the store. @throws Refusal if the board has none */
	get view(): LocalView {
		const view = this.runtime.side.local();
		if (view === undefined) throw noMajority();
		return view;
	}

	/**
	 * Checks a link's token against an up-to-date copy of the store. @throws Refusal if it is invalid, or no leader
	 * answers
	 */
	*admit(token = ""): Waiting<Pass> {
		const { runtime, view } = this;
		const revision = view.find(this.key)?.modRevision;
		// Check the token locally first, so that a wrong one causes no request to the leader.
		const pass = this.passOf(token);
		yield* this.catchUp(runtime.nowMs);
		return this.view.find(this.key)?.modRevision === revision ? pass : this.passOf(token);
	}

	/** Keeps the tokens' salt in the snapshot, so that links can be checked after a boot without a majority. */
	turn(nowMs: number): void {
		if (!this.saved && levelOf(this.runtime.host) < OPERATIONS_LEVEL) return;
		this.saved ??= new SavedKeys(this.runtime.host, this.key);
		this.saved.look(nowMs);
		this.saved.save(nowMs);
	}

	/** @returns true if the board has no leader, and the token is valid according to the last state that the board knows */
	admitsAlone(token = ""): boolean {
		const { calls, host } = this.runtime;
		const keys = clusterKeysOf(host);
		const salt = this.saved?.get(this.key)?.value;
		if (calls.link.hasLeader || !keys || !salt) return false;
		return tokensOf(keys.cipher, keys.clients[CURRENT], salt)?.some((each) => isSame(token, each)) === true;
	}

	private passOf(token: string): Pass {
		const { calls, host } = this.runtime;
		const keys = clusterKeysOf(host);
		if (keys === undefined) throw new Refusal(409, "The page needs a cluster with a key (docs/security.md).");
		const salt = this.view.get(this.key)?.value;
		const tokens = salt && tokensOf(keys.cipher, keys.clients[CURRENT], salt);
		const [mayRead, mayWrite] = (tokens ?? []).map((each) => isSame(token, each));
		if (salt && (mayRead || mayWrite)) return { mayWrite, salt };
		if (!calls.link.hasLeader || (salt && !tokens)) throw noMajority();
		throw new Refusal(403, "The link is wrong, or it was revoked. `balsa page` prints the valid links.");
	}

	/** Waits until the copy has all that was written FRESH_MS before a request. */
	private *catchUp(startMs: number): Waiting<void> {
		const { runtime } = this;
		const endMs = Math.min(startMs, runtime.calls.link.leaderlessSinceMs ?? startMs) + PATIENCE_MS;
		for (; runtime.nowMs < endMs; yield) {
			const { read } = this;
			const isDone = read?.reason === DONE || read?.reason === KEY_NOT_FOUND;
			if (read && isDone && read.startMs + FRESH_MS > startMs) {
				if (this.view.reach(read.revision)) return;
			} else if (!read || (read.reason !== undefined && runtime.nowMs >= read.startMs + FRESH_MS)) this.beginRead();
		}
		throw noMajority();
	}

	private beginRead(): void {
		const { key, runtime } = this;
		runtime.calls.link.client?.attempts.allowReads(READS);
		this.read = new PageRequest(runtime, FRESH_MS, (client, call) => client.get(call, key, 0, key.length));
	}
}
