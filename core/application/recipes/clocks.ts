/**
 * The age of items. Boards have no common clock, so an item's note says when it expires by the clock of the member that
 * was the Raft leader at its push. A board that has read that clock can tell later, by its own clock, whether the time
 * may have come. For any other board the age is unknown, and the item has expired.
 */
import type { Note } from "../../client/keys";
import { OPERATION_METRICS } from "../../wire/client-messages";
import { DRIFT } from "../expiry";
import { type Report, reportOf } from "../member/report";
import { promise } from "../promised";
import type { Runtime } from "../runtime";
import { Wait } from "../waiting";

/** How many leaders' clocks a board remembers. */
const CLOCKS_MAX = 3;
/** The question goes to one member, which may have died. */
const ANSWER_MS = 2000;

export class Clocks {
	private reports: Report[] = [];
	/** The last clock that `meet` has seen. */
	private met = "";

	/**
	 * Reads the leader's clock.
	 * @param key as for `Wait.revision`
	 */
	async ask(wait: Wait, key: Uint8Array): Promise<{ report: Report; revision: number }> {
		const { runtime, subject } = wait;
		for (;;) {
			wait.check();
			let pause: Promise<void>;
			try {
				const revision = await wait.revision(key);
				const report = await promise(runtime, {
					subject,
					timeoutMs: Math.min(wait.timeoutMs, ANSWER_MS),
					verb: (client, call) => client.ask(call, client.question(OPERATION_METRICS)),
					result: (call) => reportOf(call, runtime.host.limits),
				});
				this.reports = [report, ...this.reports.filter(({ clock }) => clock !== report.clock)].slice(0, CLOCKS_MAX);
				return { report, revision };
			} catch (error) {
				pause = wait.recover(error);
			}
			await pause;
		}
	}

	/** Reads a note's clock in the background, while its member still leads. The item may return after an election. */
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

/** @returns the note of an item that expires `leftMs` from now at the latest */
export function expiringNote({ clock, uptimeMs }: Report, leftMs: number): Note {
	return { takes: 0, failures: 0, boards: "", clock, endMs: uptimeMs + Math.floor(Math.max(0, leftMs) / DRIFT) };
}
