/** What `balsa status` and the bridge say about a member whose program has failed, and that has an alarm and the spare path. */
import { encodeReport } from "../../../core/text/problem-report.ts";
import { PROGRAM_CRASHED, PROGRAM_ENDED, PROGRAM_ERROR, PROGRAM_LEFT_OUT } from "../../../core/wire/records.ts";
import { Health } from "../../../host/entities/health.ts";
import type { Message } from "../../../host/mqtt/discovery.ts";
import { Publisher } from "../../../host/mqtt/publisher.ts";
import { PING, PONG } from "../../../host/mqtt/rival.ts";
import { Topics } from "../../../host/mqtt/topics.ts";
import { parseClusterId } from "../../../platform/node/drivers/cluster-id.ts";
import { CLUSTER_ID, HostCluster } from "../../host/cli/host-cluster.ts";
import { fieldsOf } from "./outputs.ts";

async function bridgeLines(cluster: HostCluster): Promise<string[]> {
	const [client, topics] = [await cluster.client(), new Topics("balsa")];
	const target = { ...parseClusterId(CLUSTER_ID)!, members: [{ id: 1, address: "127.0.0.1", port: cluster.port(1) }] };
	const checkup = await new Health(client, target).ask().finally(() => client.destroy());
	const messages: Message[] = [];
	const retained = { replace: (_: string, more: Message[]) => messages.push(...more) };
	new Publisher(retained as never, topics, undefined, [], undefined as never).setBoards(checkup);
	return [
		...[PING, PONG].map((payload) => `mqtt ${topics.bridge}: ${payload}`),
		...messages.flatMap(([topic, payload]) => fieldsOf(JSON.parse(`${payload}`), `mqtt ${topic}: `)),
	];
}

export async function problemLines(): Promise<string[]> {
	const cluster = await HostCluster.start(3);
	const lines: string[] = [];
	try {
		await cluster.settle();
		for (const kind of [PROGRAM_ERROR, PROGRAM_CRASHED, PROGRAM_ENDED, PROGRAM_LEFT_OUT]) {
			// A board's supervisor and its radio provide these two ports.
			Object.assign(cluster.members.get(1)!.replica.status.ports, {
				program: { failure: { kind, error: "Error: no sensor", atMs: 0 } },
				spare: { channel: 6, reaches: (slot: number) => slot === 1 },
			});
			const [{ problems, programError, sparePath }] = JSON.parse((await cluster.balsa("status", "--json")).out);
			const own = problems.filter((name: string) => name.startsWith("PROGRAM_"));
			lines.push(`problem of a program: ${kind} ${own}`);
			lines.push(...fieldsOf({ programError, sparePath }, "json status --json: []"));
		}
		const problemReport = () => encodeReport([{ code: "ALARM", name: "cellar", text: "wet" }], 100);
		Object.assign(cluster.members.get(1)!.replica.status.ports, { jobs: { holdsJob: false, problemReport } });
		const [{ workProblems }] = JSON.parse((await cluster.balsa("status", "--json")).out);
		return [...lines, ...fieldsOf({ workProblems }, "json status --json: []"), ...(await bridgeLines(cluster))];
	} finally {
		cluster.stop();
	}
}
