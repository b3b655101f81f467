/**
 * `Cluster.watch` without a copy of the store. It reads the keys from the leader, and then watches from the revision of that
 * read. If it falls behind the history, it reads the keys again and reports the difference.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { textFrom, valueAt } from "../../../core/application/data";
import { guarded, isPassing } from "../../../core/application/errors";
import type { Activity } from "../../../core/application/runtime";
import { isHidden, type OnChange } from "../../../core/application/watcher";
import { RETRY_MS_MIN } from "../../../core/client/timing";
import { COMPACTED, DONE, reasonName } from "../../../core/reasons";
import { CALLBACK_WATCH } from "../../../core/text/thrown";
import type { RangeAnswer } from "./answers";
import { withPrefix } from "./data";
import { readRange } from "./range";
import type { RemoteHost } from "./remote-host";
import { WatchFailure, watchRange } from "./watch";

function hexOf(key: Uint8Array): string {
	return Buffer.from(key).toString("hex");
}

export class RemoteWatcher implements Activity {
	readonly #host: RemoteHost;
	readonly #prefix: Uint8Array;
	readonly #onChange: OnChange<never>;
	readonly #asBytes: boolean;
	readonly #closing = new AbortController();
	/** The keys that exist as far as the program knows, by their hexadecimal digits. */
	readonly #known = new Map<string, Uint8Array>();
	/** The program has got all changes up to this revision. */
	#revision = 0;

	constructor(host: RemoteHost, prefix: Uint8Array, onChange: OnChange<never>, asBytes: boolean) {
		this.#host = host;
		this.#prefix = prefix;
		this.#onChange = onChange;
		this.#asBytes = asBytes;
		void this.#run();
	}

	get isOver(): boolean {
		return this.#closing.signal.aborted;
	}

	turn(): number {
		return Infinity;
	}

	close(): void {
		this.#closing.abort();
	}

	async #run(): Promise<void> {
		while (!this.isOver) {
			const reason = await this.#follow().catch((error) => {
				if (error instanceof WatchFailure) return error.reason;
				if (this.isOver) return DONE;
				throw error;
			});
			if (this.isOver) return;
			if (reason !== COMPACTED && !isPassing(reason)) return this.#giveUp(reason);
			await sleep(RETRY_MS_MIN, undefined, { ref: false });
		}
	}

	#giveUp(reason: number): void {
		const prefix = textFrom(this.#prefix, 0, this.#prefix.length);
		this.#host.print(
			`${reasonName(reason)}: the cluster refuses the watch of "${prefix}", so it has ended. Check the prefix, and the rights of the client key (\`balsa user list\`)`,
		);
		this.close();
	}

	/**
	 * Reads the keys, and then follows their changes.
	 * @returns why the read has failed, or DONE after `close`
	 */
	async #follow(): Promise<number> {
		const { connection } = this.#host;
		const [from, to] = withPrefix(this.#prefix);
		const present = await readRange(connection, from, to, {});
		if (present.reason !== DONE) return present.reason;
		// Pages of different revisions have no revision from which a watch could continue.
		if (!present.isOneState) return COMPACTED;
		this.#reportDifference(present);
		const options = { revision: this.#revision + 1, isResumed: true, signal: this.#closing.signal };
		for await (const { events, revision } of watchRange(connection, from, to, options)) {
			for (const { isDeletion, key, value } of events) this.#report(key, isDeletion ? undefined : value);
			this.#revision = revision;
		}
		return DONE;
	}

	#reportDifference({ pairs, revision }: RangeAnswer): void {
		const present = new Set(pairs.map(({ key }) => hexOf(key)));
		for (const [hex, key] of this.#known) if (!present.has(hex)) this.#report(key, undefined);
		for (const { key, modRevision, value } of pairs) if (modRevision > this.#revision) this.#report(key, value);
		this.#revision = revision;
	}

	/** @param bytes undefined for a deletion */
	#report(key: Uint8Array, bytes: Uint8Array | undefined): void {
		const name = textFrom(key, 0, key.length);
		if (this.isOver || isHidden(name)) return;
		if (bytes === undefined) this.#known.delete(hexOf(key));
		else this.#known.set(hexOf(key), key);
		const value = bytes && valueAt(bytes, 0, bytes.length, this.#asBytes);
		guarded(this.#host.runtime, CALLBACK_WATCH, `the watch of ${name}`, () => this.#onChange(name, value as never));
	}
}
