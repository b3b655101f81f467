/**
 * Finds the leases that have lapsed in the view of a process (`View.lapsedSeconds`). While the view has keys with a
 * lease, it asks the leader for the store's revision. The leader has vouched for the view once the view has reached the
 * answer. The answers of a watch would not do, because they may come from a member that lags.
 */
import { SHORTEST_LEASE_SECONDS } from "../../../application/access/view.ts";
import { timeToLive } from "../../../core/client/leases.ts";
import { DONE, FORBIDDEN, LEASE_NOT_FOUND } from "../../../core/reasons.ts";
import type { Connection } from "./connection.ts";

const LOOK_MS = 1000;
/** No lease lapses sooner, because an election and the move of a watch to another member are no outage. */
const SILENT_MS_MIN = 12_000;

/** What a voucher needs of its view. */
interface Subject {
	revision(): number;
	/** Reads the store's revision linearizably. */
	probe(): Promise<{ readonly reason: number; readonly revision: number }>;
	/** @returns the lease of each key, with 0 for none; nothing once the view is closed */
	leases(): number[];
	onChange(): void;
}

export class Voucher {
	lapsedSeconds = 0;
	readonly #connection: Connection;
	readonly #view: Subject;
	/** The times of the view's leases, by their ids, as far as the leader has told them. */
	readonly #seconds = new Map<number, number>();
	#vouchedMs = 0;
	/** The leader's last answer, until the view has reached it. */
	#awaited: { readonly revision: number; readonly askedMs: number } | undefined;
	#isAsking = false;
	#timer: NodeJS.Timeout | undefined;

	constructor(connection: Connection, view: Subject) {
		this.#connection = connection;
		this.#view = view;
	}

	/** As `View.leaseSeconds`. The voucher begins its work with this call, when a key with a lease has just arrived. */
	secondsOf(lease: number): number {
		if (this.#timer === undefined) {
			this.#vouchedMs = this.#connection.now();
			this.#timer = setInterval(() => this.#look(), LOOK_MS).unref();
		}
		return this.#seconds.get(lease) ?? SHORTEST_LEASE_SECONDS;
	}

	#look(): void {
		const leases = new Set(this.#view.leases().filter(Boolean));
		for (const id of this.#seconds.keys()) if (!leases.has(id)) this.#seconds.delete(id);
		if (leases.size === 0) {
			clearInterval(this.#timer);
			this.#timer = this.#awaited = undefined;
			return this.#lapse(0);
		}
		if (this.#awaited && this.#view.revision() >= this.#awaited.revision) {
			this.#vouchedMs = Math.max(this.#vouchedMs, this.#awaited.askedMs);
			this.#awaited = undefined;
		}
		if (!this.#awaited && !this.#isAsking) void this.#ask(leases);
		const silentMs = this.#connection.now() - this.#vouchedMs;
		const outlived = [...this.#seconds.values()].filter((seconds) => 1000 * seconds <= silentMs);
		this.#lapse(silentMs < SILENT_MS_MIN ? 0 : Math.max(SHORTEST_LEASE_SECONDS, ...outlived));
	}

	#lapse(seconds: number): void {
		if (seconds === this.lapsedSeconds) return;
		this.lapsedSeconds = seconds;
		this.#view.onChange();
	}

	async #ask(leases: Set<number>): Promise<void> {
		const askedMs = this.#connection.now();
		this.#isAsking = true;
		try {
			const { reason, revision } = await this.#view.probe();
			if (reason !== DONE) return;
			this.#awaited = { revision, askedMs };
			for (const id of leases) if (!this.#seconds.has(id) && !(await this.#learn(id))) return;
		} catch (error) {
			if (this.#connection.isOpen) throw error;
		} finally {
			this.#isAsking = false;
		}
	}

	/**
	 * Asks for the time of a lease. A client key with a prefix is not told if the lease has keys outside that prefix.
	 * @returns false if no leader has answered
	 */
	async #learn(id: number): Promise<boolean> {
		const { reason, seconds } = await this.#connection.call(
			undefined,
			(client, call) => timeToLive(client, call, id, Uint8Array.of(255), 0, 1),
			(call) => ({ seconds: call?.reason === DONE ? call.leaseSeconds : SHORTEST_LEASE_SECONDS }),
		);
		if (reason === DONE || reason === FORBIDDEN || reason === LEASE_NOT_FOUND) this.#seconds.set(id, seconds);
		return this.#seconds.has(id);
	}
}
