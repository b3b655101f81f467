/**
 * Clients that watch keys through all faults, each from a random revision on. An observer of all nodes knows what truly
 * happened, and checks each revision that a client was told: nothing is missing, nothing comes twice or out of order, no
 * revision is divided, and only events that the history has forgotten are refused as such.
 */
import { Watch } from "../../core/client/watch.ts";
import { COMPACTED, DONE, reasonName } from "../../core/reasons.ts";
import { WITH_BEFORE, WITHOUT_DELETIONS, WITHOUT_PUTS, WITHOUT_VALUES } from "../../core/watch-flags.ts";
import type { TrueEvent, TrueEvents } from "../checks/true-events.ts";
import { turnedBack } from "../faults/memory-strikes.ts";
import { hexOf } from "../history/history.ts";
import type { Options } from "../options/options.ts";
import type { Random } from "../random.ts";
import { bytesOf, ClientEnd } from "../world/client-end.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { Services } from "../world/services.ts";
import type { World } from "../world/world.ts";

/** The clients of the workload have lower numbers. */
const NUMBER = 0x80;
/** The longest that a client lets a watch wait at a node. */
export const WATCH_MS_MAX = 3000;
/** Of 1000 watches that are told something, so many begin again elsewhere. */
const RESTART_PERMILLE = 20;

export class Watches {
	private readonly truth: TrueEvents;
	private readonly watchers: OneWatch[] = [];

	constructor(world: World, options: Options, services: Services, truth: TrueEvents) {
		this.truth = truth;
		for (let number = 0; number < options.watches; number++)
			this.watchers.push(new OneWatch(world, options, services, this.truth, NUMBER + number));
	}

	booted(node: SimulatedNode): void {
		if (this.watchers.length > 0) this.truth.listen(node);
	}

	/** True when every watch was told all that happened. */
	get isIdle(): boolean {
		return this.watchers.every((watcher) => watcher.told >= this.truth.revision);
	}

	/** Ends all watches. */
	end(): void {
		for (const watcher of this.watchers) watcher.end();
	}
}

class OneWatch {
	/** The client was told everything up to this revision. */
	told = 0;
	private readonly world: World;
	private readonly random: Random;
	private readonly services: Services;
	private readonly truth: TrueEvents;
	private readonly keys: number;
	private readonly client: ClientEnd;
	/** The range, in hexadecimal digits, and the flags. */
	private from = "";
	private to = "";
	private flags = 0;
	private calls = 0;
	private hasEnded = false;
	/** Events of the revision that the client is being told. */
	private readonly events: TrueEvent[] = [];

	constructor(world: World, options: Options, services: Services, truth: TrueEvents, number: number) {
		this.world = world;
		this.random = world.random;
		this.services = services;
		this.truth = truth;
		this.keys = options.keys;
		this.client = new ClientEnd(world, number, () => undefined);
		this.client.onEvents = (watch) => this.take(watch);
		world.after(this.random.between(1, options.durationMs / 2), () => this.begin(this.anyRevision()));
	}

	/** Ends the watch for good. */
	end(): void {
		this.hasEnded = true;
		this.client.watch?.stop();
	}

	/** @returns mostly a revision that the history may have; also the next one, a later one, and 0 */
	private anyRevision(): number {
		const { random, truth } = this;
		if (random.chance(200)) return 0;
		const back = random.chance(300) ? truth.revision : Math.min(truth.revision, 40);
		return Math.max(truth.revision - random.below(back + 1) + random.below(4), 1);
	}

	/** @param first 0 for changes from now on */
	private begin(first: number): void {
		if (this.hasEnded) return;
		const { random } = this;
		const key = () => `6b0${random.below(this.keys)}`;
		this.from = random.chance(500) ? "" : key();
		this.to = random.chance(500) ? "00" : random.chance(500) && this.from !== "" ? "" : "6b08";
		this.flags = random.chance(600) ? 0 : random.below(2 * WITH_BEFORE);
		this.events.length = 0;
		this.told = first === 0 ? -1 : first - 1;
		const watch = new Watch(this.client.client, ++this.calls, bytesOf(this.from), bytesOf(this.to), first, this.flags);
		watch.waitMs = random.between(1, random.chance(500) ? 300 : WATCH_MS_MAX);
		// As after silences on a path that loses long answers. Then a transaction takes several pages.
		if (random.chance(300)) this.client.client.attempts.paths.bytes.fill(random.between(30, 200));
		this.services.watchesBegun++;
		this.client.beginWatch(watch);
	}

