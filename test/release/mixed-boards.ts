/** Simulated boards in one network, each with the firmware of the previous release or with today's. */
import type { Board, Boards, BoardsOptions } from "../../host/exports/testing.ts";
import { format } from "../site/run.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { checkOut } from "./builds.ts";
import { type Kit, kitOf, startBoards } from "./site.ts";

export class MixedBoards {
	/** While true, each datagram is sent twice. With `lossPerMille`, some copies come long after the other. */
	duplicates = false;
	/** It is checked after each step. */
	rule = () => {};
	readonly #boards: Boards;

	/** All boards begin with the release. @param level the cluster level that they have */
	static async start(
		boards: number,
		main: (kit: Kit, id: number) => unknown,
		options: Partial<BoardsOptions> = {},
		level = LAST_RELEASE.level,
	): Promise<MixedBoards> {
		const wire = (board: Board) => {
			board.sources = checkOut(LAST_RELEASE.commit);
			format(board, level);
			options.wire?.(board);
		};
		return new MixedBoards(await startBoards((imports, id) => main(kitOf(imports), id), { boards, ...options, wire }));
	}

	private constructor(boards: Boards) {
		this.#boards = boards;
		const send = boards.network.send.bind(boards.network);
		boards.network.send = (datagram) => {
			send(datagram);
			if (this.duplicates) send(datagram);
		};
	}

	get nowMs(): number {
		return this.#boards.nowMs;
	}

	/** The id of a board that reaches no other; 0 for none. */
	set cutOff(id: number) {
		this.#boards.split(...this.#boards.all.filter((board) => board.id === id));
	}

	/** So many of a thousand datagrams are lost, and as many are delayed. */
	set lossPerMille(perMille: number) {
		this.#boards.network.lossPerMille = perMille;
	}

	setWifi(isOn: boolean): void {
		this.#boards.setWifi(isOn);
	}

	isUpdated(id: number): boolean {
		return this.board(id).sources === undefined;
	}

	board(id: number): Board {
		return this.#boards.all[id - 1];
	}

	/** Cuts a board's power, and boots the other build from its flash and its settings. */
	swap(id: number): void {
		const board = this.board(id);
		board.cutPower();
		board.sources = this.isUpdated(id) ? checkOut(LAST_RELEASE.commit) : undefined;
		board.powerOn();
	}

	async advance(milliseconds: number): Promise<void> {
		await this.#pass(() => false, milliseconds);
	}

	async until(holds: () => boolean): Promise<void> {
		if (!(await this.#pass(holds, 60_000))) throw new Error(`after a minute this does not hold: ${holds}`);
	}

	/** @returns false if the time was over first */
	#pass(holds: () => boolean, milliseconds: number): Promise<boolean> {
		return this.#boards.pass(() => {
			this.rule();
			return holds();
		}, milliseconds);
	}
}
