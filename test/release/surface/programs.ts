/** The lines of the public surface that come from programs that run. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseClusterId } from "../../../platform/node/drivers/cluster-id.ts";
import { readClientFile } from "../../../platform/node/files/secret-file.ts";
import { PROFILES } from "../../../platform/node/member/profile.ts";
import { CLUSTER_ID, HostCluster } from "../../host/cli/host-cluster.ts";
import { chipLines } from "./chips.ts";
import { commandLines } from "./commands.ts";
import { entityLines } from "./entities.ts";
import { outputLines } from "./outputs.ts";
import { problemLines } from "./problems.ts";
import { gatewayLines, viewLines } from "./routes.ts";

async function clusterLines(): Promise<string[]> {
	const secret = { id: 1, bytes: new Uint8Array(32).fill(0xab) };
	const cluster = await HostCluster.start(3, 0, PROFILES, [secret]);
	try {
		const file = join(cluster.folder, "key");
		writeFileSync(file, "ab".repeat(32), { mode: 0o600 });
		const members = [1, 2, 3].map((id) => ({ id, address: "127.0.0.1", port: cluster.port(id) }));
		const options = { ...parseClusterId(CLUSTER_ID)!, members, key: readClientFile(file) };
		return await outputLines(cluster, () => gatewayLines(options, () => cluster.settle(options.key)));
	} finally {
		cluster.stop();
	}
}

/** @returns all but the modules, whose lines depend on the release that they are compared with */
export async function programLines(): Promise<string[]> {
	return [
		...commandLines(),
		...chipLines(),
		...(await entityLines()),
		...(await viewLines()),
		...(await clusterLines()),
		...(await problemLines()),
	];
}
