import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { mock } from "node:test";
import { readBackup } from "../../../host/admin/backup/file.ts";
import { BalsaClient } from "../../../platform/node/client/client.ts";
import { readSecretFile } from "../../../platform/node/files/secret-file.ts";
import { useQuickTime } from "../../quick-time.ts";
import { esp32Image } from "../update/esp32-image.ts";
import { HostCluster, SECRET } from "./host-cluster.ts";
import { runCommand } from "./in-process.ts";

describe("a cluster with a key", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(3, 2, undefined, [SECRET]);

	it("answers no client without the key, or with another one", async () => {
		const otherFile = join(cluster.folder, "other");
		writeFileSync(otherFile, "5a".repeat(32));
		for (const more of [[], ["--secret-file", otherFile]]) {
			const { code, error, out } = await cluster.balsa("get", "door", "--timeout", "1500", ...more);
			assert.notEqual(code, 0);
			assert.match(error, /^balsa: UNREACHABLE: .*key is missing, wrong .*--secret-file/);
			assert.equal(out, "");
		}
	});

	it("takes in a member that was formatted with the key", async () => {
		const joined = await cluster.join(4, 1, "--secret-file", cluster.keyFile);
		assert.match(joined.out, /key 1/);
		const words = ["member", "add", "4", "--address", cluster.address(4), "--secret-file", cluster.keyFile];
		const added = await cluster.balsa(...words);
		assert.equal(added.code, 0, added.error);
		assert.match((await cluster.balsa("member", "list", "--secret-file", cluster.keyFile)).out, /\b4\b/);
	});

	it("lets a client with its own key do only what it may", async () => {
		const admin = ["--secret-file", cluster.keyFile];
		const file = (name: string) => join(cluster.folder, `${name}.key`);
		const add = (name: string, ...words: string[]) =>
			cluster.balsa("user", "add", name, file(name), ...words, ...admin);
		const added = await add("door", "--rights", "read,write", "--prefix", "door/");
		assert.match(added.out, /"door" may read,write/, added.error);
		assert.equal((await add("viewer")).code, 0);
		assert.match((await add("door")).error, /USER_EXISTS/);
		const as = (name: string, ...words: string[]) => cluster.balsa(...words, "--secret-file", file(name));
		assert.equal((await as("door", "put", "door/1", "open")).error, "");
		assert.match((await as("door", "get", "--prefix", "door/")).out, /open/);
		assert.match((await as("viewer", "get", "door/1")).out, /open/);
		for (const [name, ...words] of [
			["door", "put", "window", "open"],
			["door", "get", "door"],
			["door", "get", "--prefix", "doo"],
			["door", "transfer"],
			["door", "user", "remove", "door"],
			["viewer", "put", "door/1", "shut"],
			["viewer", "drain", "1"],
		])
			assert.match((await as(name, ...words)).error, /^balsa: FORBIDDEN: /, words.join(" "));
		assert.equal((await cluster.balsa("user", "list", ...admin)).out, "door\tread,write\tdoor/\nviewer\tread\t\n");
		assert.equal((await cluster.balsa("backup", file("backup"), ...admin)).error, "");
		const { pairs } = readBackup(readFileSync(file("backup")), "backup");
		assert.equal(pairs.filter(({ key }) => key[0] === 0).length, 2, "a backup has the users");
		assert.equal((await cluster.balsa("delete", "--prefix", "", ...admin)).error, "");
		assert.equal((await as("door", "put", "door/1", "open")).error, "");
		assert.equal((await as("viewer", "get", "--prefix", "")).out, "door/1\topen\n");
		const prefixed = await cluster.balsa("user", "add", "x", file("x"), "--rights", "admin", "--prefix", "d", ...admin);
		assert.deepEqual([prefixed.code, /leave out --prefix/.test(prefixed.error)], [2, true]);
		const next = await cluster.balsa("user", "rotate", "door", file("next"), ...admin);
		assert.equal(next.error, "");
		assert.notEqual((await as("door", "get", "door/1", "--timeout", "700")).code, 0);
		assert.match((await as("next", "get", "door/1")).out, /open/);
		assert.equal((await cluster.balsa("user", "remove", "door", ...admin)).code, 0);
		assert.notEqual((await as("next", "get", "door/1", "--timeout", "700")).code, 0);
	});

	it("gets another key while it serves, without a member that is away", async () => {
		const nextFile = join(cluster.folder, "next");
		const old = ["--secret-file", cluster.keyFile];
		const next = ["--secret-file", nextFile];
		// So that the member that goes away does not lead.
		assert.match((await cluster.balsa("transfer", "1", ...old)).out, /leader 1/);
		cluster.crash(3);
		const refused = await cluster.balsa("secret", "rotate", nextFile, ...old);
		assert.match(refused.error, /member 3: it does not answer/);
		assert.equal((await cluster.balsa("put", "load", "0", ...old)).code, 0);
		let isOver = false;
		const load = async (words: readonly string[]) => {
			for (let i = 0; !isOver; i++) {
				const { code, error } = await cluster.balsa("put", "load", `${i}`, ...words);
				assert.equal(code, 0, error);
			}
		};
		const writers = load(old);
		const rotated = await cluster.balsa("secret", "rotate", nextFile, "--without", "3", ...old);
		assert.match(rotated.out, /key 2 is in use, and key 1 still works/, rotated.error);
		assert.equal((await cluster.balsa("get", "load", ...next)).code, 0);
		isOver = true;
		await writers;
		assert.match((await cluster.balsa("secret", "retire", "--without", "3", ...old)).error, /needs the new key/);
		isOver = false;
		const newWriters = load(next);
		// As a command that was interrupted after the first member.
		assert.equal((await cluster.balsa("secret", "retire", "--without", "2", "--without", "3", ...next)).code, 0);
		const retired = await cluster.balsa("secret", "retire", "--without", "3", ...next);
		assert.equal(retired.out, "key 1 no longer works\n", retired.error);
		isOver = true;
		await newWriters;
		assert.notEqual((await cluster.balsa("get", "load", "--timeout", "500", ...old)).code, 0);
		// Only the leader reports another key. `status` must find it, although the command line names only members 1 to 3.
		assert.match((await cluster.balsa("transfer", "4", ...next)).out, /leader 4/);
		// The member that was away has only the old key, until a person gives it the new one.
		await cluster.boot(3);
		assert.notEqual((await cluster.balsa("get", "load", "--from", "3", "--timeout", "1500", ...next)).code, 0);
		assert.match((await cluster.balsa("status", ...next)).out, /^OTHER_KEY: member 3 has a key/m);
		cluster.crash(3);
		const provisioned = await runCommand(["provision", join(cluster.folder, "3.flash"), ...next]);
		assert.match(provisioned.out, /member 3\.1 has key 2/, provisioned.error);
		await cluster.boot(3);
		const read = await cluster.balsa("get", "load", "--from", "3", "--follower", ...next);
		assert.equal(read.code, 0, read.error);
		assert.doesNotMatch((await cluster.balsa("status", ...next)).out, /OTHER_KEY/);
	});

	/** The key that the test before has left in use. */
	let present = "";
	const withPresent = (...words: string[]) => cluster.balsa(...words, "--secret-file", present);

	it("rotates more often than a sector has records, also to keys of `openssl rand`, which all have id 1", async () => {
		present = join(cluster.folder, "next");
		// The command line names members 1 to 3, and `status` is quickest if one of them leads.
		assert.match((await withPresent("transfer", "1")).out, /leader 1/);
		for (let round = 0; round < 16; round++) {
			const file = join(cluster.folder, `random${round}`);
			const digits = (16 + round).toString(16).repeat(32);
			writeFileSync(file, `${digits}\n`);
			const rotated = await withPresent("secret", "rotate", file);
			assert.equal(rotated.code, 0, rotated.error);
			const isTaken = round % 2 === 1;
			assert.equal(readFileSync(file, "utf8"), `${isTaken ? "2 " : ""}${digits}\n`);
			assert.equal(rotated.error.includes("now has the id 2"), isTaken);
			present = file;
			assert.match((await withPresent("secret", "retire")).out, /no longer works/);
		}
		assert.match((await withPresent("secret", "rotate", present)).out, /^key 2 was in use already/);
		assert.equal((await withPresent("put", "door", "shut")).code, 0);
	});

	it("names a member that joins with the old key between rotate and retire, and what helps it", async () => {
		const old = ["--secret-file", present];
		const file = join(cluster.folder, "last");
		const next = ["--secret-file", file];
		assert.equal((await cluster.balsa("secret", "rotate", file, ...old)).code, 0);
		await cluster.join(5, 1, ...old);
		const add = ["member", "add", "5", "--address", cluster.address(5)];
		assert.match((await cluster.balsa(...add, ...next)).error, /UNREACHABLE: .*with the same --secret-file/);
		const added = await cluster.balsa(...add, "--learner", ...old);
		assert.match(added.error, /warning: OTHER_KEY: node 5 has key 2 and the cluster uses key 3/);
		assert.match((await cluster.balsa("status", ...next)).out, /^OTHER_KEY: member 5 has never answered/m);
		assert.match((await cluster.balsaAt([1, 2, 3, 4, 5], "status", ...old)).out, /^OTHER_KEY: member 5 has key 2/m);
		assert.equal((await cluster.balsa("secret", "rotate", file, ...old)).code, 0);
		assert.equal((await cluster.balsa(...add, ...next)).out, "done: 5.1 votes\n");
		assert.equal((await cluster.balsa("secret", "retire", ...next)).code, 0);
		assert.doesNotMatch((await cluster.balsa("status", ...next)).out, /OTHER_KEY/);
	});

	it("refuses a file that holds no key, and does not print what it holds", async () => {
		const path = join(cluster.folder, "wrong");
		writeFileSync(path, "hunter2");
		for (const file of [path, join(cluster.folder, "missing")]) {
			const format = ["format", "--id", "9", "--data", cluster.folder, "--peers", "9=127.0.0.1:9"];
			const { code, error } = await runCommand([...format, "--secret-file", file]);
			assert.notEqual(code, 0);
			assert.match(error, /NO_KEY/);
			assert.doesNotMatch(error, /hunter2/);
		}
		writeFileSync(path, `7 ${"0F".repeat(32)}`);
		assert.deepEqual(readSecretFile(path), { id: 7, bytes: new Uint8Array(32).fill(15) });
	});
});

