/** `connect` and its `Cluster`, against real members on loopback. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { add, update } from "../../../application/recipes/all.ts";
import { ClusterError, type ConnectOptions, connect, Lock, type RemoteCluster } from "../../../host/exports/client.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster, SECRET } from "../cli/host-cluster.ts";
import { withVariables } from "./variables.ts";

let members: HostCluster;
let warnings: string[];
const opened: RemoteCluster[] = [];

async function open(options: ConnectOptions = {}): Promise<RemoteCluster> {
	const warn = (line: string) => warnings.push(line);
	const cluster = await connect({ members: members.addresses(), clusterId: CLUSTER_ID, warn, ...options });
	opened.push(cluster);
	return cluster;
}

async function until(holds: () => unknown): Promise<void> {
	for (const endMs = Date.now() + 30_000; !holds(); await sleep(10)) assert.ok(Date.now() < endMs, `never ${holds}`);
}

/** Gives the tests of a `describe` a cluster. */
function use(start: () => Promise<HostCluster>): void {
	before(async () => {
		members = await start();
	});
	beforeEach(() => {
		warnings = [];
	});
	afterEach(() => Promise.all(opened.splice(0).map((cluster) => cluster.close())));
	after(() => members.stop());
}

/** Competes for a job, and notes each callback in `log`. */
function compete(cluster: RemoteCluster, job: string, name: string, log: string[], seconds = 3) {
	return cluster.lead(job, { seconds, onStart: () => log.push(`${name} on`), onStop: () => log.push(`${name} off`) });
}

