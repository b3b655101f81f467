/** The date and the time of day, for a program with a schedule. */
import { DONE, OUTCOME_UNKNOWN } from "../../core/reasons.ts";
import { UTC_MS_MAX, UTC_MS_MIN } from "../../core/wire/time.ts";
import { Wait } from "../calls/waiting.ts";
import { Cluster } from "../cluster.ts";
import { type CallOptions, checkCall, checkOptions } from "../runtime/data.ts";
import { Keeper } from "../time/keeper.ts";
import { type LocalTime, Zone, zoneNote } from "../time/zone.ts";

const SERVER_LENGTH_MAX = 253;

/** The options of `timeOfDay`. */
export interface TimeOfDayOptions {
	/**
	 * The time zone as a POSIX `TZ` string, by default UTC. Berlin has "CET-1CEST,M3.5.0,M10.5.0/3", and India has
	 * "IST-5:30": the offset is negative east of Greenwich.
	 */
	readonly zone?: string;
	/** The name or IPv4 address of the board's SNTP server, by default "pool.ntp.org". With "" it asks no server. */
	readonly server?: string;
}

/** The clock that `timeOfDay` returns. */
export interface TimeOfDay {
	/**
	 * Returns the local date and time, without using the network.
	 * @returns `undefined` while the time is unknown
	 */
	now(): LocalTime | undefined;
	/**
	 * Waits until the time is known, by default without a limit.
	 * @throws `ClusterError` with the code `TIMEOUT` after `timeoutMs`
	 */
	ready(options?: CallOptions): Promise<LocalTime>;
	/** How many milliseconds ago a time server or `set` has given the time to some board. `Infinity` if none has. */
	readonly ageMs: number;
	/**
	 * Sets the time from a source of your own, such as a battery clock. The new time applies on this board at once. The
	 * promise resolves when the leader has the time, and the other boards follow within a minute.
	 *
	 * A server's answer replaces this time an hour later.
	 * @param utcMs milliseconds since 1970
	 * @throws `ClusterError` if no leader answers in time, or `FORBIDDEN` for a client key without the right `admin`
	 */
	set(utcMs: number, options?: CallOptions): Promise<void>;
}

class ZonedClock implements TimeOfDay {
	readonly #keeper: Keeper;
	readonly #zone: Zone;

	constructor(keeper: Keeper, zone: Zone) {
		this.#keeper = keeper;
		this.#zone = zone;
	}

	get ageMs(): number {
		return this.#keeper.ageMs;
	}

	now(): LocalTime | undefined {
		const utcMs = this.#keeper.utcMs();
		return utcMs === 0 ? undefined : this.#zone.localTime(utcMs);
	}

	ready(options: CallOptions = {}): Promise<LocalTime> {
		return this.#keeper.runtime.watched(this.#ready(options));
	}

	set(utcMs: number, options: CallOptions = {}): Promise<void> {
		return this.#keeper.runtime.watched(this.#set(utcMs, options));
	}

	async #ready(options: CallOptions): Promise<LocalTime> {
		const keeper = this.#keeper;
		checkCall(options);
		await this.#wait("the reading of the time", options).until(() => keeper.utcMs() !== 0);
		return this.#zone.localTime(keeper.utcMs());
	}

	async #set(utcMs: number, options: CallOptions): Promise<void> {
		const keeper = this.#keeper;
		const timeoutMs = checkCall(options) ?? keeper.runtime.calls.timeoutMs;
		if (!(typeof utcMs === "number" && utcMs >= UTC_MS_MIN && utcMs < UTC_MS_MAX))
			throw new RangeError("set takes a number of milliseconds since 1970, for a year from 2020 to 2149");
		const wait = this.#wait("the setting of the cluster's time");
		wait.check();
		keeper.set(Math.floor(utcMs));
		await wait.until(() => keeper.isShared || keeper.refusal !== DONE, timeoutMs);
		if (!keeper.isShared) throw wait.error(keeper.refusal === DONE ? OUTCOME_UNKNOWN : keeper.refusal);
	}

	#wait(subject: string, options?: CallOptions): Wait {
		const { isOver, runtime } = this.#keeper;
		return new Wait(runtime, subject, options, isOver ? 0 : runtime.closings);
	}
}

/**
 * Gives the program the date and the time of day: from a time server if one answers, and otherwise from another member
 * whose program has made this call. So the cluster keeps the time without the internet, as long as one such member
 * stays on. It writes nothing to flash, and does not set JavaScript's own clock. A computer asks no server: it goes by
 * its own clock while the cluster knows no time.
 *
 * A member compares its time with the leader's once a minute and after each election, and the time that came from a
 * server last wins. It asks the server when its time is an hour old. After a correction backwards of up to a minute,
 * the time stands still, so that a board sees no minute twice. Neither elections nor leases use this time.
 *
 * A client board asks the leader, and the server if the leader has no time from the last hour, so use `ready` after
 * each waking. A computer passes its own clock on only if you call `set(Date.now())`.
 * @throws `RangeError` if the zone is not a POSIX `TZ` string
 * @example
 * import { timeOfDay } from "balsa/recipes";
 *
 * const clock = timeOfDay(cluster, { zone: "CET-1CEST,M3.5.0,M10.5.0/3" });
 * trace(clock.now()?.hour ?? "unknown", "\n"); // unknown
 * await clock.ready();
 * trace(clock.now().hour < 6 ? "night" : "day", "\n"); // night
 */
export function timeOfDay(cluster: Cluster, options: TimeOfDayOptions = {}): TimeOfDay {
	const runtime = Cluster.runtimeOf(cluster, "timeOfDay", false);
	checkOptions(options, { zone: "string", server: "string" });
	const { server } = options;
	const zone = new Zone(options.zone ?? "UTC");
	if (server !== undefined && (server.length > SERVER_LENGTH_MAX || /[^\w.-]/.test(server)))
		throw new RangeError('the option server must be a name or an IPv4 address without a port, such as "pool.ntp.org"');
	// All calls of `timeOfDay` share one clock (`Keeper`), so repeated calls, as in `onStart` or a timer, leak no memory.
	const known = runtime.activities.find((one) => one instanceof Keeper);
	const keeper = known ?? runtime.begin(new Keeper(runtime));
	const note = known ? "" : zoneNote(options.zone ?? "");
	if (note !== "") runtime.host.print(`note: ${note}`);
	keeper.server = server ?? keeper.server;
	return new ZonedClock(keeper, zone);
}
