/**
 * Writes the events that a board has buffered into the stored list of events. Each write succeeds only if none of the
 * list's keys (the shards) has changed since the board read them. So no event is listed twice, whether two boards
 * notice it or an answer is lost.
 */
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import { bytesOf, keyOf } from "../../core/client/recipes/names.ts";
import { TRANSACTION } from "../../core/command.ts";
import { TARGET_MOD_REVISION } from "../../core/program.ts";
import { DONE } from "../../core/reasons.ts";
import { type Problem, THE_SITE } from "../../core/wire/problems.ts";
import { NO_STATE, type View } from "../access/view.ts";
import { Draft } from "../calls/transaction.ts";
import { Cluster } from "../cluster.ts";
import { memberIdsOf } from "../member/roster.ts";
import { type EventList, ProblemList } from "../problems/list.ts";
import { BackgroundRequest } from "../runtime/background-request.ts";
import { textOf } from "../runtime/data.ts";
import { type Activity, LOOK_MS, type Runtime } from "../runtime/runtime.ts";
import { TokenBucket } from "../runtime/token-bucket.ts";
import type { Keeper } from "../time/keeper.ts";
import {
	CHANGE,
	EVENTS,
	isAlarm,
	isSameCause,
	linesIn,
	RESTART,
	SHARD_BYTES,
	SHARDS,
	STANDING,
	stampOf,
} from "./lines.ts";
import { type Notice, Notices } from "./notices.ts";
import { bytesOfLines, type Edit, lastSerialOf, linesOf, REPEATS, type Shards, withChange, withLine } from "./room.ts";
import { Takeovers } from "./takeovers.ts";
import { Undated } from "./undated.ts";

/**
 * The rate limit for storing events: a burst of this many writes, and then one per PAUSE_MS. An event that keeps
 * repeating may use only half the burst.
 */
const BURST = 48;
const PAUSE_MS = 600_000;
/** How long to wait before retrying a write for which the store or the list of events had no room. */
const NO_ROOM_MS = 60_000;
/** How long unwritten events wait for the clock once the board has a leader. Then they get their time in a second write. */
const CLOCK_MS = 10_000;
/**
 * If two checks for events are this far apart, the board was stalled and may have missed a loss of the leader. It then
 * restarts its count of how long it has had a stable leader.
 */
const HELD_UP_MS = 5000;
/**
 * With more active problems than this, the check for events is spread over several turns, so that none
 * takes too long.
 */
const CROWD = 8;
/** An event that is not stored so long after its time is late. Ends wait up to 70 s on purpose (notices.ts). */
const LATE_MS = 30_000;
const LATE_END_MS = 90_000;
const SPACE = 0x20;

class EventWriter extends BackgroundRequest implements Activity, EventList {
	isOver = false;
	readonly notices = new Notices(this.runtime.host.id);
	private readonly list = ProblemList.follow(this.runtime);
	private readonly takeovers = new Takeovers();
	private readonly writes = new TokenBucket(PAUSE_MS);
	/** A separate rate limit for recording the program's own alarms, so that other events cannot crowd them out. */
	private readonly alarmWrites = new TokenBucket(PAUSE_MS);
	/** The rate limiter that is charged for the current write to the event log: the general one, or that for alarms. */
	private payer = this.writes;
	private readonly prefix = bytesOf(EVENTS);
	/** The store's revision at the last check of the stored events. */
	private revision = NO_STATE;
	/** The cluster's active problems when the event recorder last compared them with its events. */
	private problems: readonly Problem[] | undefined = undefined;
	private lacksMajority = false;
	/** Since when the board has been in touch with the current Raft leader; Infinity if it is not. */
	private steadyMs = Infinity;
	private term = 0;
	/** How long this board delays a write, so that boards with lower ids go first and the writes do not conflict. */
	private waitMs = 0;
	/** The event log is split over numbered store keys. This is the first that has yet to be created; -1 for none. */
	private missing = -1;
	/** The earliest time to create a missing key of the list of events. */
	private createMs = 0;
	/** The encoded transaction that is now writing to the stored list of events. */
	private program: Uint8Array | undefined = undefined;
	/**
	 * The store's revision after this board's last write to the event log. The next write waits until the board's copy of
	 * the store has reached it.
	 */
	private answered = 0;
	/** The event whose line the transaction under way adds to the stored list. */
	private adding: Notice | undefined = undefined;
	private lookedMs = 0;
	/** With many problems, the stored events are parsed one turn before a write. No other turn keeps them, to save RAM. */
	private parsed: Shards | undefined = undefined;
	/** It exists only while listed events wait for the clock. */
	declare private undated?: Undated;

