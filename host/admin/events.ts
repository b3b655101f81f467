/** Finds what has happened in a cluster: each member's ring of events, and what only an observer sees. */

import * as EVENTS from "../../core/events.ts";
import { STARTING } from "../../core/journal/status.ts";
import { SLOT_COLUMNS } from "../../core/replica/recorder.ts";
import { eventText } from "../../core/text/event-text.ts";
import { RESETS } from "../../core/text/resets.ts";
import { METRIC_RESET_REASON, RING_EVENTS } from "../../core/wire/records.ts";
import type { BalsaClient, Status } from "../../platform/node/client/client.ts";
import type { Ring } from "../../platform/node/client/records.ts";
import { type Asked, problemsOf } from "./status-problems.ts";

export interface ClusterEvent {
	/** Milliseconds since 1970. */
	readonly timeMs: number;
	/** The member, 0 for the cluster as a whole. */
	readonly node: number;
	/** Name of the event, or of the problem that began or ended. */
	readonly event: string;
	readonly text: string;
}

type MemberEvent = Omit<ClusterEvent, "node">;

/** A ring has ids in place of peer slots. */
const IDS = Array.from({ length: 0x100 }, (_, id) => id);

/** @returns for example "step-down" for EVENT_STEP_DOWN */
export function eventName(event: number): string {
	const [name = `EVENT_${event}`] = Object.entries(EVENTS).find(([, number]) => number === event) ?? [];
	return name.slice("EVENT_".length).toLowerCase().replaceAll("_", "-");
}

function eventsOf({ bootMs, missed, rows }: Ring): MemberEvent[] {
	const events = rows.map(([moment, event, ...numbers]) => {
		const [a, b, c] = numbers.map((number, column) => (column === SLOT_COLUMNS[event] && number === 0 ? -1 : number));
		return { timeMs: bootMs + moment / 1000, event: eventName(event), text: eventText(event, a, b, c, IDS) };
	});
	return missed === 0
		? events
		: [{ ...events[0], event: "forgotten", text: `has forgotten ${missed} events` }, ...events];
}

export class ClusterLog {
	readonly #client: BalsaClient;
	readonly #ids: readonly number[];
	readonly #statuses = new Map<number, Status>();
	readonly #rings = new Map<number, Ring>();
	readonly #silent = new Set<number>();
	readonly #problems = new Map<string, ClusterEvent>();

	constructor(client: BalsaClient, ids: readonly number[]) {
		this.#client = client;
		this.#ids = ids;
	}

	/** @returns what has happened since the last call, by time; at the first, all that the members remember */
	async next(timeoutMs?: number): Promise<ClusterEvent[]> {
		const byMember = await Promise.all(this.#ids.map((id) => this.#ask(id, timeoutMs)));
		const events = this.#ids.flatMap((node, at) => byMember[at].map((event) => ({ node, ...event })));
		const asked = this.#ids.map((id) => ({ id, status: this.#silent.has(id) ? undefined : this.#statuses.get(id) }));
		return [...events.sort((one, other) => one.timeMs - other.timeMs), ...this.#problemsOf(asked)];
	}

	async #ask(id: number, timeoutMs?: number): Promise<MemberEvent[]> {
		const metrics = await this.#client.metrics(id, timeoutMs);
		const timeMs = Date.now();
		const wasSilent = this.#silent.delete(id);
		if (metrics === undefined) {
			this.#silent.add(id);
			return wasSilent ? [] : [{ timeMs, event: "silent", text: "does not answer" }];
		}
		const events: MemberEvent[] = wasSilent ? [{ timeMs, event: "answers", text: "answers again" }] : [];
		const { samples, status } = metrics;
		// It does not know the number of its boot yet.
		if (status.journal === STARTING) return events;
		const before = this.#statuses.get(id);
		this.#statuses.set(id, status);
		if (before?.bootEpoch !== status.bootEpoch || before.incarnation !== status.incarnation) {
			const [, , reset = 0] = samples.find(([metric]) => metric === METRIC_RESET_REASON) ?? [];
			const why = reset === 0 ? "" : `, reset: ${RESETS[reset] ?? reset}`;
			events.push({
				timeMs: timeMs - status.uptimeMs,
				event: "boots",
				text: `starts (boot ${status.bootEpoch}${why})`,
			});
			this.#rings.delete(id);
		} else if (status.snapshotsTaken > before.snapshotsTaken) {
			// Snapshots are too frequent for the ring.
			events.push({ timeMs, event: "snapshot", text: `wrote a snapshot of all up to entry ${status.snapshotIndex}` });
		}
		const ring = await this.#client.records(id, RING_EVENTS, this.#rings.get(id), timeoutMs);
		if (ring === undefined) return events;
		this.#rings.set(id, ring);
		return [...events, ...eventsOf(ring)];
	}

	/** @returns the problems that have begun or ended */
	#problemsOf(asked: readonly Asked[]): ClusterEvent[] {
		const timeMs = Date.now();
		const now = new Map<string, ClusterEvent>();
		for (const { isClusterWide, members, code, message } of problemsOf(asked)) {
			const node = isClusterWide ? 0 : members[0];
			now.set(`${code} ${node}`, { timeMs, node, event: code, text: message });
		}
		const begun = [...now].filter(([key]) => !this.#problems.has(key)).map(([, problem]) => problem);
		const ended = [...this.#problems].filter(([key]) => !now.has(key)).map(([, problem]) => problem);
		this.#problems.clear();
		for (const [key, problem] of now) this.#problems.set(key, problem);
		return [...begun, ...ended.map(({ event, node }) => ({ timeMs, node, event: `${event}-ended`, text: "is over" }))];
	}
}
