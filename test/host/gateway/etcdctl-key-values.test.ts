import assert from "node:assert/strict";
import { Both } from "./both.ts";
import { describeEtcdctl, etcdctl } from "./etcdctl.ts";

/** Words of etcdctl, and its input after a "|". LEASE is the lease that was granted last. */
const KEYS = [
	"put colour blue",
	"put colour green --prev-kv",
	"put new value --prev-kv",
	"put colour red -w json",
	"get colour",
	"get colour -w json",
	"get colour --print-value-only",
	"get colour --rev 5",
	"get colour --rev 5 -w json",
	"get colour --rev 99",
	"get missing -w json",
	"put room/1 b",
	"put room/2 c",
	"put room/3 a",
	"put room/1 d",
	"get room/ --prefix",
	"get room/ --prefix -w json",
	"get room/ --prefix --keys-only",
	"get room/ --prefix --limit 2 -w json",
	"get room/ --prefix --rev 9 -w json",
	"get room/1 room/3 -w json",
	"get room/3 room/1 -w json",
	"get room/2 --from-key -w json",
	"get --prefix  -w fields",
	"get room/ --prefix --sort-by VALUE --order DESCEND",
	"get room/ --prefix --sort-by VERSION --order ASCEND",
	"get room/ --prefix --sort-by CREATE --order DESCEND --limit 1 -w json",
	"get room/ --prefix --sort-by MODIFY --order ASCEND --keys-only",
	"get room/ --prefix --consistency s",
	"put room/1 --ignore-value --prev-kv",
	"put missing --ignore-value",
	"put room/1 x --ignore-lease",
	"del missing",
	"del missing -w json",
	"del room/1 --prev-kv",
	"del room/2 room/9 --prev-kv -w json",
	"put a 1",
	"put b 2",
	"del --from-key b",
	"del --prefix ",
	"get --prefix  -w json",
];

const TRANSACTIONS = [
	"put a 1",
	'txn|value("a") = "1"\n\nput b 2\nget b\n\nget a\n\n',
	'txn|value("a") = "2"\n\nput b 2\n\nget a\n\n',
	'txn -w json|version("a") = "1"\nmod("b") > "0"\ncreate("c") = "0"\n\nget a b\nput a 3\nget a\nput c 4\nget --from-key a\n\nget a\n\n',
	"txn -w json|\ndel a\ndel missing\nget --from-key a\n\n\n",
	"txn -w json|\ndel a\n\n\n",
	"txn -w json|\nput --prev-kv b 5\ndel --prev-kv c\n\n\n",
	"txn|\nput b 1\nput b 2\n\n\n",
	"txn|\nput b 1\ndel --prefix b\n\n\n",
	"txn -w json|\nget b --rev 6\n\n\n",
	"txn|\nget b --rev 99\n\n\n",
	'txn -w json|value("b") < "6"\n\nget --from-key a --order DESCEND --limit 1\n\n\n',
	"get --prefix  -w json",
];

const LEASES = [
	"lease grant 60",
	"lease list",
	"put a 1 --lease=LEASE",
	"put b 1 --lease=LEASE",
	"get a -w json",
	"put a 2 --ignore-lease",
	"lease timetolive LEASE --keys",
	"lease keep-alive LEASE --once",
	"put b 2",
	"lease timetolive LEASE --keys",
	"lease revoke LEASE",
	"get --prefix ",
	"lease revoke LEASE",
	"lease timetolive LEASE",
	"lease keep-alive LEASE --once",
	"put a 1 --lease=LEASE",
	"txn|\nput a 1 --lease=LEASE\n\n\n",
	"lease list",
];

const COMPACTION = [
	"put a 1",
	"put a 2",
	"put a 3",
	"compaction 5",
	"get a --rev 5",
	"get a --rev 4",
	"get --prefix  --rev 4",
	"compaction 5",
	"compaction 99",
];

/**
 * @returns an output without what must differ: ids of the cluster, of members and of leases, and the term. The keys
 * of a lease are sorted: etcd keeps them in a Go map, and prints them in any order.
 */
function comparable(output: string, lease: string): string {
	return output
		.replace(/"(cluster_id|member_id|raft_term)":\d+,?/g, "")
		.replace(/"(ClusterID|MemberID|RaftTerm)" : \d+\n/g, "")
		.replace(/,}/g, "}")
		.replace(`"lease":${/^\w{16}$/.test(lease) ? BigInt(`0x${lease}`) : 0}`, '"lease":LEASE')
		.replace(/remaining\(\d+s\)/, "remaining(SECONDS)")
		.replace(/attached keys\(\[(.*)\]\)/, (_, keys: string) => `attached keys([${keys.split(" ").sort().join(" ")}])`)
		.replaceAll(lease, "LEASE");
}

describeEtcdctl("etcdctl prints the same for the gateway as for etcd", () => {
	let both: Both;
	beforeEach(async () => {
		both = await Both.start();
	});
	afterEach(() => both.stop());

	/** Runs the lines one after the other. @returns what etcdctl printed for each */
	async function outputs(endpoint: string, lines: readonly string[]): Promise<readonly string[]> {
		let lease = "no lease";
		const found: string[] = [];
		for (const line of lines) {
			const [command, input] = line.replaceAll("LEASE", lease).split("|");
			const output = await etcdctl(endpoint, command.split(" "), input);
			lease = /lease (\w{16}) granted/.exec(output)?.[1] ?? lease;
			found.push(`etcdctl ${line}\n${comparable(output, lease)}`);
		}
		return found;
	}

	for (const [title, lines] of Object.entries({ keys: KEYS, transactions: TRANSACTIONS, leases: LEASES, COMPACTION }))
		it(title.toLowerCase(), async () => {
			const { etcdAddress, gatewayAddress } = both;
			const [expected, found] = await Promise.all([outputs(etcdAddress, lines), outputs(gatewayAddress, lines)]);
			assert.deepEqual(found, expected);
		});
});
