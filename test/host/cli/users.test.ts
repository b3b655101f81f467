/** Keys beside the records of users, in a cluster that has a key and a user. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { commandsIn } from "../../docs/commands.ts";
import { useQuickTime } from "../../quick-time.ts";
import { HostCluster } from "./host-cluster.ts";
import { runCommand } from "./in-process.ts";

describe("keys beside the records of users", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(1);
	const file = (name: string) => join(cluster.folder, name);
	const wordsOf = (line: string) => [
		...line.split(" ").map((word) => word.replace("''", "")),
		"--secret-file",
		file("key"),
	];
	const run = (line: string) => cluster.balsa(...wordsOf(line));
	const done = (line: string) => cluster.done(...wordsOf(line));

	before(async () => {
		// Only a cluster without a key takes a value under a reserved key.
		assert.equal((await cluster.balsa("put", "--hex", "0075abcd", "beef")).code, 0);
		cluster.crash(1);
		writeFileSync(file("key"), "a5".repeat(32));
		await runCommand(["provision", file("1.flash"), "--secret-file", file("key")]);
		await cluster.boot(1);
		await done(`user add door ${file("door.key")}`);
	});

	it("are deleted all at once, whatever their bytes, and the users stay", async () => {
		writeFileSync(file("txn"), '\nget --prefix ""\ndel --prefix ""\n');
		for (const keys of [["61"], ["0001", "007501", "0075000100", "0076", "61"]])
			for (const line of ["delete --prefix ''", "delete --from-key --hex 0000", `txn ${file("txn")}`]) {
				for (const key of keys) await done(`put --hex ${key} 00`);
				assert.match(await done(line), new RegExp(`^(${keys.length} keys? deleted|SUCCESS)`));
				assert.equal(await done("get --prefix '' --count-only"), "0\n");
				assert.equal(await done("user list"), "door\tread\t\n");
			}
	});

	it("leave a new client the id that it asks for, or else the lowest free id", async () => {
		const ids = async () => (await done("user list --json")).match(/(?<="id":)\d+/g)?.join();
		await done(`user add cellar ${file("cellar.key")} --id 3`);
		assert.match(readFileSync(file("cellar.key"), "utf8"), /user 3 /);
		assert.match((await run(`user add attic ${file("attic.key")} --id 3`)).error, /USER_EXISTS: .* the id 3/);
		assert.equal((await run(`user add attic ${file("attic.key")} --id 0`)).code, 2);
		await done(`user add attic ${file("attic.key")}`);
		assert.equal(await ids(), "1,2,3");
		for (const name of ["attic", "cellar"]) await done(`user remove ${name}`);
	});

	it("are named where a reserved key hides a value, with a command that prints it", async () => {
		for (const line of ["get --hex 0075abcd", "put --hex 0075abcd 00", "range", "get --prefix --hex 00"]) {
			const { error } = await run(line);
			const [, command] = /four bytes that begin with 00 75.*`balsa (range [^`]*)`/.exec(error) ?? assert.fail(line);
			assert.match(await done(command), /^0075abcd\tbeef$/m);
		}
		for (const words of commandsIn("docs/internals/migration.md", "--hex")) await done(words.join(" "));
		assert.equal(await done("get --hex 0175abcd"), "beef\n");
		assert.equal((await run("range")).error, "");
	});

	it("can be opened to local reads by a right that goes with read", async () => {
		assert.match(await done(`user add panel ${file("panel.key")} --rights read,local`), /may read,local/);
		assert.equal((await run(`user add lamp ${file("lamp.key")} --rights write,local`)).code, 2);
	});
});