describe("connect", () => {
	useQuickTime();
	use(() => HostCluster.start(3));

	it("reads, writes, lists and deletes, as text and as bytes", async () => {
		const cluster = await open();
		assert.equal(await cluster.read("a/1"), undefined);
		await cluster.put("a/1", "grün");
		await cluster.put("a/2", Uint8Array.of(255));
		await cluster.put("a0", "outside");
		assert.equal(await cluster.read("a/1"), "grün");
		assert.deepEqual([...((await cluster.read("a/2", { bytes: true })) ?? [])], [255]);
		assert.deepEqual([...(await cluster.list("a/2", { bytes: true }))[0][1]], [255]);
		assert.deepEqual([await cluster.delete("a/2"), await cluster.delete("a/2")], [true, false]);
		assert.deepEqual(await cluster.list("a/"), [["a/1", "grün"]]);
		assert.equal((await cluster.list("")).length, 2);
	});

	it("applies many writes in the order of their calls, and lists more than a datagram holds", async () => {
		const cluster = await open();
		const numbers = Array.from({ length: 40 }, (_, at) => String(at).padStart(100, "0"));
		await Promise.all(numbers.flatMap((text) => [cluster.put(`b/${text}`, ""), cluster.put("last", text)]));
		assert.equal(await cluster.read("last"), numbers[39]);
		assert.equal((await cluster.list("b/")).length, 40);
	});

	it("applies a transaction only if its conditions hold", async () => {
		const cluster = await open();
		assert.equal(await cluster.transaction({ when: { c: undefined }, put: { c: "1", d: "1" } }), true);
		assert.equal(await cluster.transaction({ when: { c: "2" }, delete: ["d"] }), false);
		assert.equal(await cluster.read("d"), "1");
	});

	it("counts each `add` of several processes once, and leaves no receipts", async () => {
		const clusters = await Promise.all([open(), open(), open()]);
		const sums = await Promise.all(clusters.flatMap((cluster) => [add(cluster, "sum"), add(cluster, "sum")]));
		assert.deepEqual(sums.sort(), [1, 2, 3, 4, 5, 6]);
		assert.equal(await update(clusters[0], "sum", (sum) => `${sum}0`), "60");
		const reader = await open();
		const receipts = () => Promise.all(clusters.map(({ id }) => reader.read(`balsa/receipt/c${id}`)));
		assert.deepEqual([(await receipts()).filter(Boolean).length, await reader.list("balsa/")], [3, []]);
		await Promise.all(clusters.map((cluster) => cluster.close()));
		assert.deepEqual((await receipts()).filter(Boolean), []);
	});

	it("watches present values and changes, without the keys of `lead`, also after a callback has thrown", async () => {
		const cluster = await open();
		await cluster.put("w/1", "old");
		const seen: string[] = [];
		const watch = cluster.watch("w/", (key, value) => {
			if (seen.push(`${key}=${value}`) === 1) throw new Error("oops");
		});
		const leadership = compete(cluster, "w/job", "", []);
		await until(() => seen.length > 0 && leadership.token > 0);
		await cluster.put("w/2", "");
		await cluster.delete("w/1");
		await until(() => seen.length >= 3);
		assert.deepEqual(await cluster.list("w/"), [["w/2", ""]]);
		watch.close();
		await cluster.put("w/3", "late");
		await sleep(100);
		assert.deepEqual(seen, ["w/1=old", "w/2=", "w/1=undefined"]);
		assert.equal(warnings[0], "the watch of w/1 has thrown Error: oops");
	});

	it("reports the difference when a watch has fallen behind the history", async () => {
		const [cluster, client] = [await open(), await members.client()];
		const keys = Array.from({ length: 140 }, (_, at) => `h/gone/${at}`);
		await Promise.all(["h/kept", ...keys].map((key) => cluster.put(key, "")));
		const seen: string[] = [];
		cluster.watch("h/", (key, value) => seen.push(`${key}=${value}`));
		await until(() => seen.length === 141);
		seen.splice(0);
		// One revision with more events than the history of profile M holds.
		await client.deleteRange("h/gone/", "h/gone0").finally(() => client.destroy());
		await cluster.put("h/new", "1");
		await until(() => seen.includes("h/new=1"));
		assert.deepEqual(seen.sort(), [...keys.map((key) => `${key}=undefined`), "h/new=1"].sort());
	});

	it("hands a job over after `onStop` has ended, and fences the writes of others", async () => {
		const [first, second] = [await open(), await open()];
		const log: string[] = [];
		const onStop = () => sleep(1500).then(() => log.push("first off"));
		const held = first.lead("job", { seconds: 60, label: "first", onStart: () => log.push("first on"), onStop });
		await until(() => held.token > 0);
		const { token } = held;
		const waiting = compete(second, "job", "second", log);
		assert.match((await members.balsa("elect", "job")).out, /first/);
		assert.equal(await first.transaction({ leading: held, put: { by: "first" } }), true);
		assert.equal(await second.transaction({ leading: waiting, put: { by: "second" } }), false);
		await first.close();
		await until(() => waiting.token > token);
		assert.deepEqual(log, ["first on", "first off", "second on"]);
	});

	it("gives a job away when `onStart` rejects", async () => {
		const cluster = await open();
		const log: string[] = [];
		cluster.lead("sick", { onStart: () => Promise.reject(new Error("no sensor")), onStop: () => log.push("sick off") });
		await until(() => log.length > 0);
		compete(cluster, "sick", "well", log);
		await until(() => log.includes("well on"));
		assert.equal(warnings[0], "onStart has thrown Error: no sensor");
	});

	it("fences writes with a lock", async () => {
		const cluster = await open();
		const leading = (await new Lock(cluster.driver, "printer").acquire()) ?? assert.fail();
		assert.equal(await cluster.transaction({ leading, put: { page: "1" } }), true);
		await leading.release();
		assert.equal(await cluster.transaction({ leading, put: { page: "2" } }), false);
	});

	it("throws for a refusal, for wrong arguments, and after `close`", async () => {
		const cluster = await open();
		await assert.rejects(cluster.put("big", "x".repeat(600)), { code: "VALUE_TOO_LARGE", mayHaveHappened: false });
		await assert.rejects(cluster.put("big", "x".repeat(1280)), { code: "REQUEST_TOO_LARGE" });
		await assert.rejects(cluster.put("a", 5 as never), /^TypeError: the value must be a string/);
		await assert.rejects(cluster.list(5 as never), /^TypeError: the prefix must be/);
		await assert.rejects(cluster.transaction(null as never), TypeError);
		assert.throws(() => [...cluster.list("a/")], /write `await cluster.list/);
		assert.throws(() => cluster.get(), /use `await cluster.read/);
		assert.throws(() => cluster.watch("a/", undefined as never), /needs a function/);
		assert.throws(() => compete(cluster, "job", "", [], 1), /seconds must be a whole number from 2/);
		const lastWrite = cluster.put("a", "last");
		await cluster.close();
		await lastWrite;
		for (const call of [cluster.read("a"), cluster.list("a")]) await assert.rejects(call, { code: "CLOSED" });
		assert.throws(() => cluster.watch("a", () => {}), ClusterError);
	});

	it("says what to do about a wrong option, a missing cluster and a silent one", async () => {
		await assert.rejects(open({ member: "" } as never), /there is no option member; try members/);
		await assert.rejects(open({ members: "127.0.0.1:0" }), /^TypeError: the option members is wrong.*HOST:PORT/);
		await assert.rejects(open({ clusterId: "12" }), /^TypeError: the option clusterId is wrong.*16 hexadecimal/);
		await assert.rejects(open({ timeoutMs: 0 }), RangeError);
		await assert.rejects(open({ keyFile: join(members.folder, "none") }), { code: "NO_KEY" });
		await withVariables({ BALSA_STATE: join(members.folder, "none") }, async () => {
			await assert.rejects(connect(), { code: "NO_CLUSTER", message: /the option members.*source cluster\.env/ });
			await assert.rejects(connect({ members: members.addresses() }), /the option clusterId/);
		});
		const silent = { code: "UNREACHABLE", stack: /127\.0\.0\.1:\d+.* within 300 ms\. Check .*the cluster id/ };
		await assert.rejects(open({ clusterId: "00000000000000aa", timeoutMs: 300 }), silent);
	});

	it("finds the cluster in the variables of the command, or else in the state file of `balsa start`", async () => {
		const BALSA_STATE = join(members.folder, "state.json");
		const state = { ...members.target, pid: process.pid };
		const works = async () => (await connect()).close();
		await withVariables({ BALSA_STATE, BALSA_CLUSTER: members.address(2), BALSA_CLUSTER_ID: `${CLUSTER_ID}\r` }, works);
		writeFileSync(BALSA_STATE, JSON.stringify(state));
		await withVariables({ BALSA_STATE, BALSA_CLUSTER: "" }, works);
		await withVariables({ BALSA_CLUSTER: "a:b" }, () => assert.rejects(works, /the variable BALSA_CLUSTER is wrong/));
	});
});

