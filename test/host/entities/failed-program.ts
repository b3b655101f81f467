import { encodeReport } from "../../../core/text/problem-report.ts";
import { type Finding, RECORD_BYTES_MAX } from "../../../core/wire/problems.ts";
import { BalsaMember, type MemberOptions } from "../../../platform/node/member/member.ts";
import type { HostCluster } from "../cli/host-cluster.ts";

/** Restarts a member. @returns a function that makes it report a failed program, as its supervisor would */
export async function withProgram(cluster: HostCluster, id: number): Promise<(kind?: number, error?: string) => void> {
	const program = {};
	cluster.crash(id);
	const guest: MemberOptions["guest"] = { program, share: (network) => network, turn() {} };
	cluster.members.set(id, await BalsaMember.open({ id, peers: [cluster.endpoint(id)], data: cluster.folder, guest }));
	return (kind, error) => Object.assign(program, { failure: kind && { kind, error, atMs: 0 } });
}

/** Makes a member report these problems of its work, as its program would. */
export function report(cluster: HostCluster, id: number, ...findings: Finding[]): void {
	const jobs = { holdsJob: false, problemReport: () => encodeReport(findings, RECORD_BYTES_MAX) };
	Object.assign(cluster.members.get(id)!.replica.status.ports, { jobs });
}
