/** The state of the page: which stream it shows, at which moment, and how its time moves. */
import type { PaletteFault } from "../../../sim/options/palette.ts";
import { linkText, PLAYGROUND, parseLink, type Source } from "../../../sim/stream/link.ts";
import { openStream, strikeLive } from "./sources.ts";
import { Timeline } from "./timeline.ts";

/** The build puts the commit's name here. */
declare const COMMIT: string;

export const SPEEDS = [0.1, 0.25, 0.5, 1, 2, 5, 10, 100];
/** Time to read a step of a story. */
const STEP_MS = 7000;
/** A live page runs this far behind the newest event, so that it moves smoothly between two batches. */
const LIVE_LAG_MS = 500;
const REDUCED_MOTION = matchMedia("(prefers-reduced-motion: reduce)");

export class Player {
	source: Source = PLAYGROUND;
	timeline = new Timeline();
	isPlaying = false;
	/** True while the page keeps up with a live stream. */
	follows = false;
	speed = 1;
	/** The node that faults strike; 0 for the leader. */
	chosen = 0;
	hasShortcuts = true;
	/** A sentence for the person, or "". */
	notice = "";
	/** What is wrong with the stream, or "". Unlike a notice, it stays until the stream works again. */
	trouble = "";
	/** True if the page must be drawn again. */
	isStale = true;
	/** The wanted moment. The stream may not have reached it yet. */
	#wantedMs = 0;
	/** The timeline that the stream fills. After a strike, it replaces the shown one when it has caught up. */
	#filling = this.timeline;
	#close = () => {};

	/** The moment that the page shows. */
	get ms(): number {
		return Math.floor(Math.max(this.timeline.startMs, Math.min(this.#wantedMs, this.timeline.endMs)));
	}

	/** True if the person has asked the system for less motion. */
	get isStill(): boolean {
		return REDUCED_MOTION.matches;
	}

	get isLive(): boolean {
		return "live" in this.source;
	}

	/** True when the simulator has run to its end. */
	get isComplete(): boolean {
		return this.#filling.all("end").length > 0;
	}

	/** Milliseconds of the stream in one of the page. A story gives each of its steps the same time. */
	get rate(): number {
		const { ms, speed, timeline } = this;
		const step = timeline.at("step", ms);
		if (step === undefined) return speed;
		const untilMs = timeline.between("step", ms, Infinity)[0]?.ms ?? timeline.endMs;
		return (speed * (untilMs - step.ms)) / STEP_MS;
	}

	get mayStrike(): boolean {
		return this.ms < (this.timeline.at("begin", Infinity)?.strikesUntilMs ?? 0);
	}

	set(fields: Partial<Pick<Player, "chosen" | "follows" | "hasShortcuts" | "isPlaying" | "notice" | "speed">>): void {
		Object.assign(this, fields, { isStale: true });
	}

	link(atMs?: number): string {
		return linkText({ source: this.source, commit: this.isLive ? undefined : COMMIT, atMs });
	}

	/** Shows what a link names. @param hash from its "#" on */
	open(hash: string): void {
		try {
			const { atMs, commit = COMMIT, source } = parseLink(hash);
			const notice =
				commit === COMMIT ? "" : `The link is of commit ${commit}, and this page of ${COMMIT}. The run may differ.`;
			if (this.timeline.size === 0 || linkText({ source }) !== linkText({ source: this.source })) {
				this.#load(source);
				this.timeline = this.#filling;
				this.chosen = 0;
			}
			this.#wantedMs = atMs ?? 0;
			const isPlaying = atMs === undefined && (this.isLive || !this.isStill);
			this.set({ notice, isPlaying, follows: isPlaying && this.isLive });
		} catch (error) {
			this.set({ notice: (error as Error).message });
		}
	}

	#load(source: Source): void {
		this.#close();
		this.source = source;
		this.trouble = "";
		this.#filling = new Timeline();
		this.#close = openStream(
			source,
			(events) => {
				// A stream that connects again also begins again.
				if (events[0]?.type === "begin" && this.#filling.size > 0) this.#filling = new Timeline();
				for (const event of events) this.#filling.add(event);
				const hasCaughtUp = this.#filling.endMs > this.ms;
				// The time of a restarted command begins again too, so the moment that was shown is gone.
				if (this.isLive && !hasCaughtUp && this.timeline !== this.#filling) this.follow();
				if (this.isLive || hasCaughtUp || this.isComplete) this.timeline = this.#filling;
				this.isStale = true;
			},
			(trouble) => Object.assign(this, { trouble, isStale: true }),
		);
	}

	/** Lets time pass. @param passedMs since the last frame */
	advance(passedMs: number): void {
		const { endMs, startMs } = this.timeline;
		if (!this.isPlaying || this.timeline !== this.#filling) return;
		const nextMs = Math.max(this.#wantedMs, startMs) + passedMs * this.rate;
		this.#wantedMs = Math.min(this.follows ? Math.max(nextMs, endMs - LIVE_LAG_MS) : nextMs, endMs);
		this.set({ isPlaying: !this.isComplete || nextMs < endMs });
	}

	toggle(): void {
		if (this.isComplete && this.ms === this.timeline.endMs) this.#wantedMs = 0;
		this.set({ isPlaying: !this.isPlaying, follows: false });
	}

	/** Pauses at a moment. */
	seek(ms: number): void {
		this.#wantedMs = ms;
		this.set({ isPlaying: false, follows: false });
	}

	/** Pauses at the next or the previous step of a story, or else at such an event. */
	step(direction: 1 | -1): void {
		const { ms, timeline } = this;
		if (!("story" in this.source)) this.seek(direction > 0 ? timeline.after(ms) : timeline.before(ms));
		else if (direction > 0) this.seek(timeline.between("step", ms, Infinity)[0]?.ms ?? timeline.endMs);
		else this.seek(timeline.at("step", ms - 1)?.ms ?? timeline.startMs);
	}

	follow(): void {
		this.set({ isPlaying: true, follows: true, speed: 1 });
	}

	/** @returns the leader, or 0 if there is none. A restart goes to a dead node first */
	#usualTarget(fault: PaletteFault): number {
		const { timeline } = this;
		const ms = this.isLive ? timeline.endMs : this.ms;
		if (fault === "heal" || fault === "loss") return timeline.ids[0];
		const dead = fault === "restart" ? timeline.nodes(ms).find(({ role }) => role === "off") : undefined;
		return (dead ?? timeline.leader(ms))?.id ?? 0;
	}

	/** A seed runs again from its start, with the fault at this moment. Strikes after this moment are dropped. */
	strike(fault: PaletteFault): void {
		const { ms, source } = this;
		if (!this.mayStrike) return;
		const node = this.chosen || this.#usualTarget(fault);
		this.set({ notice: node === 0 ? "No node leads now. Choose a node by its number." : "" });
		if (node === 0) return;
		if ("live" in source) {
			this.follow();
			void strikeLive(source.live, fault, node).then((notice) => this.set({ notice }));
		} else if ("seed" in source) {
			const strikes = [...(source.overrides.strikes ?? []).filter((strike) => strike.ms <= ms), { ms, fault, node }];
			this.#load({ ...source, overrides: { ...source.overrides, strikes } });
			history.replaceState(null, "", this.link());
		}
	}
}

export interface Props {
	readonly player: Player;
}
