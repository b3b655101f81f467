/**
 * `Cluster.output`: a pin of this board. It is driven as the output of a job that this board always holds, so it has no
 * lease, no key and no standby.
 */
import { bytesOf } from "../../core/client/recipes/names.ts";
import type { Finding } from "../../core/wire/problems.ts";
import { isRetired, wasRetired } from "../member/roster.ts";
import { plus } from "../runtime/findings.ts";
import { type Activity, LOOK_MS, type Runtime } from "../runtime/runtime.ts";
import { type Output, type OutputOptions, Outputs, type Owner } from "./output.ts";
import { restProblem } from "./rests.ts";
import { isOnTrial } from "./trial.ts";

/** The pin switches off by itself this long after the last turn, so also in a hang without `watchdogMs`. */
const HOLD_MS = 5000;
/** An expired watchdog is listed for so long after the next write, so that a short hang is told too. */
const LISTED_MS = 30_000;
const NO_OPTIONS = Object.freeze({});

class OwnOutput implements Activity, Owner {
	isOver = false;
	readonly outputs: Outputs;
	/** True if the board has been removed. Nobody can tell it to switch off any more. */
	private isRetired: boolean;
	/** The expired watchdog, in the form of `Campaign.failure`. To save RAM, the field is created at the first one. */
	declare stall?: { readonly error: string; readonly atMs: number } | undefined;
	/** The stall's problem, which is listed until `untilMs`. */
	declare private listed?: { readonly problem: Finding; untilMs: number };
	/** True while the image is on trial, until `balsa update` has seen the pin (trial.ts). */
	declare isHeld?: boolean;
	/** What rests.ts needs to know of a job. */
	declare private job?: { readonly name: Uint8Array; readonly startedMs: number };

	constructor(runtime: Runtime) {
		this.outputs = new Outputs(runtime, this);
		this.isRetired = wasRetired(runtime.host);
		if (isOnTrial(runtime.host)) this.isHeld = true;
	}

	get options(): Owner["options"] {
		return NO_OPTIONS;
	}

	get heldToken(): number {
		return 0;
	}

	get isOpen(): boolean {
		return !this.isOver;
	}

	get yields(): boolean {
		return this.isRetired || this.outputs.runtime.isSuspended;
	}

	usesPin(pin: number): boolean {
		return this.isOpen && this.outputs.all[0].pin === pin;
	}

	addProblems(found: readonly Finding[]): readonly Finding[] {
		const { listed, outputs } = this;
		const { pin, restMs } = outputs.all[0];
		if (restMs > 0) this.job ??= { name: bytesOf(`pin ${pin}`), startedMs: 1 };
		const stall = listed && outputs.runtime.nowMs < listed.untilMs ? listed.problem : undefined;
		return plus(plus(found, stall), this.job && restProblem(this.job, outputs));
	}

	close(): void {
		this.isOver = true;
		this.outputs.cut();
	}

	turn(nowMs: number): number {
		const { outputs } = this;
		this.isRetired = isRetired(outputs.runtime.host, this.isRetired);
		const { yields } = this;
		if (yields) outputs.cut();
		if (this.isOver || this.isHeld || yields) return Infinity;
		this.watch(nowMs);
		// After a missed deadline, the driver keeps the pin off until it has been switched off on purpose.
		if (this.stall || !outputs.extend(nowMs + HOLD_MS)) outputs.cut();
		const { fedUntilMs } = outputs.all[0];
		if (nowMs >= fedUntilMs) return nowMs + LOOK_MS;
		if (outputs.untilMs === 0) {
			outputs.begin(nowMs + HOLD_MS, false);
			return nowMs;
		}
		return Math.min(nowMs + LOOK_MS, Math.min(fedUntilMs, outputs.restedMs));
	}

	private watch(nowMs: number): void {
		const output = this.outputs.all[0];
		if (!output.wasLate && nowMs < output.fedUntilMs) {
			if (this.stall) this.stall = undefined;
			return;
		}
		output.wasLate = false;
		if (!this.stall) {
			const text = output.stallText;
			this.stall = { error: text, atMs: nowMs };
			this.listed = { problem: { code: "JOB_FAULT", name: `pin ${output.pin}`, text }, untilMs: 0 };
			this.outputs.runtime.host.print(`${text}, so the pin is off until the next write`);
		}
		if (this.listed) this.listed.untilMs = nowMs + LISTED_MS;
	}
}

/** Opens a pin of this board. A pin that is already open stays as it is. */
export function ownOutput(runtime: Runtime, pin: number, options: OutputOptions): Output {
	const known = runtime.activities.find((one): one is OwnOutput => one instanceof OwnOutput && one.usesPin(pin));
	if (known) return known.outputs.open(pin, options);
	const own = new OwnOutput(runtime);
	const output = own.outputs.open(pin, options);
	runtime.begin(own).turn(runtime.nowMs);
	return output;
}