	constructor(runtime: Runtime, restart: string) {
		super(runtime);
		this.list.events = this;
		this.notices.add(RESTART, "", restart, 0);
	}

	get outlivesProgram(): boolean {
		return true;
	}

	protected get subject(): string {
		return "the list of events";
	}

	get text(): string {
		return this.shardsIn(this.runtime.side.local()).join("\n");
	}

	get isBehind(): boolean {
		const isLate = (one: Notice) =>
			this.runtime.nowMs > one.eventMs(this.steadyMs) + (one.isListed ? LATE_END_MS : LATE_MS);
		return this.notices.all.some((one) => isLate(one) && !this.lacksEvidence(one));
	}

	/**
	 * Records that a user has changed a value on the boards' web page. The event is written at once, because the new
	 * value may crash the program.
	 */
	noteChange(key: string, value: string): void {
		this.notices.add(CHANGE, key, value, this.runtime.nowMs);
		this.look(this.runtime.nowMs);
		if (this.parsed) this.look(this.runtime.nowMs);
	}

	close(): void {
		if (!this.isOver) this.list.unfollow();
		this.isOver = true;
	}

	turn(nowMs: number): number {
		if (this.isOver || (nowMs < this.lookMs && !this.parsed)) return this.lookMs;
		if (this.isCrowded && this.readNext(this.runtime.side.local(), nowMs)) return nowMs;
		this.look(nowMs);
		return this.parsed ? nowMs : this.lookMs;
	}

	private get isCrowded(): boolean {
		return (this.list.problems?.length ?? 0) > CROWD;
	}

	/**
	 * When to check for events next. With many active problems the check moves to the middle of each second, because the
	 * alert sender keeps the board busy at the start of each second.
	 */
	private get lookMs(): number {
		const { lookedMs } = this;
		return lookedMs + LOOK_MS + (this.isCrowded ? LOOK_MS / 2 - (lookedMs % LOOK_MS) : 0);
	}

	/**
	 * Rereads the stored events if they have changed, or else the cluster's active problems if those have.
	 * @returns false if neither has changed
	 */
	private readNext(view: View | undefined, nowMs: number): boolean {
		const { revision } = this;
		if (view) this.revision = view.revision;
		if (view && view.revision !== revision && !view.isUnchanged?.(this.prefix, revision)) this.readShards(view, nowMs);
		else if (this.list.problems !== this.problems) this.readProblems(nowMs);
		else return false;
		return true;
	}

	/** Checks for new events, and writes the next one that is due. It allocates nothing while nothing happens. */
	private look(nowMs: number): void {
		const { activities, calls, side } = this.runtime;
		const view = side.local();
		if (this.readNext(view, nowMs)) this.readNext(view, nowMs);
		this.takeovers.look(activities, this.notices, nowMs);
		// A board that was removed from the cluster writes nothing, because its events would be attributed to the new board
		// with its id.
		const isLed = view && !this.list.isRemoved && calls.link.hasLeader && this.problems && !this.lacksMajority;
		const isSteady = isLed && side.term === this.term && nowMs < this.lookedMs + HELD_UP_MS;
		this.steadyMs = isSteady ? Math.min(this.steadyMs, nowMs) : Infinity;
		this.term = side.term;
		this.lookedMs = nowMs;
		const freeMs = Math.max(this.steadyMs + this.waitMs, this.dueMs);
		const { parsed } = this;
		if (view?.reach(this.answered) && !this.isUnderWay && nowMs >= freeMs) this.writeNext(view, nowMs);
		if (parsed) this.parsed = undefined;
	}

	private shardsIn(view: View | undefined): (string | undefined)[] {
		return Array.from({ length: SHARDS }, (_, shard) => {
			const entry = view?.get(this.keyOf(shard));
			return entry && textOf(entry.value.subarray(0, SHARD_BYTES));
		});
	}

