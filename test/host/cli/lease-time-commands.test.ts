/** The `balsa` commands about the time of leases, against a real member. */
import assert from "node:assert/strict";
import { useQuickTime } from "../../quick-time.ts";
import { HostCluster } from "./host-cluster.ts";

describe("balsa lease", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(1);

	const out = (...words: string[]) => cluster.done(...words);

	it("ttl and list tell how long leases live, and which keys end with them", async () => {
		assert.equal(await out("lease", "list"), "");
		const lease = (await out("lease", "grant", "60")).trim();
		for (const key of ["a", "b"]) await out("put", key, "1", "--lease", lease);
		assert.match(await out("lease", "ttl", lease), /^[56]\d\.\d s left of 60 s\na\nb\n$/);
		const told = JSON.parse(await out("lease", "ttl", lease, "--json"));
		assert.deepEqual([told.lease, told.seconds, told.keysHex], [Number(lease), 60, ["61", "62"]]);
		const other = (await out("lease", "grant", "600")).trim();
		assert.match(
			await out("lease", "list"),
			new RegExp(`^${lease}\t[56]\\d\\.\\d\t60\n${other}\t6\\d\\d\\.\\d\t600\n$`),
		);
		assert.equal(JSON.parse((await out("lease", "list", "--json")).split("\n")[1]).seconds, 600);
		for (const id of [lease, other]) await out("lease", "revoke", id);
	});

	it("keep-alive keeps a lease alive beyond its time, and ends with it", async () => {
		const lease = (await out("lease", "grant", "5")).trim();
		assert.equal(await out("lease", "keep-alive", lease, "--once"), `lease ${lease} lives for 5 s\n`);
		const kept = cluster.balsa("lease", "keep-alive", lease);
		await new Promise((done) => setTimeout(done, 5500));
		assert.match(await out("lease", "ttl", lease), /s left of 5 s\n$/);
		await out("lease", "revoke", lease);
		const { code, error, out: lines } = await kept;
		assert.deepEqual([code, lines.split("\n").length - 1 >= 4], [1, true]);
		assert.match(error, /^balsa: LEASE_NOT_FOUND: the lease has ended/);
		for (const command of ["ttl", "keep-alive"])
			assert.match((await cluster.balsa("lease", command, lease)).error, /^balsa: LEASE_NOT_FOUND/);
	});
});
