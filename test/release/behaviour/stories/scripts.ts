/** A Node.js script that uses `connect()`, with a real member on loopback. It waits for events, and never for a time. */
import { join } from "node:path";
import type * as Client from "../../../../host/exports/client";
import type { RemoteCluster } from "../../../../host/exports/client";
import { CLUSTER_ID, HostCluster } from "../../../host/cli/host-cluster";
import { rootOf } from "../../builds";
import { until } from "../../mixed-cluster";
import type { Release } from "../../released";
import { fill, type Kit, type Notes, outcomeOf } from "../site";
import { AT_THE_LIMITS, OF_CLUSTER, OF_RECIPES, PAIRS, WITH_DEADLINES } from "./calls";

type RemoteKit = Omit<Kit, "cluster"> & { readonly cluster: RemoteCluster; readonly client: typeof Client };
type Calls = Readonly<Record<string, (kit: RemoteKit, other: RemoteCluster) => unknown>>;

/** With `connect()` of 0.3.0 these calls only threw, so no script relies on them. */
const OF_MEMBERS = /ephemeral|share|push|take/;

const OVER_TIME: Calls = {
	"a watch with another writer": async ({ cluster }, other) => {
		const seen: string[] = [];
		cluster.watch("c", (key, value) => seen.push(`${key}=${value}`));
		await until("the present keys", () => seen.length > 0);
		for (const value of ["2", "2", ""]) await other.put("changed", value);
		await other.transaction({ put: { cz: "last" }, delete: ["count"] });
		await until("the last change", () => seen.includes("cz=last"));
		return seen;
	},
	"a handover": async ({ cluster }, other) => {
		const seen: string[] = [];
		const lead = (name: string, own: RemoteCluster) =>
			own.lead("job", { seconds: 60, onStart: () => seen.push(`${name} on`), onStop: () => seen.push(`${name} off`) });
		const first = lead("first", cluster);
		await until("the first starts", () => first.token > 0);
		const second = lead("second", other);
		const fenced = [await cluster.transaction({ leading: first }), await other.transaction({ leading: second })];
		first.close();
		await until("the second starts", () => second.token > 0);
		return [seen, fenced, await cluster.list("job")];
	},
	"two hundred puts at once": async ({ cluster }) => {
		await Promise.all(Array.from({ length: 200 }, (_, at) => cluster.put("mode", `${at}`)));
		return cluster.list("mode", { bytes: true });
	},
	"the client's own queue with the longest name": async ({ client, cluster }) => {
		const queue = new client.Queue(cluster.driver, "q".repeat(115));
		await queue.push("a");
		return String(await queue.take());
	},
	"close during a put": ({ cluster }) => Promise.all([cluster.put("last", "word"), cluster.close()]),
};

function script(calls: Calls, begin: Calls[string] = () => {}, since = "0.3.0") {
	const observe = async (release: Release | undefined): Promise<Notes> => {
		const load = (name: string) => import(join(rootOf(release), `host/exports/${name}.ts`));
		const [client, recipes] = [await load("client"), await load("application-recipes")];
		const members = await HostCluster.start(1);
		const options = { members: members.address(1), clusterId: CLUSTER_ID, timeoutMs: 60_000, warn() {} };
		const [cluster, other]: RemoteCluster[] = [await client.connect(options), await client.connect(options)];
		const [own, notes] = [{ ...recipes, client, cluster }, new Map()];
		try {
			await other.transaction({ put: PAIRS });
			await begin(own, other);
			for (const [label, call] of Object.entries(calls))
				if (since !== "0.3.0" || !OF_MEMBERS.test(label)) notes.set(label, await outcomeOf(() => call(own, other)));
			await cluster.close();
			const pairs = (await other.list("")).filter(([key]) => !key.startsWith("filler"));
			return notes.set("keys", pairs.join(" "));
		} finally {
			await Promise.all([cluster.close(), other.close()]);
			members.stop();
		}
	};
	return { since, observe };
}

/** `list` returns a promise here. */
const ALL: Calls = { ...OF_RECIPES, ...OF_CLUSTER, list: ({ cluster }) => cluster.list("c") };

export const SCRIPTS = {
	"calls in a script": script(ALL),
	"calls in a script with a full store": script(ALL, (_, other) => fill(other)),
	"calls in a script after close": script(ALL, ({ cluster }) => cluster.close()),
	"deadlines in a script": script(WITH_DEADLINES, undefined, "0.4.0"),
	"limits in a script": script(AT_THE_LIMITS),
	"a script over time": script(OVER_TIME),
};
