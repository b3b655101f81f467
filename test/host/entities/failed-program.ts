import { BalsaMember } from "../../../platform/node/member/member";
import type { HostCluster } from "../cli/host-cluster";

/** Restarts a member. @returns a function that makes it report a failed program, as its supervisor would */
export async function withProgram(cluster: HostCluster, id: number): Promise<(kind?: number, error?: string) => void> {
	const program = {};
	const peers = [{ id, address: "127.0.0.1", port: cluster.port(id) }];
	cluster.crash(id);
	const member = await BalsaMember.open({
		id,
		peers,
		data: cluster.folder,
		guest: { program, share: (network) => network, turn() {} },
	});
	cluster.members.set(id, member);
	return (kind, error) => Object.assign(program, { failure: kind && { kind, error, atMs: 0 } });
}
