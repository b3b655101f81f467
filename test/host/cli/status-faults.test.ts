/** `balsa status` with real members, and failures that no command can cause: it does what docs/operate.md says. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { LEADER } from "../../../core/raft/data/role.ts";
import { waitFor } from "../../../host/emulator/expect.ts";
import { flipValue } from "../../../sim/faults/memory-strikes.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster } from "./host-cluster.ts";
import { type Outcome, runCommand } from "./in-process.ts";

const LIMIT_MS = 60_000;

describe("balsa status, with failing hardware,", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(3);
	before(async () => {
		await cluster.balsa("put", "colour", "blue");
		await until(({ out }) => new Set(out.match(/ \w{8}$/gm)).size === 1);
	});

	const memberOf = (id: number) => cluster.members.get(id)?.running ?? assert.fail();
	function until(holds: (outcome: Outcome) => boolean, cause: () => unknown = () => {}): Promise<Outcome> {
		const look = async () => {
			await cause();
			return cluster.balsa("status");
		};
		return waitFor(`a status with ${holds}`, LIMIT_MS, look, holds, ({ out }) => out);
	}

	it("exits with 1 while a state differs, until the member has repaired it", async () => {
		// The members may compare their states just before the command asks them.
		const spoil = () =>
			memberOf(2).store.stateHash() === memberOf(1).store.stateHash() && flipValue(memberOf(2).store, 0);
		const { error } = await until(({ code }) => code === 1, spoil);
		assert.match(error, /^balsa: STATES_DIFFER: .*docs\/operate\.md/);
		await until(({ code }) => code === 0);
		assert.equal((await cluster.balsa("get", "colour", "--local", "--from", "2")).out, "blue\n");
	});

	it("names a worn flash, whose member drains by itself", async () => {
		await cluster.balsa("transfer", "2");
		const { log, medium } = memberOf(2).journal;
		const flash = medium["flash"];
		const program = flash.program.bind(flash);
		const worn = log.ring.placeOf(log.ring.headSequence + 1);
		flash.program = (offset, ...rest) => {
			if (offset < worn || offset >= worn + medium.sectorSize) program(offset, ...rest);
		};
		const write = () => cluster.balsa("put", "colour", "x".repeat(500));
		await until(({ out }) => /^FLASH_WORN: the flash of member 2 .*docs\/operate\.md/m.test(out), write);
		await until(() => memberOf(2).raft.role !== LEADER);
		assert.ok(JSON.parse((await cluster.balsa("status", "--json")).out)[1].draining);
	});

	/** @returns by member, in the order of the output: its id and its problems */
	const problemsIn = ({ out }: Outcome): [number, string[]][] =>
		JSON.parse(out).map(({ id, problems }: { id: number; problems: string[] }) => [id, problems]);

	it("finds the ids of addresses in any order", async () => {
		const words = ["status", "--json", "--cluster-id", CLUSTER_ID, "--cluster"];
		const ask = () => runCommand([...words, [3, 1, 2].map((id) => cluster.address(id)).join(", ")]);
		const isAnswered = ({ out }: Outcome) => !out.includes("NO_ANSWER");
		const found = problemsIn(await waitFor("all answers", LIMIT_MS, ask, isAnswered, ({ out }) => out));
		assert.deepEqual(
			found.map(([id]) => id),
			[3, 1, 2],
		);
	});

	it("says that the store is full, by its keys or by its bytes, until there is room", async () => {
		for (const value of ["x", "x".repeat(500)]) {
			const puts = Array.from({ length: 257 }, (_, at) => `put fill/${at} ${value}\n`).join("");
			writeFileSync(join(cluster.folder, "puts"), puts);
			assert.match((await cluster.balsa("batch", join(cluster.folder, "puts"))).error, /NO_SPACE/);
			await until(({ code, out }) => code === 0 && /^NO_SPACE: the store is full/m.test(out));
			await cluster.balsa("delete", "--prefix", "fill/");
			await until(({ code, out }) => code === 0 && !out.includes("NO_SPACE"));
		}
	});

	it("names dead members that --cluster does not name, and does not take a dead leader for one", async () => {
		await until(({ code }) => code === 0);
		const leader = memberOf(1).raft.role === LEADER ? 1 : 3;
		const survivor = 4 - leader;
		for (const id of [leader, 2]) cluster.crash(id);
		const ask = (...more: string[]) => cluster.balsaAt([survivor], "status", ...more);
		const [text, json] = await Promise.all([ask(), ask("--json")]);
		assert.deepEqual([text.code, json.code], [1, 1]);
		assert.match(text.out, /^NO_LEADER: .*\nNO_ANSWER: .* member (1 and 2|2 and 3) /m);
		const dead = [leader, 2].sort().map((id) => [id, ["NO_ANSWER"]]);
		assert.deepEqual(problemsIn(json), [[survivor, ["NO_LEADER"]], ...dead]);
	});
});
