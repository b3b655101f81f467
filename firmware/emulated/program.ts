/** Runs a user's program on an emulated board. host/emulator/application-lines.ts reads what it prints. */
import type { Cluster } from "../../core/application/cluster";
import { ClusterError } from "../../core/application/errors";
import * as recipes from "../../core/application/recipes/all";
import { NATIVE_FIRMWARE } from "../../platform/native/firmware";
import { runJobs, seedRandom } from "../../platform/qemu/application/natives";
import program from "../../platform/qemu/application/program";
import { BoardWiring } from "../../platform/qemu/application/wiring";
import { print, restart } from "../../platform/qemu/board";
import type { Platform, Supervisor } from "../application/supervisor";
import { CALM_MS } from "../board/crashes";
import { messageOf } from "../board/text";

/** Prints lines that the launcher shows as the program's own. */
export function say(text: string): void {
	for (const line of text.split("\n")) print(`application: ${line}`);
}

export class Program<Kind extends Supervisor> {
	readonly wiring = new BoardWiring(say);
	readonly timers = this.wiring.platform.timers;
	/** What `trace` has got since its last line ended; null for nothing. */
	private traced: string | null = null;
	readonly supervisor: Kind;
	private readonly onUnhandled = (reason: unknown) => this.supervisor.onRejection(reason);

	constructor(makeSupervisor: (platform: Platform) => Kind) {
		const { timers, wiring } = this;
		timers.repeat(() => this.supervisor.calm(), CALM_MS);
		const callbackCount = () => wiring.callbackCount;
		this.supervisor = makeSupervisor({ timers, firmware: NATIVE_FIRMWARE, callbackCount, print: say, restart });
	}

	/**
	 * Lets the program begin in the next turn.
	 * @param BoardCluster the default export of the module "balsa"
	 */
	start(BoardCluster: new () => Cluster): void {
		const { timers } = this;
		print("firmware: starts the application");
		seedRandom();
		// host/build/board-modules.ts has the same names.
		const modules = {
			balsa: { default: BoardCluster, ClusterError },
			"balsa/recipes": recipes,
			"mc/config": { default: {} },
			"./wiring": { default: this.wiring },
			timer: { default: timers },
		};
		const run = () => program(modules, (...texts) => this.trace(texts.join("")));
		timers.set(() => this.supervisor.start(run, BoardCluster));
	}

	/**
	 * Runs the program's promises, edge callbacks and timers.
	 * @returns milliseconds until the next turn at the latest
	 */
	turn(): number {
		try {
			runJobs(this.onUnhandled);
			const pollMs = this.wiring.poll();
			this.timers.fire();
			runJobs(this.onUnhandled);
			if (this.traced !== null) this.trace("\n");
			return Math.min(pollMs, this.timers.idleMs);
		} catch (thrown) {
			if (!this.supervisor.survives(thrown)) this.crash(thrown);
			return 0;
		}
	}

	/** Prints the same line as the engine does for an exception of the firmware. */
	private crash(thrown: unknown): void {
		print(`uncaught exception: ${(thrown instanceof Error && thrown.stack) || messageOf(thrown)}`);
		this.supervisor.recover();
	}

	private trace(text: string): void {
		const all = (this.traced ?? "") + text;
		const end = all.lastIndexOf("\n");
		if (end >= 0) say(all.slice(0, end));
		this.traced = all.slice(end + 1) || null;
	}
}
