import assert from "node:assert/strict";
import { COMMANDS } from "../../../core/command";
import { Configuration } from "../../../core/configuration";
import { HIGHEST_LEVEL } from "../../../core/level";
import { levelNotes } from "../../../host/admin/level-note";
import type { MembersAnswer } from "../../../platform/node/client/answers";
import type { Peer } from "../../../platform/node/client/client";

/**
 * @param level of the cluster
 * @param spoken the highest level that each member has reported
 */
function notesAt(level: number, ...spoken: number[]): Promise<string[]> {
	return notesWith(COMMANDS, level, spoken);
}

function notesWith(commands: readonly { level: number }[], level: number, spoken: number[]): Promise<string[]> {
	const configuration = Object.assign(new Configuration(1), { level });
	const client = { members: async () => ({ membership: { configuration } }) as MembersAnswer };
	const peers = spoken.map((highest) => ({ level: highest }) as Peer);
	return levelNotes(client, peers, commands);
}

describe("the note about the level", () => {
	it("names the command once all members speak level 2", async () => {
		assert.match((await notesAt(1, 2, 2, 3)).join(), /lasts longer.*balsa member set --level 2/);
	});

	it("names the highest level that all speak", async () => {
		assert.match((await notesAt(1, 3, 3, 4)).join(), /lasts longer and .* one entry.*--level 3/);
		assert.match((await notesAt(2, 3, 3, 3)).join(), /at which a client that writes once.*--level 3/);
	});

	it("offers each level that this build speaks", async () => {
		for (let level = 2; level <= HIGHEST_LEVEL; level++) {
			const advice = `say what level ${level} brings in OTHER_GAINS of host/admin/level-note.ts`;
			assert.match((await notesAt(level - 1, level)).join(), new RegExp(`--level ${level} `), advice);
		}
	});

	it("offers the level of a new command without further work", async () => {
		const level = HIGHEST_LEVEL + 1;
		const notes = await notesWith([...COMMANDS, { level }, { level }], HIGHEST_LEVEL, [level]);
		assert.match(notes.join(), new RegExp(`at which the store has more commands\\. .*--level ${level} `));
	});

	it("is left out while a member has not reported it, without a leader, and after the raise", async () => {
		assert.deepEqual([await notesAt(1, 2, 0, 2), await notesAt(1), await notesAt(2, 2, 2, 2)], [[], [], []]);
	});
});
