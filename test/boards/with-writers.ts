/** Five boards with a leader, and clients that write to them. */
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import { type Boards, ELECTION_TIMEOUT_MS, withBoards } from "../../scripts/harness/boards/boards.ts";
import { Writers } from "../../scripts/harness/boards/writers.ts";

/** The cluster must have a leader again within this time. */
export const LEADER_MS = 10 * ELECTION_TIMEOUT_MS;
export const WRITES_OF_A_LOG = 150;
const WRITERS = 4;

export function withWriters(name: string, run: (boards: Boards, writers: Writers) => Promise<void>): Promise<void> {
	return withBoards(name, async (boards) => {
		await boards.leader(MEMBERS);
		await run(boards, await Writers.open(boards, "o", WRITERS));
	});
}
