import assert from "node:assert/strict";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import { balsa } from "../../scripts/harness/boards/command.ts";
import { LEADER_MS, WRITES_OF_A_LOG, withWriters } from "./with-writers.ts";

const TIMES_TOO_LATE = 5;

describe("the leader of five boards", () => {
	it("refuses by name a replacement that would cost the live boards their majority, and still leads", () =>
		withWriters("members", async (boards, writers) => {
			const { cluster } = boards;
			await balsa(boards, "node", "add", "6");
			boards.client.learn(cluster.member(6).record);
			await balsa(boards, "member", "add", "6", "--learner");
			const { id: leader } = await boards.elected(MEMBERS);
			const [live, ...dead] = MEMBERS.filter((id) => id !== leader).slice(0, 3);
			await writers.write(WRITES_OF_A_LOG);
			for (const id of dead) await cluster.request({ command: "node", action: "kill", id });
			await assert.rejects(balsa(boards, "member", "remove", `${live}`), /QUORUM_AT_RISK/);
			// The new board has the whole log. It loses power while it replaces a board that is alive.
			await assert.rejects(async () => {
				for (let time = 0; time < TIMES_TOO_LATE; time++) {
					if (cluster.member(6).state === "off") await cluster.request({ command: "node", action: "start", id: 6 });
					await boards.settle([...MEMBERS, 6].filter((id) => !dead.includes(id)));
					await cluster.request({ command: "node", action: "kill", id: 6 });
					const words = ["member", "replace", `${live}`, "6.1", "--address", "10.77.0.6:7000", "--timeout", "5000"];
					// A leader that has not heard the new board for long enough reports that instead of the expected
					// reason.
					await balsa(boards, ...words).catch((error: Error) => {
						if (!error.message.includes("NOT_CAUGHT_UP")) throw error;
					});
				}
			}, /QUORUM_AT_RISK/);
			await boards.leader(boards.alive, 1, LEADER_MS);
			await writers.write(WRITES_OF_A_LOG);
			await writers.readBack();
		}));
});
