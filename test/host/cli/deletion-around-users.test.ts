/** Below level 3, the store would delete the records of users with the keys around them. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { useQuickTime } from "../../quick-time.ts";
import { HostCluster, SECRET } from "./host-cluster.ts";

describe("a deletion around the users, while a dead member keeps the cluster at level 1", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(3, 0, undefined, [SECRET], 1);
	const file = (name: string) => join(cluster.folder, name);
	const run = (line: string) => cluster.balsa(...line.split(" "), "--secret-file", cluster.keyFile);
	const done = (line: string) => cluster.done(...line.split(" "), "--secret-file", cluster.keyFile);
	const putKeys = async () => {
		for (const key of ["0001", "0076", "61"]) await done(`put --hex ${key} 00`);
	};
	const count = () => done("get --from-key --hex 00 --count-only");

	before(async () => {
		cluster.crash(3);
		await done(`user add door ${file("door.key")}`);
	});

	it("is refused, and both ways that the refusal names work", async () => {
		await putKeys();
		writeFileSync(file("all"), "\ndel --from-key 00\n");
		for (const line of ["delete --from-key --hex 00", `txn --hex ${file("all")}`])
			assert.match((await run(line)).error, /would also delete the users.*start all members.*`balsa txn`/s);
		assert.equal(await count(), "3\n");

		writeFileSync(file("parts"), "\ndel 00 0075\ndel --from-key 0076\n");
		await done(`txn --hex ${file("parts")}`);
		assert.equal(await count(), "0\n");

		await putKeys();
		await cluster.boot(3);
		for (let seconds = 0; seconds < 20 && /not complete: start/.test((await run("status")).out); seconds++)
			await sleep(1000);
		assert.match(await done("delete --from-key --hex 00"), /^3 keys deleted/);
		assert.equal(await done("user list"), "door\tread\t\n");
	});
});
