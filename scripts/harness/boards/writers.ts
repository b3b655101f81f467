/** Several clients that write at the same time, and the sum of their results. */
import { waitFor } from "../../../host/emulator/expect.ts";
import { type Boards, ELECTION_MS_MAX } from "./boards.ts";
import { Writer } from "./writer.ts";

export class Writers {
	readonly #boards: Boards;
	readonly #all: readonly Writer[];
	#running: Promise<unknown> = Promise.resolve();
	/** The errors that a writer found. */
	#failure: unknown;

	constructor(boards: Boards, all: readonly Writer[]) {
		this.#boards = boards;
		this.#all = all;
	}

	/**
	 * Opens `count` writers, each with its own session.
	 * @param name a name that no other writers have
	 * @param timeoutMs time limit for each of their calls
	 */
	static async open(boards: Boards, name: string, count: number, timeoutMs?: number): Promise<Writers> {
		const clients = await Promise.all(Array.from({ length: count }, () => boards.open(undefined, timeoutMs)));
		return new Writers(
			boards,
			clients.map((client, at) => new Writer(client, `${name}${at}`)),
		);
	}

	/** @returns one group with the writers of both */
	with(others: Writers): Writers {
		return new Writers(this.#boards, [...this.#all, ...others.#all]);
	}

	sum(of: (writer: Writer) => number): number {
		return this.#all.reduce((total, writer) => total + of(writer), 0);
	}

	get acknowledged(): number {
		return this.sum((writer) => writer.acknowledged);
	}

	/** The longest time from a write to its answer, in milliseconds. */
	get slowestMs(): number {
		return Math.round(Math.max(...this.#all.map((writer) => writer.slowestMs)));
	}

	onAcknowledged(told: () => void): void {
		for (const writer of this.#all) writer.onAcknowledged = told;
	}

	/** Spreads `count` writes over the writers. */
	async write(count: number): Promise<void> {
		return this.#share(count, (writer, share) => writer.write(share));
	}

	/** Does the same, with checked reads between the writes. @throws Unmet */
	async work(count: number): Promise<void> {
		return this.#share(count, (writer, share) => writer.work(share));
	}

	async #share(count: number, work: (writer: Writer, share: number) => Promise<void>): Promise<void> {
		const { length } = this.#all;
		await Promise.all(this.#all.map((writer, at) => work(writer, Math.floor((count + at) / length))));
	}

	/** Lets all of them write and read until `stop`. @param pauseMs of each writer after each write */
	start(pauseMs = 0): void {
		this.#running = Promise.all(this.#all.map((writer) => writer.run(pauseMs))).catch(
			(error) => (this.#failure ??= error),
		);
	}

	/** @throws Unmet if a running writer found an error */
	check(): void {
		if (this.#failure !== undefined) throw this.#failure;
	}

	/** Lets them begin no further call. */
	halt(): void {
		for (const writer of this.#all) writer.stop();
	}

	/** Does the same, and waits for their last calls. @throws Unmet like `check` */
	async stop(): Promise<void> {
		this.halt();
		await this.#running;
		this.check();
	}

	/** Closes their sessions. */
	async close(): Promise<void> {
		await Promise.all(this.#all.map((writer) => writer.close()));
	}

	/** Deletes their keys and closes their sessions. */
	async remove(): Promise<void> {
		await Promise.all(this.#all.map((writer) => writer.remove()));
	}

	/** Waits until each of them has `more` writes acknowledged. @throws Unmet */
	async progress(more = 1, limitMs = 2 * ELECTION_MS_MAX): Promise<void> {
		const counts = () => this.#all.map((writer) => writer.acknowledged);
		const goals = counts().map((acknowledged) => acknowledged + more);
		await waitFor(
			"every client to be answered",
			limitMs,
			counts,
			(seen) => seen.every((acknowledged, at) => acknowledged >= goals[at]),
			(seen) => `acknowledged ${seen.join(" ")} of ${goals.join(" ")}`,
		);
	}

	/**
	 * Reads everything that was written. @throws Unmet if a write is lost or was applied twice, or if the states of
	 * `ids` differ
	 */
	async readBack(ids?: readonly number[]): Promise<void> {
		const client = await this.#boards.open();
		await Promise.all(this.#all.map((writer) => writer.check(client)));
		client.destroy();
		await this.#boards.settle(ids);
	}
}
