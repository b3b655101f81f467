/** The default export of the module "balsa" on an ESP32 that is only a client. */
import { Cluster } from "../../../application/cluster.ts";
import { type ClusterOptions, checkClientOptions } from "../../../application/options.ts";
import { ClientBoard, clientSupervisor } from "./board.ts";

/** Modules are frozen into flash, so this is a global. */
interface Globals {
	balsa?: Cluster;
}

export class ClientCluster extends Cluster {
	/** For start.js. It is no field, for the reason in ../cluster.ts. */
	static supervisor() {
		return clientSupervisor();
	}

	constructor(options: ClusterOptions = {}) {
		const supervisor = clientSupervisor();
		supervisor.expectFirst();
		checkClientOptions(options);
		const board = new ClientBoard();
		super(board.runtime, true);
		(globalThis as Globals).balsa = this;
		supervisor.attach(board.runtime, options);
		board.start();
	}
}
