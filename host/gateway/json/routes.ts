/** The paths of etcd's JSON API. */

/** Each version of etcd has only two of them. Clients have any of the three as their default. */
const PREFIX = /^\/v3(?:alpha|beta)?\//;

/** For each service, its methods by their paths. The gateway does not have all of them. */
const SERVICES: { readonly [service: string]: { readonly [path: string]: string } } = {
	"etcdserverpb.KV": {
		"kv/range": "Range",
		"kv/put": "Put",
		"kv/deleterange": "DeleteRange",
		"kv/txn": "Txn",
		"kv/compaction": "Compact",
	},
	"etcdserverpb.Watch": { watch: "Watch" },
	"etcdserverpb.Lease": {
		"lease/grant": "LeaseGrant",
		"lease/revoke": "LeaseRevoke",
		"lease/keepalive": "LeaseKeepAlive",
		"lease/timetolive": "LeaseTimeToLive",
		"lease/leases": "LeaseLeases",
		"kv/lease/revoke": "LeaseRevoke",
		"kv/lease/timetolive": "LeaseTimeToLive",
		"kv/lease/leases": "LeaseLeases",
	},
	"etcdserverpb.Cluster": {
		"cluster/member/add": "MemberAdd",
		"cluster/member/remove": "MemberRemove",
		"cluster/member/update": "MemberUpdate",
		"cluster/member/list": "MemberList",
		"cluster/member/promote": "MemberPromote",
	},
	"etcdserverpb.Maintenance": {
		"maintenance/alarm": "Alarm",
		"maintenance/status": "Status",
		"maintenance/defragment": "Defragment",
		"maintenance/downgrade": "Downgrade",
		"maintenance/hash": "Hash",
		"maintenance/hashkv": "HashKV",
		"maintenance/snapshot": "Snapshot",
		"maintenance/transfer-leadership": "MoveLeader",
	},
	"v3lockpb.Lock": { "lock/lock": "Lock", "lock/unlock": "Unlock" },
	"v3electionpb.Election": {
		"election/campaign": "Campaign",
		"election/proclaim": "Proclaim",
		"election/leader": "Leader",
		"election/observe": "Observe",
		"election/resign": "Resign",
	},
};

/** Paths of gRPC, by the path of JSON without its prefix. */
export const ROUTES: ReadonlyMap<string, string> = new Map(
	Object.entries(SERVICES).flatMap(([service, methods]) =>
		Object.entries(methods).map(([path, method]) => [path, `/${service}/${method}`] as const),
	),
);

/** @returns the path of the method in gRPC, or undefined if etcd has no such path */
export function routeOf(path: string): string | undefined {
	if (!PREFIX.test(path)) return undefined;
	const rest = path.replace(PREFIX, "");
	return rest.startsWith("auth/") ? "/etcdserverpb.Auth/" : ROUTES.get(rest);
}
