/**
 * Lets the boards serve the owner's page, with no computer on the site. docs/page.md is the guide. The chip must be an
 * ESP32-C6 or ESP32-S3.
 */
import { Cluster } from "../../application/cluster.ts";

/**
 * Serves the overview at port 80 of this board: whether all is well, the controls, and the health of the boards. An open
 * page goes on with another member when this one dies. Only a link of `balsa page` shows or changes anything. Call it
 * once, on every member. In a process on a computer, it only prints a note.
 * @param name with "pump", the address `pump.local` leads to a living board. Up to 32 lower-case letters, digits and hyphens
 * @param entities what an entities file has (docs/page.md). The page reads and changes only these keys
 * @returns an object whose `close()` closes the port
 * @throws `TypeError` on a client board
 * @example
 * import Cluster from "balsa";
 * import { servePage } from "balsa/page";
 *
 * servePage(new Cluster(), "pump", {
 * 	"pump/mode": { type: "switch", name: "Pump", on: "auto", off: "off", default: "auto", job: "pump" },
 * });
 */
export function servePage(cluster: Cluster, name: string, entities: object): { close(): void } {
	const { host } = Cluster.runtimeOf(cluster, "servePage");
	host.print(
		`only boards serve the page at ${name}.local; \`balsa view\` can show ${Object.keys(entities).join(", ")}`,
	);
	return { close() {} };
}
