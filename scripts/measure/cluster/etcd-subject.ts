/** etcd for the benchmark: processes on loopback with its defaults, so with synchronous writes. Clients ask the leader. */
import { waitFor } from "../../../host/emulator/expect.ts";
import { EtcdClient } from "../../harness/etcd-client.ts";
import { EtcdProgram, findEtcd } from "../../harness/etcd-program.ts";
import type { Caller, Subject } from "./subject.ts";

const ELECTION_MS = 30_000;

async function connect({ address }: EtcdProgram): Promise<EtcdClient> {
	const client = new EtcdClient(address);
	await client.ready();
	return client;
}

async function open(server: EtcdProgram): Promise<Caller> {
	const client = await connect(server);
	return {
		put: (key, value) => client.call("KV.Put", { key: Buffer.from(key), value: Buffer.from(value) }),
		get: (key) => client.call("KV.Range", { key: Buffer.from(key) }),
		close: async () => client.close(),
	};
}

async function findLeader(servers: readonly EtcdProgram[]): Promise<EtcdProgram | undefined> {
	for (const server of servers) {
		const client = await connect(server);
		const status = client.call<{ header: { member_id: number }; leader: number }>("Maintenance.Status", {});
		const { header, leader } = await status.finally(() => client.close());
		if (leader === header.member_id) return server;
	}
	return undefined;
}

/** etcd may be in an election, above all when it has just started. */
async function leaderOf(servers: readonly EtcdProgram[]): Promise<EtcdProgram> {
	const ask = () => findLeader(servers);
	return (await waitFor("a leader of etcd", ELECTION_MS, ask, (found) => found !== undefined)) as EtcdProgram;
}

export async function startEtcd(count: number): Promise<Subject> {
	const servers = await EtcdProgram.startCluster(findEtcd(), count);
	return {
		name: `${count} of etcd`,
		open: async () => open(await leaderOf(servers)),
		stop: async () => void (await Promise.all(servers.map((server) => server.end()))),
	};
}
