/** Runs a user's program on an emulated board. host/cluster/application-lines.ts reads what it prints. */
import type { Cluster } from "../../core/application/cluster";
import { ClusterError } from "../../core/application/errors";
import * as recipes from "../../core/application/recipes/all";
import { runJobs, seedRandom } from "../../platform/qemu/application/natives";
import program from "../../platform/qemu/application/program";
import { BoardWiring } from "../../platform/qemu/application/wiring";
import { print } from "../../platform/qemu/board";
import { messageOf } from "../esp32/text";

/** Prints lines that the launcher shows as the program's own. */
export function say(text: string): void {
	for (const line of text.split("\n")) print(`application: ${line}`);
}

function onUnhandled(reason: unknown): void {
	say(`nobody has caught ${messageOf(reason)}`);
}

export class Program {
	readonly wiring = new BoardWiring(say);
	readonly timers = this.wiring.platform.timers;
	/** What `trace` has got since its last line ended; null for nothing. */
	private traced: string | null = null;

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
		timers.set(() => program(modules, (...texts) => this.trace(texts.join(""))).catch((why) => this.crash(why)));
	}

	/**
	 * Runs the program's promises, edge callbacks and timers.
	 * @returns milliseconds until the next turn at the latest
	 */
	turn(): number {
		runJobs(onUnhandled);
		const pollMs = this.wiring.poll();
		this.timers.fire();
		runJobs(onUnhandled);
		if (this.traced !== null) this.trace("\n");
		return Math.min(pollMs, this.timers.idleMs);
	}

	/** An exception in a timer restarts the board, as on a chip. */
	private crash(thrown: unknown): void {
		this.timers.set(() => {
			throw thrown;
		});
	}

	private trace(text: string): void {
		const all = (this.traced ?? "") + text;
		const end = all.lastIndexOf("\n");
		if (end >= 0) say(all.slice(0, end));
		this.traced = all.slice(end + 1) || null;
	}
}
