/**
 * Watches of single keys, each of which checks that it is told every write once and in order. A watch that is slower than
 * the writers ends as COMPACTED, and begins again.
 */
import { COMPACTED } from "../../../core/reasons.ts";
import { expect } from "../../../host/emulator/expect.ts";
import type { BalsaClient } from "../../../platform/node/client/client.ts";
import { WatchFailure } from "../../../platform/node/client/watch.ts";
import type { Boards } from "./boards.ts";

export class Watchers {
	/** Events that all watches were told. */
	events = 0;
	readonly #client: BalsaClient;
	readonly #controllers: AbortController[] = [];
	readonly #all: Promise<unknown>;

	private constructor(client: BalsaClient, keys: readonly string[]) {
		this.#client = client;
		this.#all = Promise.all(keys.map((key) => this.#watch(key)));
		// `close` reports a failure.
		this.#all.catch(() => {});
	}

	/** Watches keys that nobody deletes, all at one member. */
	static async open(boards: Boards, id: number, keys: readonly string[]): Promise<Watchers> {
		return new Watchers(await boards.open([id]), keys);
	}

	async #watch(key: string): Promise<void> {
		const controller = new AbortController();
		this.#controllers.push(controller);
		for (;;) {
			try {
				return await this.#follow(key, controller.signal);
			} catch (error) {
				if (!(error instanceof WatchFailure) || error.reason !== COMPACTED) throw error;
			}
		}
	}

	/** Watches a key from now on. */
	async #follow(key: string, signal: AbortSignal): Promise<void> {
		let version = 0;
		for await (const { events } of this.#client.watch(key, undefined, { signal })) {
			expect(events.length === 1, `a watch of ${key} to be told one event a revision`, `${events.length}`);
			const seen = events[0].version;
			expect(version === 0 || seen === version + 1, `the watch of ${key} to be told version ${version + 1}`, `${seen}`);
			version = seen;
			this.events++;
		}
	}

	/** @throws Unmet if a watch missed an event, or was told one twice */
	async close(): Promise<void> {
		for (const controller of this.#controllers) controller.abort();
		await this.#all;
		this.#client.destroy();
	}
}
