/** The default export of the module "balsa" on an ESP32 that is only a client. */
import { Cluster } from "../../../core/application/cluster";
import { ClientBoard } from "./board";

/** Modules are frozen into flash, so this is a global. */
interface Globals {
	balsa?: Cluster;
}

export class ClientCluster extends Cluster {
	constructor(options: object = {}) {
		const globals = globalThis as Globals;
		if (globals.balsa !== undefined) throw new Error("a board has only one Cluster; pass the first one around");
		if (Object.keys(options).length > 0) throw new TypeError("a board that is only a client takes no options");
		const board = new ClientBoard();
		super(board.runtime, true);
		globals.balsa = this;
		board.start();
	}
}