	private take(watch: Watch): void {
		if (watch.reason !== DONE) return this.ended(watch);
		while (watch.next()) {
			const event = this.eventOf(watch);
			if (event.revision !== this.events[0]?.revision) this.complete(event.revision - 1);
			this.events.push(event);
		}
		// No event came, because the watch goes on at another member.
		if (watch.first === 0) return;
		if (watch.isPartial) this.services.revisionsDivided++;
		else this.complete(watch.first - 1);
		// Also in the middle of a revision: the client forgets it, and begins elsewhere.
		if (this.random.chance(RESTART_PERMILLE)) this.restart(watch.isPartial ? watch.first : this.anyRevision());
	}

	private restart(first: number): void {
		this.client.watch?.stop();
		this.world.after(this.random.between(1, 500), () => this.begin(first));
	}

	private eventOf({ answer, event }: Watch): TrueEvent {
		const { before, isDeletion } = event;
		const text = (at: number, length: number) => turnedBack(hexOf(answer, at, length));
		return {
			revision: event.modRevision,
			key: hexOf(answer, event.keyOffset, event.keyLength),
			value: isDeletion ? null : text(event.valueOffset, event.valueLength),
			before: before.version === 0 ? null : text(before.valueOffset, before.valueLength),
		};
	}

	/** The client has everything up to `revision`. Checks what is new of that. */
	private complete(revision: number): void {
		const { events, services, told, truth } = this;
		if (revision < told) fail(`goes back from revision ${told} to ${revision}`);
		if (revision > truth.revision && events.length > 0) fail(`tells revision ${revision}, which no node has reached`);
		// "From now on": the first answer says from where.
		const after = told < 0 ? revision : told;
		const expected = truth.between(after, revision, (event) => this.isWanted(event)).map((event) => this.asTold(event));
		// All events are of one revision, and those of a transaction come in the order of its operations.
		events.sort((a, b) => (a.key < b.key ? -1 : 1));
		const [wanted, seen] = [expected, events].map(textOf);
		if (wanted !== seen)
			fail(`tells of revisions ${after + 1} to ${revision}: ${seen || "nothing"}; true is: ${wanted || "nothing"}`);
		services.eventsTold += events.length;
		events.length = 0;
		this.told = revision;
	}

	private isWanted({ key, value }: TrueEvent): boolean {
		if ((this.flags & (value === null ? WITHOUT_DELETIONS : WITHOUT_PUTS)) !== 0) return false;
		if (this.to === "") return key === this.from;
		return key >= this.from && (this.to === "00" || key < this.to);
	}

	private asTold({ before, key, revision, value }: TrueEvent): TrueEvent {
		const isEmpty = (this.flags & WITHOUT_VALUES) !== 0;
		const old = (this.flags & WITH_BEFORE) === 0 ? null : before;
		return {
			revision,
			key,
			value: value !== null && isEmpty ? "" : value,
			before: old !== null && isEmpty ? "" : old,
		};
	}

	private ended(watch: Watch): void {
		if (watch.reason !== COMPACTED) fail(`ends as ${reasonName(watch.reason)}`);
		const compacted = Math.max(...this.world.nodes.map((node) => node.replica?.member?.store.history.compacted ?? 0));
		// The node that answered may have lost its power since.
		const isTrue = watch.oldest > watch.first && watch.oldest <= Math.max(compacted, this.truth.revision) + 1;
		if (!isTrue) fail(`from ${watch.first} on is refused, though the history begins at ${watch.oldest}`);
		this.services.watchesCompacted++;
		this.restart(watch.oldest);
	}
}

function textOf(events: readonly TrueEvent[]): string {
	return events.map(({ before, key, revision, value }) => `${revision} ${key} ${value} ${before}`).join(", ");
}

function fail(words: string): never {
	throw new Error(`watch: ${words}`);
}
