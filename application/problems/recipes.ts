/** Alarms, the cluster's list of problems, and a pin that shows whether that list is empty. */
import { CALLBACK_WATCH } from "../../core/text/thrown.ts";
import type { Problem } from "../../core/wire/problems.ts";
import type { OutputDriver } from "../access/host.ts";
import { Cluster } from "../cluster.ts";
import { checkOptions } from "../runtime/data.ts";
import { guarded } from "../runtime/errors.ts";
import { type Activity, LOOK_MS, type Runtime } from "../runtime/runtime.ts";
import { Alarms } from "./alarms.ts";
import { ProblemList } from "./list.ts";

/**
 * The watchdog timeout of a `faultContact` pin. If the program hangs, the pin switches off this long after it was last
 * refreshed. A flash erase stalls a board for much less time.
 */
const HOLD_MS = 5000;

function memberRuntime(cluster: Cluster, verb: string): Runtime {
	const runtime = Cluster.runtimeOf(cluster, verb, false);
	if (!runtime.side.isMember)
		throw new TypeError(`${verb} works only on a member; a client can put a key that a member watches`);
	return runtime;
}

abstract class Follower implements Activity {
	isOver = false;
	protected readonly runtime: Runtime;
	protected readonly list: ProblemList;

	constructor(runtime: Runtime) {
		this.runtime = runtime;
		this.list = ProblemList.follow(runtime);
	}

	abstract turn(nowMs: number): number;

	close(): void {
		if (!this.isOver) this.list.unfollow();
		this.isOver = true;
	}
}

class Listener extends Follower {
	private readonly onChange: (list: readonly Problem[]) => unknown;
	private shown: readonly Problem[] | undefined = undefined;

	constructor(runtime: Runtime, onChange: (list: readonly Problem[]) => unknown) {
		super(runtime);
		this.onChange = onChange;
	}

	turn(): number {
		const list = this.list.problems;
		if (!this.isOver && list !== undefined && list !== this.shown) this.show(list);
		return Infinity;
	}

	private show(list: readonly Problem[]): void {
		this.shown = list;
		guarded(this.runtime, CALLBACK_WATCH, "the callback of problems", () => this.onChange(list));
	}
}

class Contact extends Follower {
	private readonly pin: number;
	private readonly driver: OutputDriver;
	/** When to extend the deadline at which the pin switches off by itself; 0 while the pin is off. */
	private renewMs = 0;

	constructor(runtime: Runtime, driver: OutputDriver, pin: number) {
		super(runtime);
		this.driver = driver;
		this.pin = pin;
	}

	turn(nowMs: number): number {
		if (this.isOver || !this.list.isWell) this.switchOff();
		else if (nowMs >= this.renewMs) {
			this.renewMs = nowMs + LOOK_MS;
			// After a missed deadline, the driver keeps the pin off until it is reset by `drive` with a deadline of 0.
			if (!this.driver.drive(this.pin, nowMs + HOLD_MS)) this.switchOff();
		}
		return Infinity;
	}

	usesPin(pin: number): boolean {
		return pin === this.pin && !this.isOver;
	}

	private switchOff(): void {
		if (this.renewMs !== 0) this.driver.drive(this.pin, 0);
		this.renewMs = 0;
	}

	override close(): void {
		super.close();
		this.switchOff();
	}
}

/**
 * Raises or clears an alarm. `balsa status`, the boards' web page, MQTT and `problems` show it, and it opens each
 * `faultContact`. The call needs no majority, so make it with each reading of your sensor. Without the option `site`,
 * the alarm is plain: it belongs to this board.
 *
 * An alarm outlasts a restart, a power cut and an update of its board. It then ends 15 s after the program has cleared it,
 * unless the program raises it again. That time begins once the board has loaded the store, and no `delay` is still false
 * only because of the boot. `balsa put balsa/reset "2 cellar"` ends a plain alarm of board 2 in the same way, and
 * `balsa put balsa/reset 2` ends all of them. A board saves at least 22 alarms, and a process on a computer saves none.
 *
 * A plain alarm may be missed if it lasts less than a second. Up to 16 alarms can have the option `site`, and further
 * ones are plain until one of those has ended. The 16 are kept in the store, or by their boards while there is no majority
 * or no room. To spare the flash, an alarm may end a minute late if it has returned quickly, and ten minutes or more once
 * it chatters.
 * @param name a name of more than 32 bytes is shortened. A board lists 16 alarms, and counts further ones in one entry
 * @param text says what is wrong, in up to 120 bytes. `undefined` says that the cause is gone. `null` says that this
 * board cannot judge, as before its first reading: it does not end the alarm, and no longer raises one of the site
 * @param options with `site`, all boards share one alarm of this name, which also outlasts failovers.
 * It ends when for 15 s a board says that the cause is gone, and no board raises it.
 * @example
 * import { alarm } from "balsa/recipes";
 *
 * const celsius = 41;
 * alarm(cluster, "cellar", celsius > 35 ? "too warm" : undefined, { site: true });
 */
