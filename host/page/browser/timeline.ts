/** Keeps a stream in one sorted track for each state and type, so that any moment costs a few binary searches. */
import { type EventOf, type EventType, KEPT_EVENTS, type StreamEvent, trackOf } from "../../../sim/stream/stream.ts";

/** With more events than this, the timeline forgets the older half of its time. */
const EVENTS_MAX = 400_000;

/** @returns the number of events up to and including this time */
function countUntil(track: readonly { ms: number }[], ms: number): number {
	let [low, high] = [0, track.length];
	while (low < high) {
		const middle = (low + high) >> 1;
		if (track[middle].ms <= ms) low = middle + 1;
		else high = middle;
	}
	return low;
}

export class Timeline {
	startMs = 0;
	endMs = 0;
	/** Events that it holds. */
	size = 0;
	/** Of all nodes so far, in ascending order. */
	ids: readonly number[] = [];
	readonly #tracks = new Map<string, StreamEvent[]>();

	add(event: StreamEvent): void {
		const name = trackOf(event);
		if (!this.#tracks.has(name)) {
			this.#tracks.set(name, []);
			if (event.type === "node") this.ids = [...this.ids, event.id].sort((a, b) => a - b);
		}
		this.#tracks.get(name)?.push(event);
		// A story's preparation is not shown.
		if (event === this.all("begin")[0] || event === this.all("step")[0]) this.startMs = event.ms;
		this.endMs = Math.max(this.endMs, event.ms);
		if (++this.size > EVENTS_MAX) this.#forget(Math.floor((this.startMs + this.endMs) / 2));
	}

	#forget(untilMs: number): void {
		for (const track of this.#tracks.values())
			this.size -= track.splice(0, countUntil(track, untilMs) - KEPT_EVENTS).length;
		this.startMs = untilMs;
	}

	all<Type extends EventType>(type: Type, id?: number): readonly EventOf<Type>[] {
		const track: unknown[] = this.#tracks.get(id === undefined ? type : `${type} ${id}`) ?? [];
		return track as EventOf<Type>[];
	}

	/** @returns the state at this time */
	at<Type extends EventType>(type: Type, ms: number, id?: number): EventOf<Type> | undefined {
		return this.last(type, ms, 1, id)[0];
	}

	/** @returns the last `count` events up to this time, the oldest first */
	last<Type extends EventType>(type: Type, ms: number, count: number, id?: number): EventOf<Type>[] {
		const track = this.all(type, id);
		const end = countUntil(track, ms);
		return track.slice(Math.max(0, end - count), end);
	}

	/** @returns the events after `fromMs`, up to and including `untilMs` */
	between<Type extends EventType>(type: Type, fromMs: number, untilMs: number): EventOf<Type>[] {
		const track = this.all(type);
		return track.slice(countUntil(track, fromMs), countUntil(track, untilMs));
	}

	nodes(ms: number): EventOf<"node">[] {
		return this.ids.flatMap((id) => this.at("node", ms, id) ?? []);
	}

	/** @returns the node that leads the highest term */
	leader(ms: number): EventOf<"node"> | undefined {
		return this.nodes(ms)
			.filter(({ role }) => role === "leader")
			.sort((a, b) => b.term - a.term)[0];
	}

	/** @returns the next time at which something happens */
	after(ms: number): number {
		return Math.min(...Array.from(this.#tracks.values(), (track) => track[countUntil(track, ms)]?.ms ?? this.endMs));
	}

	/** @returns the last time before this one at which something happened */
	before(ms: number): number {
		const times = Array.from(this.#tracks.values(), (track) => track[countUntil(track, ms - 1) - 1]?.ms ?? 0);
		return Math.max(this.startMs, ...times);
	}
}