describe("a replaced member that still runs at the address in --cluster", () => {
	useQuickTime();

	it("gets no key, order or image that is meant for its successor", async () => {
		using cluster = await HostCluster.start(3, 1, undefined, [SECRET]);
		const [next, image] = ["next", "image"].map((name) => join(cluster.folder, name));
		writeFileSync(image, esp32Image(4096));
		const balsa = (...words: string[]) => cluster.balsa(...words, "--secret-file", cluster.keyFile);
		await cluster.joinBeside(2, 4, "--secret-file", cluster.keyFile);
		const replaced = await balsa("member", "replace", "2", "2", "--address", cluster.address(4), "--timeout", "15000");
		assert.equal(replaced.code, 0, replaced.error);
		for (const words of [
			["secret", "rotate", next],
			["secret", "retire"],
			["wifi", "list"],
			["update", image],
		]) {
			const { code, error } = await balsa(...words);
			assert.equal(code, 1, words.join(" "));
			assert.match(error, /^balsa: CONFLICT: 2\.1 answers in place of 2\.2.* Switch it off/);
		}
		assert.match((await balsa("secret", "retire", "--without", "2")).out, /only one key/);
		assert.match((await balsa("update", image, "--check", "--only", "1")).out, /^member 1 has no slots/);
		cluster.crash(2);
		assert.match((await balsa("secret", "rotate", next)).out, /key 2 is in use/);
	});
});