describe("connect, when members die", () => {
	useQuickTime();
	use(() => HostCluster.start(3));

	it("goes on after the death of the leader, which is the only member that it was given", async () => {
		const { leader: id } = await (await members.client()).members();
		const cluster = await open({ members: `${id}=${members.address(id)}`, timeoutMs: 30_000 });
		const [seen, log]: string[][] = [[], []];
		cluster.watch("", (_, value) => seen.push(`${value}`));
		compete(cluster, "job", "job", log, 30);
		await cluster.put("n", "1");
		await until(() => seen.length > 0 && log.length > 0);
		members.crash(id);
		await cluster.put("n", "2");
		assert.equal(await cluster.read("n"), "2");
		await until(() => seen.length > 1);
		assert.deepEqual([seen, log], [["1", "2"], ["job on"]]);
		await members.boot(id);
	});

	it("stops a job a second before its lease can end, rejects calls, and starts again after the outage", async () => {
		await members.settle();
		const cluster = await open({ timeoutMs: 2000 });
		const log: string[] = [];
		compete(cluster, "pump", "pump", log);
		await until(() => log.length > 0);
		for (const id of [1, 2, 3]) members.crash(id);
		const crashedMs = performance.now();
		await until(() => log.length > 1);
		const tookMs = performance.now() - crashedMs;
		assert.ok(tookMs < 2600, `${tookMs} ms of a lease of 3 s`);
		await assert.rejects(cluster.list("a"), { code: "UNREACHABLE", isPassing: true });
		await members.boot(1);
		await assert.rejects(open({ timeoutMs: 2000 }), { code: "NO_LEADER", message: /majority/ });
		await members.boot(2);
		await until(() => log.length > 2);
		assert.deepEqual(log.slice(0, 3), ["pump on", "pump off", "pump on"]);
	});

	it("closes within seconds while no member answers", async () => {
		const cluster = await open();
		const leadership = compete(cluster, "fan", "", []);
		await add(cluster, "count");
		await until(() => leadership.token > 0);
		for (const id of [1, 2, 3]) members.crash(id);
		cluster.watch("", () => {});
		const calls = Promise.allSettled([cluster.put("a", ""), cluster.list("a"), add(cluster, "count")]);
		const beganMs = performance.now();
		await cluster.close();
		assert.ok(performance.now() - beganMs < 6000);
		for (const call of await calls) assert.ok(call.status === "rejected" && call.reason instanceof ClusterError);
		assert.deepEqual(warnings, []);
	});
});

describe("connect, to a cluster with a key", () => {
	useQuickTime();
	const file = (name: string) => join(members.folder, name);
	use(() => HostCluster.start(1, 0, undefined, [SECRET]));

	it("needs the key, from its option or its variable", async () => {
		await assert.rejects(open({ timeoutMs: 300 }), { code: "UNREACHABLE", message: /give the option keyFile/ });
		await (await open({ keyFile: members.keyFile })).put("a", "1");
		const cluster = await withVariables({ BALSA_SECRET_FILE: members.keyFile }, open);
		assert.equal(await cluster.read("a"), "1");
	});

	it("works with a client key within its prefix, and reports what the key may not do", async () => {
		const rights = ["--rights", "read,write", "--prefix", "door/", "--secret-file", members.keyFile];
		await members.done("user", "add", "door", file("door.key"), ...rights);
		const cluster = await open({ keyFile: file("door.key"), prefix: "door/" });
		const [seen, log]: string[][] = [[], []];
		cluster.watch("door/count", (_, value) => seen.push(`${value}`));
		compete(cluster, "door/job", "door", log);
		assert.equal(await add(cluster, "door/count"), 1);
		await until(() => seen.length > 0 && log.length > 0);
		await assert.rejects(cluster.put("a", "2"), { code: "FORBIDDEN", isPassing: false });
		await assert.rejects(cluster.list(""), { code: "FORBIDDEN" });
		cluster.watch("a", () => {});
		await until(() => warnings.length > 0);
		compete(cluster, "job", "other", log);
		await until(() => warnings.length > 1);
		assert.match(warnings.join("\n"), /^FORBIDDEN: .*watch of "a".*\nFORBIDDEN: .*lead\("job"\)/);
	});
});
