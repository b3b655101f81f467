/**
 * The expiry of queue items. Boards have no common clock, so an item's expiry time is stored by the clock of the
 * member that was the Raft leader at the push. A board that has read that clock can tell later, by its own clock,
 * whether the item may have expired. Any other board cannot know the age, and treats the item as expired.
 */
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import type { Note } from "../../core/client/keys.ts";
import { OPERATION_METRICS } from "../../core/wire/client-messages.ts";
import { KeyRequest, Wait } from "../calls/waiting.ts";
import { DRIFT } from "../job/lease.ts";
import { type Report, reportOf } from "../member/report.ts";
import type { Runtime } from "../runtime/runtime.ts";

/** How many leaders' clock readings a board keeps, to tell when queue items expire. */
const CLOCKS_MAX = 3;
/** The timeout for reading the leader's clock. It is short, because the request goes to one member, which may have died. */
const ANSWER_MS = 2000;

interface Reading {
	readonly report: Report;
	readonly revision: number;
}

/**
 * A request for the leader's clock. It first reads a key, which makes the client find the leader, and then asks that
 * member for its uptime. A failure restarts both steps.
 */
class Question extends KeyRequest<Reading | undefined> {
	private readonly clocks: Clocks;
	/** The store's revision, from the read that finds the leader; -1 until that read is answered. */
	private revision = -1;

	constructor(wait: Wait, key: Uint8Array, clocks: Clocks) {
		super(wait, key);
		this.clocks = clocks;
	}

	protected override get timeoutMs(): number {
		return Math.min(this.wait.timeoutMs, this.revision < 0 ? Infinity : ANSWER_MS);
	}

	override begin(client: Client, call: number): number {
		return this.revision < 0 ? super.begin(client, call) : client.ask(call, client.question(OPERATION_METRICS));
	}

	protected result(call: Call): Reading | undefined {
		if (this.revision >= 0) return { report: reportOf(call, this.runtime.host.limits), revision: this.revision };
		this.revision = call.revision;
		return undefined;
	}

	protected override settle(reading: Reading | undefined): void {
		if (!reading) return this.repeat();
		this.clocks.keep(reading.report);
		super.settle(reading);
	}

	protected override fail(reason: number): void {
		this.revision = -1;
		super.fail(reason);
	}
}

export class Clocks {
	private reports: Report[] = [];
	/**
	 * A queue item's expiry time refers to one leader's clock. This is the id of the last such clock that `meet` tried to
	 * read, kept so that a failed read is not repeated.
	 */
	private met = "";

	/**
	 * Reads the leader's clock.
	 * @param key any key that this board may read, which serves to find the leader
	 */
	ask(wait: Wait, key: Uint8Array): Promise<Reading> {
		return new Question(wait, key, this).insist() as Promise<Reading>;
	}

	keep(report: Report): void {
		this.reports = [report, ...this.reports.filter(({ clock }) => clock !== report.clock)].slice(0, CLOCKS_MAX);
	}

	/**
	 * Reads the leader's clock in the background, if an item's expiry time refers to a clock that this board does not
	 * know. That helps only while the leader is the same as at the item's push.
	 */
	meet({ clock }: Note, runtime: Runtime, key: Uint8Array): void {
		if (clock === "" || clock === this.met || this.reports.some((one) => one.clock === clock)) return;
		this.met = clock;
		this.ask(new Wait(runtime, "", { timeoutMs: ANSWER_MS }), key).catch(() => {});
	}

	hasExpired({ clock, endMs }: Note, nowMs: number): boolean {
		if (clock === "") return false;
		const report = this.reports.find((one) => one.clock === clock);
		return !report || report.uptimeMs + 1 + DRIFT * (nowMs - report.sentMs) >= endMs;
	}
}

/**
 * @returns the metadata of a new queue item: no delivery attempts yet, and an expiry time on the leader's clock that is
 * at most `leftMs` from now
 */
export function expiringNote({ clock, uptimeMs }: Report, leftMs: number): Note {
	return { takes: 0, failures: 0, boards: "", clock, endMs: uptimeMs + Math.floor(Math.max(0, leftMs) / DRIFT) };
}
