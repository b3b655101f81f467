/**
 * Keeps the simulated pins of `balsa serve --app` from taking the place of real ones. A job that drives such pins
 *
 * - marks its key in the queue, so that everybody can tell it from a real holder;
 * - leaves the queue while a waiter without that mark is in it;
 * - stays out once such a waiter has held the job, also after a restart. If the real boards then die, the job has no
 *   holder, which is the truth.
 *
 * Only a queue in which another simulated holder runs ends that memory, as when the real holder was an older release of
 * this command.
 */

import { NO_STATE } from "../../../application/access/view.ts";
import { Campaign } from "../../../application/job/campaign.ts";
import type { Place, Simulation } from "../../../application/job/place.ts";
import { isSimulated, waitersIn } from "../../../application/job/waiters.ts";
import type { Activity, Runtime } from "../../../application/runtime/runtime.ts";
import { EXCLUDING, isSharing, SHARING } from "../../../core/client/keys.ts";
import type { NoteFile } from "../../../platform/node/member/note-file.ts";

const MARK = " (simulated)";
/** A holder without the mark is real after this time. A process that opens its pins in `onStart` has the mark by then. */
const REAL_MS = 1000;
/** How long a job waits for real boards before it first joins the queue, since all may have booted together. */
const FIRST_WAIT_MS = 1500;
/** So many names fit into the note. */
const NAMES_MAX = 40;
const LOOK_MS = 100;

/** What this process knows of one job's queue. */
interface Sightings {
	/** True once a real board has held the job. */
	isReal: boolean;
	/** Since when a waiter without the mark has been first. */
	realSinceMs: number;
	joinsMs: number;
	isTold: boolean;
}

class SimulatedPlace implements Simulation {
	standsBack = false;
	isOutdated = false;
	readonly #place: Place;
	readonly #valueBytes: number;

	constructor(place: Place, valueBytes: number) {
		this.#place = place;
		this.#valueBytes = valueBytes;
	}

	mark(label: string): string {
		if (isSharing(this.#place.key)) return `0${label}`;
		const room = new Uint8Array(this.#valueBytes - MARK.length);
		return label.slice(0, new TextEncoder().encodeInto(label, room).read) + MARK;
	}
}

export class SimulatedJobs implements Activity {
	isOver = false;
	readonly #runtime: Runtime;
	readonly #note: NoteFile;
	readonly #hasPlainPins: () => boolean;
	/** By the job's name in base64. */
	readonly #sightings = new Map<string, Sightings>();
	/** The names in the note: the jobs with simulated pins that real boards have held. */
	#noted: string[];

	/**
	 * Begin it before the program runs, so that its turn comes before that of each job.
	 * @param hasPlainPins tells whether the program drives a pin that is no output of a job
	 */
	constructor(runtime: Runtime, note: NoteFile, hasPlainPins: () => boolean) {
		this.#runtime = runtime;
		this.#note = note;
		this.#hasPlainPins = hasPlainPins;
		this.#noted = note.read().split(/\s/).filter(Boolean);
	}

	close(): void {
		this.isOver = true;
	}

	turn(nowMs: number): number {
		const jobs = this.#runtime.activities.filter((one) => one instanceof Campaign);
		for (const job of jobs) if (job.isOpen) this.#look(job, nowMs);
		return jobs.length > 0 ? nowMs + LOOK_MS : Infinity;
	}

	#look({ name, outputs, place }: Campaign, nowMs: number): void {
		const id = Buffer.from(name).toString("base64");
		const seen = this.#sightingsOf(id);
		const hasRival = this.#readQueue(place, seen, nowMs);
		// Nobody can tell for which job a plain pin is switched, so it counts for each job without outputs.
		if (!outputs && !this.#hasPlainPins()) return;
		place.simulation ??= new SimulatedPlace(place, this.#runtime.host.limits.valueBytes);
		const simulation = place.simulation as SimulatedPlace;
		const own = this.#runtime.view(name).get(place.key);
		simulation.isOutdated = place.position > 0 && own !== undefined && !isSimulated(own);
		if (place.lease.isAlive) seen.joinsMs = Math.min(seen.joinsMs, nowMs + FIRST_WAIT_MS);
		const isEarly = place.lease.isAlive && !place.hasKey && !place.isHeld && nowMs < seen.joinsMs;
		simulation.standsBack = seen.isReal || hasRival || isEarly;
		this.#remember(id, seen.isReal);
		if (seen.isReal && !seen.isTold) this.#tell(name);
		seen.isTold = seen.isReal;
	}

	#sightingsOf(id: string): Sightings {
		const isReal = this.#noted.includes(id);
		const seen = this.#sightings.get(id) ?? { isReal, realSinceMs: Infinity, joinsMs: Infinity, isTold: false };
		this.#sightings.set(id, seen);
		return seen;
	}

	/** @returns true if a waiter without the mark is in the queue */
	#readQueue({ lease, name }: Place, seen: Sightings, nowMs: number): boolean {
		const view = this.#runtime.view(name);
		if (view.revision === NO_STATE) return seen.realSinceMs < Infinity;
		const waiters = [...waitersIn(view, name, EXCLUDING), ...waitersIn(view, name, SHARING)];
		waiters.sort((one, other) => one.createRevision - other.createRevision);
		const others = waiters.filter((waiter) => waiter.lease !== lease.id);
		const rival = others.find((waiter) => !isSimulated(waiter));
		seen.realSinceMs = rival && rival === waiters[0] ? Math.min(seen.realSinceMs, nowMs) : Infinity;
		if (nowMs >= seen.realSinceMs + REAL_MS) seen.isReal = true;
		else if (!rival && others.length > 0) seen.isReal = false;
		return rival !== undefined;
	}

	#remember(id: string, isReal: boolean): void {
		if (isReal === this.#noted.includes(id)) return;
		this.#noted = isReal ? [...this.#noted, id] : this.#noted.filter((one) => one !== id);
		this.#note.write(this.#noted.slice(-NAMES_MAX).join(" "));
	}

	#tell(name: Uint8Array): void {
		this.#runtime.host.print(
			`this member leaves the job ${JSON.stringify(Buffer.from(name).toString())} to real boards, because its pins are simulated. If the cluster has none any more, delete ${this.#note.path} and start it again`,
		);
	}
}
