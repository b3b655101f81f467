/** The health of each board, by the rules of `balsa status`. */
import type { BalsaClient } from "../../platform/node/client/client";
import { roleOf } from "../../sim/stream/views";
import { allProblems, survey } from "../admin/status-survey";
import type { Target } from "../connect/target";
import type { BoardHealth, BoardNames } from "./model";

/** A board that is silent for so long counts as absent. */
const TIMEOUT_MS = 1500;

export class Health {
	readonly #client: BalsaClient;
	readonly #target: Target;
	readonly #names: BoardNames;
	#ids: readonly number[] = [];

	constructor(client: BalsaClient, target: Target, names: BoardNames = {}) {
		this.#names = names;
		this.#client = client;
		this.#target = target;
	}

	/** Asks all members, also those that the command line does not name. @returns them, sorted by id */
	async ask(): Promise<BoardHealth[]> {
		const found = await survey(this.#client, this.#target, TIMEOUT_MS);
		const problems = allProblems(found);
		const asked = found.rows.map(({ member }) => member.id);
		// A problem that names none of the boards must not get lost, so all of them have it.
		const has = (id: number, members: readonly number[]) =>
			members.includes(id) || !members.some((one) => asked.includes(one));
		const boards = found.rows.map(({ answer: { status }, member: { id } }) => ({
			id,
			role: status === undefined ? "silent" : roleOf(status["role"], status["memberRole"]),
			problems: problems.filter(({ members }) => has(id, members)).map(({ isClusterWide, members, ...rest }) => rest),
		}));
		// Only a leader knows for certain that a member was removed.
		const missed = found.leader === 0 ? this.#ids.filter((id) => boards.every((board) => board.id !== id)) : [];
		const all = [...boards, ...missed.map(unreached)].sort((a, b) => a.id - b.id);
		this.#ids = all.map(({ id }) => id);
		return all.map((board) => ({ ...board, name: this.#names[board.id] }));
	}
}

function unreached(id: number): BoardHealth {
	const text = `no member that answers knows where member ${id} is: name all members in --cluster`;
	return { id, role: "silent", problems: [{ name: "NO_ANSWER", text }] };
}
