import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { COMPACTED } from "../../../../core/reasons.ts";
import { OPERATION_RANGE } from "../../../../core/wire/client-messages.ts";
import { readAtMost } from "../../../../platform/node/files/limited-file.ts";
import { CLUSTER_ID, UdpCluster } from "../../../platform/node/udp-cluster.ts";
import { Scratch } from "../../../stored/golden.ts";
import { FakeInput } from "../fake-input.ts";
import { type Outcome, runCommand } from "../in-process.ts";

describe("balsa: ranges, revisions, transactions and leases", () => {
	let udp: UdpCluster;
	const scratch = new Scratch();

	beforeEach(async () => {
		udp = await UdpCluster.start(1);
	});

	afterEach(() => udp.stop());

	function run(words: readonly string[], stdin?: string): Promise<Outcome> {
		const to = ["--cluster", udp.addresses, "--cluster-id", CLUSTER_ID];
		return runCommand([...words, ...to], "utf8", new FakeInput([Buffer.from(stdin ?? "")], stdin === undefined));
	}

	/** @returns what a command prints that must succeed */
	async function out(...words: string[]): Promise<string> {
		const outcome = await run(words);
		assert.equal(outcome.code, 0, outcome.error);
		return outcome.out;
	}

	async function refusal(words: readonly string[], stdin?: string): Promise<[code: number, error: string]> {
		const outcome = await run(words, stdin);
		assert.equal(outcome.out, "");
		return [outcome.code, outcome.error];
	}

	it("batch makes its writes in order, and goes on after a key that is not there", async () => {
		const puts = Array.from({ length: 50 }, (_, at) => `put key ${at}\n`).join("");
		const { code, out: printed } = await run(["batch"], `del key\n\n${puts}put other 1\ndel --prefix o\n`);
		const done = Array.from({ length: 52 }, (_, at) => `${at + 3}\tDONE\t${at + 1}\n`).join("");
		assert.deepEqual([code, printed], [0, `1\tKEY_NOT_FOUND\n${done}`]);
		assert.equal(await out("get", "--prefix", ""), "key\t49\n");
	});

	it("batch sends nothing of a text with a mistake, and tells of each write that it has sent before a failure", async () => {
		assert.deepEqual(await refusal(["batch"], "put a 1\nget a\n"), [
			2,
			"balsa: line 2: only put and del can stand here: get a\n",
		]);
		const puts = Array.from({ length: 50 }, (_, at) => `put key${at} 1\n`).join("");
		const failed = await run(["batch"], `put ${"k".repeat(300)} 1\n${puts}`);
		assert.equal(failed.code, 1);
		assert.match(failed.out, /^1\tKEY_TOO_LARGE\n(\d+\tDONE\t\d+\n){15}$/);
		assert.equal(await out("get", "--prefix", "", "--count-only"), "15\n");
	});

	it("txn, batch and put refuse an endless file or pipe", async () => {
		const endless = { isTerminal: false, read: (_: string, bytesMax: number) => readAtMost("/dev/zero", bytesMax) };
		const piped = async (...words: string[]) => (await runCommand(words, "utf8", endless)).error;
		for (const file of ["-", "/dev/zero"]) {
			assert.match(await piped("txn", file), /^balsa: REQUEST_TOO_LARGE: the text has more than 64 KiB/);
			assert.match(await piped("batch", file), /^balsa: the writes have more than 64 MiB/);
		}
		assert.match(await piped("put", "key"), /^balsa: VALUE_TOO_LARGE/);
	});

	it("get reads many keys, their names, or only their number", async () => {
		for (const key of ["a", "a/1", "a/2", "b"]) await out("put", key, key.toUpperCase());
		assert.equal(await out("get", "--prefix", "a/"), "a/1\tA/1\na/2\tA/2\n");
		assert.equal(await out("get", "--from-key", "a/2"), "a/2\tA/2\nb\tB\n");
		assert.equal(await out("get", "--prefix", "a", "--keys-only"), "a\na/1\na/2\n");
		assert.equal(await out("get", "--prefix", "", "--count-only"), "4\n");
		assert.equal(await out("range", "a/", "b", "--count-only", "--json"), '{"count":2,"revision":4}\n');
		const pair = { key: "61", createRevision: 1, modRevision: 1, version: 1 };
		assert.deepEqual(JSON.parse(await out("get", "--hex", "61", "--keys-only", "--json")), pair);
		const cut = await run(["get", "--prefix", "a", "--limit", "1"]);
		assert.deepEqual([cut.out, cut.error], ["a\tA\n", "there is more: `balsa range --hex 6100` goes on from there\n"]);
	});

	it("get reads at a revision, and compact forgets the ones before", async () => {
		for (const value of ["one", "two", "three"]) await out("put", "key", value);
		await out("delete", "key");
		assert.equal(await out("get", "key", "--rev", "2"), "two\n");
		assert.equal(await out("get", "--prefix", "k", "--rev", "1"), "key\tone\n");
		assert.equal(await out("compact", "3"), "compacted to revision 3\n");
		const [code, error] = await refusal(["get", "key", "--rev", "2"]);
		assert.deepEqual([code, error], [1, "balsa: COMPACTED: the oldest revision that the store still has is 3\n"]);
		assert.match((await refusal(["get", "--prefix", "k", "--rev", "2"]))[1], /^balsa: COMPACTED: .* is 3\n$/);
		assert.match((await refusal(["compact", "3"]))[1], /^balsa: COMPACTED: .*nothing to do\n$/);
		assert.match((await refusal(["compact", "9"]))[1], /^balsa: FUTURE_REVISION: /);
		assert.match((await refusal(["get", "key", "--rev", "9"]))[1], /^balsa: FUTURE_REVISION: /);
	});

	it("delete removes many keys in one revision", async () => {
		for (const key of ["a", "a/1", "a/2", "b"]) await out("put", key, "");
		assert.equal(await out("delete", "--prefix", "a/"), "2 keys deleted, revision 5\n");
		assert.equal(await out("delete", "--from-key", "b", "--json"), '{"deleted":1,"revision":6}\n');
		assert.equal(await out("delete", "--prefix", ""), "1 key deleted, revision 7\n");
		assert.equal(await out("delete", "--prefix", ""), "0 keys deleted, revision 7\n");
	});

	const SWAP = 'mod("a") = "1"\n\nput a new\nput b "also new"\nget --prefix ""\n\nget a\n';

	it("txn applies one part or the other, from stdin or a file", async () => {
		await out("put", "a", "old");
		const piped = await run(["txn"], SWAP);
		assert.equal(piped.out, "SUCCESS\nrevision 2\n\na\tnew\nb\talso new\n", piped.error);
		const file = scratch.path("swap.txt");
		writeFileSync(file, SWAP);
		assert.equal(await out("txn", file), "FAILURE\nrevision 2\n\na\tnew\n");
		const pair = { key: "a", value: "new", createRevision: 1, modRevision: 2, version: 2 };
		assert.deepEqual(JSON.parse(await out("txn", file, "--json")), {
			succeeded: false,
			revision: 2,
			reads: [{ pairs: [pair], more: false }],
		});
	});

	it("txn prints what a later request deletes", async () => {
		await out("put", "order", "pizza");
		assert.equal(
			(await run(["txn"], "\nget order\ndel order\nget order\n")).out,
			"SUCCESS\nrevision 2\n\norder\tpizza\n\n",
		);
	});

	it("txn fails if it cannot read what it should print", async () => {
		udp.cluster.override = (_, { operation }) => (operation === OPERATION_RANGE ? { reason: COMPACTED } : undefined);
		const { code, error } = await run(["txn"], "\nput a 1\nget a\n");
		assert.match(`${code} ${error}`, /^3 balsa: READ_LOST: the transaction is done/);
	});

	it("txn and batch send nothing of a text with a doubtful line", async () => {
		for (const command of ["txn", "batch"]) {
			const [code, error] = await refusal([command], "\nput a 1\nput pump/mode “off”\n");
			assert.match(`${code} ${error}`, /^2 balsa: line 3: typographic quotes/);
		}
		assert.equal(udp.cluster.store.revision, 0);
	});

	it("txn says what is wrong, and that nothing was changed", async () => {
		assert.match((await refusal(["txn"]))[1], /^balsa: no transaction: name a file, pipe one in/);
		assert.deepEqual((await refusal(["txn"], "\nput a\n"))[0], 2);
		assert.match((await refusal(["txn"], "\nput a 1\nput a 2\n"))[1], /^balsa: BAD_REQUEST: .*change the same key/);
		const long = `\nput a ${"x".repeat(700)}\nput b ${"x".repeat(700)}\n`;
		assert.match((await refusal(["txn"], long))[1], /^balsa: REQUEST_TOO_LARGE: the transaction .*divide it\n$/);
		const many = `\n${Array.from({ length: 17 }, (_, at) => `put a${at} 1\n`).join("")}`;
		assert.match((await refusal(["txn"], many))[1], /^balsa: TOO_MANY_OPERATIONS: .*divide it\n$/);
		assert.match((await refusal(["txn", scratch.path("none")]))[1], /^balsa: .*ENOENT/);
		assert.equal(udp.cluster.store.revision, 0);
	});

	it("lease grant begins a lease, put attaches a key to it, and lease revoke deletes both", async () => {
		const lease = (await out("lease", "grant", "60")).trim();
		assert.match(lease, /^[1-9]\d*$/);
		await out("put", "a", "1", "--lease", lease);
		assert.equal(JSON.parse(await out("get", "a", "--json")).lease, Number(lease));
		assert.equal(await out("lease", "revoke", lease), "1 key deleted, revision 2\n");
		for (const words of [
			["lease", "revoke", lease],
			["put", "a", "1", "--lease", lease],
		])
			assert.match((await refusal(words))[1], /^balsa: LEASE_NOT_FOUND: the lease has ended/);
		assert.deepEqual(Object.keys(JSON.parse(await out("lease", "grant", "60", "--json"))), ["lease", "seconds"]);
	});

	for (const words of [
		["get", "a", "--prefix", "--from-key"],
		["get", "a", "--keys-only", "--count-only"],
		["get", "a", "--prefix", "--local"],
		["get", "a", "--rev", "1", "--follower"],
		["get", "a", "--rev", "0"],
		["range", "--count-only", "--limit", "1"],
		["delete", ""],
		["compact"],
		["compact", "0"],
		["lease", "grant", "0"],
		["lease", "revoke", "x"],
		["put", "a", "1", "--lease", "0"],
	])
		it(`refuses \`balsa ${words.join(" ")}\` before it asks the cluster`, async () => {
			const [code, error] = await refusal(words);
			assert.equal(code, 2, error);
			assert.match(error, /^balsa: ./);
			assert.equal(udp.cluster.requests.length, 0);
		});
});
