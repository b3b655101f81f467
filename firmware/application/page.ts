/** The boards' own page, on the TCP port and the mDNS of a chip. */
import { Cluster } from "../../application/cluster.ts";
import { Changes } from "../../application/page/changes.ts";
import { type Entities, Overview } from "../../application/page/overview.ts";
import { type Port, Server } from "../../application/page/server.ts";
import { multicastHear } from "../../platform/moddable/natives";
import { pageEnd, pageFree, pageListen, pageRead, pageWrite } from "../../platform/moddable/page/natives";
import type { ApplicationBoard } from "./board.ts";
import { memberSupervisor } from "./chip.ts";
import { noteCall } from "./standby.ts";

function portOf(board: ApplicationBoard): Port {
	return {
		open(name) {
			multicastHear(name);
			board.alias = `${name}.local`;
			return pageListen(true);
		},
		close() {
			board.alias = undefined;
			pageListen(false);
		},
		read: pageRead,
		write: pageWrite,
		end: pageEnd,
		free: pageFree,
	};
}

/** host/exports/page.ts documents it. */
export function servePage(cluster: Cluster, name: string, entities: Entities): { close(): void } {
	const runtime = Cluster.runtimeOf(cluster, "servePage");
	if (typeof name !== "string" || !/^[a-z0-9][a-z0-9-]{0,31}$/.test(name))
		throw new TypeError('servePage needs a name such as "pump": up to 32 lower-case letters, digits and hyphens');
	if (typeof entities !== "object" || entities === null)
		throw new TypeError("servePage needs an object with the entities as its third argument; see docs/page.md");
	const board = runtime.host as ApplicationBoard;
	if (board.alias !== undefined) throw new Error("this board serves its page already; call servePage only once");
	const port = portOf(board);
	const overview = new Overview(runtime, name, entities);
	const server = runtime.begin(new Server(runtime, port, overview));
	if (!port.open(name)) {
		board.print("the page is not served, because port 80 is in use or the memory is short");
		server.close();
	}
	const supervisor = memberSupervisor();
	if (supervisor.isLooping) runtime.begin(new Changes(runtime, overview.controls, supervisor));
	return noteCall(supervisor, "page", [name], entities, server);
}