describe("the retirement of a key", () => {
	useQuickTime();
	let cluster: HostCluster;
	afterEach(() => {
		mock.restoreAll();
		cluster.stop();
	});

	/** Starts members without a program, sets a URL and rotates the key. @returns the words of the retirement */
	async function rotateWithUrl(members: number): Promise<string[]> {
		cluster = await HostCluster.start(members, 0, undefined, [SECRET]);
		const [old, next] = [cluster.keyFile, join(cluster.folder, "next")];
		await cluster.settle(SECRET);
		const url = ["--alive-url", "https://phone.invalid/farm", "--timeout", "3000"];
		assert.match((await cluster.balsa("alerts", ...url, "--secret-file", old)).error, /NO_SENDER/);
		assert.equal((await cluster.balsa("secret", "rotate", next, "--secret-file", old)).code, 0);
		return ["secret", "retire", "--secret-file", next];
	}

	it("warns of a URL that no program has encrypted again, and still ends the key", async () => {
		const retire = await rotateWithUrl(1);
		const { code, error, out } = await cluster.balsa(...retire);
		assert.deepEqual([code, out], [0, "key 1 no longer works\n"]);
		assert.match(error, /still encrypted with the old key/);
	});

	it("warns if the majority is lost while it waits for the URLs, and still ends the key", async () => {
		const retire = await rotateWithUrl(2);
		// The command needs a leader for the list of members, so member 2 fails only at the first read of a URL.
		const { get } = BalsaClient.prototype;
		mock.method(BalsaClient.prototype, "get", function (this: BalsaClient, ...given: Parameters<typeof get>) {
			cluster.crash(2);
			return get.apply(this, given);
		});
		const { code, error, out } = await cluster.balsa(...retire, "--without", "2");
		assert.deepEqual([code, out], [0, "key 1 no longer works\n"]);
		assert.match(error, /no leader answers, so a URL/);
	});
});
