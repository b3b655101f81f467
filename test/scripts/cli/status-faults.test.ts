/** The two failures of docs/operate.md that no command can cause: `balsa status` does what the page says. */
import assert from "node:assert/strict";
import { LEADER } from "../../../core/raft/data/role";
import { waitFor } from "../../../scripts/cluster/expect";
import { flipValue } from "../../../sim/faults/memory-strikes";
import { HostCluster } from "./host-cluster";
import type { Outcome } from "./in-process";

const LIMIT_MS = 60_000;

describe("balsa status, with failing hardware,", () => {
	let cluster: HostCluster;
	before(async () => {
		cluster = await HostCluster.start(3);
		await cluster.balsa("put", "colour", "blue");
		await until(({ out }) => new Set(out.match(/ \w{8}$/gm)).size === 1);
	});
	after(() => cluster.stop());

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
});