export function alarm(
	cluster: Cluster,
	name: string,
	text: string | null | undefined,
	options?: { readonly site?: boolean },
): void {
	const runtime = memberRuntime(cluster, "alarm");
	const isSiteWide = options?.site === true;
	if (typeof name !== "string") throw new TypeError("alarm needs a name as its second argument");
	// Skip the check of the options for `{ site: true }`, because the check allocates, and programs call `alarm` with
	// each sensor reading.
	if (options !== undefined && !isSiteWide) checkOptions(options, { site: "boolean" });
	if ((text as unknown) === false)
		throw new TypeError("the text of an alarm must be a string, or undefined to clear the alarm");
	// Convert a number or an error to text. Throwing instead would crash the program just when the alarm is needed.
	Alarms.of(runtime).set(name, text === undefined || text === null ? text : String(text), isSiteWide);
}

/**
 * Follows the problems of the whole cluster: alarms, silent members, failed programs, jobs that cannot start, and more
 * (docs/alerts.md). A board that cannot reach a leader lists its own problems and `NO_MAJORITY`.
 *
 * A change on another board arrives in about three seconds. Each board can report 320 bytes of problems, or fewer if
 * five or more boards have problems. So with many problems the texts are shortened, and then the last problems are
 * left out.
 *
 * A member reports the dead-letter items of the 16 queues that it has opened last. If only clients work on a
 * queue, call `new Queue` in the members' program too. The problem `JOB_FAILS` ignores jobs with `keepOnError`. That
 * problem ends when this board starts or closes the job, or any board has held the job for 10 s longer than the failed
 * start took. A failed program is listed with the first 200 characters of its error. The board forgets that text when
 * it loses power.
 * @param onChange gets the whole list, alarms first: as soon as the board knows it, and then after each change
 * @returns an object whose `close()` ends the calls
 * @example
 * import { problems } from "balsa/recipes";
 *
 * problems(cluster, (list) => {
 * 	for (const { board, code, name, text } of list) trace(`board ${board}: ${code} ${name}: ${text}\n`);
 * });
 */
export function problems(cluster: Cluster, onChange: (list: readonly Problem[]) => unknown): { close(): void } {
	const runtime = memberRuntime(cluster, "problems");
	if (typeof onChange !== "function") throw new TypeError("problems needs a function as its second argument");
	return runtime.begin(new Listener(runtime, onChange));
}

/**
 * Drives a pin that is on only while the list of `problems` is empty, apart from warnings. A timer that runs
 * outside JavaScript switches it off if the program hangs. An election, or a planned restart of another board, does not
 * switch it off.
 *
 * The pin is off after a boot until a leader has answered, and at most five seconds after a hang begins.
 * @param pin must not be an output
 * @param options with `activeLow`, the pin is low while it is on, and high otherwise
 * @returns an object whose `close()` switches the pin off for good
 * @example
 * import { faultContact } from "balsa/recipes";
 *
 * faultContact(cluster, 5); // The relay at pin 5 drops out when anything is wrong.
 */
export function faultContact(
	cluster: Cluster,
	pin: number,
	options: { readonly activeLow?: boolean } = {},
): { close(): void } {
	const runtime = memberRuntime(cluster, "faultContact");
	const driver = runtime.host.outputs;
	if (!driver) throw new TypeError("faultContact needs the pins of a board; in a process, use problems");
	if (!(Number.isInteger(pin) && pin >= 0)) throw new TypeError("faultContact needs the number of a pin, such as 5");
	checkOptions(options, { activeLow: "boolean" });
	const user = runtime.activities.find((one) => one.usesPin?.(pin));
	if (user instanceof Contact)
		throw new Error(`pin ${pin} is a fault contact already; call faultContact once, at the start of the program`);
	if (user)
		throw new Error(
			`pin ${pin} is an output of ${"place" in user ? "a job" : "this board"}; choose another pin for the fault contact`,
		);
	driver.open(pin, options.activeLow ? 1 : 0);
	return runtime.begin(new Contact(runtime, driver, pin));
}
