/** Values with a time to live, from client boards with their real firmware and the rights of a prefix. */
import assert from "node:assert/strict";
import { Boards } from "../../../host/testing/boards.ts";

describe("a sensor with too little time for its put", () => {
	for (const [limit, timeoutMs] of [
		["timeoutMs", "3000"],
		["awakeMs", "10000"],
	])
		it(`records its lease before it sleeps, although ${limit} is over`, async () => {
			const [program, hasty] = ["idle", "hasty"].map((name) => new URL(`./${name}.program.js`, import.meta.url));
			const boards = await Boards.start({
				program,
				boards: 1,
				clients: { program: hasty, boards: 1, prefix: "sensors/" },
			});
			const [[{ cluster, member }], [sensor]] = [boards.all, boards.clients];
			await boards.until(() => sensor.isAsleep);
			sensor.setLink({ delayMs: 130 });
			await boards.wait(cluster.put("sensors/timeout", timeoutMs));
			await boards.until(() => cluster.get("sensors/receipt/t11") === "?");
			await boards.advance(200);
			sensor.setLink({ isDeaf: true });
			await boards.advance(4500);
			sensor.setLink({ delayMs: 130 });
			await boards.until(() => sensor.isAsleep);
			assert.equal(cluster.get("sensors/receipt/t11"), "~");
			await boards.until(() => cluster.get("sensors/cellar") === "21");
			assert.equal(member?.store.leases.count, 1);
		});
});

describe("thirty sleeping sensors", () => {
	it("share a few leases, and only the reading of a dead one disappears", async () => {
		const [program, sensor] = ["idle", "expiring"].map((name) => new URL(`./${name}.program.js`, import.meta.url));
		const boards = await Boards.start({
			program,
			boards: 3,
			clients: { program: sensor, boards: 30, prefix: "sensors/" },
		});
		const [member] = boards.all;
		const seen = new Map<string, number>();
		const lives: [string, number][] = [];
		member.cluster.watch("sensors/1", (key, value) =>
			value ? seen.set(key, boards.nowMs) : lives.push([key, boards.nowMs - (seen.get(key) ?? 0)]),
		);
		let leases = 0;
		for (let second = 0; second < 180; second++) {
			if (second === 60) boards.clients[9].cutPower();
			await boards.advance(1000);
			leases = Math.max(
				leases,
				member.inside(({ host }) => host.node?.member?.store.leases.count ?? 0),
			);
		}
		assert.deepEqual([seen.size, lives.map(([key]) => key)], [30, ["sensors/110"]]);
		assert.ok(lives[0][1] >= 40_000 && lives[0][1] <= 103_000, `${lives}`);
		assert.ok(leases <= 3, `${leases} leases`);
		assert.deepEqual(
			boards.clients.flatMap(({ lines }) => lines),
			[],
		);
		assert.deepEqual(
			new Set(Array.from(member.cluster.list("sensors/"), ([, value]) => value)),
			new Set(["21", "frost"]),
		);
	});
});
