/** The default export of the module "balsa" on an ESP32 that is only a client. */
import { Cluster } from "../../../core/application/cluster";
import { type ClusterOptions, checkClientOptions } from "../../../core/application/options";
import { ClientBoard, clientSupervisor } from "./board";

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
		const globals = globalThis as Globals;
		if (globals.balsa !== undefined) throw new Error("a board has only one Cluster; pass the first one around");
		const supervisor = clientSupervisor();
		checkClientOptions(options);
		const board = supervisor.owning(() => new ClientBoard());
		super(board.runtime, true);
		globals.balsa = this;
		supervisor.attach(board.runtime, options);
		supervisor.owning(() => board.start());
	}
}
