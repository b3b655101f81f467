/**
 * Decides what the access token in a link to the boards' web page may do. It makes sure that the board's copy of the
 * store is recent enough for that decision.
 */
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import type { Verb } from "../../core/client/recipes/driver.ts";
import { bytesOf } from "../../core/client/recipes/names.ts";
import { DONE, KEY_NOT_FOUND } from "../../core/reasons.ts";
import { CURRENT } from "../../core/secure/keys.ts";
import { Request } from "../access/call-queue.ts";
import type { LocalView } from "../access/side.ts";
import { clusterKeysOf } from "../member/roster.ts";
import { SavedKeys } from "../member/saved-keys.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { Refusal } from "./http.ts";
import { LINKS_KEY, tokensOf } from "./protocol.ts";

/**
 * How long the board trusts its copy of the store to check the web page's access tokens, before it asks the leader
 * again. So a revoked token can still read for this long.
 */
const FRESH_MS = 1000;
/** How long an HTTP request waits for a leader's answer. This is long enough for an election. */
const PATIENCE_MS = 3000;
/**
 * How many reads from the leader this board may have under way at once: one each for serving the web page, reporting
 * the board's problems, and renewing a lease.
 */
const READS = 3;

export type Waiting<Result> = Generator<undefined, Result, undefined>;

/**
 * A request that the board's web server sends to the cluster. It does not count towards the limit of eight waiting
 * calls that applies to the user's program.
 */
export class PageRequest extends Request {
	readonly startMs: number;
	/** The call's result code, such as DONE. It is undefined until the call has ended. */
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
	/** The salt from which the web page's access token was derived. It is the value of LINKS_KEY in the store. */
	readonly salt: Uint8Array;
}

export function noMajority(): Refusal {
	return new Refusal(503, "This board cannot reach a majority of the boards.");
}

/** Compares two tokens in constant time, so that the timing does not reveal where they differ. */
function isSame(given: string, token: string): boolean {
	let difference = given.length ^ token.length;
	for (let at = 0; at < token.length; at++) difference |= given.charCodeAt(at) ^ token.charCodeAt(at);
	return difference === 0;
}

export class Gate {
	private readonly runtime: Runtime;
	private readonly key = bytesOf(LINKS_KEY);
	/** The latest read from the leader, whose revision shows whether this board's copy of the store is up to date. */
	private read: PageRequest | undefined = undefined;
	private readonly saved: SavedKeys;

	constructor(runtime: Runtime) {
		this.runtime = runtime;
		this.saved = new SavedKeys(runtime.host, this.key);
	}

	/** The board's copy of the store. @throws Refusal if the board has none */
	get view(): LocalView {
		const view = this.runtime.side.local();
		if (view === undefined) throw noMajority();
		return view;
	}

	/**
	 * Authorizes an HTTP request: checks the access token from its URL against an up-to-date copy of the store.
	 * @throws Refusal if the token is invalid, or no leader answers
	 */
	*admit(token = ""): Waiting<Pass> {
		const { runtime, view } = this;
		const revision = view.find(this.key)?.modRevision;
		// Check the token locally first, so that a wrong token causes no request to the leader.
		const pass = this.passOf(token);
		yield* this.catchUp(runtime.nowMs);
		return this.view.find(this.key)?.modRevision === revision ? pass : this.passOf(token);
	}

	/**
	 * Keeps the access tokens' salt in flash, so that links to the web page can be checked after a boot with no majority.
	 */
	turn(nowMs: number): void {
		this.saved.look(nowMs);
		this.saved.save(nowMs);
	}

	/**
	 * Authorizes a request for the web page while the board is cut off from the cluster.
	 * @returns true if the board has no leader, and the access token is valid by the last state that the board knows
	 */
	admitsAlone(token = ""): boolean {
		const { calls, host } = this.runtime;
		const keys = clusterKeysOf(host);
		const salt = this.saved.get(this.key)?.value;
		if (calls.link.hasLeader || !keys || !salt) return false;
		return tokensOf(keys.cipher, keys.clients[CURRENT], salt)?.some((each) => isSame(token, each)) === true;
	}

	private passOf(token: string): Pass {
		const { calls, host } = this.runtime;
		const keys = clusterKeysOf(host);
		if (keys === undefined) throw new Refusal(409, "The page needs a cluster with a key (docs/security.md).");
		const salt = this.view.get(this.key)?.value;
		const tokens = salt && tokensOf(keys.cipher, keys.clients[CURRENT], salt);
		const { 0: mayRead, 1: mayWrite } = (tokens ?? []).map((each) => isSame(token, each));
		if (salt && (mayRead || mayWrite)) return { mayWrite, salt };
		if (!calls.link.hasLeader || (salt && !tokens)) throw noMajority();
		throw new Refusal(403, "The link is wrong, or it was revoked. `balsa page` prints the valid links.");
	}

	/** Waits until the board's copy of the store has every write that finished at least FRESH_MS before `startMs`. */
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
