/**
 * What a stream of watches sends. It takes a revision from a watch only when the client can take more, so a slow client
 * costs no memory, and its watches take turns.
 */
import type { Writable } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { DONE } from "../../../core/reasons.ts";
import type { Backend } from "../backend.ts";
import type { Present } from "../feeds/feed.ts";
import type { OneWatch } from "./one-watch.ts";

/** After so many turns of its watches, a stream lets other clients be served. */
const TURNS = 256;

export class WatchSender {
	readonly #backend: Backend;
	readonly #call: Writable;
	readonly #ended: (watch: OneWatch) => void;
	readonly #failed: (error: unknown) => void;
	/** Watches that may have something to send. */
	readonly #due = new Set<OneWatch>();
	#isSending = false;
	#isOpen = true;
	/** The highest revision of an event that was taken. */
	#highest = 0;
	/** While a progress is prepared: its revision, which no event may pass, and the watches that have not reached it. */
	#last = Number.POSITIVE_INFINITY;
	readonly #behind = new Set<OneWatch>();
	/** Watches that may have later events meanwhile. */
	readonly #held = new Set<OneWatch>();
	#reached: () => void = () => undefined;
	/** Those who wait until the client can take more. */
	readonly #waiting: (() => void)[] = [];

	/** @param ended gets a watch whose follower has ended */
	constructor(backend: Backend, call: Writable, ended: (watch: OneWatch) => void, failed: (error: unknown) => void) {
		this.#backend = backend;
		this.#call = call;
		this.#ended = ended;
		this.#failed = failed;
		call.on("drain", () => this.#open());
	}

	/** @param revision of its header, by default the latest one that the gateway knows */
	send(response: object, revision?: number): void {
		const header = this.#backend.header(
			this.#backend.latest,
			revision ?? Math.max(this.#backend.latest.revision, this.#highest),
		);
		if (this.#isOpen) this.#call.write({ header, ...response });
	}

	/** Waits while the client is slow. */
	async room(): Promise<void> {
		if (this.#isOpen && this.#call.writableNeedDrain) await new Promise<void>((go) => this.#waiting.push(go));
	}

	add(watch: OneWatch): void {
		watch.follower.wake = () => this.#wake(watch);
		this.#wake(watch);
	}

	remove(watch: OneWatch): void {
		watch.follower.wake = () => undefined;
		this.#due.delete(watch);
		this.#held.delete(watch);
		this.#arrived(watch);
	}

	close(): void {
		this.#isOpen = false;
		this.#open();
	}

	/**
	 * Tells a revision that is not below the present or an event that was sent, once the watches have sent all up to it.
	 * Clients go on after that revision when they have lost their connection.
	 * @param tell sends the responses. Later events wait until then
	 */
	async progress(watches: readonly OneWatch[], present: Present, tell: (revision: number) => void): Promise<void> {
		const revision = Math.max(present.revision, this.#highest);
		this.#last = revision;
		await new Promise<void>((resolve) => {
			this.#reached = resolve;
			for (const watch of watches) this.#behind.add(watch);
			for (const { follower } of watches) follower.hurry(revision, present.member);
			for (const watch of watches) this.#wake(watch);
			if (watches.length === 0) resolve();
		});
		tell(revision);
		this.#last = Number.POSITIVE_INFINITY;
		this.#highest = revision;
		for (const watch of this.#held) this.#wake(watch);
		this.#held.clear();
	}

	#open(): void {
		for (const go of this.#waiting.splice(0)) go();
	}

	#arrived(watch: OneWatch): void {
		if (this.#behind.delete(watch) && this.#behind.size === 0) this.#reached();
	}

	#wake(watch: OneWatch): void {
		this.#due.add(watch);
		if (!this.#isSending) this.#sendAll().catch(this.#failed);
	}

	async #sendAll(): Promise<void> {
		this.#isSending = true;
		for (let turns = 1; this.#due.size > 0; turns++) {
			if (turns % TURNS === 0) await setImmediate();
			await this.room();
			const [watch] = this.#due;
			if (this.#due.delete(watch)) await this.#sendNext(watch);
		}
		this.#isSending = false;
	}

	async #sendNext(watch: OneWatch): Promise<void> {
		const { follower } = watch;
		const found = follower.take(this.#last);
		if (follower.reason !== DONE) return this.#ended(watch);
		if (found === undefined) {
			if (follower.isRecalling || follower.told < this.#last) return;
			this.#held.add(watch);
			return this.#arrived(watch);
		}
		this.#highest = Math.max(this.#highest, found.revision);
		const responses = await watch.responsesOf(this.#backend.client, found.events);
		if (watch.isStopped) return;
		for (const response of responses) this.send(response, found.revision);
		watch.isQuiet &&= responses.length === 0;
		this.#due.add(watch);
	}
}
