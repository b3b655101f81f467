/**
 * The base class of the default export of the module "balsa" on an ESP32. That module must only declare classes: a call at
 * its top level, or a static field, would keep every method of the node from being translated (host/build/natives/meaning.ts).
 */
import { Cluster } from "../../application/cluster.ts";
import { type ClusterOptions, checkClusterOptions } from "../../application/options.ts";
import type { Limits } from "../../core/limits.ts";
import type { Replica } from "../../core/replica/replica.ts";
import { isReserved } from "../board/serial/console.ts";
import { ApplicationBoard } from "./board.ts";
import { memberSupervisor } from "./chip.ts";

/** Modules are frozen into flash, so this is a global. */
interface Globals {
	balsa?: Cluster;
}

export class MemberCluster extends Cluster {
	/** For start.js. */
	static supervisor() {
		return memberSupervisor();
	}

	/** @param kind the class that runs these limits */
	constructor(kind: typeof Replica, limits: Limits, options: ClusterOptions = {}) {
		const supervisor = memberSupervisor();
		supervisor.expectFirst();
		checkClusterOptions(options);
		const taken = Object.keys(options.commands ?? {}).find(isReserved);
		if (taken !== undefined) throw new TypeError(`the console has a command ${taken} already; choose another name`);
		const ahead = supervisor.handOver(options)?.host as ApplicationBoard | undefined;
		const board = ahead ?? new ApplicationBoard(kind, limits, options);
		super(board.runtime, options.machine === undefined, ahead === undefined);
		(globalThis as Globals).balsa = this;
		board.options = options;
		if (ahead) return;
		supervisor.attach(board.runtime, options);
		if (options.machine === undefined) supervisor.awaitFaults(board.runtime);
		board.start();
	}
}