	private keyOf(shard: number): Uint8Array {
		return keyOf(this.prefix, String(shard));
	}

	private readShards(view: View, nowMs: number): void {
		const { host } = this.runtime;
		const shards = this.shardsIn(view);
		this.parsed = undefined;
		const members = memberIdsOf(host);
		this.missing = shards.indexOf(undefined);
		this.waitMs = LOOK_MS * members.filter((id) => id < host.id).length;
		const lines = linesIn(shards.join("\n"));
		this.notices.readEnds(lines, this.steadyMs, nowMs);
		this.notices.readLines(lines, members, nowMs);
		this.problems = undefined;
	}

	private readProblems(nowMs: number): void {
		this.problems = this.list.problems;
		if (!this.problems) return;
		this.lacksMajority = this.problems.some(({ code }) => code === "NO_MAJORITY");
		this.notices.readProblems(this.problems, nowMs);
	}

	private writeNext(view: View, nowMs: number): void {
		const { missing, steadyMs, waitMs } = this;
		const { all } = this.notices;
		this.payer = this.writes;
		if (missing >= 0 && nowMs >= Math.max(this.createMs, this.payer.freeMs(BURST)))
			return this.write(view, { shard: missing, lines: [] }, nowMs);
		for (let at = 0; at < all.length; at++) {
			// A fault at a job that has left the list may go on, as part of the job's stop or on a dead board.
			if (all[at].goneMs < nowMs && all[at].code === "JOB_FAULT" && this.lacksEvidence(all[at])) all[at].goneMs = nowMs;
			if (nowMs < all[at].dueMs(steadyMs) + (all[at].isShared ? waitMs : 0)) continue;
			if (this.lacksEvidence(all[at])) continue;
			this.payer = isAlarm(all[at]) ? this.alarmWrites : this.writes;
			if (nowMs >= this.payer.freeMs(BURST)) return this.record(all[at], view, nowMs);
		}
		if (this.undated) this.addTimes(this.undated, view, nowMs);
	}

	/**
	 * The time of day; 0 while it is unknown, and undefined without `timeOfDay`. To import the class of its clock would add
	 * that code to programs that do not use it.
	 */
	private get timeMs(): number | undefined {
		const activities = this.runtime.activities as Partial<Keeper>[];
		for (let at = 0; at < activities.length; at++) if (activities[at].utcMs) return activities[at].utcMs?.();
		return undefined;
	}

	/** @returns the stored events; undefined if the turn has no time left to use them */
	private parse(view: View): Shards | undefined {
		if (this.parsed) return this.parsed;
		const shards = this.shardsIn(view).map((text) => (text === undefined ? text : linesIn(text)));
		if (!this.isCrowded) return shards;
		this.parsed = shards;
		return undefined;
	}

	private addTimes(undated: Undated, view: View, nowMs: number): void {
		const utcMs = this.timeMs;
		this.payer = this.writes;
		const shards = utcMs && nowMs >= this.payer.freeMs(BURST) && this.parse(view);
		if (!shards) return;
		const edit = undated.date(shards, utcMs - nowMs);
		if (edit) this.write(view, edit, nowMs);
		else delete this.undated;
	}

	/**
	 * @returns true if a problem is missing from the list of problems but is not known to have ended, or if a stale alarm
	 * is still in that list although no board raises it
	 */
	private lacksEvidence(notice: Notice): boolean {
		if (notice.isListed) return this.list.statusOf(notice) === "unknown";
		return notice.isStale === true && !this.list.site?.find(notice.name)?.isRaised;
	}

