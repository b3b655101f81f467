/**
 * The program's side of a button. A press puts PRESS into the button's key. The boards race to replace it by TAKEN, and
 * only the board that learns that it has won calls its callback. PRESS and TAKEN have the same length, so either can
 * overwrite the other in a full store.
 */
import type { Client } from "../../core/client/client.ts";
import { bytesOf } from "../../core/client/recipes/names.ts";
import { CONFLICT, DONE } from "../../core/reasons.ts";
import { CALLBACK_WATCH } from "../../core/text/thrown.ts";
import { type Entry, NO_STATE } from "../access/view.ts";
import { Cluster } from "../cluster.ts";
import { BackgroundRequest } from "../runtime/background-request.ts";
import { checkOptions, type Data, keyFrom, textOf } from "../runtime/data.ts";
import { guarded } from "../runtime/errors.ts";
import { type Activity, LOOK_MS, type Runtime } from "../runtime/runtime.ts";
import { agesOf } from "./age.ts";
import { PRESS, TAKEN } from "./press.ts";

/** A button press that may be older than this is ignored. The time is long enough for a leader election. */
const FRESH_MS = 10_000;
/**
 * After its turns have stalled, a board ignores button presses for this long. If all boards have stalled, an old
 * press may have waited in the leader's socket, and would look new.
 */
const BACKLOG_MS = 3000;

class Button extends BackgroundRequest implements Activity {
	isOver = false;
	private readonly key: Uint8Array;
	private readonly act: () => unknown;
	private readonly ages = agesOf(this.runtime);
	/** The store's revision when the board last checked for a button press. */
	private lookedAt = NO_STATE;
	/** The modification revision of the button's key when the board last checked for a press. */
	private revision = 0;
	/** Until when the latest press is recent enough to act on. */
	private freshMs = 0;
	private isTaken = false;
	private turnMs = this.runtime.nowMs;
	private deafMs = 0;

	constructor(runtime: Runtime, key: Uint8Array, act: () => unknown) {
		super(runtime);
		this.key = key;
		this.act = act;
	}

	protected get subject(): string {
		return "onPress";
	}

	close(): void {
		this.isOver = true;
	}

	turn(nowMs: number): number {
		if (nowMs > this.turnMs + FRESH_MS) this.deafMs = nowMs + BACKLOG_MS;
		this.turnMs = nowMs;
		if (this.isOver || this.isUnderWay) return nowMs + LOOK_MS;
		if (this.isTaken && nowMs < this.freshMs) this.onTaken();
		if (this.isTaken) this.freshMs = 0;
		this.isTaken = false;
		this.look(nowMs);
		if (nowMs < this.freshMs && !this.isOver) this.attempt(nowMs, this.freshMs - nowMs);
		return nowMs + LOOK_MS;
	}

	protected onTaken(): void {
		guarded(this.runtime, CALLBACK_WATCH, "the callback of onPress", this.act);
	}

	/** @param mayAct false if the change may be one from long ago */
	protected onChange(_entry: Entry | undefined, _mayAct: boolean): void {}

	private look(nowMs: number): void {
		const view = this.runtime.view(this.key);
		if (view.revision === NO_STATE || view.revision === this.lookedAt) return;
		const isFirstLook = this.lookedAt === NO_STATE;
		this.lookedAt = view.revision;
		const revision = view.find(this.key)?.modRevision ?? 0;
		if (revision === this.revision) return;
		const entry = view.get(this.key);
		const isPress = entry && textOf(entry.value) === PRESS && nowMs >= this.deafMs;
		this.revision = revision;
		this.freshMs = isPress ? this.ages.reachesMs(revision, FRESH_MS) : 0;
		this.onChange(entry, !isFirstLook && nowMs >= this.deafMs && nowMs < this.ages.reachesMs(revision, FRESH_MS));
	}

	begin(client: Client, call: number): number {
		const key = this.key;
		const value = bytesOf(TAKEN);
		return client.compareAndPut(call, this.revision, key, 0, key.length, value, 0, value.length);
	}

	override end(reason: number): void {
		this.isTaken = reason === DONE;
		super.end(reason === CONFLICT ? DONE : reason, null);
	}

	protected ended(): void {
		if (!this.isTaken) this.freshMs = 0;
	}
}

/** Acts on each press that it sees, also if another board has taken it already. The race only tells the page. */
class CommonButton extends Button {
	/** The version that the key had with the latest press. */
	private press = 0;

	protected override onTaken(): void {}

	protected override onChange(entry: Entry | undefined, mayAct: boolean): void {
		const before = this.press;
		const value = entry && textOf(entry.value);
		this.press = entry && value === PRESS ? entry.version : entry && value === TAKEN ? entry.version - 1 : 0;
		if (mayAct && this.press > 0 && this.press !== before) super.onTaken();
	}
}

/**
 * Calls a function when somebody presses a button on a board's web page or in Home Assistant (docs/page.md). Of all
 * boards that have made this call, at most one acts on a press, and only within 10 s after the cluster has got it. So
 * an outage can lose a press, but never repeats or postpones it.
 * @param key of an entity with the type `button`
 * @param options with `everyBoard: true`, each board acts on a press once, and within 20 s. Use it for the reset of a
 * fault, which any board may have
 * @returns an object whose `close()` stops listening for presses
 * @throws `TypeError` on a client
 * @example
 * import { onPress } from "balsa/recipes";
 *
 * onPress(cluster, "pump/reset", () => cluster.delete("pump/lockout"));
 */
export function onPress(
	cluster: Cluster,
	key: Data,
	act: () => unknown,
	options: { readonly everyBoard?: boolean } = {},
): { close(): void } {
	const runtime = Cluster.runtimeOf(cluster, "onPress", false);
	if (!runtime.side.isMember) throw new TypeError("onPress works only on a member; call it in the members' program");
	if (typeof act !== "function") throw new TypeError("onPress needs a function as its third argument");
	checkOptions(options, { everyBoard: "boolean" });
	const Kind = options.everyBoard ? CommonButton : Button;
	return runtime.begin(new Kind(runtime, keyFrom(key, runtime.host.limits), act));
}
