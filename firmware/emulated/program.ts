/** Gives a user's program its modules and simulated hardware, and lets the chip's firmware start it. */
import type { Cluster } from "../../application/cluster.ts";
import { alarm } from "../../application/problems/recipes.ts";
import { ClusterError } from "../../application/runtime/errors.ts";
import * as machine from "../../core/define-machine.ts";
import { seedRandom } from "../../platform/qemu/application/natives";
import program from "../../platform/qemu/application/program";
import { connectWiring, say, wiring } from "../../platform/qemu/application/wiring.ts";
import { print } from "../../platform/qemu/board";
import type { Guest } from "../../platform/qemu/device/loop.ts";
import { provided } from "../../platform/simulated/provided.ts";
import { sendAlerts } from "../application/alerts.js";
import "../application/built-ins.js";
import { servePage } from "../application/page.ts";
import * as recipes from "../application/recipes.js";
import start from "../application/start.js";
import "./built-ins.js";

export class Program implements Guest {
	/** What `trace` has got since its last line ended; null for nothing. */
	private traced: string | null = null;

	/** @param BoardCluster what the program gets as the default export of "balsa" */
	start(BoardCluster: new () => Cluster): void {
		print("firmware: starts the application");
		seedRandom();
		connectWiring();
		const { timers } = wiring.platform;
		const modules = provided({
			Cluster: BoardCluster,
			ClusterError,
			machine,
			recipes,
			sendAlerts,
			servePage,
			timers,
			wiring,
		});
		// For platform/qemu/application/main.js.
		Object.assign(globalThis, { balsaProgram: () => program(modules, (...texts) => this.trace(texts.join(""))) });
		start(async () => ({ alarm, keepEvents: recipes.keepEvents, sendAlerts, servePage }));
	}

	begin(): void {
		wiring.poll();
	}

	end(): number {
		if (this.traced !== null) this.trace("\n");
		return wiring.idleMs;
	}

	private trace(text: string): void {
		const all = (this.traced ?? "") + text;
		const end = all.lastIndexOf("\n");
		if (end >= 0) say(all.slice(0, end));
		this.traced = all.slice(end + 1) || null;
	}
}