	private record(notice: Notice, view: View, nowMs: number): void {
		const { notices, timeMs: utcMs } = this;
		if (utcMs === 0 && nowMs < this.steadyMs + CLOCK_MS) return;
		const shards = this.parse(view);
		if (!shards) return;
		const lines = linesOf(shards);
		const alike = lines.filter((line) => line.name === notice.name);
		const repeats = alike.filter((line) => isSameCause(line, notice));
		const standing = repeats.find(({ end }) => end === STANDING);
		const serial = 1 + lines.reduce((last, line) => Math.max(last, lastSerialOf(line)), 0);
		const eventMs = notice.eventMs(this.steadyMs);
		const stamp =
			utcMs === 0
				? (this.undated ??= new Undated()).add(shards, notice, serial, eventMs)
				: stampOf(serial, utcMs ? utcMs - (nowMs - eventMs) : 0);
		// Add the end time to the problem's event. If a fault of a `fairShare` meter ended only because its board stopped
		// reading the meter, also clear the event's text, to tell that from a real recovery.
		const ending = this.list.isUnwatched(notice) ? { end: stamp, text: "" } : { end: stamp };
		if (standing) return this.write(view, withChange(shards, standing, ending), nowMs);
		if (notice.isListed) return notices.forget(notice);
		const twin = alike.find(
			(line) => line.end === STANDING && line.text === notice.text && notices.haveOneCause(line, notice),
		);
		// The site's line of JOB_FAULT is for the job's stop.
		if (twin && notice.code !== "JOB_FAULT")
			return this.write(view, withChange(shards, twin, { board: THE_SITE }), nowMs);
		const freeMs = repeats.length < REPEATS ? 0 : this.payer.freeMs(BURST / 2);
		const line = { ...notice, begin: stamp, end: notice.isProblem ? STANDING : "" };
		const edit = nowMs >= freeMs && withLine(shards, line);
		if (edit) {
			notice.serial = serial;
			this.adding = notice;
			this.write(view, edit, nowMs);
		} else notice.heldMs = Math.max(freeMs, nowMs + NO_ROOM_MS);
	}

	private write(view: View, { lines, shard }: Edit, nowMs: number): void {
		const draft = new Draft(this.runtime.host.limits);
		for (let each = 0; each < SHARDS; each++) {
			const key = this.keyOf(each);
			draft.expect(key, TARGET_MOD_REVISION, view.find(key)?.modRevision ?? 0);
		}
		const value = new Uint8Array(SHARD_BYTES).fill(SPACE);
		value.set(bytesOfLines(lines).subarray(0, SHARD_BYTES));
		this.program = new Uint8Array(draft.set(this.keyOf(shard), value).program);
		this.attempt(nowMs);
	}

	begin(client: Client, call: number): number {
		const program = this.program as Uint8Array;
		return client.write(call, TRANSACTION, 0, program, 0, program.length, program, 0, 0);
	}

	protected ended(reason: number, call: Call | null): void {
		const { nowMs } = this.runtime;
		this.program = undefined;
		if (call !== null) this.payer.spend(nowMs);
		if (call !== null && reason === DONE) this.answered = call.revision;
		if (this.adding && reason === DONE && call?.holds) this.notices.noteStored(this.adding);
		this.adding = undefined;
		if (this.refusal === DONE) return;
		// Do not report a refused write as a problem, because the program works without the list of events. The store may
		// be full. Only creating a key needs more space, so retry that later than an overwrite.
		this.refusal = DONE;
		this.createMs = nowMs + 2 * PAUSE_MS;
		this.dueMs = nowMs + NO_ROOM_MS;
	}
}

/**
 * Implements `keepEvents`.
 * @param restart the cause of this boot, encoded as for a restart event in lines.ts
 */
export function beginEvents(cluster: Cluster, restart: string): { close(): void } {
	const runtime = Cluster.runtimeOf(cluster, "keepEvents", false);
	if (!runtime.side.isMember) throw new TypeError("keepEvents works only on a member; call it in the members' program");
	return (
		runtime.activities.find((one) => one instanceof EventWriter) ?? runtime.begin(new EventWriter(runtime, restart))
	);
}

/**
 * Keeps a list of the site's last events in the store, for the boards' web page and `balsa events`: the start and end
 * of each problem, job failovers, restarts with their cause, and changes made on that page. Call it at the start of the
 * program, on every member. The events have times if the program also calls `timeOfDay`. docs/alerts.md is the guide.
 * @throws `TypeError` on a client
 * @example
 * import { keepEvents, timeOfDay } from "balsa/recipes";
 *
 * keepEvents(cluster);
 * timeOfDay(cluster);
 */
export function keepEvents(cluster: Cluster): void {
	beginEvents(cluster, "");
}
