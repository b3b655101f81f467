/** `propose` and `query` of programs on members. */
import assert from "node:assert/strict";
import { BUSY, KEY_NOT_FOUND, NO_SPACE, reasonName, SESSION_LIMIT } from "../../core/reasons.ts";
import { commandOf, Tally } from "../sim/tally.ts";
import { Plant } from "./plant.ts";

describe("a program with a state machine of its own", () => {
	for (const hasKey of [false, true])
		it(`counts 60 of 60 commands at 10 % loss, ${hasKey ? "with" : "without"} a key`, async () => {
			const plant = new Plant(3, { hasKey, machine: () => new Tally() });
			const stations = await plant.elect();
			plant.passes = () => !plant.random.chance(100);
			const revisions: number[] = [];
			for (let round = 0; round < 10; round++) {
				const calls = [...stations, ...stations].map(({ cluster }) => cluster.propose(commandOf(round)));
				revisions.push(...(await plant.wait(Promise.all(calls))));
			}
			assert.deepEqual(
				revisions.sort((one, other) => one - other),
				Array.from({ length: 60 }, (_, at) => at + 1),
			);
			plant.heal();
			await plant.advance(2000);
			for (const { member } of stations) assert.equal(member.machine.revision, 60);
		});

	for (const reason of [KEY_NOT_FOUND, NO_SPACE, SESSION_LIMIT, BUSY])
		it(`gets ${reasonName(reason)} from \`apply\` as an error, and does not send the command again`, async () => {
			const plant = new Plant(3, { machine: () => new Tally() });
			const [leader, { cluster }] = await plant.elect();
			await assert.rejects(plant.wait(cluster.propose(commandOf(1, reason))), { code: reasonName(reason) });
			assert.equal((leader.member.machine as Tally).refused, 1);
		});

	it("gets KEY_NOT_FOUND from `query` as an error", async () => {
		const plant = new Plant(3, { machine: () => new Tally() });
		const [, { cluster }] = await plant.elect();
		await assert.rejects(plant.wait(cluster.query(Uint8Array.of(KEY_NOT_FOUND))), { code: "KEY_NOT_FOUND" });
	});
});
